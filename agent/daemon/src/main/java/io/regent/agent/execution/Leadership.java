package io.regent.agent.execution;

import io.regent.agent.cycle.Fence;
import io.regent.agent.cycle.LeaseHolder;
import io.regent.agent.cycle.WatchdogGuard;
import io.regent.agent.decision.Decision;
import io.regent.agent.fence.Supervision;
import io.regent.agent.hook.LeaderAddress;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedDcs;
import io.regent.dcs.Deadline;
import io.regent.dcs.MonotonicClock;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps everything that depends on the leader lease in step with it: the fence timer, the supervisor, the watchdog, the health checks and
 * the VIP. Their deadlines are extended only when the DCS confirms the lease or, in failsafe mode, when all members accept this leader.
 */
public final class Leadership {

    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final LeaseHolder lease;
    private final Fence fence;
    private final Supervision supervisor;
    private final WatchdogGuard watchdog;
    private final LeaderAddress address;
    private final PublishedStatus status;
    private final LeaseKeeper keeper;
    private final MonotonicClock clock;
    private final TimeLimitedDcs dcs;

    /** @param dcs the DCS client that {@code lease} uses; a failsafe round changes its timeouts */
    public Leadership(
            LeaseHolder lease,
            Fence fence,
            Supervision supervisor,
            WatchdogGuard watchdog,
            LeaderAddress address,
            PublishedStatus status,
            LeaseKeeper keeper,
            MonotonicClock clock,
            TimeLimitedDcs dcs) {
        this.lease = lease;
        this.fence = fence;
        this.supervisor = supervisor;
        this.watchdog = watchdog;
        this.address = address;
        this.status = status;
        this.keeper = keeper;
        this.clock = clock;
        this.dcs = dcs;
    }

    /** The expiry of the last confirmed lease, which may be in the past. Thread-safe. */
    public Optional<Deadline> until() {
        return lease.until();
    }

    /** Whether this member holds the lease now. Thread-safe. */
    public boolean isHeld() {
        return isHeldFor(Duration.ZERO);
    }

    /** Whether this member holds the lease for at least {@code margin} longer. Thread-safe. */
    boolean isHeldFor(Duration margin) {
        return until().filter(end -> !end.minus(margin).passedAt(clock.nanos())).isPresent();
    }

    /** Disarms all fencing and drops the VIP, because PostgreSQL has stopped and will restart as a standby. Thread-safe. */
    void onServerStopped() {
        disarm();
        address.drop();
        watchdog.disarmIfNoBackends();
    }

    /** Allows the watchdog to be disabled: no backend that could commit is left, and none can start. Thread-safe. */
    void onCommitsImpossible() {
        watchdog.disarmIfNoBackends();
    }

    /** The current state of the watchdog. */
    public WatchdogState watchdog() {
        return watchdog.state();
    }

    /** Activates the watchdog if it is available. */
    WatchdogState armWatchdog(View view) {
        WatchdogState state = watchdog.arm(view);
        if (state instanceof WatchdogState.Unusable(String reason)) {
            LOG.warn(
                    "Continuing without a watchdog: {}. A hung agent will not reset this host."
                            + " Fix watchdog.device, or set watchdog.mode to off if no watchdog is wanted",
                    reason);
        }
        return state;
    }

    /** Ends an HA cycle: disables the watchdog if it is no longer needed, and adds or drops the VIP. */
    void onCycleEnd(View view, Decision decision) {
        watchdog.onCycleEnd(view, decision);
        if (!(view.lease() instanceof Lease.Held)) {
            keeper.stopRenewing(LeaseKeeper.RenewedKey.LEADER_KEY);
        }
        if (isHeld()) {
            if (isServing(view)) {
                address.onServerAvailable();
            }
        } else if (!(view.paused() && view.isPrimary()) || view.lease() instanceof Lease.HeldByOther) {
            address.drop();
        }
    }

    /** A read-only leader (standby cluster, write hold) also gets the VIP, because it serves reads. */
    private static boolean isServing(View view) {
        return view.isPrimary() || (!view.wantsPrimary() && view.postgres() instanceof PostgresState.Running);
    }

