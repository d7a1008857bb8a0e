package io.regent.agent.decision;

/**
 * The rules of the decision table, each with its log message and the ID of the requirement that it implements.
 *
 * <p>{@code DecisionMessage} fills in placeholders such as {@code {me}} and {@code {leader}}. Messages that Patroni also logs
 * must not change, because alert rules match on them.
 *
 * <p>The names of the constants are stored in the decision journal. A renamed or removed rule needs a line in {@code journal-migration.txt}.
 */
public enum Rule {
    // The agent shuts down
    SHUTDOWN_PAUSED("D-220", "shutting down the agent without stopping PostgreSQL"),
    STOP_SERVER("D-222", "shutting down, stopping PostgreSQL"),
    STOPPING("D-222", "shutting down, waiting for PostgreSQL to stop"),
    RELEASE_AT_SHUTDOWN("D-222", "shutting down, releasing the leader lease"),
    ABORT_BOOTSTRAP_AT_SHUTDOWN("D-222", "shutting down, aborting the bootstrap"),
    STOPPED("D-222", "shut down"),

    // The DCS is unreachable
    BOOTSTRAP_WITHOUT_DCS("D-044", "DCS is not accessible, the bootstrap continues when the DCS is back"),
    DCS_UNREACHABLE_PAUSED("D-010", "PAUSE: DCS is not accessible"),
    DCS_UNREACHABLE_DEMOTING("D-012", "DCS is not accessible, demotion in progress"),
    DCS_UNREACHABLE("D-010", "DCS is not accessible"),
    DCS_UNREACHABLE_DEMOTE("D-012", "demoting self because DCS is not accessible and I was a leader"),
    CHECK_FAILSAFE("D-011", "failsafe mode: checking that all members are reachable"),
    LEAD_IN_FAILSAFE_MODE(
            "D-011", "continue to run as a leader because failsafe mode is enabled and all members are accessible"),
    RENEWED_AFTER_FAILSAFE(
            "D-011",
            "continue to run as a leader: the failsafe check failed, but the DCS has renewed the leader lease"),
    FAILSAFE_REFUSED(
            "D-012",
            "demoting self because DCS is not accessible and I was a leader, and the failsafe check failed{refusals}"),
    DCS_UNREACHABLE_STANDBY("D-013", "DCS is not accessible, I am ({me}), a secondary"),
    DCS_UNREACHABLE_WAL_IN_DOUBT(
            "D-012",
            "DCS is not accessible, not starting PostgreSQL: I was the primary, and reads could show commits that a failover discards"),
    DCS_UNREACHABLE_START(
            "D-012", "DCS is not accessible, starting as a secondary: no member can be promoted without all my WAL"),

    // PostgreSQL or its disk is unhealthy
    FAIL_OVER("LES-046", "giving up the leader lease for a failover"),
    RESTART_HUNG_STANDBY(
            "LES-047", "killing PostgreSQL to restart it: the postmaster hangs, and the cluster has no leader"),
    FINISH_STOP(
            "LES-047",
            "PostgreSQL received a shutdown request from outside Regent: terminating its sessions to restart it"),

    // Renewing or releasing the lease before anything else is decided
    CONFIRM_LEASE("D-172", "renewing the leader lease"),
    RELEASE_TO_FAILSAFE_PRIMARY(
            "D-003", "released the leader lease: another member is still the primary in failsafe mode"),

    // This member bootstraps the cluster
    BOOTSTRAPPING("D-041", "bootstrap in progress"),
    BOOTSTRAP_FAILED("D-040", "removing initialize key after failed attempt to bootstrap the cluster"),
    WRITE_SYSTEM_ID("D-044", "writing the system identifier of the new cluster"),
    WRITE_FIRST_CONFIG("D-044", "writing the dynamic configuration of the new cluster"),
    BOOTSTRAP_WITHOUT_WATCHDOG("D-043", "aborting the bootstrap because there is no usable watchdog ({watchdog})"),
    LEAD_NEW_CLUSTER("D-044", "acquiring the leader lease of the new cluster"),

