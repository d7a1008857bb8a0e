package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState.Stopped;
import java.util.Optional;

/**
 * Handles an operator's restart request for a stopped server, and a crash in a pause. The server is started in a role that loses no data, also while the cluster is paused.
 * There is no decision if the start has to be left to the agent's normal rules.
 */
final class StartOnRequest {

    private StartOnRequest() {}

    static Optional<Decision> decide(View view) {
        if (!(view.postgres() instanceof Stopped(ControlData control, boolean _))) {
            return Decisions.none();
        }
        if (MemberSelection.leader(view).isPresent()) {
            return asStandby(view, control);
        }
        if (!view.paused() || !view.wantsPrimary()) {
            return Decisions.none();
        }
        return control.isFromPrimary() ? asPrimary(view, Rule.RESTART) : asRestoredStandby(view);
    }

    /**
     * Starts a restored data directory that belonged to a standby, although there is no leader. A restore keeps the cluster paused until the restored
     * member is the leader, so no other leader would appear.
     */
    private static Optional<Decision> asRestoredStandby(View view) {
        RestoreRecord restore = RestoreRecord.in(view.cluster());
        return restore.isAt(RestoreRecord.Step.STARTING) && restore.isOn(view.me())
                ? Decisions.of(new Action.StartStandby(Optional.empty()), Rule.START_AS_STANDBY)
                : Decisions.none();
    }

    /** Starts the server as a standby of the current leader, unless it first needs crash recovery, a rewind or a clone. */
    static Optional<Decision> asStandby(View view, ControlData control) {
        return NotRunning.needsRecovery(view, control)
                ? Decisions.none()
                : NotRunning.startAsStandby(view, control, Rule.START_AS_STANDBY)
                        .filter(decision -> decision.action() instanceof Action.StartStandby
                                || decision.action() instanceof Action.Question);
    }

    /**
     * Starts a primary that was stopped while the cluster is paused. It acquires the lease first, and only if there is no newer timeline and no other
     * primary.
     */
    static Optional<Decision> asPrimary(View view, Rule rule) {
        if (!view.isOfThisCluster() || NewerHistory.exists(view)) {
            return Decisions.none();
        }
        return switch (view.lease()) {
            case Lease.Held _ -> StartInPlace.decide(view, rule);
            case Lease.Vacant _ ->
                switch (view.peers()) {
                    case Peers.NotAsked _ -> MemberSelection.query(view, Rule.QUERY_PEERS);
                    case Peers.Asked peers ->
                        peers.hasPrimary()
                                ? Decisions.none()
                                : Decisions.of(new Action.AcquireLease(), Rule.REACQUIRE_LEASE_PAUSED);
                };
            case Lease.Claimed _, Lease.Lost _, Lease.HeldByOther _, Lease.Unknown _ -> Decisions.none();
        };
    }
}
