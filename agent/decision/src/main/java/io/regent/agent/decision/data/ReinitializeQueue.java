package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.postgres.PostgresState;
import io.regent.postgres.wal.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps standbys from all reinitializing themselves at the same time. Whatever made this one appear diverged may affect
 * the others too, which would leave the primary with the only copy. So a member removes its data directory only while
 * another standby is healthy.
 *
 * <p>Each member announces its intent in its member key and then reads the other keys, so of two concurrent members at
 * least one sees the other. If no standby is healthy, they proceed one at a time, ordered by name. A sole standby does
 * not wait.
 */
public final class ReinitializeQueue {

    /** After so many failed clones in a row, the other members no longer wait for this one. */
    private static final int CLONE_ATTEMPTS = 3;

    private ReinitializeQueue() {}

    /** Whether this member's clone fails again and again. */
    public static boolean keepsFailing(View view) {
        return FailedWork.current(view)
                .filter(failure -> failure.task() == Task.CLONE && failure.times() >= CLONE_ATTEMPTS)
                .isPresent();
    }

    /** Returns {@code clone} if the clone may start now; otherwise the announcement or a wait. */
    static Optional<Decision> decide(View view, Decision clone) {
        List<Member> others = others(view);
        boolean anotherIsHealthy = others.stream().anyMatch(member -> isHealthy(view, member));
        if (awaitsHealthyStandby(view)) {
            return Decisions.waits(Rule.AWAIT_HEALTHY_STANDBY);
        }
        List<MemberName> otherAnnouncers =
                others.stream().filter(Member::replacesData).map(Member::name).toList();
        if (!hasAnnounced(view)) {
            return anotherIsHealthy || otherAnnouncers.isEmpty()
                    ? Decisions.of(new Action.AnnounceReinitialize(), Rule.ANNOUNCE_REINITIALIZE)
                    : Decisions.waits(Rule.REINITIALIZE_QUEUED);
        }
        if (anotherIsHealthy || otherAnnouncers.isEmpty()) {
            return Optional.of(clone);
        }
        boolean first = otherAnnouncers.stream().allMatch(other -> view.me().compareTo(other) < 0);
        return Decisions.waits(first ? Rule.REINITIALIZE_NEXT : Rule.REINITIALIZE_QUEUED);
    }

    /**
     * Whether the member key has to announce the reinitialization: from before the first change until PostgreSQL runs
     * on the new clone.
     *
     * @param decision the last decision of this HA cycle
     */
    public static boolean isAnnounced(View view, Decision decision) {
        return switch (decision.rule()) {
            case REINITIALIZE_DIVERGED, AUTO_REINITIALIZE, REINITIALIZE_NEXT -> true;
            case REINITIALIZE_QUEUED, AWAIT_HEALTHY_STANDBY, AUTO_REINITIALIZE_LATER, DATA_KEPT -> false;
            default ->
                hasAnnounced(view)
                        && (view.isRunning(Task.CLONE) || !(view.postgres() instanceof PostgresState.Running));
        };
    }

    /** The names of the members that this one waits for. */
    public static String describeAwaited(View view) {
        List<MemberName> awaited = awaited(view);
        return (awaited.isEmpty()
                        ? others(view).stream().filter(Member::replacesData).map(Member::name)
                        : awaited.stream())
                .map(MemberName::value)
                .collect(Collectors.joining(", "));
    }

    /** Whether no other standby is healthy, but one is expected to become so. */
    static boolean awaitsHealthyStandby(View view) {
        return others(view).stream().noneMatch(member -> isHealthy(view, member))
                && !awaited(view).isEmpty();
    }

    static boolean hasAnnounced(View view) {
        return view.cluster().member(view.me()).filter(Member::replacesData).isPresent();
    }

    private static List<Member> others(View view) {
        return view.otherStandbys()
                .filter(member -> !member.has(ConditionType.CLONE_FAILS))
                .toList();
    }

    private static boolean isHealthy(View view, Member member) {
        Optional<Timeline> leaderTimeline = view.leaderTimeline();
        return member.isRunning()
                && !member.replacesData()
                && member.stuck().isEmpty()
                && leaderTimeline.isPresent()
                && member.timeline().equals(leaderTimeline);
    }

    /** The standbys that are not healthy yet, but report no problem and are expected to become healthy. */
    private static List<MemberName> awaited(View view) {
        return others(view).stream()
                .filter(member -> !isHealthy(view, member) && !member.replacesData())
                .filter(member -> member.stuck().isEmpty() && member.problem().isEmpty())
                .filter(ReinitializeQueue::mayBecomeHealthy)
                .map(Member::name)
                .toList();
    }

    private static boolean mayBecomeHealthy(Member member) {
        return member.isIn(
                MemberState.RUNNING,
                MemberState.CREATING_REPLICA,
                MemberState.STARTING,
                MemberState.RESTARTING,
                MemberState.STOPPING,
                MemberState.STOPPED);
    }
}