    // A background task is running
    BUSY_WITH_LOCK("D-021", "updated leader lock during {task}"),
    BUSY("D-024", "{task} in progress"),
    CHECK_CANDIDATES("D-020", "checking whether another member can be promoted"),
    CHECK_DCS_WRITE("D-125", "checking that the DCS accepts writes, which a change of the leader requires"),
    SYNC_BEFORE_RELEASE(
            "LES-054",
            "cannot promote: making the members that have all my WAL synchronous standbys, so that a failover is possible"),
    CANCEL_PROMOTION("D-022", "promotion canceled: lost the leader lease"),
    BUSY_WITHOUT_LOCK("D-023", "demoting self because I lost the leader lease during {task}"),
    RETRY_LATER("LES-013", "waiting before the next attempt"),
    RELEASE_DURING_DEMOTION("D-073", "released the leader lease"),
    DEMOTING_ON_REQUEST("D-073", "{request}: demoting myself, waiting for a candidate to receive all WAL"),
    DEMOTE_FASTER("D-023", "demoting self immediately: the leader lease ends before the clean shutdown has finished"),
    CHECK_RECEIVED_WAL("D-073", "checking which members have received all WAL"),
    WITHDRAW_SUCCESSOR("D-073", "removing my final LSN from the failover key before starting as the primary again"),
    SUCCESSOR_KEPT(
            "D-073",
            "not accepting writes yet, because the successor cannot be removed from the failover key in the DCS"),
    AWAIT_SUCCESSOR("HA-073", "switchover: PostgreSQL is stopped, waiting for a candidate to receive all WAL"),
    CANCEL_SWITCHOVER(
            "LES-029",
            "switchover canceled to avoid losing commits: no candidate has received all WAL. Check replication with regentctl list"),
    RESUME_AS_PRIMARY("LES-029", "starting as the primary again, because no other member could be promoted"),
    NAME_SUCCESSOR("D-073", "writing the successor and my final LSN to the failover key"),

    // PostgreSQL is starting
    STARTING_PAUSED("D-034", "PAUSE: PostgreSQL is still starting"),
    STARTING_LEASE_LOST("D-030", "demoting self because I lost the leader lease while PostgreSQL was starting"),
    STARTING_WITHOUT_LOCK(
            "D-034",
            "stopping PostgreSQL before it accepts writes: it is starting as a primary without the leader lease"),
    STARTING("D-033", "PostgreSQL is still starting up"),
    STOP_TO_FOLLOW(
            "D-107", "stopping PostgreSQL to follow {leader}: it cannot be queried, and has another upstream or none"),

