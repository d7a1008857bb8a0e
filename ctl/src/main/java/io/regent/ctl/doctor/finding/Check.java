package io.regent.ctl.doctor.finding;

import static io.regent.ctl.doctor.finding.Severity.CRITICAL;
import static io.regent.ctl.doctor.finding.Severity.NOTICE;
import static io.regent.ctl.doctor.finding.Severity.WARNING;

import java.util.Locale;

/** All that is looked for, in the order in which findings of one severity are told. */
public enum Check {
    DCS_SILENT(CRITICAL, "The DCS does not answer"),
    NO_LEADER(CRITICAL, "Nobody leads the cluster"),
    COMMITS_WAIT(CRITICAL, "Clients wait for standbys that do not confirm their commits"),
    READ_ONLY(CRITICAL, "The primary makes transactions read-only"),
    CONNECTIONS_EXHAUSTED(CRITICAL, "PostgreSQL has no connection slot left for applications"),
    AGENT_LOGIN_REFUSED(CRITICAL, "PostgreSQL refuses the login of its agent"),
    AGENT_TLS_FAILS(CRITICAL, "TLS verification fails between an agent and its PostgreSQL"),
    DISK_FULL(CRITICAL, "A data, WAL or tablespace volume is full"),
    PGBOUNCER_PROBLEM(CRITICAL, "A PgBouncer is unreachable, paused or not connected to the primary"),
    VIP_PROBLEM(CRITICAL, "A virtual IP cannot be added or removed"),
    NO_CANDIDATE(CRITICAL, "No standby can take over when the leader fails"),
    UNSAFE_WRITES(CRITICAL, "A crash of the operating system destroys the database"),
    RESTORE_FAILS(CRITICAL, "The newest backup cannot be restored"),
    RESTORE_IMPOSSIBLE(CRITICAL, "A restore to the present would not find what it needs"),
    ARCHIVE_STUCK(CRITICAL, "The archive takes no segments"),
    REPLICATION_REFUSED(CRITICAL, "pg_hba.conf refuses members that want to replicate"),
    FOREIGN_STARTER(CRITICAL, "The system starts PostgreSQL behind the agent's back"),
    AGENT_STOPS_SERVER(CRITICAL, "A restart of the agent kills PostgreSQL"),
    DCS_OPEN(CRITICAL, "Anybody may read and change the cluster in the DCS"),
    REST_OPEN(CRITICAL, "Anybody may switch over and reconfigure the cluster over the REST API"),
    TRUST(CRITICAL, "pg_hba.conf lets other hosts in without a password"),
    SECRETS_READABLE(CRITICAL, "Files with secrets can be read by every user of this host"),
    SECRETS_SHARED(CRITICAL, "Passwords stand in the settings that everybody may read"),

    PAUSED(WARNING, "The cluster is paused: nobody takes over when the leader fails"),
    RESTORE_OPEN(WARNING, "A restore is neither confirmed to its end nor aborted"),
    ROLLOUT_OPEN(NOTICE, "A rolling restart is in progress or has stopped"),
    MEMBER_SILENT(WARNING, "The REST API of a member does not answer"),
    SERVER_SILENT(WARNING, "PostgreSQL could not be asked"),
    FAILSAFE_OFF(WARNING, "The primary stops when the DCS is away"),
    MEMORY_STOPS_SERVER(WARNING, "A shortage of memory on this host stops all of PostgreSQL"),
    LEASE_TIMING(WARNING, "The lease is too short for its renewals"),
    HOST_PAUSES(WARNING, "A host pauses for nearly as long as its short lease bears"),
    VIP_SHORT_LEASE(WARNING, "The virtual IP can flap under this short lease"),
    LAG_LIMIT(WARNING, "The limit of lag rules out standbys that are as good as level"),
    WATCHDOG_ABSENT(WARNING, "No watchdog resets a leader that hangs"),
    DCS_VOTER_MISSING(WARNING, "A voter of the embedded DCS is unreachable"),
    DCS_EVEN(WARNING, "The DCS has an even number of members"),
    DCS_MEMBERS_DIFFER(WARNING, "The members of the embedded store do not agree who belongs to it"),
    DCS_SINGLE(WARNING, "Only one member of the DCS is known"),
    DCS_TOGETHER(WARNING, "The loss of one host stops the DCS"),
    REWIND_IMPOSSIBLE(WARNING, "A former primary cannot be rewound"),
    DISK_SPACE_LOW(WARNING, "A data, WAL or tablespace volume is nearly full"),
    SLOT_HOLDS_LOG(WARNING, "A replication slot keeps more of the log than it should"),
    RESTORE_UNSUPPORTED(WARNING, "regentctl restore would refuse this cluster"),
    ARCHIVE_FOREIGN_TIMELINE(WARNING, "The WAL archive has a timeline that this cluster never had"),
    BACKUP_OLD(WARNING, "The newest backup is too old"),
    BACKUP_FAILED(WARNING, "The last backup has failed"),
    BACKUPS_UNKNOWN(WARNING, "Nobody can tell which backups there are"),
    CLOCKS_DIFFER(WARNING, "The clocks of the members differ"),
    POSTGRESQL_UNSUPPORTED(WARNING, "This version of PostgreSQL gets no more fixes"),
    ACCESS_RULES_BROKEN(WARNING, "PostgreSQL cannot use lines of pg_hba.conf"),
    OPEN_TO_THE_WORLD(WARNING, "pg_hba.conf lets clients of every address try passwords"),
    TRUST_ON_HOST(WARNING, "pg_hba.conf lets every user of the host in without a password"),
    PASSWORD_PLACEHOLDER(WARNING, "Passwords are still the ones of the samples"),
    DCS_IN_CLEAR(WARNING, "The DCS is spoken to without TLS"),
    REST_IN_CLEAR(WARNING, "The REST API is spoken to without TLS"),
    REST_ALLOWLIST_WIDE(WARNING, "The REST API takes orders from a wide range of addresses"),

    REWIND_OFF(NOTICE, "A former primary that has diverged is not rewound"),
    DCS_BESIDE_POSTGRESQL(NOTICE, "The DCS runs on the same hosts as PostgreSQL"),
    LOG_NOT_ROTATED(NOTICE, "The log of PostgreSQL grows without end"),
    ARCHIVE_GAP(NOTICE, "The archive has a gap before the newest backup"),
    LEASE_LONG(NOTICE, "A lost host keeps writes waiting for longer than it must"),
    RESTART_PENDING(NOTICE, "Settings wait for a restart of PostgreSQL"),
    NOT_EXAMINED(NOTICE, "Not everything could be looked at");

    private final Severity severity;
    private final String title;

    Check(Severity severity, String title) {
        this.severity = severity;
        this.title = title;
    }

    /** The name by which scripts know it. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** How bad it is. */
    public Severity severity() {
        return severity;
    }

    /** What is the matter, in one line. */
    public String title() {
        return title;
    }
}
