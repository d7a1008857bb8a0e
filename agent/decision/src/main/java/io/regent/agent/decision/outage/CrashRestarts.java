package io.regent.agent.decision.outage;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.RetryBackoff;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Crashes;
import io.regent.agent.view.Outage;
import io.regent.agent.view.View;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.settings.FencingSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Restarts a crashed primary: at once, because no client can write meanwhile, unless it repeatedly crashes right after its start. */
public final class CrashRestarts {
    /** A server that has to be restarted within this time after its start counts as having crashed immediately. */
    private static final Duration IMMEDIATE_CRASH = Duration.ofSeconds(2);

    /** The number of consecutive starts that end in an immediate crash before further starts are delayed. */
    private static final int CRASHES_BEFORE_BACKOFF = 10;

    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** The minimum time for which restarts are remembered, so that the delay can grow even with a short {@code crash_window}. */
    private static final Duration MIN_CRASH_HISTORY = Duration.ofMinutes(10);

    private CrashRestarts() {}

    /** Whether the primary is down, and may be restarted in place. One whose WAL was in doubt needs a promotion, with all the checks of one. */
    public static boolean hasCrashed(View view) {
        return view.postgres() instanceof PostgresState.Stopped(ControlData control, boolean _)
                && control.isFromPrimary()
                && view.wasPrimary()
                && !view.memory().server().walInDoubt()
                && view.answers().walEnd().isEmpty();
    }

    /** Starts the crashed primary, or waits for its delay. */
    public static Optional<Decision> decide(View view) {
        Duration left = backoffLeft(view);
        return left.isPositive()
                ? Decisions.rechecksWithin(left, Rule.RESTART_CRASHED_LATER)
                : StartInPlace.decide(view, Rule.RESTART_CRASHED);
    }

    /** Whether a restart is due, but the restarts have used up {@code crash_budget}, or it would be delayed. */
    static boolean exceedBudget(View view) {
        FencingSettings.CrashBudget budget = view.settings().fencing().crashes();
        boolean isDue = hasCrashed(view)
                && view.wantsPrimary()
                && !view.memory().server().releasingLease()
                && !(view.isBusy() || view.work() instanceof BackgroundWork.Failed);
        return isDue
                && budget.allowed() > 0
                && (recentRestarts(view) >= budget.allowed()
                        || backoffLeft(view).isPositive());
    }

    /** How often the primary was restarted within {@code crash_window}. */
    public static long recentRestarts(View view) {
        Duration window = view.settings().fencing().crashes().window();
        return attempts(view).stream().filter(at -> view.isWithin(at, window)).count();
    }

    private static Duration backoffLeft(View view) {
        List<Long> attempts = attempts(view);
        if (attempts.isEmpty()) {
            return Duration.ZERO;
        }
        int inARow = 1;
        for (int i = 1; i < attempts.size(); i++) {
            long interval = attempts.get(i) - attempts.get(i - 1);
            inARow = interval < backoffAfter(inARow).plus(IMMEDIATE_CRASH).toNanos() ? inARow + 1 : 1;
        }
        return backoffAfter(inARow).minusNanos(view.now() - attempts.getLast());
    }

    /** The minimum time from one start to the next. */
    private static Duration backoffAfter(int startsInARow) {
        return startsInARow < CRASHES_BEFORE_BACKOFF
                ? Duration.ZERO
                : RetryBackoff.after(startsInARow - CRASHES_BEFORE_BACKOFF, FIRST_BACKOFF);
    }

    private static List<Long> attempts(View view) {
        return view.memory().server().crashes().startedAt();
    }

    /** The crashes to remember for the next HA cycle. A start on request, as after an operator's stop in a pause, is none. */
    public static Crashes nextMemory(View view, Decision decision) {
        FencingSettings.CrashBudget budget = view.settings().fencing().crashes();
        Crashes before = view.memory().server().crashes();
        boolean isRestart = decision.action() instanceof Action.StartPrimary && decision.rule() != Rule.RESTART;
        Stream<Long> now = isRestart ? Stream.of(view.now()) : Stream.empty();
        long oldest = view.now() - Math.max(budget.window().toNanos(), MIN_CRASH_HISTORY.toNanos());
        Optional<Long> gaveUp = LeaderOutage.failsOverFor(view, decision, Outage.CRASHED_REPEATEDLY)
                ? Optional.of(view.now())
                : before.gaveUpAt().filter(at -> view.now() - at < budget.hold().toNanos());
        return new Crashes(
                Stream.concat(before.startedAt().stream(), now)
                        .filter(at -> at > oldest)
                        .toList(),
                gaveUp);
    }
}