    // The data directory and its system identifier
    STOP_WITHOUT_DATA("D-060", "stopping PostgreSQL because the data directory is missing or unusable"),
    RELEASE_WITHOUT_DATA("D-060", "released leader key voluntarily as the data directory is not usable"),
    DATA_UNREADABLE("D-061", "cannot read the data directory (check its mount, owner and permissions)"),
    NO_DATA_PAUSED("D-062", "PAUSE: no data directory, nothing to do"),
    CLAIM_WITHOUT_WATCHDOG("D-043", "waiting for another member to bootstrap: no usable watchdog ({watchdog})"),
    CLAIM_BOOTSTRAP("D-063", "trying to bootstrap a new cluster"),
    BOOTSTRAP("D-063", "trying to bootstrap a new cluster"),
    BOOTSTRAP_STANDBY_CLUSTER("D-063", "trying to bootstrap a new standby leader"),
    BOOTSTRAP_LOST("D-064", "failed to acquire initialize lock"),
    CHECKING_BACKUPS("D-063", "checking the backup repository before initializing a new cluster"),
    BACKUPS_EXIST(
            "D-067",
            "not initializing an empty cluster: the backup repository has base backups. To restore them, stop one agent and run"
                    + " regent --restore with its configuration file. To start empty, set bootstrap.ignore_backups: true and restart the agent"),
    BACKUPS_UNKNOWN(
            "D-067",
            "not initializing an empty cluster: the backup repository cannot be read, and may have base backups. Fix the error in"
                    + " the agent log. To start empty, set bootstrap.ignore_backups: true and restart the agent"),
    CLONE_WITHOUT_LEADER("D-066", "bootstrapping without a leader"),
    BACKUP_MAY_LACK_COMMITS(
            "D-066",
            "not restoring a backup while there is no leader: the sync key lists this member, and the backup may lack commits that it"
                    + " has acknowledged. Start another member. To accept the loss, turn synchronous_mode off"),
    CLONE("D-065", "trying to bootstrap from another member"),
    WAIT_FOR_LEADER("D-067", "waiting for leader to bootstrap"),
    FINISH_REWIND("D-104", "running pg_rewind again, because the last run did not finish"),
    REINITIALIZE_AFTER_REWIND("D-105", "pg_rewind failed, reinitializing this member"),
    REWIND_UNFINISHED(
            "D-106",
            "not starting PostgreSQL after an unfinished pg_rewind: a retry needs a leader and use_pg_rewind. To clone instead, run regentctl reinit"),
    FOREIGN_DATA_PAUSED("D-069", "PAUSE: system ID mismatch, the data directory belongs to a different cluster"),
    RELEASE_FOREIGN_DATA(
            "D-069", "PAUSE: released leader key voluntarily, the data directory belongs to a different cluster"),
    STOP_FOREIGN_PRIMARY("D-070", "stopping PostgreSQL: the data directory belongs to a different cluster"),
    RELEASE_BEFORE_EXIT("D-070", "released the leader lease: the data directory belongs to a different cluster"),
    FOREIGN_DATA("D-070", "system ID mismatch, the data directory belongs to a different cluster"),
    STANDBY_OF_UNKNOWN_CLUSTER("D-071", "PostgreSQL runs as a standby, but the cluster is not initialized yet"),
    ADOPT_SYSTEM_ID("D-072", "writing the system identifier of the existing data directory to the DCS"),
    RESTORE_SYSTEM_ID("D-008", "writing the system identifier back into the DCS"),
    RESTORE_CONFIG("D-009", "writing the dynamic configuration back into the DCS"),

    // An operator's request to restart or reinitialize this member
    RESTART("D-213", "restart on request"),
    REINITIALIZE("D-211", "reinitialize on request"),
    REFUSE_REQUEST("D-210", "request refused"),
    CHECK_LEADER_WAL("LES-110", "checking that the leader has all my WAL before reinitializing"),

