package io.regent.agent.decision.explanation;

import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.LeaderFault;
import io.regent.agent.view.Lease;
import io.regent.agent.view.LinkState;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.PostgresState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines why clients cannot commit, as far as this member knows. The result is only reported; no decision to promote or demote depends on it. */
public final class BlockedWrites {

    /**
     * The time without a completed test write after which the disk counts as hung. The probe writes every five seconds,
     * so by then one write has been pending for at least five seconds.
     */
    private static final Duration DISK_HUNG_AFTER = Duration.ofSeconds(10);

    /**
     * The volume of a stopped server counts as full below this free space. A server that cannot create a WAL segment
     * removes the partial file and stops, so up to one segment is free again.
     */
    private static final long LARGE_WAL_SEGMENT = 64 << 20;

    /**
     * The volume of a stopped server counts as out of inodes below this number. A server that stops removes its PID
     * file and some others, so a few inodes are free again.
     */
    private static final long INODES_FREED_BY_STOP = 32;

    /** How many connections in a row must time out. A single one may time out in a moment of high load. */
    private static final int FAILED_CONNECTIONS = 2;

    private BlockedWrites() {}

    /**
     * Why writes are blocked, as reported in this member's status; empty if they are not. The leader checks its own
     * server; the other members use the DCS and their probe of the leader.
     *
     * @param state the state of the local server
     */
    public static Optional<WritesBlocked> of(View view, MemberState state) {
        if (view.isStandbyCluster()) {
            return Optional.empty();
        }
        if (view.hasWriteHold() && holdsLease(view) && !view.isPrimary()) {
            return Optional.of(
                    view.settings().link() == LinkState.SUPERSEDED
                            ? WritesBlocked.superseded()
                            : WritesBlocked.writeHold());
        }
        if (holdsLease(view)) {
            return faultOfLeader(view).or(() -> stateOfLeader(view, state));
        }
        return lostLeader(view)
                .map(leader -> WritesBlocked.unreachable(leader, List.of(view.me())))
                .or(() -> probedFault(view).map(LeaderFault::blocked))
                .or(() -> view.dcs() instanceof DcsView.Seen ? WritesBlocked.in(view.cluster()) : Optional.empty());
    }

    /**
     * The fault that blocks writes on this leader, to publish in its member key. It covers the faults that the member's
     * state and role do not show. Disk faults are checked first, because they cause the other faults.
     */
    public static Optional<WritesBlocked> faultOfLeader(View view) {
        return faultsOfLeader(view).findFirst();
    }

    /**
     * Whether this member has itself observed a fault that blocks writes. The steps of a switchover or failover are none. Nor is the lockout with which every
     * restarted primary begins, unless its standbys are late.
     */
    public static boolean deserveWarning(View view) {
        return faultsOfLeader(view)
                        .anyMatch(fault -> fault.cause() != ConditionType.SYNC_STANDBY || WaitingCommits.areStuck(view))
                || lostLeader(view).isPresent()
                || probedFault(view).isPresent();
    }

    /** All faults that block writes on this leader, the root cause first. */
    static Stream<WritesBlocked> faultsOfLeader(View view) {
        if (!view.wantsPrimary() || !holdsLease(view)) {
            return Stream.empty();
        }
        return Stream.of(
                        hungDisk(view),
                        fullDisk(view),
                        failingSessions(view),
                        serverAcceptsNoConnections(view),
                        waitingCommits(view),
                        ClientLimits.readOnly(view))
                .flatMap(Optional::stream);
    }

    /**
     * The leader that this standby cannot reach, for its member key. Empty while WAL still arrives, which proves that the primary works even if its
     * agent does not.
     */
    public static Optional<MemberName> unreachableLeader(View view) {
        return view.health()
                .leaderFault()
                .filter(LeaderFault::isUnreachable)
                .map(LeaderFault::name)
                .filter(leader -> view.cluster().isLedBy(leader) && !view.hasLsnAdvanced());
    }

    /** The {@linkplain #unreachableLeader unreachable leader}, unless the DCS shows that it goes on writing. */
    public static Optional<MemberName> lostLeader(View view) {
        return unreachableLeader(view)
                .filter(leader -> view.health()
                        .leaderFault()
                        .flatMap(LeaderFault::earlierLsn)
                        .flatMap(earlier -> view.cluster()
                                .member(leader)
                                .flatMap(Member::walLsn)
                                .filter(lsn -> lsn.isAfter(earlier)))
                        .isEmpty());
    }

