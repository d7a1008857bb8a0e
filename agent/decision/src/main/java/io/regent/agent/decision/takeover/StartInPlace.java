package io.regent.agent.decision.takeover;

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

/** A primary that is stopped, and still has the lease, is started where it is. */
public final class StartInPlace {

    private StartInPlace() {}

    /** Starts it if the watchdog allows a primary. One whose last WAL segment is closed needs a new timeline, which a promotion begins. */
    public static Optional<Decision> decide(View view, Rule rule) {
        if (view.postgres() instanceof PostgresState.Stopped(ControlData control) && control.lastSegmentClosed()) {
            return Decisions.does(new Action.StartStandby(Optional.empty()), Rule.START_FOR_NEW_TIMELINE);
        }
        var withoutWatchdog = new Decision(new Action.ReleaseLease(endOfLog(view)), Rule.RELEASE_WITHOUT_WATCHDOG);
        return WatchdogArming.decide(view, withoutWatchdog)
                .or(() -> SyncBeforeWriting.started(view))
                .or(() -> NamedSuccessor.withdraw(view))
                .or(() -> Decisions.does(new Action.StartPrimary(), rule));
    }

    /**
     * Where the log ends that others can have. A recovery in single-user mode writes on in it, a whole segment where the log is archived, which
     * nobody ever gets: who published that would keep the lease from everybody else.
     */
    public static Optional<Lsn> endOfLog(View view) {
        return view.memory().server().recoveryUsed() ? Optional.empty() : view.endOfLog();
    }
}
