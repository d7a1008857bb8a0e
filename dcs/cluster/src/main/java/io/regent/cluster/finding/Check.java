package io.regent.cluster.finding;

import static io.regent.cluster.finding.Severity.CRITICAL;
import static io.regent.cluster.finding.Severity.NOTICE;
import static io.regent.cluster.finding.Severity.WARNING;

import java.util.Locale;

/** The kinds of findings, in the order of the doctor's report. {@link Findings} detects the kinds that need neither access to the host nor SQL. */
public enum Check {
    DCS_SILENT(CRITICAL, "The DCS is unreachable"),
    SPLIT_BRAIN(CRITICAL, "More than one member reports that it is the primary"),
    NO_LEADER(CRITICAL, "The cluster has no leader"),
    WRITES_BLOCKED(CRITICAL, "The primary does not accept writes"),
    STANDBY_LEADER_STALLED(CRITICAL, "The standby leader does not stream from the source cluster"),
    COMMITS_WAIT(CRITICAL, "Commits are waiting for synchronous standbys"),
    READ_ONLY(CRITICAL, "Transactions on the primary are read-only by default"),
    CONNECTIONS_EXHAUSTED(CRITICAL, "PostgreSQL has no connection slot left for applications"),
    AGENT_LOGIN_REFUSED(CRITICAL, "An agent cannot authenticate to its PostgreSQL"),
    AGENT_TLS_FAILS(CRITICAL, "TLS verification fails between an agent and its PostgreSQL"),
    DISK_FULL(CRITICAL, "A data, WAL or tablespace volume is full"),
    VOLUME_MISSING(CRITICAL, "A WAL or tablespace volume is not mounted"),
    PAGES_DAMAGED(CRITICAL, "A member has damaged pages"),
    PGBOUNCER_PROBLEM(CRITICAL, "A PgBouncer is unreachable, paused or not connected to the primary"),
    VIP_PROBLEM(CRITICAL, "A virtual IP cannot be added or removed"),
    COMMITS_KEPT(CRITICAL, "A stopped member has acknowledged commits that the primary lacks"),
    NO_CANDIDATE(CRITICAL, "No standby is eligible for failover"),
    SLOT_GAP(CRITICAL, "The consumer of a logical slot has lost changes"),
    UNSAFE_WRITES(CRITICAL, "An operating system crash can corrupt the database"),
    RESTORE_FAILS(CRITICAL, "The newest base backup cannot be restored"),
    RESTORE_IMPOSSIBLE(CRITICAL, "A base backup or WAL is missing for a restore to the present"),
    BACKUP_DAMAGED(CRITICAL, "The newest base backup has invalid page checksums"),
    ARCHIVE_STUCK(CRITICAL, "WAL archiving fails"),
    REPLICATION_REFUSED(CRITICAL, "pg_hba.conf rejects replication connections from members"),
    FOREIGN_STARTER(CRITICAL, "Another service starts PostgreSQL without the agent"),
    AGENT_STOPS_SERVER(CRITICAL, "A restart of the agent kills PostgreSQL"),
    DCS_OPEN(CRITICAL, "The DCS requires no authentication"),
    REST_OPEN(CRITICAL, "The REST API accepts changes without authentication"),
    TRUST(CRITICAL, "pg_hba.conf allows remote connections without a password"),
    SECRETS_READABLE(CRITICAL, "Files with secrets are world-readable"),
    SECRETS_SHARED(CRITICAL, "The dynamic configuration contains passwords"),

