package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.DataDirectoryRules;
import io.regent.agent.decision.leaderchange.EarlyLeaseRelease;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.SyncStandbyRemoval;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import java.util.Optional;

/** Decides while the agent shuts down: it stops PostgreSQL, releases the leader lease and exits. This also works without the DCS. */
final class AgentShutdown {

    private AgentShutdown() {}

    static Optional<Decision> decide(View view) {
        if (!view.stopping()) {
            return Decisions.none();
        }
        if (view.paused()) {
            return Decisions.of(
                    new Action.Exit(0, "PostgreSQL is unmanaged until the agent starts again"), Rule.SHUTDOWN_PAUSED);
        }
        if (view.lease() instanceof Lease.Claimed) {
            return Decisions.of(new Action.RenewLease(), Rule.CONFIRM_LEASE);
        }
        if (view.memory().server().bootstrapping() && !(view.lease() instanceof Lease.Held)) {
            return Decisions.of(
                    new Action.AbortBootstrap("the agent received a stop request"), Rule.ABORT_BOOTSTRAP_AT_SHUTDOWN);
        }
        return view.work() instanceof Running running ? whileBusy(view, running) : whenIdle(view);
    }

    private static Optional<Decision> whileBusy(View view, Running running) {
        if (running.task() != Task.DEMOTE) {
            return Decisions.demotes(demotionKind(view), Rule.STOP_SERVER);
        }
        if (DemotionEscalation.isDue(view, running)) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.DEMOTE_FASTER);
        }
        boolean holdsLease = view.lease() instanceof Lease.Held;
        return holdsLease && running.shutDownAt().isPresent()
                ? EarlyLeaseRelease.decide(view, running.shutDownAt().orElseThrow())
                : Decisions.waits(Rule.STOPPING);
    }

    private static Optional<Decision> whenIdle(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running _, Starting _, Unresponsive _ ->
                SyncStandbyRemoval.decide(view)
                        .or(() -> queryPeersBeforeStop(view))
                        .or(() -> Decisions.demotes(demotionKind(view), Rule.STOP_SERVER));
            case NoData _, Unfinished _, UnreadableData _ -> withoutData(view);
            case Stopped(ControlData control, boolean _) ->
                EarlyLeaseRelease.beforeExit(view, control).or(() -> releaseOrExit(view));
        };
    }

    /**
     * Queries the peers before stopping the primary. The first request to a peer opens an HTTP connection and a
     * database session, which would otherwise add to the write outage.
     */
    private static Optional<Decision> queryPeersBeforeStop(View view) {
        boolean expectsSuccessor = view.lease() instanceof Lease.Held
                && view.postgres() instanceof PostgresState.Running
                && view.isPrimary()
                && !MemberSelection.others(view).isEmpty();
        return expectsSuccessor && view.peers() instanceof Peers.NotAsked
                ? MemberSelection.query(view, Rule.CHECK_CANDIDATES)
                : Decisions.none();
    }

    private static Optional<Decision> withoutData(View view) {
        if (view.lease() instanceof Lease.Held && DataDirectoryRules.mayStillRun(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.STOP_WITHOUT_DATA);
        }
        return view.isPrimary()
                ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STOP_WITHOUT_DATA)
                : releaseOrExit(view);
    }

    private static Optional<Decision> releaseOrExit(View view) {
        return view.lease() instanceof Lease.Held
                ? Decisions.of(new Action.ReleaseLease(StartInPlace.finalLsn(view)), Rule.RELEASE_AT_SHUTDOWN)
                : Decisions.of(new Action.Exit(0, "PostgreSQL is stopped"), Rule.STOPPED);
    }

    /**
     * How to stop PostgreSQL; normally gracefully. A graceful demotion accepts writes during its checkpoint, so a
     * primary that has lost the lease is stopped immediately instead.
     */
    private static Demotion demotionKind(View view) {
        return switch (view.lease()) {
            case Lease.Lost _, Lease.HeldByOther _, Lease.Vacant _ ->
                view.isPrimary() ? Demotion.IMMEDIATE_NOLOCK : Demotion.GRACEFUL;
            case Lease.Held _, Lease.Claimed _, Lease.Unknown _ -> Demotion.GRACEFUL;
        };
    }
}