    // PostgreSQL is stopped
    RELEASE_STOPPED_PAUSED("D-080", "PAUSE: released leader key voluntarily as PostgreSQL is not running"),
    STOPPED_PAUSED("D-081", "PAUSE: PostgreSQL is not running"),
    RELEASE_AFTER_DEMOTION("D-125", "released the leader lease after demotion"),
    RELEASE_INSTEAD_OF_START(
            "D-083", "released the leader lease for a failover: PostgreSQL is down and primary_start_timeout is 0"),
    RELEASE_AFTER_FAILED_START("D-050", "removed leader lock because PostgreSQL is not running"),
    RESTART_CRASHED("D-084", "starting primary after failure"),
    RESTART_CRASHED_LATER("D-084", "PostgreSQL crashed again, waiting before the next start. See the server log"),
    RECOVER("D-086", "doing crash recovery in a single user mode"),
    START_READ_ONLY("D-087", "starting as readonly because i had the session lock"),
    START_FOR_NEW_TIMELINE(
            "HA-156",
            "starting as a standby to be promoted to a new timeline, because the last WAL segment was closed for archiving"),
    AWAIT_PROMOTION("D-103", "waiting for {leader} to become the primary"),
    STOPPED_AWAIT_LEADER("D-131", "PostgreSQL is stopped, waiting for a new leader"),
    COMPARE_BEFORE_START("D-088", "comparing my timeline history with the leader's before starting PostgreSQL"),
    REWIND("D-104", "running pg_rewind from {leader}"),
    REWIND_REMOTE("D-104", "running pg_rewind from the remote primary"),
    REWIND_LATER("D-104", "pg_rewind waits for the first checkpoint of {leader} after its promotion"),
    REINITIALIZE_DIVERGED("D-105", "my WAL diverged from the leader's, reinitializing this member"),
    FETCH_WAL(
            "D-105", "my upstream has removed WAL that I need, fetching it from the backup repository if there is one"),
    RESTART_STUCK(
            "D-105",
            "restarting PostgreSQL, which has made no progress for a minute although {leader} has the WAL that it needs"),
    RESTART_REJECTING("D-105", "restarting PostgreSQL, which rejects all new sessions"),
    CANCEL_FETCH(
            "D-105",
            "no longer fetching WAL from the backup repository, because the leader or the cluster's mode has changed"),
    CHECK_REINITIALIZE("D-105", "checking whether this member has commits that {leader} lacks"),
    DATA_KEPT("D-105", "my WAL diverged from the leader's, and my data are not replaced"),
    RECORD_ABANDONED("D-105", "recording in the DCS whether the next primary may lack acknowledged commits"),
    RECORD_ABANDONED_LATER(
            "D-105",
            "waiting until the DCS accepts the record that this timeline may have commits which the next primary lacks"),
    AUTO_REINITIALIZE_LATER("D-105", "the automatic reinitialization of this member is postponed"),
    AUTO_REINITIALIZE(
            "D-105",
            "reinitializing this member, which cannot follow {leader} and has no commit that the leader lacks"),
    ANNOUNCE_REINITIALIZE("D-105", "announcing in the DCS that this member is about to be reinitialized"),
    AWAIT_HEALTHY_STANDBY(
            "LES-073",
            "my WAL diverged from the leader's, waiting for another standby to be healthy before reinitializing"),
    REINITIALIZE_QUEUED(
            "LES-073", "my WAL diverged from the leader's, waiting for another member to be reinitialized first"),
    REINITIALIZE_NEXT(
            "LES-073", "my WAL diverged from the leader's, this member is reinitialized next, after another member"),
    START_UNREWOUND(
            "HA-116",
            "the timelines diverged and pg_rewind did not help, the member must be reinitialized (regentctl reinit)"),
    START_DIVERGED(
            "D-106",
            "the timelines diverged, and neither pg_rewind nor automatic reinitialization is possible. Check use_pg_rewind, or run regentctl reinit"),
    START_UNCOMPARED(
            "LES-023", "starting as a secondary without an upstream, until my WAL can be compared with the leader's"),
    WAIT_TO_COMPARE("D-088", "not starting PostgreSQL until my WAL can be compared with the leader's"),
    FIND_WAL_END("D-091", "I was the primary, reading where my WAL ends"),
    ASK_WHO_HAS_WAL("D-091", "I was the primary, asking the other members whether they have all my WAL"),
    WAL_IN_DOUBT(
            "D-091",
            "not starting PostgreSQL until there is a leader: I was the primary, and reads could show commits that a failover discards"),
    START_WAL_IN_DOUBT(
            "D-091",
            "starting as a secondary although a failover may discard my last commits: no member has won the leader race without me"),
    STOP_WAL_IN_DOUBT(
            "D-091", "stopping PostgreSQL: I was the primary, and reads could show commits that a failover discards"),
    DIVERGED_STAYS_STOPPED(
            "D-106",
            "not starting PostgreSQL: the timelines diverged, and reads would show commits that the failover discarded. Run regentctl reinit"),
    START_AS_STANDBY("D-091", "starting as a secondary"),
    START_AS_STANDBY_LEADER("D-089", "starting as a standby leader because i had the session lock"),

