package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.takeover.StartInPlace;
import io.regent.agent.decision.takeover.Takeover;
import io.regent.agent.view.Crashes;
import io.regent.agent.view.View;
import io.regent.settings.FencingSettings.CrashBudget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A primary that crashed is started where it is at once, because nobody writes meanwhile. Over the budget another member leads, while this one
 * holds back for a time. Only a server that ends as soon as it has begun, time after time, waits between its starts, and only where nobody
 * takes over.
 */
public final class CrashLoop {
    /** A server that is started again within this time has served nobody. */
    private static final Duration SHORT_LIFE = Duration.ofSeconds(2);

    /** So many short lives in a row are answered without a pause. */
    private static final int SHORT_LIVES = 10;

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    /** Long enough to see the pauses grow, however short the window is in which crashes count. */
    private static final Duration SHORTEST_MEMORY = Duration.ofMinutes(10);

    private CrashLoop() {}

    static Optional<Decision> decide(View view) {
        CrashBudget budget = view.settings().fencing().crashes();
        long crashes = attempts(view).stream()
                .filter(at -> view.now() - at < budget.window().toNanos())
                .count();
        if (budget.allowed() > 0
                && (crashes >= budget.allowed() || pauseLeft(view).isPositive())) {
            return switch (Takeover.possible(view)) {
                case UNKNOWN ->
                    Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_GIVING_UP);
                case YES ->
                    Takeover.onceWritable(
                                    view,
                                    new Decision(new Action.ReleaseLease(Optional.empty()), Rule.CRASHES_TOO_OFTEN))
                            .or(() -> startAfterDelay(view));
                case NO -> startAfterDelay(view);
            };
        }
        return startAfterDelay(view);
    }

    /**
     * Whether this member leaves the race to others, after the peers were asked. An operator's choice goes before. Where nobody has taken the
     * lease for so long the others hold back as well.
     */
    public static boolean holdsBack(View view) {
        boolean othersRace =
                view.leaderless().compareTo(view.settings().unhurried().ttl()) < 0;
        return view.memory().server().crashes().gaveUpAt().isPresent()
                && othersRace
                && Takeover.possible(view) == Takeover.YES;
    }

    private static Optional<Decision> startAfterDelay(View view) {
        Duration left = pauseLeft(view);
        return left.isPositive()
                ? Decisions.looksAgain(left, Rule.RESTART_CRASHED_LATER)
                : StartInPlace.decide(view, Rule.RESTART_CRASHED);
    }

    private static Duration pauseLeft(View view) {
        List<Long> attempts = attempts(view);
        if (attempts.isEmpty()) {
            return Duration.ZERO;
        }
        int inARow = 1;
        for (int i = 1; i < attempts.size(); i++) {
            long apart = attempts.get(i) - attempts.get(i - 1);
            inARow = apart < pauseAfter(inARow).plus(SHORT_LIFE).toNanos() ? inARow + 1 : 1;
        }
        return pauseAfter(inARow).minusNanos(view.now() - attempts.getLast());
    }

    /** From one start to the next. */
    private static Duration pauseAfter(int startsInARow) {
        return startsInARow < SHORT_LIVES ? Duration.ZERO : RetryBackoff.after(startsInARow - SHORT_LIVES, FIRST_PAUSE);
    }

    private static List<Long> attempts(View view) {
        return view.memory().server().crashes().startedAt();
    }

    /** What is known of the crashes after a turn. */
    public static Crashes counted(View view, Decision decision) {
        CrashBudget budget = view.settings().fencing().crashes();
        Crashes before = view.memory().server().crashes();
        Stream<Long> now = decision.action() instanceof Action.StartPrimary ? Stream.of(view.now()) : Stream.empty();
        long oldest = view.now() - Math.max(budget.window().toNanos(), SHORTEST_MEMORY.toNanos());
        Optional<Long> gaveUp = decision.rule() == Rule.CRASHES_TOO_OFTEN
                ? Optional.of(view.now())
                : before.gaveUpAt().filter(at -> view.now() - at < budget.hold().toNanos());
        return new Crashes(
                Stream.concat(before.startedAt().stream(), now)
                        .filter(at -> at > oldest)
                        .toList(),
                gaveUp);
    }
}
