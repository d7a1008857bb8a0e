package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.SelfRepair;
import io.regent.agent.decision.leaderchange.EarlyLeaseRelease;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.server.UnqueriedStandby;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/** Decides while a background task runs. The leader keeps renewing its lease. Without the lease, any task that could produce a primary is stopped. */
public final class WhileBusy {

    private WhileBusy() {}

    static Optional<Decision> decide(View view) {
        if (!(view.work() instanceof Running running)) {
            return Decisions.none();
        }
        Optional<Decision> cancellation =
                running.task() == Task.FETCH_WAL ? SelfRepair.whileFetching(view) : Decisions.none();
        if (cancellation.isPresent() && !view.isPrimary()) {
            return cancellation;
        }
        return switch (view.lease()) {
            case Lease.Held _ -> withLease(view, running);
            case Lease.Vacant _, Lease.Lost _, Lease.HeldByOther _, Lease.Claimed _, Lease.Unknown _ ->
                withoutLease(view, running);
        };
    }

    private static Optional<Decision> withLease(View view, Running running) {
        return switch (running.task()) {
            case DEMOTE ->
                running.shutDownAt()
                        .filter(end -> !isDemotedForDcsOutage(view))
                        .map(end -> EarlyLeaseRelease.decide(view, end))
                        .orElseGet(() -> Decisions.waits(Rule.BUSY_WITH_LOCK));
            case PROMOTE -> whilePromoting(view);
            case BOOTSTRAP,
                    CUSTOM_BOOTSTRAP,
                    CLONE,
                    RECOVER,
                    START_PRIMARY,
                    START_STANDBY,
                    RESTART,
                    FOLLOW,
                    COPY_SLOTS,
                    FETCH_WAL,
                    REWIND -> Decisions.waits(Rule.BUSY_WITH_LOCK);
        };
    }

    /** Activates the watchdog during a promotion. That is needed if the promotion was begun by the previous agent process. */
    private static Optional<Decision> whilePromoting(View view) {
        var withoutWatchdog = new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.DEMOTE_WITHOUT_WATCHDOG);
        return WatchdogArming.decide(view, withoutWatchdog).or(() -> Decisions.waits(Rule.BUSY_WITH_LOCK));
    }

    /**
     * Whether the demotion in progress is due to a DCS outage. In that case the lease is not handed to a successor,
     * because this member may be promoted again when the DCS returns.
     */
    private static boolean isDemotedForDcsOutage(View view) {
        return view.memory()
                .server()
                .demoting()
                .filter(kind -> kind == Demotion.OFFLINE || kind == Demotion.KEEP_STOPPED)
                .isPresent();
    }

    /**
     * Whether the task makes a further demotion unnecessary: the task is itself a demotion, or it runs PostgreSQL in
     * single-user mode, which looks like an unresponsive primary but has no clients.
     */
    static boolean needsNoDemotion(View view, Task task) {
        boolean singleUser =
                view.postgres() instanceof PostgresState.Unresponsive && (task == Task.RECOVER || task == Task.REWIND);
        return task == Task.DEMOTE || singleUser;
    }

    private static Optional<Decision> withoutLease(View view, Running running) {
        if (view.paused()) {
            return Decisions.waits(Rule.BUSY);
        }
        if (DemotionEscalation.isDue(view, running)) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.DEMOTE_FASTER);
        }
        if (view.isPrimary() && !needsNoDemotion(view, running.task())) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.BUSY_WITHOUT_LOCK);
        }
        return switch (running.task()) {
            case PROMOTE ->
                running.committed()
                        ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.BUSY_WITHOUT_LOCK)
                        : Decisions.of(new Action.CancelTask(), Rule.CANCEL_PROMOTION);
            case START_PRIMARY -> Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.BUSY_WITHOUT_LOCK);
            case RESTART ->
                view.wasPrimary()
                        ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.BUSY_WITHOUT_LOCK)
                        : Decisions.waits(Rule.BUSY);
            case START_STANDBY -> whileStandbyStarts(view).or(() -> Decisions.waits(Rule.BUSY));
            case BOOTSTRAP, CUSTOM_BOOTSTRAP, CLONE, FOLLOW, COPY_SLOTS, FETCH_WAL, DEMOTE, REWIND, RECOVER ->
                Decisions.waits(Rule.BUSY);
        };
    }

    /** Once the postmaster runs, the task only waits for it to accept connections. It may never do so without a repair, which then replaces the task. */
    private static Optional<Decision> whileStandbyStarts(View view) {
        return view.postgres() instanceof PostgresState.Starting ? UnqueriedStandby.decide(view) : Decisions.none();
    }
}
