package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.takeover.StartInPlace;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState.Stopped;
import java.util.Optional;

/**
 * An operator wants a server restarted that does not run: it is started as what it can be without a loss, also in pause. Empty when
 * it can only be started by the agent's own rules, later on.
 */
final class StartOnRequest {

    private StartOnRequest() {}

    static Optional<Decision> decide(View view) {
        if (!(view.postgres() instanceof Stopped(ControlData control))) {
            return Decisions.nothing();
        }
        if (KnownMembers.leader(view).isPresent()) {
            return asStandby(view, control);
        }
        if (!view.paused() || !view.wantsPrimary()) {
            return Decisions.nothing();
        }
        return control.isFromPrimary() ? asPrimary(view) : asRestoredStandby(view);
    }

    /** The pause of a restore ends only when the restored copy leads, so a copy that has been a standby has to start without a leader. */
    private static Optional<Decision> asRestoredStandby(View view) {
        RestoreRecord restore = RestoreRecord.in(view.cluster());
        return restore.isAt(RestoreRecord.Step.STARTING) && restore.isOn(view.me())
                ? Decisions.does(new Action.StartStandby(Optional.empty()), Rule.START_AS_STANDBY)
                : Decisions.nothing();
    }

    /** Behind the present leader, if no more is needed than a start. */
    private static Optional<Decision> asStandby(View view, ControlData control) {
        return NotRunning.needsRecovery(view, control)
                ? Decisions.nothing()
                : NotRunning.behind(view, control, Rule.START_AS_STANDBY)
                        .filter(decision -> decision.action() instanceof Action.StartStandby
                                || decision.action() instanceof Action.Question);
    }

    /** Who was the primary when it was stopped in pause takes the lease first, and only if nobody has gone on without it. */
    private static Optional<Decision> asPrimary(View view) {
        if (!view.isOfThisCluster() || NewerHistory.exists(view)) {
            return Decisions.nothing();
        }
        return switch (view.lease()) {
            case Lease.Mine _ -> StartInPlace.decide(view, Rule.RESTART);
            case Lease.Vacant _ ->
                switch (view.peers()) {
                    case Peers.NotAsked _ ->
                        Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_PEERS);
                    case Peers.Asked asked ->
                        asked.hasPrimary()
                                ? Decisions.nothing()
                                : Decisions.does(new Action.AcquireLease(), Rule.PAUSED_TAKE_BACK);
                };
            case Lease.Claimed _, Lease.Lost _, Lease.Theirs _, Lease.Unanswered _ -> Decisions.nothing();
        };
    }
}