    /**
     * A fault that the leader reported to this standby's probe but cannot publish, for this standby's member key. It is dropped once the leader has
     * updated its own member key.
     */
    public static Optional<LeaderFault> probedFault(View view) {
        return view.health()
                .leaderFault()
                .filter(fault ->
                        !fault.isUnreachable() && view.cluster().leaderMember().equals(Optional.of(fault.leader())));
    }

    private static boolean holdsLease(View view) {
        return switch (view.lease()) {
            case Lease.Held _, Lease.Claimed _ -> true;
            case Lease.Unknown _ -> view.isConfirmedLeader() || view.cluster().isLedBy(view.me());
            case Lease.Vacant _, Lease.Lost _, Lease.HeldByOther _ -> false;
        };
    }

    private static Optional<WritesBlocked> stateOfLeader(View view, MemberState state) {
        if (view.isPrimary() && !view.isRunning(Task.DEMOTE) && state == MemberState.RUNNING) {
            return Optional.empty();
        }
        if (view.lease() instanceof Lease.Unknown && !view.isConfirmedLeader()) {
            return blocked(
                    ConditionType.DCS_UNREACHABLE, view.me() + " cannot renew the leader lease and has demoted itself");
        }
        return Optional.of(
                state == MemberState.RUNNING
                        ? WritesBlocked.notPromoted(view.me())
                        : WritesBlocked.stopped(view.me(), state.text()));
    }

    private static Optional<WritesBlocked> waitingCommits(View view) {
        return WaitingCommits.areStuck(view) || WaitingCommits.areClientsLockedOut(view)
                ? Optional.of(WritesBlocked.awaitingStandby(view.me()))
                : Optional.empty();
    }

    private static Optional<WritesBlocked> hungDisk(View view) {
        return view.health().diskUnresponsiveFor().compareTo(DISK_HUNG_AFTER) >= 0
                ? blocked(ConditionType.DISK_HUNG, "writes to the disk of %s hang".formatted(view.me()))
                : Optional.empty();
    }

    private static Optional<WritesBlocked> fullDisk(View view) {
        boolean down =
                view.postgres() instanceof PostgresState.Stopped || view.postgres() instanceof PostgresState.Starting;
        Optional<WritesBlocked> noInodes = view.health()
                .space()
                .flatMap(space -> space.withFewerInodesThan(down ? INODES_FREED_BY_STOP : 1))
                .flatMap(space -> blocked(
                        ConditionType.DISK_FULL,
                        "the %s volume of %s has run out of inodes".formatted(space.volume(), view.me())));
        return noInodes.or(() -> outOfBytes(view, down));
    }

    private static Optional<WritesBlocked> outOfBytes(View view, boolean down) {
        return view.health()
                .space()
                .flatMap(DiskSpace::fullest)
                .filter(space -> space.isFull() || (down && space.freeBytes() < LARGE_WAL_SEGMENT))
                .flatMap(space -> blocked(
                        ConditionType.DISK_FULL, "the %s volume of %s is full".formatted(space.volume(), view.me())));
    }

    private static Optional<WritesBlocked> failingSessions(View view) {
        return view.health()
                .failedSessions()
                .flatMap(series -> blocked(
                        series.forkFailed() ? ConditionType.FORK_FAILED : ConditionType.SESSIONS_FAIL,
                        "PostgreSQL on %s accepts no new connections: %s".formatted(view.me(), series.reason())));
    }

    /**
     * Reports a server that accepts no connections. A failed monitoring query alone does not prove that: the agent's login may be refused while
     * clients work.
     */
    private static Optional<WritesBlocked> serverAcceptsNoConnections(View view) {
        if (view.isBusy() && !view.isRunning(Task.PROMOTE)) {
            return Optional.empty();
        }
        if (view.postgres() instanceof PostgresState.Unresponsive server && server.stopRequested()) {
            return Optional.of(WritesBlocked.stopped(view.me(), MemberState.STOPPING.text()));
        }
        if (view.postgres() instanceof PostgresState.Unresponsive server && server.reinitializing()) {
            return Optional.of(WritesBlocked.stopped(view.me(), "crash recovery"));
        }
        ServerHealth health = view.health();
        int failureThreshold = view.postgres() instanceof PostgresState.Unresponsive ? 1 : FAILED_CONNECTIONS;
        return health.postmasterHungFor().isPresent() || health.failedConnections() >= failureThreshold
                ? Optional.of(WritesBlocked.postmasterHung(view.me()))
                : Optional.empty();
    }

    private static Optional<WritesBlocked> blocked(ConditionType cause, String detail) {
        return Optional.of(new WritesBlocked(cause, detail));
    }
}
