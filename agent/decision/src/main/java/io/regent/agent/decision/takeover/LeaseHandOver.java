package io.regent.agent.decision.takeover;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeMembers;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.sync.SyncEntitlement;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.TakeoverObstacle;
import io.regent.postgres.ControlData;
import io.regent.postgres.ShutdownCheckpoint;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Giving the lease up while the server still stops: as soon as the shutdown checkpoint is written, a member that may lead has
 * all of it, and so nothing can be lost. What is published is where the record begins, so that every candidate that has
 * the log is beyond it. With a named candidate only the candidate counts.
 */
public final class LeaseHandOver {

    /** How long the end of the log may be on its way to the candidate, by way of another standby, when the server has stopped. */
    private static final Duration ON_ITS_WAY = Duration.ofSeconds(2);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

    private static final Comparator<PeerAnswer.Reached> PREFERENCE = Comparator.comparing(
                    (PeerAnswer.Reached peer) -> peer.replayLag().isEmpty())
            .thenComparingInt(peer -> peer.tags().failoverPriority())
            .thenComparing(peer -> peer.replayed().orElse(peer.position()));

    private LeaseHandOver() {}

    /** The server is being stopped, and has written its last record. */
    public static Optional<Decision> decide(View view, ShutdownCheckpoint shutDownAt) {
        return decide(view, shutDownAt, () -> Decisions.waits(meanwhile(view)));
    }

    /**
     * The server has stopped for a switchover, and nobody was found to have all of its log: a member that does not stream at that moment gets
     * the rest from nobody. Instead of losing commits the switchover is called off, and the server accepts writes again. So it does, whatever it
     * has stopped for, when the store takes no writes any more and nobody could take the lease. Empty when the lease is to be released.
     */
    public static Optional<Decision> afterStop(View view, ControlData control) {
        Optional<FailoverRequest> request = view.failover();
        boolean calledOff = request.isEmpty()
                && view.memory().leadership().successorAwaitedSince().isPresent();
        boolean switchover = request.filter(FailoverRequest::isSwitchover).isPresent();
        boolean superseded = view.peers() instanceof Peers.Asked asked && asked.hasPrimary();
        if (superseded) {
            return Decisions.nothing();
        }
        if (Takeover.isRefused(view)) {
            return mayGoOn(view, control) ? goOn(view) : Decisions.nothing();
        }
        if (view.endOfLog().isEmpty() || !(switchover || calledOff)) {
            return Takeover.tryWrite(view);
        }
        if (calledOff) {
            return StartInPlace.decide(view, Rule.START_AGAIN);
        }
        return decide(view, lastRecord(control), () -> withoutSuccessor(view));
    }

    /**
     * The agent is told to stop, and its server has ended before a turn saw the last record: the successor is named all the same. Empty when there
     * is none: the members are asked once, and nobody is given time to catch up.
     */
    public static Optional<Decision> beforeExit(View view, ControlData control) {
        boolean handsOver = view.lease() instanceof Lease.Mine
                && view.endOfLog().isPresent()
                && !wanted(view).isEmpty()
                && !Takeover.isRefused(view);
        return handsOver ? decide(view, lastRecord(control), Decisions::nothing) : Decisions.nothing();
    }

    /** The control file tells only where it begins, and every commit comes before that. */
    public static ShutdownCheckpoint lastRecord(ControlData control) {
        return new ShutdownCheckpoint(control.timeline(), control.checkpoint(), control.checkpoint());
    }

    /** Whether a server that was stopped as the primary may be it again: it was not stopped because it must not lead. */
    private static boolean mayGoOn(View view, ControlData control) {
        return control.isFromPrimary()
                && view.wantsPrimary()
                && !NewerHistory.exists(view)
                && !FailsafeMembers.leavesOut(view);
    }

    /** Without the request, for which the server would be stopped again. */
    private static Optional<Decision> goOn(View view) {
        return view.failover().isPresent() && view.answers().refusal().isEmpty()
                ? Decisions.does(new Action.ClearFailover(), Rule.REQUEST_REFUSED)
                : StartInPlace.decide(view, Rule.START_AGAIN);
    }