    // The leader race
    RACE_LATER(
            "D-130",
            "delaying the leader race (primary_race_backoff), because the former primary may still be running"),
    LEASE_WITHOUT_RACE(
            "LES-010",
            "not promoting yet: the DCS named me without a leader race, and the unreachable former leader may still accept writes"),
    LEADER_KEY_DELETED(
            "LES-008",
            "delaying the failover until the old leader lease expires: the leader key is gone, but by my clock the unreachable leader's lease has not ended yet"),
    PROBE_UPSTREAMS("LES-115", "checking whether a standby still follows a primary whose agent is unreachable"),
    UNFENCED_PRIMARY("LES-115", "not promoting while the former leader still runs as a primary without its agent"),
    DETACH_FROM_UNFENCED(
            "LES-115",
            "disconnecting from the former leader, whose agent is unreachable, so that it can acknowledge no commit"),
    AWAIT_DETACHED(
            "LES-115",
            "not promoting until enough synchronous standbys have disconnected from the former leader, and are not ahead of me"),
    CATCH_UP(
            "LES-027",
            "streaming missing WAL before the leader race, from a member that is ahead but cannot be promoted"),
    CATCHING_UP(
            "LES-027",
            "waiting for missing WAL from a member that is ahead but cannot be promoted (at most regent.catch_up_timeout)"),
    QUERY_PEERS("D-152", "checking the other members before the leader race"),
    REACQUIRE_LEASE("D-144", "acquiring the vacant leader lease as the running primary"),
    REACQUIRE_LEASE_PAUSED("D-143", "PAUSE: acquired session lock as a leader"),
    PAUSED_SUPERSEDED(
            "D-143", "PAUSE: not acquiring the leader lease, because another member was promoted to a newer timeline"),
    OLD_PRIMARY("D-144", "demoting self because my timeline is behind the cluster's"),
    ANOTHER_PRIMARY("D-131", "demoting self because another member accepts writes"),
    UNVERIFIED_PRIMARY("D-131", "demoting self because I do not have the lock and {no session}"),
    RACE("D-152", "trying to acquire the leader lease"),
    RACE_ON_REQUEST("D-160", "acquiring the leader lease for the requested switchover or failover"),
    RACE_AS_OLD_LEADER("D-165", "acquiring the leader lease again, because no other member can be promoted"),
    NO_LEADER_PAUSED("D-145", "PAUSE: the cluster has no leader, and automatic failover is off until regentctl resume"),
    UNRESPONSIVE_CANDIDATE("D-142", "not eligible for promotion: {no session}"),
    PROMOTION_FAILED("D-140", "not eligible for promotion for ttl after a failed promotion"),
    OUTDATED_INDEXES("D-149", "not eligible for promotion: my indexes were built with another collation version"),
    WITHOUT_WATCHDOG("D-149", "not eligible for promotion: the watchdog is required but not usable ({watchdog})"),
    STOP_WITHOUT_WATCHDOG("D-149", "demoting self because the watchdog is required but not usable ({watchdog})"),
    NOT_IN_FAILSAFE_TOPOLOGY("D-150", "following a different leader because I am not in the failsafe topology"),
    UNLISTED_PRIMARY("D-150", "demoting self because I do not have the lock and I am not in the failsafe topology"),
    FAILSAFE_RESTART_DELAY(
            "D-003",
            "a failover to this member must wait another {failsafe wait} s: failsafe mode requires this delay after an agent restart"),
    UNHEALTHY_STANDBY("LES-046", "not eligible for promotion: PostgreSQL or its disk hangs"),
    DEFER_AFTER_OUTAGES(
            "LES-056",
            "leaving the promotion to another member: PostgreSQL or the link to the DCS has failed too often on this host"),
    NOFAILOVER("D-146", "following a different leader because I am not allowed to promote"),
    SYSTEM_ID_UNKNOWN("D-071", "waiting for the primary to initialize the cluster in the DCS"),
    AWAIT_CANDIDATE("D-163", "waiting for the failover candidate to become leader"),
    DEMOTED_AWAIT_LEADER("D-165", "demoted, waiting for another member to become leader"),
    PRIMARY_ALIVE("D-152", "not eligible for promotion while another member is still a primary"),
    BEHIND_TIMELINE("D-152", "not the healthiest node: my timeline is behind the cluster's"),
    RACE_DESPITE_LAG(
            "LES-024",
            "trying to acquire the leader lease despite my replication lag, because the cluster has had no leader for too long"),
    LAGGING("D-152", "not eligible for promotion because my replication lag exceeds maximum_lag_on_failover"),
    NOT_SYNC("D-151", "not eligible for promotion because I am not a synchronous standby"),
    TOO_FEW_VOTES(
            "D-152", "not eligible for promotion because too few quorum standbys confirm that I have every commit"),
    PEER_AHEAD("D-152", "following a different leader because i am not the healthiest node"),
    PEER_PREFERRED("D-152", "another member with the same LSN has a higher failover_priority"),
    PEER_FITTER("D-152", "delaying the leader race: I am unfit for promotion, and another member is fit"),
    PEER_HAS_SLOTS("D-152", "another member with the same LSN has logical slots that I lack"),
    PEER_IN_SITE("D-152", "another member with the same LSN is in the preferred site"),
    CROSS_SITE_DELAYED(
            "D-152",
            "not eligible for promotion until regent.cross_site_failover_delay is over: the last leader was in another site"),
    CROSS_SITE_MANUAL(
            "D-152",
            "not eligible for promotion: the last leader was in another site, and regent.cross_site_failover is manual. Run regentctl failover"),
    PEER_REPLAYED(
            "D-152", "delaying the leader race: another member has received the same WAL and has less replay lag"),

