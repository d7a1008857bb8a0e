package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.outage.CrashRestarts;
import io.regent.agent.decision.outage.Episodes;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.server.NotRunning;
import io.regent.agent.decision.server.RetryAfterFailure;
import io.regent.agent.decision.server.RunningStandby;
import io.regent.agent.decision.server.StallRepair;
import io.regent.agent.decision.server.StuckStandby;
import io.regent.agent.decision.server.UnqueriedStandby;
import io.regent.agent.decision.server.WalInDoubt;
import io.regent.agent.decision.slots.SlotUse;
import io.regent.agent.decision.sync.ReconnectingStandbys;
import io.regent.agent.decision.sync.StalledConsumers;
import io.regent.agent.decision.sync.StalledStreams;
import io.regent.agent.decision.sync.SyncStandbyRemoval;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork.Impossible;
import io.regent.agent.view.BackgroundWork.NotReady;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.InitializeClaim;
import io.regent.agent.view.LeadershipMemory;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Memory;
import io.regent.agent.view.OperatorRequest;
import io.regent.agent.view.OtherLeader;
import io.regent.agent.view.Outage;
import io.regent.agent.view.ReplicationMemory;
import io.regent.agent.view.RewindMemory;
import io.regent.agent.view.ServerMemory;
import io.regent.agent.view.SyncMemory;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.view.WalArrival;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.time.Duration;
import java.util.Optional;

/** Computes the state that one HA cycle passes to the next, as a pure function of its view and decision. */
public final class NextMemory {

    private NextMemory() {}

    /** The state after an HA cycle that ended with this view and decision. */
    public static Memory after(View view, Decision decision) {
        return new Memory(
                new LeadershipMemory(
                        lastClusterWithLeader(view),
                        leaseWon(view),
                        OtherLeader.after(view),
                        confirmedUntil(view, decision),
                        promotionFailedAt(view, decision),
                        releasedAt(view, decision),
                        leaderlessSince(view),
                        promotionAwaitedSince(view, decision),
                        successorAwaitedSince(view, decision),
                        view.lacksDcs()
                                ? Optional.of(view.now())
                                : view.memory().leadership().dcsFailedAt(),
                        Episodes.after(view)),
                new ServerMemory(
                        lastRole(view, decision),
                        mayRunAsPrimary(view, decision),
                        bootstrapping(view, decision),
                        releasingLease(view, decision),
                        NotRunning.mayRejoinPaused(view, decision),
                        demoting(view, decision),
                        recoveryUsed(view, decision),
                        RetryAfterFailure.nextMemory(view, decision),
                        startingSince(view),
                        startLimit(view, decision),
                        CrashRestarts.nextMemory(view, decision),
                        WalInDoubt.after(view, decision)),
                new ReplicationMemory(
                        divergenceDue(view, decision),
                        rewind(view, decision),
                        StuckStandby.after(view),
                        StallRepair.restartedAt(view, decision),
                        UnqueriedStandby.nextMemory(view, decision),
                        view.isLastLsnTooRecent() ? view.memory().replication().lastLsn() : lastLsn(view),
                        view.isLastLsnTooRecent() ? view.memory().replication().lastLsnAt() : Optional.of(view.now()),
                        WalArrival.of(view),
                        WaitingCommits.after(view),
                        DataRefusals.after(view)),
                FailsafeTopology.nextMemory(view),
                view.paused(),
                SlotUse.after(view, decision),
                new SyncMemory(
                        Synchronous.change(view),
                        Synchronous.isOn(view) ? Synchronous.syncState(view) : Optional.empty(),
                        SyncStandbyRemoval.requestedAt(view, decision),
                        ReconnectingStandbys.missingSince(view),
                        StalledConsumers.unflushed(view),
                        StalledStreams.flushProgress(view)));
    }

    private static boolean leaseWon(View view) {
        return mayHoldLease(view.lease()) && view.hasWonLease();
    }

    private static Optional<Cluster> lastClusterWithLeader(View view) {
        boolean hasLeader = view.dcs() instanceof DcsView.Seen(Cluster cluster)
                && cluster.leader().isPresent();
        return hasLeader ? Optional.of(view.cluster()) : view.lastWithLeader();
    }

