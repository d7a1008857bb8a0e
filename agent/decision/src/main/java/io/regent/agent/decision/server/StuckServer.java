package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.outage.OutageLimits;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/** Restarts a server that would otherwise accept no connections for ever. While the cluster is paused, that is left to the operator. */
public final class StuckServer {

    private StuckServer() {}

    /** Kills a hung standby while the lease is vacant. It may be the only eligible member, or the one that the others wait for. */
    public static Optional<Decision> restartHungStandby(View view) {
        boolean applies = view.lease() instanceof Lease.Vacant
                && view.postgres().isUp()
                && !view.isPrimary()
                && view.settings().tags().allowsPromotion();
        return applies && OutageLimits.postmasterHangs(view) && mayAct(view)
                ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.RESTART_HUNG_STANDBY)
                : Decisions.none();
    }

    /** Completes a shutdown that was requested from outside the agent. A smart shutdown waits for the last session, which may never end. */
    public static Optional<Decision> finishExternalShutdown(View view) {
        return view.postgres() instanceof PostgresState.Unresponsive server && server.stopRequested() && mayAct(view)
                ? Decisions.of(new Action.FinishStop(), Rule.FINISH_STOP)
                : Decisions.none();
    }

    private static boolean mayAct(View view) {
        return !view.paused() && !view.isBusy();
    }
}