    PAUSED(WARNING, "The cluster is paused: automatic failover is disabled"),
    RESTORE_OPEN(WARNING, "A restore has been neither completed nor aborted"),
    ROLLOUT_OPEN(NOTICE, "A rolling restart is in progress or has stopped"),
    UPGRADE_OPEN(WARNING, "A major upgrade is in progress, has stopped, or is not finished"),
    SWITCH_OPEN(WARNING, "A cluster switch is in progress or has stopped"),
    CONVERT_OPEN(WARNING, "A conversion is not finished"),
    LARGE_PACKETS_LOST(WARNING, "The network drops large packets between members"),
    MEMBER_MISSING(WARNING, "A member is missing from the DCS"),
    SERVER_DOWN(WARNING, "PostgreSQL is not running on a member"),
    COMMITS_DISCARDED(WARNING, "A member has discarded commits to rejoin"),
    MEMBER_STUCK(WARNING, "Replication on a standby is stuck"),
    STANDBY_NOT_STREAMING(WARNING, "A standby receives no WAL"),
    STANDBY_LAGGING(WARNING, "A standby has too much replication lag"),
    MEMBER_PROBLEM(WARNING, "An agent reports a problem"),
    MEMBER_DRAINED(WARNING, "A member is drained"),
    MEMBER_SILENT(WARNING, "The REST API of a member is unreachable"),
    SERVER_SILENT(WARNING, "PostgreSQL could not be queried"),
    FAILSAFE_OFF(WARNING, "The primary is demoted when the DCS is unreachable"),
    MEMORY_STOPS_SERVER(WARNING, "One out-of-memory kill on this host stops all of PostgreSQL"),
    LEASE_TIMING(WARNING, "ttl is too short for loop_wait and retry_timeout"),
    HOST_PAUSES(WARNING, "A host or the DCS stalls for too long for this short lease"),
    VIP_SHORT_LEASE(WARNING, "The virtual IP can flap under this short lease"),
    LAG_LIMIT(WARNING, "maximum_lag_on_failover can exclude healthy standbys"),
    SURVIVAL_UNMET(WARNING, "The cluster does not meet the goal that survive sets"),
    SURVIVAL_NEEDS_OPERATOR(NOTICE, "After the loss that survive names, writes need an operator"),
    WATCHDOG_ABSENT(WARNING, "No watchdog resets a hung primary host"),
    DCS_VOTER_MISSING(WARNING, "A voter of the embedded DCS is unreachable or unhealthy"),
    DCS_VOTER_UNKNOWN(WARNING, "A voter of the embedded DCS could not be checked"),
    DCS_EVEN(WARNING, "The DCS has an even number of members"),
    DCS_MEMBERS_DIFFER(WARNING, "The members of the embedded DCS disagree on its membership"),
    DCS_SINGLE(WARNING, "Only one DCS server is configured"),
    DCS_TOGETHER(WARNING, "The loss of one host stops the DCS"),
    REWIND_IMPOSSIBLE(WARNING, "A former primary cannot be rewound"),
    STANDBY_UNFIT(WARNING, "A standby is unfit for promotion"),
    SLOT_AT_RISK(WARNING, "A logical slot would not survive a failover exactly"),
    SUBSCRIPTION_AT_RISK(WARNING, "A subscription can miss rows after a failover"),
    SYNCHRONOUS_COMMIT_OFF(WARNING, "Some commits do not wait for a synchronous standby"),
    DISK_SPACE_LOW(WARNING, "A data, WAL or tablespace volume is nearly full"),
    SLOT_HOLDS_LOG(WARNING, "A replication slot retains WAL, holds back VACUUM, or is invalidated"),
    RESTORE_UNSUPPORTED(WARNING, "regentctl restore would refuse this cluster"),
    ARCHIVE_FOREIGN_TIMELINE(WARNING, "The WAL archive has a timeline that this cluster never had"),
    BACKUP_IN_FUTURE(WARNING, "A base backup is dated in the future"),
    BACKUP_OLD(WARNING, "The newest base backup is too old"),
    BACKUP_FAILED(WARNING, "The last base backup failed"),
    BACKUPS_UNKNOWN(WARNING, "The list of base backups is unavailable"),
    RECOVERY_FILE_UNSAVED(WARNING, "No current copy of the recovery file is confirmed"),
    PARAMETERS_DIFFER(WARNING, "PostgreSQL parameters differ between members"),
    CERTIFICATE_RENEWAL_FAILS(WARNING, "A managed certificate is not being renewed"),
    CA_ROTATION_DUE(WARNING, "The CA expires soon, or its rotation is not finished"),
    LINK_BROKEN(WARNING, "The link between the primary cluster and its standby cluster does not work"),
    CLOCKS_DIFFER(WARNING, "The clocks of the members differ"),
    POSTGRESQL_UNSUPPORTED(WARNING, "This PostgreSQL version has reached its end of life"),
    POSTGRESQL_DEFECT(WARNING, "This PostgreSQL minor version has a known defect in replication"),
    ACCESS_RULES_BROKEN(WARNING, "pg_hba.conf has invalid lines"),
    OPEN_TO_THE_WORLD(WARNING, "pg_hba.conf allows login attempts from any address"),
    TRUST_ON_HOST(WARNING, "pg_hba.conf allows local connections without a password"),
    PASSWORD_PLACEHOLDER(WARNING, "Sample passwords are still in use"),
    DCS_IN_CLEAR(WARNING, "Connections to the DCS do not use TLS"),
    REST_IN_CLEAR(WARNING, "The REST API does not use TLS"),
    REST_ALLOWLIST_WIDE(WARNING, "The REST API accepts changes from a wide range of addresses"),