    /**
     * The role to remember. A server counts as a primary from the start of its promotion, because it may be
     * unresponsive when the promotion completes.
     */
    private static Optional<Role> lastRole(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.Promote _, Action.StartPrimary _ -> Optional.of(Role.PRIMARY);
            case Action.StartStandby _ -> Optional.of(Role.STANDBY);
            case Action.Question _, Action.Command _ ->
                view.isRunning(Task.PROMOTE) ? Optional.of(Role.PRIMARY) : roleSeen(view);
        };
    }

    private static Optional<Role> roleSeen(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> Optional.of(facts.role());
            case PostgresState.Unresponsive unresponsive ->
                Optional.of(view.isPrimary() ? Role.PRIMARY : unresponsive.lastKnown());
            case PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _,
                    PostgresState.Stopped _,
                    PostgresState.Starting _ -> view.memory().server().lastRole();
        };
    }

    private static boolean mayRunAsPrimary(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.Promote _, Action.StartPrimary _ -> true;
            case Action.Question _, Action.Command _ ->
                switch (view.postgres()) {
                    case PostgresState.Running _, PostgresState.Unresponsive _ ->
                        lastRole(view, decision).filter(Role.PRIMARY::equals).isPresent();
                    case PostgresState.NoData _, PostgresState.UnreadableData _, PostgresState.Unfinished _ ->
                        view.isPrimary();
                    case PostgresState.Starting _ -> view.memory().server().mayRunAsPrimary();
                    case PostgresState.Stopped _ -> view.isRunning(Task.START_PRIMARY);
                };
        };
    }

    private static boolean bootstrapping(View view, Decision decision) {
        boolean leads =
                view.isPrimary() || (view.isStandbyCluster() && view.postgres() instanceof PostgresState.Running);
        boolean finished = view.lease() instanceof Lease.Held && leads;
        boolean started =
                decision.action() instanceof Action.Bootstrap || view.initializeClaim() == InitializeClaim.WON;
        return started || (view.memory().server().bootstrapping() && !finished);
    }

    private static boolean releasingLease(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.Demote(Demotion kind) -> kind == Demotion.GRACEFUL || kind == Demotion.IMMEDIATE;
            case Action.ReleaseLease _ -> false;
            case Action.Question _, Action.Command _ -> {
                boolean runs = view.postgres() instanceof PostgresState.Running;
                yield view.memory().server().releasingLease() && (view.isBusy() || !runs) && mayHoldLease(view.lease());
            }
        };
    }

    /** A DCS timeout counts as possibly holding the lease, so that it does not cancel a demotion in progress. */
    private static boolean mayHoldLease(Lease lease) {
        return switch (lease) {
            case Lease.Held _, Lease.Claimed _, Lease.Unknown _ -> true;
            case Lease.Lost _, Lease.HeldByOther _, Lease.Vacant _ -> false;
        };
    }

    private static Optional<Demotion> demoting(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.Demote(Demotion kind) -> Optional.of(kind);
            case Action.Question _, Action.Command _ ->
                view.isRunning(Task.DEMOTE) ? view.memory().server().demoting() : Optional.empty();
        };
    }

    private static Optional<Deadline> confirmedUntil(View view, Decision decision) {
        if (decision.action() instanceof Action.ReleaseLease) {
            return Optional.empty();
        }
        return switch (view.lease()) {
            case Lease.Held(Deadline until) -> Optional.of(until);
            case Lease.Unknown _ ->
                view.answers().votes() instanceof FailsafeVotes.Accepted(Deadline until, var _)
                        ? Optional.of(until)
                        : view.memory().leadership().confirmedUntil();
            case Lease.Claimed _ -> view.memory().leadership().confirmedUntil();
            case Lease.Lost _, Lease.HeldByOther _, Lease.Vacant _ -> Optional.empty();
        };
    }

    private static Optional<Long> promotionFailedAt(View view, Decision decision) {
        return LeaderOutage.failsOverFor(view, decision, Outage.NOT_PRIMARY, Outage.UNREACHABLE, Outage.UNCONFIRMED)
                ? Optional.of(view.now())
                : view.promotionFailedAt();
    }

    private static Optional<Long> releasedAt(View view, Decision decision) {
        if (decision.action() instanceof Action.ReleaseLease) {
            return Optional.of(view.now());
        }
        return view.lease() instanceof Lease.Vacant ? view.memory().leadership().releasedAt() : Optional.empty();
    }

    /**
     * Whether the timeline history must be compared with the leader's. Set by any event that can cause divergence, and
     * cleared once the histories are known to agree.
     */
    private static boolean divergenceDue(View view, Decision decision) {
        boolean mayHaveDiverged = switch (decision.action()) {
            case Action.Demote _,
                    Action.RecoverCrash _,
                    Action.Rewind _,
                    Action.StartPrimary _,
                    Action.StartStandby _,
                    Action.StopStandby _ -> true;
            case Action.Question _, Action.Command _ -> false;
        };
        boolean resumed = view.memory().paused() && !view.paused();
        if (mayHaveDiverged
                || ((view.leaderChanged() || RunningStandby.isUpstreamChangeUnfinished(view))
                        && !view.historiesAgree())) {
            return true;
        }
        boolean cannotHaveDiverged =
                (view.lease() instanceof Lease.Held && view.isPrimary()) || RunningStandby.streamsFromLeader(view);
        return (resumed || view.memory().replication().divergenceDue())
                && !view.historiesAgree()
                && !cannotHaveDiverged;
    }

    private static boolean recoveryUsed(View view, Decision decision) {
        boolean ran = view.postgres() instanceof PostgresState.Running;
        return decision.action() instanceof Action.RecoverCrash
                || (view.memory().server().recoveryUsed() && !ran);
    }

    private static Optional<Long> startingSince(View view) {
        return view.postgres() instanceof PostgresState.Starting
                ? Optional.of(view.memory().server().startingSince().orElse(view.now()))
                : Optional.empty();
    }

    private static Optional<Duration> startLimit(View view, Decision decision) {
        if (decision.action() instanceof Action.Restart(OperatorRequest.Restart request)) {
            return request.startTimeout();
        }
        boolean inProgress = view.isRunning(Task.RESTART) || view.postgres() instanceof PostgresState.Starting;
        return inProgress ? view.memory().server().startLimit() : Optional.empty();
    }

    private static Optional<Long> leaderlessSince(View view) {
        return switch (view.lease()) {
            case Lease.Vacant _ ->
                Optional.of(view.memory().leadership().leaderlessSince().orElse(view.now()));
            case Lease.Unknown _ -> view.memory().leadership().leaderlessSince();
            case Lease.Held _, Lease.Claimed _, Lease.Lost _, Lease.HeldByOther _ -> Optional.empty();
        };
    }

    private static Optional<Long> promotionAwaitedSince(View view, Decision decision) {
        return decision.rule() == Rule.AWAIT_PROMOTION
                ? view.memory()
                        .leadership()
                        .promotionAwaitedSince()
                        .filter(since -> !view.leaderChanged())
                        .or(() -> Optional.of(view.now()))
                : Optional.empty();
    }

    private static Optional<Long> successorAwaitedSince(View view, Decision decision) {
        return decision.rule() == Rule.AWAIT_SUCCESSOR
                        || decision.rule() == Rule.AWAIT_STREAMING_CANDIDATE
                        || decision.rule() == Rule.AWAIT_REPLAY
                        || decision.rule() == Rule.AWAIT_REWIND
                ? Optional.of(view.memory().leadership().successorAwaitedSince().orElse(view.now()))
                : Optional.empty();
    }

    private static Optional<Lsn> lastLsn(View view) {
        return view.facts()
                .map(facts -> facts.position().lsn())
                .or(view.memory().replication()::lastLsn);
    }

    private static RewindMemory rewind(View view, Decision decision) {
        if (view.work() instanceof Impossible(Task task, String reason) && task == Task.REWIND) {
            return RewindMemory.failed(reason);
        }
        if (Rejoin.rewindChangedNothing(view)) {
            return RewindMemory.INEFFECTIVE;
        }
        RewindMemory before = shouldResetRewind(view, decision)
                ? RewindMemory.NONE
                : view.memory().replication().rewind();
        return view.work() instanceof NotReady(Task task, String reason) && task == Task.REWIND
                ? before.withPostponement(reason)
                : before;
    }

    private static boolean shouldResetRewind(View view, Decision decision) {
        boolean resumed = view.memory().paused() && !view.paused();
        return RunningStandby.streamsFromLeader(view)
                || view.historiesAgree()
                || decision.action() instanceof Action.Clone
                || decision.action() instanceof Action.Reinitialize
                || resumed
                || view.leaderChanged()
                || leaderChangedTimeline(view);
    }

    private static boolean leaderChangedTimeline(View view) {
        Optional<Timeline> before =
                view.lastWithLeader().flatMap(Cluster::leaderMember).flatMap(Member::timeline);
        Optional<Timeline> now = view.leaderTimeline();
        return before.isPresent() && now.isPresent() && !now.equals(before);
    }
}
