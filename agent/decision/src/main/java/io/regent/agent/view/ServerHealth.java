package io.regent.agent.view;

import io.regent.dcs.MemberName;
import io.regent.postgres.wal.SystemIdentifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The results of the agent's own probes of the server, its disks and the leader. A probe of a server that is not running reports no fault.
 *
 * @param diskUnresponsiveFor the time since a test write to the data directory's disk last completed
 * @param failedConnections the number of consecutive new connections that have timed out
 * @param freeWalBytes the free bytes on the WAL volume; empty if unknown
 * @param refusal the error with which this standby's upstream refuses to send WAL, if any
 * @param replayDelay the value of {@code recovery_min_apply_delay}, if that delay keeps this standby from streaming; may be an empty string
 * @param postmasterHungFor for how long the postmaster has not run although a client waits for it; empty until that is long enough to count as a hang
 * @param postmasterStopped whether a signal or a debugger has stopped the postmaster at this moment, however briefly
 * @param receiverFault why a standby that does not stream cannot load the library of its WAL receiver; empty if it can
 * @param space the free space on the volumes; empty before the first measurement
 * @param leaderFault an outage that a probe of the leader has found, and that the leader's member key does not show
 * @param blockedLeader the leader, if this standby cannot connect to its PostgreSQL port
 * @param replacedSystem this standby's system identifier, if the DCS is unreachable and the primary has reported a different one
 * @param refusedLogins a message with cause and remedy for each of the agent's roles whose new logins are refused while its open session still works
 * @param walRemoved whether this standby waits for WAL that its upstream has removed; checked only with {@code self_repair}
 * @param failedSessions present while new sessions fail
 * @param readiness present if this member has just checked itself during an outage of the leader
 * @param refusingLeader the leader, if new sessions from this host keep failing there
 * @param postmasterSlept whether the postmaster was last seen asleep, as it is only while its listen queue is empty
 * @param hasSpareCapacity whether all recent local sessions began promptly, so that load does not explain failures from other hosts
 */
public record ServerHealth(
        Duration diskUnresponsiveFor,
        int failedConnections,
        Optional<Long> freeWalBytes,
        Optional<String> refusal,
        Optional<String> replayDelay,
        Optional<Duration> postmasterHungFor,
        boolean postmasterStopped,
        Optional<String> receiverFault,
        Optional<DiskSpace> space,
        Optional<LeaderFault> leaderFault,
        Optional<MemberName> blockedLeader,
        Optional<SystemIdentifier> replacedSystem,
        List<String> refusedLogins,
        boolean walRemoved,
        Optional<FailedSessions> failedSessions,
        Optional<Readiness> readiness,
        Optional<MemberName> refusingLeader,
        boolean postmasterSlept,
        boolean hasSpareCapacity) {

    public ServerHealth {
        refusedLogins = List.copyOf(refusedLogins);
    }

    /** Whether a data, WAL or tablespace volume is full. */
    public boolean isDiskFull() {
        return space.flatMap(DiskSpace::fullFor).isPresent();
    }
}
