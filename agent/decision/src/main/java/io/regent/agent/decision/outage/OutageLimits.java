package io.regent.agent.decision.outage;

import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.Outage;
import io.regent.agent.view.ServerMemory;
import io.regent.agent.view.Settings;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.postgres.PostgresState;
import io.regent.settings.FencingSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Says when an {@link Outage} is overdue: it has outlasted its limit and the repairs, and is not one that follows the load from host to host. */
public final class OutageLimits {

    /** A query that fills the disk with temporary files fails, and frees the space again. */
    private static final Duration DISK_FULL = Duration.ofSeconds(10);

    /** Enough to notice a stalled stream, and to replace its connection. */
    private static final Duration UNCONFIRMED = Duration.ofSeconds(8);

    private OutageLimits() {}

    static boolean isOverdue(View view, Outage outage) {
        return hasOutlastedLimit(view, outage)
                && view.otherMembers().noneMatch(member -> Episodes.saysItHad(member, outage));
    }

    private static boolean hasOutlastedLimit(View view, Outage outage) {
        Settings settings = view.settings();
        return switch (outage) {
            case DISK_HANGS -> diskHangs(view);
            case DEMOTED_REPEATEDLY ->
                isDemotedTooOften(view)
                        && view.postgres() instanceof PostgresState.Running
                        && !view.isPrimary()
                        && !view.isBusy();
            case NO_RESPONSE ->
                (postmasterHangs(view) && needsPostmaster(view)) || (connectionsTimeOut(view) && isServing(view));
            case NOT_PRIMARY -> startsTooSlowly(view);
            case CRASH_RECOVERY ->
                settings.failover()
                                .crashRecoveryTimeout()
                                .filter(limit -> Episodes.hasLasted(view, outage, limit))
                                .isPresent()
                        && crashRecoveriesOfAll(view)
                                <= settings.fencing().crashes().allowed();
            case CRASHED_REPEATEDLY -> CrashRestarts.exceedBudget(view);
            case DISK_FULL ->
                isServing(view)
                        && settings.fencing().switchoverOnFullDisk()
                        && view.health()
                                .space()
                                .flatMap(DiskSpace::fullFor)
                                .filter(time -> time.compareTo(DISK_FULL) >= 0)
                                .isPresent();
            case SESSIONS_FAIL ->
                (view.settings().boundsOutages() || settings.timing().isShort())
                        && settings.fencing().failsOverQuickly()
                        && hasServedInVain(view, outage, Duration.ZERO);
            case UNREACHABLE ->
                view.settings().boundsOutages()
                        && Synchronous.isOn(view)
                        && hasServedInVain(view, outage, settings.ttl().dividedBy(2));
            case UNCONFIRMED ->
                hasServedInVain(
                        view,
                        outage,
                        Collections.max(List.of(UNCONFIRMED, settings.loopWait().multipliedBy(2))));
            case ISOLATED ->
                isServing(view)
                        && settings.failover()
                                .yieldWhenIsolatedAfter()
                                .filter(limit -> Episodes.hasLasted(view, outage, limit))
                                .isPresent();
        };
    }

    /** Whether the disk or the server hangs, so that this member should not become the leader. */
    public static boolean isUnhealthy(View view) {
        return diskHangs(view) || postmasterHangs(view) || connectionsTimeOut(view);
    }

    /** Whether the postmaster hangs, and the operator has not asked for patience with it. */
    public static boolean postmasterHangs(View view) {
        return view.health().postmasterHungFor().isPresent()
                && view.settings().fencing().failsOverQuickly();
    }

    /** Whether the leader has lost the DCS more often than {@code crash_budget} allows. A failover request takes precedence. */
    static boolean isDemotedTooOften(View view) {
        int allowed = view.settings().fencing().crashes().allowed();
        return allowed > 0
                && Episodes.recent(view, Outage.DEMOTED_REPEATEDLY).count() > allowed
                && view.wantsPrimary()
                && view.failoverRequest().isEmpty();
    }

    private static boolean diskHangs(View view) {
        Duration limit = view.settings().fencing().diskProbeTimeout();
        return limit.isPositive() && view.health().diskUnresponsiveFor().compareTo(limit) >= 0;
    }

    private static boolean connectionsTimeOut(View view) {
        FencingSettings fencing = view.settings().fencing();
        return fencing.failsOverWhenSlow() && view.health().failedConnections() >= fencing.connectionFailures();
    }

    /** A hung postmaster forwards no signal. A demotion no longer depends on it after the shutdown checkpoint, because the lease can then be released. */
    private static boolean needsPostmaster(View view) {
        boolean shutsDown = view.isRunning(Task.DEMOTE)
                && !view.work().hasShutDown()
                && view.memory().server().demoting().equals(Optional.of(Demotion.GRACEFUL));
        return view.postgres().isUp()
                && (!view.isBusy() || view.isRunning(Task.PROMOTE) || view.isRunning(Task.RESTART) || shutsDown);
    }

    /** Of a restart only the start is timed, and its request can have a timeout of its own. */
    private static boolean startsTooSlowly(View view) {
        Duration timeout = view.settings().primaryStartTimeout();
        if (view.work() instanceof Running running && !view.isRunning(Task.PROMOTE) && !view.isRunning(Task.RESTART)) {
            return (view.isRunning(Task.RECOVER) || view.isRunning(Task.START_PRIMARY))
                    && running.past().compareTo(timeout) >= 0;
        }
        if (view.postgres() instanceof PostgresState.Starting) {
            ServerMemory server = view.memory().server();
            return !view.isRunning(Task.PROMOTE)
                    && view.now() - server.startingSince().orElse(view.now())
                            >= server.startLimit().orElse(timeout).toNanos();
        }
        return Episodes.hasLasted(view, Outage.NOT_PRIMARY, promotionLimit(view.settings()));
    }

    /** A {@code primary_start_timeout} of zero makes a crashed primary fail over at once, but a promotion still needs time. */
    private static Duration promotionLimit(Settings settings) {
        return settings.primaryStartTimeout().isZero()
                ? settings.atLeastNormalLease().ttl()
                : settings.primaryStartTimeout();
    }

    /** A query that crashes one primary also crashes the next, so all members share one {@code crash_budget}. */
    private static long crashRecoveriesOfAll(View view) {
        return Episodes.recent(view, Outage.CRASH_RECOVERY).count()
                + view.otherMembers()
                        .flatMap(member ->
                                member.condition(ConditionType.CRASH_RECOVERIES).flatMap(Condition::count).stream())
                        .reduce(0L, Long::sum);
    }

    private static boolean hasServedInVain(View view, Outage outage, Duration limit) {
        return isServing(view) && !Episodes.hasSlowDisk(view) && Episodes.hasLasted(view, outage, limit);
    }

    private static boolean isServing(View view) {
        return view.wantsPrimary() && Episodes.mayAcceptWrites(view) && !view.isBusy();
    }
}