    // There is a leader: its promotion and duties, switchover requests, and the running standbys
    LEAD("D-193", "no action. I am ({me}), the leader with the lock"),
    LEAD_UNHEALTHY(
            "LES-046",
            "no action. I am ({me}), the leader with the lock, although PostgreSQL or its disk is unhealthy"),
    LEAD_UNRESPONSIVE("D-193", "{no session}. I am ({me}), the leader with the lock"),
    LEAD_UNCONFIRMED(
            "LES-049", "no action. I am ({me}), the leader with the lock, but commits wait for a synchronous standby"),
    SWITCHOVER_DISK_FULL("LES-056", "requesting a switchover because my disk is full and a standby has free space"),
    LEASE_LOST_PAUSED("D-173", "PAUSE: continue to run as primary without lock"),
    LEASE_LOST("D-174", "demoting self because failed to update leader lock in DCS"),
    LEASE_LOST_STANDBY("D-175", "not promoting because failed to update leader lock in DCS"),
    PRIMARY_WITHOUT_LEASE_PAUSED(
            "D-177",
            "PAUSE: continue to run as primary although {leader} holds the leader lease (risk of split brain)"),
    PRIMARY_WITHOUT_LEASE("D-178", "demoting self because I do not have the lock and I was a leader"),
    WRITE_SYNC("D-193", "writing the synchronous standbys to the DCS"),
    SET_SYNC_NAMES("D-193", "setting synchronous_standby_names"),
    AWAIT_STANDBYS(
            "D-193", "no action. I am ({me}), the leader with the lock, waiting for synchronous standbys to catch up"),
    AWAIT_SYNC_NAMES(
            "D-193",
            "no action. I am ({me}), the leader with the lock, waiting for PostgreSQL to apply synchronous_standby_names"),
    SYNC_BYPASSED(
            "D-193",
            "removing the synchronous standbys from the DCS: commits do not wait for them, because the checkpointer has not applied synchronous_standby_names"),
    CHECK_DISCONNECTED_STANDBYS("D-193", "checking whether the disconnected standbys are alive"),
    AWAIT_RECONNECT("D-193", "no action. I am ({me}), the leader with the lock, waiting for standbys to reconnect"),
    LEAD_BLOCKED(
            "D-193",
            "no action. I am ({me}), the leader with the lock, but commits wait: synchronous_mode_strict is on and no synchronous standby is available"),
    SYNC_BEFORE_WRITING("D-195", "preparing synchronous replication before this server accepts writes"),
    SYNC_POSTPONED(
            "D-195", "not accepting writes yet: could not update the sync key in the DCS or synchronous_standby_names"),
    SYNC_PENDING_STRICT(
            "D-195",
            "not accepting writes yet: synchronous_mode_strict is on, and the checkpointer has not applied synchronous_standby_names"),
    SYNC_PENDING(
            "D-195",
            "removing the synchronous standbys from the DCS before the promotion, because the checkpointer has not applied synchronous_standby_names"),
    RELEASE_NOT_SYNC("D-151", "released the leader lease: according to the sync key I may lack acknowledged commits"),
    AWAIT_SYNC_REMOVAL("D-213", "waiting for the leader to remove me from the synchronous standbys first"),
    RELEASE_STANDBY_PAUSED("D-171", "PAUSE: released leader key voluntarily, I am not a primary"),
    RELEASE_WITHOUT_LOGIN("D-171", "released the leader lease without promoting: {no session}"),
    STOP_UNRESPONSIVE_STANDBY(
            "D-171",
            "stopping PostgreSQL to release the leader lease: the standby is unresponsive and cannot be promoted"),
    CHECK_BEFORE_PROMOTION("D-196", "checking for another primary before promoting"),
    RELEASE_PRIMARY_ALIVE("D-152", "released the leader lease because another member accepts writes"),
    RELEASE_BEHIND_TIMELINE("D-152", "released the leader lease because my timeline is behind the cluster's"),
    RELEASE_PEER_AHEAD(
            "LES-010",
            "released the leader lease: the DCS named me without a leader race, and another member has more WAL"),
    RELEASE_UNLISTED("D-150", "released the leader lease because I am not in the failsafe topology"),
    RELEASE_AFTER_FAILED_PROMOTION("D-192", "released the leader lease after a failed promotion"),
    REQUEST_DONE("D-134", "cleaning up failover key after acquiring leader lock"),
    REQUEST_REDUCED("D-133", "removing the demoted leader from the failover key"),
    ARM_WATCHDOG("D-190", "activating the watchdog before accepting writes"),
    DEMOTE_WITHOUT_WATCHDOG(
            "D-190", "demoting self because the watchdog is required and could not be activated ({watchdog})"),
    RELEASE_WITHOUT_WATCHDOG(
            "D-191",
            "released the leader lease because the watchdog is required and could not be activated ({watchdog})"),
    PROMOTE("D-196", "promoted self to leader by acquiring session lock"),
    REQUEST_STALE("D-122", "cleaning up the failover key, its scheduled time was missed. Request the switchover again"),
    REQUEST_UNREADABLE("D-122", "cleaning up the failover key, its scheduled time is invalid"),
    REQUEST_MISDIRECTED(
            "D-127", "cleaning up the failover key, it names another leader, or its candidate is already the leader"),
    REQUEST_NEEDS_CANDIDATE("D-124", "PAUSE: cleaning up the failover key, it names no candidate"),
    CHECK_REQUEST("D-125", "asking whether the {request} is possible"),
    REQUEST_IMPOSSIBLE("D-126", "cleaning up the failover key, no candidate can be promoted"),
    REQUEST_REFUSED(
            "D-126",
            "cleaning up the failover key, the DCS rejects writes, so no candidate could acquire the leader lease"),
    AWAIT_STREAMING_CANDIDATE("HA-073", "switchover: waiting for a candidate to stream from me"),
    REQUEST_NOT_STREAMING(
            "HA-073",
            "cleaning up the failover key, no candidate streams from me. Check replication with regentctl list"),
    AWAIT_REPLAY("HA-073", "switchover: waiting for the candidate to replay its WAL before the primary is stopped"),
    REQUEST_UNREPLAYED("HA-073", "cleaning up the failover key, no candidate has replayed its WAL in time"),
    AWAIT_REWIND("HA-073", "switchover: waiting for a member's pg_rewind before the primary is stopped"),
    REQUEST_DURING_REWIND("HA-073", "cleaning up the failover key, stopping the primary would interrupt a pg_rewind"),
    DEMOTE_ON_REQUEST("D-125", "{request}: demoting myself"),
    DEMOTE_ON_REQUEST_STANDBY_LEADER("D-125", "{request}: released the leader lease of the standby cluster"),
    COMPARE("D-104", "comparing my timeline history with the leader's"),
    FOLLOW("D-107", "following a new leader ({leader})"),
    FOLLOW_REMOTE("D-101", "following the remote primary until a standby leader is ready"),
    FOLLOW_ARCHIVE("D-100", "not streaming from any member, restoring WAL from the archive"),
    FOLLOW_LATER(
            "LES-023",
            "I am ({me}), a secondary, and cannot follow the new leader until my WAL can be compared with the leader's"),
    TIMELINE_CONFLICT(
            "LES-023",
            "I am ({me}), and my WAL differs from the leader's on the same timeline ID, the member must be reinitialized (regentctl reinit)"),
    DETACH_TIMELINE_CONFLICT(
            "LES-023", "stopping replication because my WAL differs from the leader's on the same timeline ID"),
    LEADER_UNKNOWN(
            "D-110", "no action. I am ({me}), a secondary, and the leader ({leader}) has not published its address"),
    DIVERGED_STANDBY("D-106", "I am ({me}), a secondary, and my timeline diverged from the leader ({leader})"),
    DIVERGED_STANDBY_LEADER(
            "D-106", "I am ({me}), the standby leader with the lock, and my timeline diverged from the remote primary"),
    ANNOUNCE_RESTART("D-202", "announcing in the DCS that this standby is about to restart"),
    AWAIT_RESTART("D-202", "PostgreSQL needs a restart, waiting until no other standby is restarting"),
    NEXT_RESTART("D-202", "PostgreSQL needs a restart, this standby restarts next, after another standby"),
    RESTART_UPDATED_STANDBY(
            "LES-074",
            "restarting PostgreSQL: a minor update was installed, and the running server cannot start a WAL receiver"),
    RESTART_FOR_SLOTS(
            "D-202", "restarting PostgreSQL to release logical slots that it no longer synchronizes from a primary"),
    COPY_SLOTS("D-202", "copying logical slots from {leader}"),
    STANDBY("D-180", "no action. I am ({me}), a secondary, and following a leader ({leader})"),
    STANDBY_UNRESPONSIVE("D-180", "{no session}. I am ({me}), a secondary"),

