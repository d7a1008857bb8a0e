package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.SyncBeforeWriting;
import io.regent.agent.view.View;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/** Restarts a stopped primary that still holds the leader lease. */
public final class StartInPlace {

    private StartInPlace() {}

    /**
     * Starts the primary if the watchdog allows it. If its last WAL segment was closed for archiving, it needs a new
     * timeline, so it starts as a standby and is promoted.
     */
    public static Optional<Decision> decide(View view, Rule rule) {
        if (view.postgres() instanceof PostgresState.Stopped(ControlData control, boolean _)
                && control.lastSegmentClosed()) {
            return Decisions.of(new Action.StartStandby(Optional.empty()), Rule.START_FOR_NEW_TIMELINE);
        }
        var withoutWatchdog = new Decision(new Action.ReleaseLease(finalLsn(view)), Rule.RELEASE_WITHOUT_WATCHDOG);
        return LinkedClusterWait.beforeWriting(view)
                .or(() -> WatchdogArming.decide(view, withoutWatchdog))
                .or(() -> SyncBeforeWriting.beforeRestart(view))
                .or(() -> NamedSuccessor.removeFinalLsn(view))
                .or(() -> Decisions.of(new Action.StartPrimary(), rule));
    }

    /**
     * The LSN to publish when releasing the lease. Empty after crash recovery in single-user mode, which writes WAL
     * that no standby receives (a whole segment if archiving is on). Publishing that LSN would make every standby
     * appear to lag too much for promotion.
     */
    public static Optional<Lsn> finalLsn(View view) {
        return view.memory().server().recoveryUsed() ? Optional.empty() : view.shutdownCheckpointLsn();
    }
}
