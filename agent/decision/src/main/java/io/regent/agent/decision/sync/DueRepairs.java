package io.regent.agent.decision.sync;

import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.Member;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.ServerFacts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the repairs of stalled replication. A repair is tried before the primary gives up on a synchronous standby
 * and removes it, because the timeout for the removal is longer ({@link ReconnectingStandbys}). No repair is made while
 * the cluster is paused.
 */
public final class DueRepairs {

    private DueRepairs() {}

    /** The repairs that this member has to make now. */
    public static List<StreamRepair> of(View view) {
        if (view.paused() || !(view.postgres() instanceof PostgresState.Running(ServerFacts facts))) {
            return List.of();
        }
        Stream<StreamRepair> ofRole = facts.replay()
                .map(replay -> Stream.concat(onStandby(view, facts, replay).stream(), onFullDisk(view, replay)))
                .orElseGet(() -> onPrimary(view));
        return Stream.concat(ofRole, onLaggingSlot(facts)).toList();
    }

    /** Only the sender of a slot that is far behind can block the checkpointer. The repair checks on the server whether one does. */
    private static Stream<StreamRepair> onLaggingSlot(ServerFacts facts) {
        boolean mayBlock = facts.slots().stream()
                .anyMatch(slot ->
                        slot.has(Trait.ACTIVE) && (slot.has(Trait.BEYOND_MAX_WAL_SIZE) || slot.has(Trait.LOST)));
        return mayBlock ? Stream.of(new StreamRepair.UnblockCheckpointer()) : Stream.empty();
    }

    private static Stream<StreamRepair> onFullDisk(View view, ReplayProgress replay) {
        return FullStandby.needsSpace(view, replay) ? Stream.of(new StreamRepair.FreeWalSpace()) : Stream.empty();
    }

    private static Stream<StreamRepair> onPrimary(View view) {
        return StalledStreams.of(view).entrySet().stream()
                .filter(stalled -> view.cluster()
                        .member(stalled.getKey())
                        .filter(DueRepairs::hasNoReceiver)
                        .isPresent())
                .map(stalled -> new StreamRepair.TerminateSender(stalled.getKey(), stalled.getValue()));
    }

    /**
     * Whether the standby reports that it is not streaming. A member whose server hangs publishes no LSN, and an old Patroni publishes no replication
     * state, so neither counts.
     */
    private static boolean hasNoReceiver(Member standby) {
        return standby.isRegent() && standby.walLsn().isPresent() && !standby.isStreaming();
    }

    private static Optional<StreamRepair> onStandby(View view, ServerFacts facts, ReplayProgress replay) {
        Optional<Member> primary = view.cluster()
                .leaderMember()
                .filter(leader -> view.lease() instanceof Lease.HeldByOther && leader.isRunningPrimary());
        if (primary.isEmpty()) {
            return Optional.empty();
        }
        Member leader = primary.orElseThrow();
        if (streamsFrom(leader, replay)) {
            return facts.upstream()
                    .filter(_ -> leader.stalledStandbys().contains(view.me()))
                    .map(StreamRepair.RestartReceiver::new);
        }
        return replay.received().isAfter(replay.replayed()) && isNeededBy(leader, view)
                ? Optional.of(new StreamRepair.TerminateReplayBlockers())
                : Optional.empty();
    }

    /** Whether this standby streams on the leader's timeline. During a recovery conflict, its connection to a former primary can stay open. */
    private static boolean streamsFrom(Member leader, ReplayProgress replay) {
        return replay.streaming()
                && replay.receiverTimeline()
                        .flatMap(receiverTimeline -> leader.timeline().filter(receiverTimeline::isBefore))
                        .isEmpty();
    }

    /** Whether the leader's commits depend on this standby, which justifies terminating the queries that block its WAL replay. */
    private static boolean isNeededBy(Member leader, View view) {
        List<Member> eligible = view.cluster().members().stream()
                .filter(member -> StreamingStandby.mayBeSynchronousOnceRunning(
                        member, leader.name(), view.cluster().members()))
                .toList();
        long others = eligible.stream()
                .filter(member -> !member.name().equals(view.me()) && willStreamSoon(member))
                .count();
        return Synchronous.isOn(view)
                && eligible.stream().anyMatch(member -> member.name().equals(view.me()))
                && (leader.commitsWait() || others < Synchronous.settings(view).count());
    }

    /**
     * Whether the member is a standby that streams or can be expected to stream soon. A member that reports being a
     * primary does not count: the member key of a failed primary shows it as running until the key expires.
     */
    private static boolean willStreamSoon(Member member) {
        return ReconnectingStandbys.isRestarting(member)
                || (member.isRunning()
                        && !member.isRunningPrimary()
                        && member.stuck().isEmpty()
                        && PromotionObstacle.replayLag(member).isEmpty());
    }
}
