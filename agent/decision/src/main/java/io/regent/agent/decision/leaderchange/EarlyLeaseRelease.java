package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.members.CrossSiteRestriction;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.members.Sites;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.cluster.SlotRisks;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.MemberName;
import io.regent.postgres.ControlData;
import io.regent.postgres.ShutdownCheckpoint;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Releases the leader lease while PostgreSQL is still shutting down. No commit can be lost once the shutdown checkpoint
 * is written and an eligible member has received it. The start LSN of that record is published, so every member that
 * has the record is past the published LSN. If the request names a candidate, only that member counts.
 */
public final class EarlyLeaseRelease {

    /** How long after the shutdown the last WAL may take to reach the candidate through a cascading standby. */
    private static final Duration LAST_WAL_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final Comparator<PeerAnswer.Reached> PREFERENCE = Comparator.comparingInt(
                    (PeerAnswer.Reached peer) -> peer.tags().failoverPriority())
            .thenComparing(peer -> peer.replayed().orElse(peer.position()));

    private EarlyLeaseRelease() {}

    /** Decides while PostgreSQL is shutting down and has written its shutdown checkpoint. */
    public static Optional<Decision> decide(View view, ShutdownCheckpoint checkpoint) {
        return decide(view, checkpoint, () -> Decisions.waits(waitingRule(view)));
    }

    /**
     * Decides when PostgreSQL has stopped and the lease is still held. If no candidate of a switchover receives all
     * WAL, the switchover is canceled and the primary restarted, so that no commit is lost. The primary is also
     * restarted if the DCS rejects writes, because no member could acquire the lease. Empty if the caller is to release
     * the lease.
     */
    public static Optional<Decision> afterStop(View view, ControlData control) {
        Optional<FailoverRequest> request = view.failoverRequest();
        boolean cancelled = request.isEmpty()
                && view.memory().leadership().successorAwaitedSince().isPresent();
        boolean switchover = request.filter(FailoverRequest::isSwitchover).isPresent();
        boolean superseded = view.peers() instanceof Peers.Asked peers && peers.hasPrimary();
        if (superseded) {
            return Decisions.none();
        }
        if (FailoverCheck.dcsRejectsWrites(view)) {
            return mayRestartPrimary(view, control) ? restartPrimary(view) : Decisions.none();
        }
        if (view.shutdownCheckpointLsn().isPresent() && NamedSuccessor.endsFailsafeWait(view)) {
            return decide(view, shutdownCheckpoint(control), () -> FailoverCheck.tryWrite(view));
        }
        if (view.shutdownCheckpointLsn().isEmpty() || !(switchover || cancelled)) {
            return FailoverCheck.tryWrite(view);
        }
        if (cancelled) {
            return StartInPlace.decide(view, Rule.RESUME_AS_PRIMARY);
        }
        return decide(view, shutdownCheckpoint(control), () -> withoutSuccessor(view));
    }

    /**
     * Names a successor at agent shutdown if PostgreSQL stopped before an HA cycle saw its shutdown checkpoint. Empty
     * if there is none: the members are queried once, and get no time to catch up.
     */
    public static Optional<Decision> beforeExit(View view, ControlData control) {
        boolean expectsSuccessor = view.lease() instanceof Lease.Held
                && view.shutdownCheckpointLsn().isPresent()
                && !membersToQuery(view).isEmpty()
                && !FailoverCheck.dcsRejectsWrites(view);
        return expectsSuccessor ? decide(view, shutdownCheckpoint(control), Decisions::none) : Decisions.none();
    }

    /**
     * The shutdown checkpoint according to the control file. Only its start LSN is known, which suffices because all
     * commits precede it.
     */
    public static ShutdownCheckpoint shutdownCheckpoint(ControlData control) {
        return new ShutdownCheckpoint(control.timeline(), control.checkpoint(), control.checkpoint());
    }

    /** Whether the stopped primary may be started as the primary again. */
    private static boolean mayRestartPrimary(View view, ControlData control) {
        return control.isFromPrimary()
                && view.wantsPrimary()
                && !NewerHistory.exists(view)
                && !FailsafeTopology.excludesThisMember(view);
    }

    /** Restarts the primary. The failover key is deleted first, because it would trigger another demotion. */
    private static Optional<Decision> restartPrimary(View view) {
        return view.failoverRequest().isPresent() && view.answers().refusal().isEmpty()
                ? Decisions.of(new Action.ClearFailover(), Rule.REQUEST_REFUSED)
                : StartInPlace.decide(view, Rule.RESUME_AS_PRIMARY);
    }

    private static Optional<Decision> withoutSuccessor(View view) {
        return view.hasLasted(view.memory().leadership().successorAwaitedSince(), LAST_WAL_TIMEOUT)
                ? Decisions.of(new Action.ClearFailover(), Rule.CANCEL_SWITCHOVER)
                : Decisions.rechecksWithin(POLL_INTERVAL, Rule.AWAIT_SUCCESSOR);
    }

    private static Optional<Decision> decide(
            View view, ShutdownCheckpoint checkpoint, Supplier<Optional<Decision>> withoutSuccessor) {
        return switch (view.peers()) {
            case Peers.NotAsked _ -> Decisions.of(new Action.QueryPeers(membersToQuery(view)), Rule.CHECK_RECEIVED_WAL);
            case Peers.Asked peers ->
                successor(view, peers, checkpoint)
                        .flatMap(successor -> release(view, successor, checkpoint))
                        .or(withoutSuccessor);
        };
    }

