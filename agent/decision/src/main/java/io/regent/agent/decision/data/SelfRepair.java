package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import java.util.Optional;

/**
 * With {@code self_repair}, a standby whose upstream has removed the WAL that it needs fetches that WAL from the backup repository. A standby that is stuck for no
 * known cause is restarted. If neither helps, {@link AutoReinitialize} decides whether its data are replaced.
 */
public final class SelfRepair {

    /**
     * The number of failed fetches before a reinitialization is considered. With the backoff they take most of a
     * minute, so a short outage of the backup repository does not cause a reinitialization.
     */
    static final int FETCH_ATTEMPTS = 5;

    private SelfRepair() {}

    /** Whether a repair may begin or continue: under another member's primary, and outside a pause. */
    public static boolean isAllowed(View view) {
        return view.settings().rejoining().selfRepair()
                && view.wantsPrimary()
                && !view.paused()
                && view.lease() instanceof Lease.HeldByOther
                && !view.leaderChanged();
    }

    /**
     * Fetches the missing WAL, or reinitializes, if the health probe has found that the upstream has removed WAL that
     * this standby needs. The standby may be running, starting, or refusing the agent's login. Empty right after a task
     * has succeeded, because the probe's result may be from before that fetch.
     */
    public static Optional<Decision> ofRemovedWal(View view) {
        if (!isAllowed(view) || !view.health().walRemoved() || view.work() instanceof BackgroundWork.Succeeded) {
            return Decisions.none();
        }
        Optional<Decision> reinitialize =
                fetchFailure(view).isPresent() ? AutoReinitialize.decide(view) : Decisions.none();
        return reinitialize.or(() -> Decisions.of(new Action.FetchWal(), Rule.FETCH_WAL));
    }

    /** Present if the standby is at the LSN at which it was restarted. */
    public static Optional<String> restartFailure(View view) {
        return view.memory()
                .replication()
                .restartedAt()
                .filter(lsn -> view.memory().replication().replayStall().at().equals(Optional.of(lsn)))
                .map("a restart has not moved its replay beyond %s"::formatted);
    }

    /**
     * Ends a fetch that would keep this member out of a leader race, or from following a new leader. While the cluster
     * is paused, the fetch runs to its end, like other background tasks.
     */
    public static Optional<Decision> whileFetching(View view) {
        return view.paused() || isAllowed(view)
                ? Decisions.none()
                : Decisions.of(new Action.CancelTask(), Rule.CANCEL_FETCH);
    }

    /** Why fetching WAL, a restart or pg_rewind has failed, leaving only a reinitialization; empty while they may still work. */
    public static Optional<String> whyNothingCheaper(View view) {
        return fetchFailure(view).or(() -> restartFailure(view)).or(() -> view.rewindFailure());
    }

    private static Optional<String> fetchFailure(View view) {
        return FailedWork.current(view)
                .filter(failure -> failure.task() == Task.FETCH_WAL && failure.times() >= FETCH_ATTEMPTS)
                .map(FailedWork::reason);
    }
}