    REWIND_OFF(NOTICE, "pg_rewind is disabled"),
    SELF_REPAIR_OFF(NOTICE, "Self-repair is disabled"),
    DCS_BESIDE_POSTGRESQL(NOTICE, "The DCS runs on the same hosts as PostgreSQL"),
    LOG_NOT_ROTATED(NOTICE, "The server log is not rotated"),
    NO_BACKUP(NOTICE, "No backups are configured"),
    ARCHIVE_GAP(NOTICE, "The WAL archive has a gap before the newest base backup"),
    LEASE_LONG(NOTICE, "A shorter ttl would make failover faster"),
    UNLOGGED_TABLES(NOTICE, "Unlogged tables are empty after a switchover or failover"),
    REPLAY_PAUSED(NOTICE, "WAL replay is paused on a standby"),
    RESTART_PENDING(NOTICE, "Members have a pending restart"),
    NOT_EXAMINED(NOTICE, "Some checks were skipped");

    private final Severity severity;
    private final String title;

    Check(Severity severity, String title) {
        this.severity = severity;
        this.title = title;
    }

    /** The stable finding ID, which scripts and alerts use. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The default severity. A single finding may have another. */
    public Severity severity() {
        return severity;
    }

    /** A one-line description of the problem. */
    public String title() {
        return title;
    }

    /**
     * Whether the finding describes how the cluster is set up, so that an operator may accept it for good. Any other reports a fault, whose acknowledgement
     * must not hide the same fault months later.
     */
    public boolean isAboutSetup() {
        return switch (this) {
            case FAILSAFE_OFF,
                    MEMORY_STOPS_SERVER,
                    LEASE_TIMING,
                    VIP_SHORT_LEASE,
                    LAG_LIMIT,
                    WATCHDOG_ABSENT,
                    DCS_EVEN,
                    DCS_SINGLE,
                    DCS_TOGETHER,
                    REWIND_IMPOSSIBLE,
                    SLOT_AT_RISK,
                    SUBSCRIPTION_AT_RISK,
                    SYNCHRONOUS_COMMIT_OFF,
                    RESTORE_UNSUPPORTED,
                    PARAMETERS_DIFFER,
                    POSTGRESQL_UNSUPPORTED,
                    POSTGRESQL_DEFECT,
                    OPEN_TO_THE_WORLD,
                    TRUST_ON_HOST,
                    DCS_IN_CLEAR,
                    REST_IN_CLEAR,
                    REST_ALLOWLIST_WIDE -> true;
            default -> false;
        };
    }