    /**
     * Names the successor in the failover key, and then releases the lease. The lease is kept while the DCS rejects
     * writes, because the successor could not acquire it.
     */
    private static Optional<Decision> release(View view, MemberName successor, ShutdownCheckpoint checkpoint) {
        if (FailoverCheck.dcsRejectsWrites(view)) {
            return Decisions.waits(Rule.BUSY_WITH_LOCK);
        }
        var released = new Decision(
                new Action.ReleaseLease(Optional.of(checkpoint.start()), NamedSuccessor.idleTimeAfterRelease(view)),
                Rule.RELEASE_DURING_DEMOTION);
        return NamedSuccessor.writeSuccessor(view, successor, checkpoint)
                .or(() -> FailoverCheck.afterTestWrite(view, released));
    }

    /** The named candidate, or all other members if there is none. */
    private static SortedSet<MemberName> membersToQuery(View view) {
        var wanted = new TreeSet<>(MemberSelection.others(view));
        wanted.removeIf(member -> !matchesRequest(view, member));
        return wanted;
    }

    /**
     * The best eligible member that has all WAL. In order of importance: it can hold the virtual IP, is fit, has no large
     * replay lag, lacks the fewest logical slots, is in the leader's site, has the highest {@code failover_priority}, and
     * has replayed most.
     */
    public static Optional<MemberName> successor(View view, Peers.Asked peers, ShutdownCheckpoint checkpoint) {
        ToIntFunction<MemberName> missingSlotCount = missingSlotCount(view);
        OptionalInt fewestMissingSlots =
                fitCandidates(view, peers).mapToInt(missingSlotCount).min();
        boolean skipLagging = hasReplayedCandidate(view, peers);
        boolean needsVip = candidates(view, peers).anyMatch(member -> FailoverCheck.canHoldVip(view, member));
        return peers
                .membersMatching(
                        peer -> obstacles(view, peer, checkpoint).findAny().isEmpty()
                                && !(skipLagging && peer.replayLag().isPresent()))
                .stream()
                .filter(member -> matchesRequest(view, member) && SyncEligibility.mayBeNextLeader(view, member))
                .filter(member -> !MemberSelection.isRuledOutByIndexes(view, member, view.failoverRequest()))
                .filter(member -> !needsVip || FailoverCheck.canHoldVip(view, member))
                .filter(member -> fewestMissingSlots.isEmpty()
                        || (!Fitness.isUnfit(view.cluster(), member)
                                && missingSlotCount.applyAsInt(member) <= fewestMissingSlots.getAsInt()))
                .max(Comparator.comparing((MemberName member) -> FailoverCheck.canHoldVip(view, member))
                        .thenComparing(member -> !Fitness.isUnfit(view.cluster(), member))
                        .thenComparing(member ->
                                peers.of(member).orElseThrow().replayLag().isEmpty())
                        .thenComparingInt(member -> -missingSlotCount.applyAsInt(member))
                        .thenComparing(member -> Sites.isPreferred(view, member))
                        .thenComparing(member -> peers.of(member).orElseThrow(), PREFERENCE));
    }

    /**
     * Whether a candidate has no large replay lag. The lease is then kept for such a candidate, even if a lagging member receives the shutdown
     * checkpoint first.
     */
    private static boolean hasReplayedCandidate(View view, Peers.Asked peers) {
        return candidates(view, peers)
                .anyMatch(member -> peers.of(member).orElseThrow().replayLag().isEmpty());
    }

    static ToIntFunction<MemberName> missingSlotCount(View view) {
        var slots = SlotRisks.of(view.cluster());
        return name -> view.cluster()
                .member(name)
                .map(member -> slots.slotsMissingOn(member).size())
                .orElse(0);
    }

    /**
     * The candidates that are fit for promotion, can hold the virtual IP and have no large replay lag. The lease is kept for the one of them that
     * lacks the fewest logical slots, even if another member receives the shutdown checkpoint first.
     */
    private static Stream<MemberName> fitCandidates(View view, Peers.Asked peers) {
        return candidates(view, peers)
                .filter(member -> !Fitness.isUnfit(view.cluster(), member)
                        && FailoverCheck.canHoldVip(view, member)
                        && peers.of(member).orElseThrow().replayLag().isEmpty());
    }

    /** The members that a switchover or the agent's shutdown may promote. Any other demotion takes the first member that has all WAL. */
    private static Stream<MemberName> candidates(View view, Peers.Asked peers) {
        Optional<FailoverRequest> switchover = view.failoverRequest().filter(FailoverRequest::isSwitchover);
        return switchover.isPresent() || view.stopping()
                ? FailoverCheck.promotableMembers(view, peers, switchover).stream()
                        .filter(member -> matchesRequest(view, member) && SyncEligibility.mayBeNextLeader(view, member))
                : Stream.empty();
    }

    /** All reasons why a reachable member cannot be the successor. */
    public static Stream<PromotionObstacle> obstacles(
            View view, PeerAnswer.Reached peer, ShutdownCheckpoint checkpoint) {
        return Stream.concat(
                FailoverCheck.obstaclesExceptLag(view, peer),
                PromotionObstacle.missingFinalWal(peer.position(), checkpoint.end()).stream());
    }

    private static Rule waitingRule(View view) {
        boolean toStandbyCluster = view.memory().server().demoting().equals(Optional.of(Demotion.TO_STANDBY_CLUSTER));
        if (view.stopping()) {
            return Rule.STOPPING;
        }
        return toStandbyCluster ? Rule.BECOMING_STANDBY_CLUSTER : Rule.DEMOTING_ON_REQUEST;
    }

    private static boolean matchesRequest(View view, MemberName member) {
        return view.failoverRequest()
                .flatMap(FailoverRequest::candidate)
                .map(member::equals)
                .orElseGet(() -> Sites.satisfies(view, member, view.dueFailoverRequest())
                        && CrossSiteRestriction.permits(view, member));
    }
}
