package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.dcs.operation.RecordedStep;
import io.regent.dcs.operation.RolloutRun;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps two standbys from restarting at once, so that one keeps confirming commits and serving reads. Every restart of a running standby that the agent
 * decides itself goes through this class.
 *
 * <p>A standby announces its restart in its member key and then reads the DCS, so of two concurrent standbys at least one sees the other. If both do, the
 * first by name restarts and the other withdraws. The announcement stays until the standby streams again. A rolling restart takes part in the same way: it
 * records its step, and then waits for announced restarts.
 */
public final class StandbyRestartQueue {

    /** How long a slow shutdown or start keeps the other standbys waiting. */
    static final Duration RESTART_LIMIT = Duration.ofMinutes(10);

    /** How long a restarted standby that does not stream keeps the other standbys waiting. */
    static final Duration RECONNECT_LIMIT = Duration.ofMinutes(2);

    private static final Set<Task> RESTARTING_TASKS = Set.of(Task.RESTART, Task.COPY_SLOTS, Task.FOLLOW);

    private StandbyRestartQueue() {}

    /** Returns {@code restart} if no other standby is restarting; otherwise the announcement or a wait. */
    static Optional<Decision> decide(View view, Decision restart) {
        Decision afterBackoff = RetryAfterFailure.withBackoff(view, restart);
        if (!afterBackoff.equals(restart)) {
            return Optional.of(afterBackoff);
        }
        if (view.answers().refusal().isPresent()
                || restartedByOperator(view).findAny().isPresent()) {
            return Decisions.waits(Rule.AWAIT_RESTART);
        }
        List<MemberName> otherAnnouncers = announced(view).toList();
        if (otherAnnouncers.isEmpty()) {
            return hasAnnounced(view)
                    ? Optional.of(restart)
                    : Decisions.of(new Action.AnnounceRestart(), Rule.ANNOUNCE_RESTART);
        }
        boolean isNext = hasAnnounced(view)
                && otherAnnouncers.stream().allMatch(other -> view.me().compareTo(other) < 0);
        return Decisions.waits(isNext ? Rule.NEXT_RESTART : Rule.AWAIT_RESTART);
    }

    /**
     * Whether the member key keeps the announcement.
     *
     * @param decision the last decision of this HA cycle
     */
    public static boolean isAnnounced(View view, Decision decision) {
        if (!hasAnnounced(view) || decision.rule() == Rule.AWAIT_RESTART) {
            return false;
        }
        return switch (decision.action()) {
            case Action.CopySlots _, Action.RestartStandby _, Action.Follow _ -> true;
            case Action.Command _, Action.Question _ -> decision.rule() == Rule.NEXT_RESTART || isRestarting(view);
        };
    }

    /** What this standby waits for. */
    public static String describeAwaited(View view) {
        return view.answers()
                .refusal()
                .map("the DCS rejects the announcement: %s"::formatted)
                .orElseGet(() -> Stream.concat(announced(view), restartedByOperator(view))
                        .map(MemberName::value)
                        .distinct()
                        .collect(Collectors.joining(", ")));
    }

    private static boolean isRestarting(View view) {
        if (view.work() instanceof BackgroundWork.Running work) {
            return RESTARTING_TASKS.contains(work.task()) && work.past().compareTo(RESTART_LIMIT) < 0;
        }
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            return facts.upstream().isPresent()
                    && !view.isStreaming()
                    && view.wallClock().isBefore(facts.postmasterStart().plus(RECONNECT_LIMIT));
        }
        return view.postgres() instanceof PostgresState.Starting
                && view.now() - view.memory().server().startingSince().orElse(view.now()) < RESTART_LIMIT.toNanos();
    }

    private static boolean hasAnnounced(View view) {
        return view.cluster()
                .member(view.me())
                .filter(me -> me.data().restartAnnounced())
                .isPresent();
    }

    private static Stream<MemberName> announced(View view) {
        return view.otherStandbys()
                .filter(member -> member.data().restartAnnounced())
                .map(Member::name);
    }

    /**
     * The standbys that restart on request or in a rolling restart, which they do not announce. After each restart, a
     * rolling restart waits in its stage VERIFY until all standbys stream. That stage holds this standby back only if
     * it streams. Otherwise it may need its own restart in order to stream, and each would wait for the other.
     */
    private static Stream<MemberName> restartedByOperator(View view) {
        RolloutRun run = RolloutRun.in(view.cluster());
        boolean isInStep = run.is(RolloutRun.State.RUNNING)
                && (run.stage() == RolloutRun.Stage.ACT
                        || (run.stage() == RolloutRun.Stage.VERIFY && view.isStreaming()));
        return Stream.concat(
                view.otherStandbys()
                        .filter(member -> !member.data().restartAnnounced() && view.isStreaming())
                        .filter(member -> member.isIn(MemberState.STOPPING, MemberState.RESTARTING))
                        .map(Member::name),
                run
                        .first(RecordedStep.State.RUNNING)
                        .filter(step -> isInStep && step.action() == RecordedStep.Action.RESTART_STANDBY)
                        .map(RecordedStep::member)
                        .stream());
    }
}