    /** The page of the manual that explains the fix, with the anchor of its section. */
    public String manual() {
        return switch (this) {
            case SURVIVAL_UNMET -> "sites.md#when-the-goal-is-not-met";
            case SURVIVAL_NEEDS_OPERATOR -> "sites.md#usual-layouts";
            case DCS_SILENT -> "troubleshooting.md#dcs-is-unreachable";
            case NO_LEADER -> "troubleshooting.md#no-leader";
            case COMMITS_WAIT -> "troubleshooting.md#commits-hang";
            case WRITES_BLOCKED, READ_ONLY, CONNECTIONS_EXHAUSTED -> "troubleshooting.md#clients-cannot-connect";
            case DISK_FULL, DISK_SPACE_LOW, LOG_NOT_ROTATED -> "troubleshooting.md#disk-full";
            case VOLUME_MISSING -> "troubleshooting.md#volume-is-not-mounted";
            case PAGES_DAMAGED -> "troubleshooting.md#checksum-failures-and-damaged-pages";
            case SLOT_HOLDS_LOG -> "troubleshooting.md#replication-slot-retains-wal";
            case ARCHIVE_STUCK -> "troubleshooting.md#wal-archiving-fails";
            case REPLICATION_REFUSED, MEMBER_STUCK, STANDBY_NOT_STREAMING, STANDBY_LEADER_STALLED ->
                "troubleshooting.md#replica-does-not-stream";
            case STANDBY_LAGGING, REPLAY_PAUSED -> "troubleshooting.md#replication-lag";
            case SPLIT_BRAIN, FOREIGN_STARTER -> "troubleshooting.md#split-brain";
            case RESTORE_OPEN, ROLLOUT_OPEN, SWITCH_OPEN -> "troubleshooting.md#operation-has-stopped";
            case UPGRADE_OPEN -> "upgrade.md#what-can-go-wrong";
            case CONVERT_OPEN -> "convert.md#what-can-go-wrong";
            case MEMBER_MISSING, MEMBER_SILENT, SERVER_SILENT -> "troubleshooting.md#member-is-unreachable";
            case BACKUP_IN_FUTURE -> "backup.md#wrong-clocks";
            case BACKUP_OLD, BACKUP_FAILED, BACKUPS_UNKNOWN -> "troubleshooting.md#no-recent-base-backup";
            case BACKUP_DAMAGED -> "restore-reference.md#damaged-backups";
            case LARGE_PACKETS_LOST -> "troubleshooting.md#large-packets-are-dropped";
            case COMMITS_KEPT, COMMITS_DISCARDED -> "failover.md#commits-that-only-the-former-primary-has";
            case MEMBER_PROBLEM -> "explain.md";
            case MEMBER_DRAINED -> "switchover.md#drain-a-member";
            case SERVER_DOWN, ACCESS_RULES_BROKEN -> "troubleshooting.md#postgresql-does-not-start";
            case DCS_VOTER_MISSING, DCS_VOTER_UNKNOWN -> "troubleshooting.md#dcs-lost-its-quorum";
            case AGENT_LOGIN_REFUSED -> "passwords.md#when-the-agent-cannot-log-in";
            case SECRETS_READABLE, SECRETS_SHARED, PASSWORD_PLACEHOLDER -> "passwords.md";
            case AGENT_TLS_FAILS, DCS_IN_CLEAR, REST_IN_CLEAR -> "tls.md";
            case PGBOUNCER_PROBLEM -> "client-routing.md#pgbouncer-problems";
            case VIP_PROBLEM, VIP_SHORT_LEASE -> "client-routing.md#vip-problems";
            case NO_CANDIDATE, LAG_LIMIT -> "failover.md#which-standby-is-eligible";
            case STANDBY_UNFIT -> "failover.md#unfit-standbys";
            case SLOT_AT_RISK -> "logical-replication.md#findings";
            case SUBSCRIPTION_AT_RISK -> "logical-replication.md#the-cluster-as-a-subscriber";
            case SYNCHRONOUS_COMMIT_OFF -> "synchronous-replication.md#synchronous_commit";
            case UNLOGGED_TABLES -> "switchover.md#unlogged-tables";
            case SLOT_GAP -> "logical-replication.md#resolve-a-gap";
            case FAILSAFE_OFF -> "failover.md#failsafe-mode";
            case LEASE_TIMING -> "failover.md#leader-lease-and-ha-cycle";
            case HOST_PAUSES, LEASE_LONG -> "failover.md#short-lease";
            case SELF_REPAIR_OFF -> "self-repair.md";
            case REWIND_IMPOSSIBLE, REWIND_OFF -> "failover.md#rejoining-with-pg_rewind";
            case RESTORE_FAILS, RESTORE_IMPOSSIBLE, NO_BACKUP, ARCHIVE_GAP -> "backup.md";
            case RECOVERY_FILE_UNSAVED -> "backup.md#recovery-file";
            case RESTORE_UNSUPPORTED -> "restore-reference.md#unsupported-clusters";
            case ARCHIVE_FOREIGN_TIMELINE -> "clone.md";
            case DCS_OPEN, DCS_EVEN, DCS_SINGLE, DCS_TOGETHER, DCS_BESIDE_POSTGRESQL -> "dcs.md";
            case DCS_MEMBERS_DIFFER -> "embedded-dcs.md#add-or-remove-a-voter";
            case REST_OPEN, REST_ALLOWLIST_WIDE -> "rest-api.md#authentication";
            case PAUSED -> "switchover.md#maintenance-mode";
            case WATCHDOG_ABSENT -> "fencing.md#the-hardware-watchdog";
            case POSTGRESQL_UNSUPPORTED -> "upgrade.md";
            case POSTGRESQL_DEFECT -> "upgrade.md#known-defects-of-minor-versions";
            case RESTART_PENDING -> "rolling-restart.md";
            case UNSAFE_WRITES, PARAMETERS_DIFFER, TRUST, TRUST_ON_HOST, OPEN_TO_THE_WORLD -> "configuration.md";
            case CERTIFICATE_RENEWAL_FAILS -> "tls.md#renewal";
            case LINK_BROKEN -> "standby-cluster.md#the-link";
            case CA_ROTATION_DUE -> "tls.md#replace-the-ca";
            case AGENT_STOPS_SERVER, MEMORY_STOPS_SERVER, CLOCKS_DIFFER, NOT_EXAMINED -> "doctor.md#findings";
        };
    }
}