    // A major upgrade
    UPGRADE_STOP("D-172", "major upgrade: stopping PostgreSQL"),
    UPGRADE_REPLAY("D-180", "major upgrade: waiting to replay the primary's shutdown checkpoint"),
    UPGRADE_STOPPED("D-180", "major upgrade: PostgreSQL stays stopped, see regentctl upgrade status"),
    UPGRADE_KEPT(
            "D-180", "major upgrade: I am ({me}), and keep the old data for a rollback until regentctl upgrade finish"),
    UPGRADE_REPLACED_DATA(
            "D-180", "major upgrade: PostgreSQL stays stopped, because the cluster runs another major version"),
    UPGRADE_MISSED(
            "D-172",
            "stopping PostgreSQL: the DCS is unreachable, and the primary has another system identifier, as after a major upgrade"),
    UPGRADE_RELEASE("D-125", "major upgrade: released the leader lease, PostgreSQL must not run on this member"),
    UPGRADE_START("D-089", "major upgrade: starting PostgreSQL as the primary"),

    // The leader during a write hold
    HOLD_DEMOTE("D-172", "write hold: stopping the primary to restart it read-only"),
    HOLD_START("D-089", "write hold: starting PostgreSQL read-only"),
    HOLD_DETACH(
            "D-135", "write hold: acquired the leader lease, disconnecting from the former leader without promotion"),
    HOLD_SWITCHOVER("D-125", "write hold: released the leader lease on request"),
    HOLD("D-172", "write hold: I am ({me}), the leader, and stay read-only until the restore is confirmed or aborted"),
    HOLD_SUPERSEDED(
            "D-172", "write hold: I am ({me}), the leader, and stay read-only because the linked cluster was promoted"),
    ASK_LINKED_CLUSTER("D-172", "not accepting writes yet: asking the linked cluster whether it was promoted"),
    HOLD_UNRESPONSIVE("D-172", "write hold: {no session}. I am ({me}), the leader"),

    // The leader of a standby cluster
    BECOME_STANDBY_CLUSTER("D-172", "demoting self to turn this cluster into a standby cluster"),
    BECOMING_STANDBY_CLUSTER(
            "D-172", "demotion to a standby cluster in progress, no other member has received all WAL yet"),
    LEAD_STANDBY_CLUSTER("D-135", "promoted self to a standby leader by acquiring session lock"),
    STANDBY_LEADER("D-172", "no action. I am ({me}), the standby leader with the lock"),
    STANDBY_LEADER_UNRESPONSIVE("D-172", "{no session}. I am ({me}), the standby leader with the lock");

    private final String id;
    private final String sentence;

    Rule(String id, String sentence) {
        this.id = id;
        this.sentence = sentence;
    }

    /** The ID of the requirement that this rule implements. It appears in the decision journal and in metrics, and several rules can share it. */
    public String id() {
        return id;
    }

    /** The log message, with its placeholders. */
    public String sentence() {
        return sentence;
    }
}
