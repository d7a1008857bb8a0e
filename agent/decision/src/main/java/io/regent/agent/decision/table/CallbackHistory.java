package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.MemberRole;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * Tracks what was last reported to the callback scripts, and derives the next callback. Only settled states are
 * reported, not intermediate steps. A demotion is the exception: it is reported before the server returns as a standby,
 * because a script may have to move a virtual IP.
 *
 * @param role the last reported role; empty before the first callback and after a final stop
 * @param start the postmaster start time last reported; empty if the next start is part of a change already reported
 * @param restarting whether the next start belongs to a requested restart
 * @param up whether PostgreSQL was running when last seen without a background task
 */
public record CallbackHistory(
        Optional<MemberRole> role, Optional<OffsetDateTime> start, boolean restarting, boolean up) {

    /** The state before the first callback. */
    public static final CallbackHistory NEW = new CallbackHistory(Optional.empty(), Optional.empty(), false, false);

    /** The next state, and the callback to run. */
    public record Step(CallbackHistory next, Optional<Callback> call) {}

    /** Derives the callback, if any, for an HA cycle that ended with this decision. */
    public Step after(View view, Decision decision) {
        if (isBootstrapping(view)) {
            return unchanged();
        }
        if (decision.action() instanceof Action.Clone || decision.action() instanceof Action.Reinitialize) {
            return finalStop();
        }
        if (view.isBusy()) {
            return unchanged();
        }
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> {
                boolean restarts = decision.action() instanceof Action.Restart
                        || decision.action() instanceof Action.RestartStandby;
                yield running(roleOf(view, facts), facts.postmasterStart(), restarts);
            }
            case PostgresState.Stopped _, PostgresState.NoData _, PostgresState.Unfinished _ -> down(view, decision);
            case PostgresState.Starting _, PostgresState.Unresponsive _, PostgresState.UnreadableData _ -> unchanged();
        };
    }

    private Step unchanged() {
        return new Step(this, Optional.empty());
    }

    /** Callbacks are suppressed during the bootstrap, until the HA cycle that confirms the leader lease. */
    private static boolean isBootstrapping(View view) {
        boolean leads = view.lease() instanceof Lease.Held && (view.isPrimary() || view.isReadOnlyLeader());
        return view.memory().server().bootstrapping() && !leads;
    }

    /** Reports a final stop; a later start counts as that of a new server. */
    private Step finalStop() {
        return new Step(NEW, role.filter(_ -> up).map(previousRole -> new Callback(Callback.Event.STOP, previousRole)));
    }

    private Step running(MemberRole newRole, OffsetDateTime started, boolean restarts) {
        var next = new CallbackHistory(Optional.of(newRole), Optional.of(started), restarts, true);
        return new Step(next, event(newRole, started).map(event -> new Callback(event, newRole)));
    }

    private Optional<Callback.Event> event(MemberRole newRole, OffsetDateTime started) {
        if (role.isEmpty()) {
            return Optional.of(Callback.Event.START);
        }
        if (role.orElseThrow() != newRole) {
            return Optional.of(Callback.Event.ROLE_CHANGE);
        }
        return start.filter(reportedStart -> !reportedStart.equals(started))
                .map(_ -> restarting ? Callback.Event.RESTART : Callback.Event.START);
    }

    private Step down(View view, Decision decision) {
        if (view.stopping()) {
            return decision.action() instanceof Action.Exit ? finalStop() : unchanged();
        }
        var seen = new CallbackHistory(role, start, restarting, false);
        boolean wasLeader = role.filter(MemberRole::isLeader).isPresent();
        boolean managedByAgent = !view.paused() || wasDemoted(view);
        return wasLeader && managedByAgent ? seen.onLeaderDown(view, decision) : new Step(seen, Optional.empty());
    }

    /**
     * The callback for a leader whose server is down: {@code on_stop} after a demotion, a role change to demoted if it
     * releases the lease, and a role change to replica if it has lost the lease. There is none while it may still hold
     * the lease.
     */
    private Step onLeaderDown(View view, Decision decision) {
        if (wasDemoted(view)) {
            return changeRole(MemberRole.DEMOTED, Callback.Event.STOP);
        }
        return switch (view.lease()) {
            case Lease.Held _, Lease.Claimed _ ->
                decision.action() instanceof Action.ReleaseLease
                        ? changeRole(MemberRole.DEMOTED, Callback.Event.ROLE_CHANGE)
                        : unchanged();
            case Lease.Lost _, Lease.Vacant _, Lease.HeldByOther _ ->
                changeRole(MemberRole.REPLICA, Callback.Event.ROLE_CHANGE);
            case Lease.Unknown _ -> unchanged();
        };
    }

    private static boolean wasDemoted(View view) {
        return view.hasSucceeded(Task.DEMOTE)
                || view.memory().server().releasingLease()
                || view.memory().server().demoting().isPresent();
    }

    private Step changeRole(MemberRole newRole, Callback.Event event) {
        return new Step(
                new CallbackHistory(Optional.of(newRole), Optional.empty(), false, up),
                Optional.of(new Callback(event, newRole)));
    }

    /**
     * The role to report to the scripts. A standby leader is first reported as a replica, unless it bootstraps the
     * cluster. When a standby cluster is promoted, its leader stays a standby leader until it is the primary.
     */
    private MemberRole roleOf(View view, ServerFacts facts) {
        if (facts.role() == Role.PRIMARY) {
            return MemberRole.PRIMARY;
        }
        boolean alreadyReported = role.isPresent() || view.memory().server().bootstrapping();
        boolean isStandbyLeaderWithLease = view.lease() instanceof Lease.Held
                && role.filter(MemberRole.STANDBY_LEADER::equals).isPresent();
        return (view.isReadOnlyLeader() && alreadyReported) || isStandbyLeaderWithLease
                ? MemberRole.STANDBY_LEADER
                : MemberRole.REPLICA;
    }
}