    private static Optional<Decision> withoutSuccessor(View view) {
        boolean over = view.memory()
                .leadership()
                .successorAwaitedSince()
                .filter(since -> view.now() - since >= ON_ITS_WAY.toNanos())
                .isPresent();
        return over
                ? Decisions.does(new Action.ClearFailover(), Rule.CALL_OFF_SWITCHOVER)
                : Decisions.looksAgain(BETWEEN_LOOKS, Rule.AWAIT_SUCCESSOR);
    }

    private static Optional<Decision> decide(
            View view, ShutdownCheckpoint shutDownAt, Supplier<Optional<Decision>> withoutSuccessor) {
        return switch (view.peers()) {
            case Peers.NotAsked _ -> Decisions.does(new Action.AskPeers(wanted(view)), Rule.ASK_WHO_HAS_THE_END);
            case Peers.Asked asked ->
                successor(view, asked, shutDownAt)
                        .flatMap(successor -> release(view, successor, shutDownAt))
                        .or(withoutSuccessor);
        };
    }

    /** While the store takes no writes the lease is kept, because the successor could not take it. */
    private static Optional<Decision> release(View view, MemberName successor, ShutdownCheckpoint shutDownAt) {
        if (Takeover.isRefused(view)) {
            return Decisions.waits(Rule.BUSY_WITH_LOCK);
        }
        var released = new Decision(
                new Action.ReleaseLease(Optional.of(shutDownAt.start()), NamedSuccessor.rest(view)), Rule.HAND_OVER);
        return NamedSuccessor.name(view, successor, shutDownAt).or(() -> Takeover.onceWritable(view, released));
    }

    /** Whoever was chosen, or everybody. */
    private static SortedSet<MemberName> wanted(View view) {
        var wanted = new TreeSet<>(KnownMembers.others(view));
        wanted.removeIf(member -> !isWanted(view, member));
        return wanted;
    }

    /** The member that may lead and has everything; of several one that can hold the virtual IP, then one without a large replay lag, then by priority, then the one that has replayed most. */
    public static Optional<MemberName> successor(View view, Peers.Asked asked, ShutdownCheckpoint shutDownAt) {
        boolean passOverLagging = hasReplayedCandidate(view, asked);
        boolean needsVip = candidates(view, asked).anyMatch(member -> Takeover.canHoldVip(view, member));
        return asked
                .those(peer -> obstacles(view, peer, shutDownAt).findAny().isEmpty()
                        && !(passOverLagging && peer.replayLag().isPresent()))
                .stream()
                .filter(member -> isWanted(view, member) && SyncEntitlement.mayBeNext(view, member))
                .filter(member -> !needsVip || Takeover.canHoldVip(view, member))
                .max(Comparator.comparing((MemberName member) -> Takeover.canHoldVip(view, member))
                        .thenComparing(member -> asked.of(member).orElseThrow(), PREFERENCE));
    }

    /** A switchover waits for such a member to receive the shutdown checkpoint, even if one with a large replay lag has received it first. */
    private static boolean hasReplayedCandidate(View view, Peers.Asked asked) {
        return candidates(view, asked)
                .anyMatch(member -> asked.of(member).orElseThrow().replayLag().isEmpty());
    }

    /** The members that the requested switchover may promote; none without a switchover. */
    private static Stream<MemberName> candidates(View view, Peers.Asked asked) {
        return view.failover().filter(FailoverRequest::isSwitchover).stream()
                .flatMap(switchover -> Takeover.fit(view, asked, Optional.of(switchover)).stream())
                .filter(member -> SyncEntitlement.mayBeNext(view, member));
    }

    /** Everything that keeps a member that answered from being handed the lease. */
    public static Stream<TakeoverObstacle> obstacles(
            View view, PeerAnswer.Reached peer, ShutdownCheckpoint shutDownAt) {
        return Stream.concat(
                Takeover.toSucceeding(view, peer),
                TakeoverObstacle.missingEnd(peer.position(), shutDownAt.end()).stream());
    }

    private static Rule meanwhile(View view) {
        boolean toStandbyCluster = view.memory()
                .server()
                .demoting()
                .filter(Demotion.TO_STANDBY_CLUSTER::equals)
                .isPresent();
        if (view.stopping()) {
            return Rule.STOPPING;
        }
        return toStandbyCluster ? Rule.BECOMING_STANDBY_CLUSTER : Rule.STEPPING_DOWN;
    }

    private static boolean isWanted(View view, MemberName member) {
        return view.failover()
                .flatMap(FailoverRequest::candidate)
                .map(member::equals)
                .orElse(true);
    }
}