    /** Adds the VIP as soon as PostgreSQL has become a primary. Thread-safe. */
    void onServerWritable() {
        address.onServerAvailable();
    }

    /** Registers with the supervisor the process that is about to start as a primary. Thread-safe. */
    void onServerStarting() {
        supervisor.registerStartingServer();
    }

    /** Called when the DCS shows another member as the leader. Drops the VIP and fails the leader health checks immediately. */
    public void lostToAnotherMember() {
        lease.forget();
        keeper.stopRenewing(LeaseKeeper.RenewedKey.LEADER_KEY);
        address.drop();
        failLeaderChecks();
    }

    /** Called when the DCS has no leader key. A lease that was extended in failsafe mode remains valid. */
    void onLeaseVacant() {
        lease.recordVacant();
        keeper.stopRenewing(LeaseKeeper.RenewedKey.LEADER_KEY);
        if (!isHeld()) {
            failLeaderChecks();
        }
    }

    /**
     * Disarms fencing when PostgreSQL is known not to accept writes, or the cluster is paused. Outside a pause, fencing stays armed while
     * the state of PostgreSQL is unknown or a promotion may be in progress.
     */
    void disarmIfSafe(View view) {
        boolean cannotWrite = switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> facts.role() == Role.STANDBY;
            case PostgresState.Stopped _, PostgresState.Unfinished _ -> true;
            case PostgresState.Starting _,
                    PostgresState.Unresponsive _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _ -> false;
        };
        boolean mayBePromoting = view.work() instanceof BackgroundWork.Running running
                && running.task().mayOverlapPromotion();
        if (view.paused()) {
            disarm();
        } else if (cannotWrite && !mayBePromoting) {
            fence.disarm();
            supervisor.disarmForStandby();
        }
    }

    private void disarm() {
        fence.disarm();
        supervisor.disarm();
    }

    /**
     * Renews the lease. A reduced ttl shortens the fencing deadlines before the request is sent, because the DCS may apply the request and
     * its response may be lost.
     */
    Lease renew(View view) {
        Deadline end = Deadline.after(clock.nanos(), view.settings().ttl());
        if (until().filter(current -> current.compareTo(end) > 0).isPresent()) {
            shortenTo(end, view);
        }
        long sent = clock.nanos();
        return scheduleRenewals(applyResponse(lease.renew(view.settings().ttl()), view), sent, view);
    }

    /**
     * Tries to renew the lease after a failed failsafe round, with the rest of the time that was reserved for that round. The loss of one host can both fail
     * the round and start an election in the DCS. Empty unless the lease is renewed.
     */
    Optional<Lease> renewAfterFailsafe(View view, Duration reserve) {
        return isHeldFor(view.settings().fenceMargin())
                ? dcs.withExtendedDeadline(reserve, () -> renew(view)).filter(Lease.Held.class::isInstance)
                : Optional.empty();
    }

    /** When the time ends that was reserved for a failsafe round. Call it before the last renewal, whose refusal cancels the reserve. */
    Deadline endOfReserve(Duration reserve) {
        return Deadline.after(clock.nanos(), dcs.leftOf(reserve).orElse(Duration.ZERO));
    }

    /** Tries to acquire the vacant lease. */
    Lease acquire(View view) {
        long sent = clock.nanos();
        return scheduleRenewals(applyResponse(lease.acquire(view.settings().ttl()), view), sent, view);
    }

    /** Lets the {@link LeaseKeeper} renew a confirmed lease while the HA loop waits, until an HA cycle ends without a confirmation. */
    private Lease scheduleRenewals(Lease answer, long sent, View view) {
        if (answer instanceof Lease.Held) {
            keeper.scheduleRenewals(
                    LeaseKeeper.RenewedKey.LEADER_KEY, sent, view.settings().timing(), () -> renewWhileWaiting(view));
        } else {
            keeper.stopRenewing(LeaseKeeper.RenewedKey.LEADER_KEY);
        }
        return answer;
    }

    /**
     * A renewal by the {@link LeaseKeeper}. The view may be from the previous HA cycle, so this only extends deadlines: it never makes the
     * leader health checks pass again after a demotion has begun.
     */
    private boolean renewWhileWaiting(View view) {
        if (!isHeld()) {
            return false;
        }
        Lease answer = lease.renew(view.settings().ttl());
        if (!(answer instanceof Lease.Held(Deadline until))) {
            applyResponse(answer, view);
            return false;
        }
        status.extendLeaderIfMarked(until);
        extendFencing(until, view);
        return true;
    }

    /** Fails the leader health checks immediately. Neither releases the lease nor stops PostgreSQL. */
    void failLeaderChecks() {
        status.notLeading();
    }

    /** If the lease is lost, drops the VIP now: the end of this HA cycle may wait for a slow DCS while another member is promoted. */
    void onDemotionStart() {
        failLeaderChecks();
        if (!isHeld()) {
            address.drop();
        }
    }

    /**
     * Releases the lease; PostgreSQL must already be unable to commit. If the VIP cannot be removed, the lease is not released, so that
     * two hosts never have the VIP.
     */
    public void release() {
        keeper.stopRenewing(LeaseKeeper.RenewedKey.LEADER_KEY);
        failLeaderChecks();
        status.clearStoppingServer();
        if (address.removeAndWait()) {
            lease.release();
        } else {
            LOG.error("Not releasing the leader lease: the virtual IP could not be removed from this host."
                    + " Another member can be promoted only after the lease has expired");
        }
        disarm();
        watchdog.disarmIfNoBackends();
    }

    /**
     * Removes the VIP when the agent exits, even if the lease could not be released. Nothing else would remove it
     * reliably: the supervisor exits with the agent, and the kernel's address lifetime does not count time in which the
     * host is suspended. In a pause PostgreSQL keeps running, and so keeps the VIP.
     */
    void onAgentExit(View view) {
        if (!view.paused()) {
            address.removeAndWait();
        }
    }

    /** Extends the lease without the DCS, because all members have accepted this leader in a failsafe round. */
    void extendByFailsafe(Deadline until, View view, long roundStart) {
        lease.extendByFailsafe(until);
        dcs.extendByFailsafe(roundStart);
        onLeaseConfirmed(until, view);
    }

    /** Applies the DCS's response to a lease request. Without a response the fencing deadlines stay, unless the request reduced the ttl. */
    private Lease applyResponse(Lease answer, View view) {
        switch (answer) {
            case Lease.Held(Deadline until) -> onLeaseConfirmed(until, view);
            case Lease.Unknown _ -> lease.until().ifPresent(until -> shortenTo(until, view));
            case Lease.Lost _ -> {
                failLeaderChecks();
                address.drop();
            }
            case Lease.Vacant _, Lease.Claimed _, Lease.HeldByOther _ -> {}
        }
        return answer;
    }

    private void shortenTo(Deadline until, View view) {
        status.shortenLease(until);
        fenceAt(until, view);
        watchdog.onLeaseShortened(until);
    }

    private void onLeaseConfirmed(Deadline until, View view) {
        if (!isBeingDemoted(view)) {
            status.markLeader(until);
        }
        extendFencing(until, view);
    }

    private void extendFencing(Deadline until, View view) {
        fenceAt(until, view);
        if (!view.paused()) {
            watchdog.onLeaseConfirmed(until);
        }
    }

    /**
     * Whether a demotion is in progress. During a demotion the lease is renewed until PostgreSQL is down, but the
     * health checks must not route clients to this member.
     */
    private static boolean isBeingDemoted(View view) {
        boolean stops = view.work() instanceof BackgroundWork.Running running && running.task() == Task.DEMOTE;
        return stops || view.memory().server().releasingLease();
    }

    private void fenceAt(Deadline until, View view) {
        if (!view.paused()) {
            fence.arm(until.minus(view.settings().fenceMargin()));
            supervisor.arm(until.minus(view.settings().supervisorMargin()));
            address.heldUntil(until);
        } else {
            address.heldInPause();
        }
    }
}
