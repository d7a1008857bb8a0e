package io.regent.dcs;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The types of a {@link Condition}. A new cause is one row here: its effect decides how the findings, the metrics and the console report it. The
 * names are part of the member key, of the REST API and of the metrics.
 */
public enum ConditionType {
    NO_LEADER(Effect.BLOCKS_WRITES),
    DCS_UNREACHABLE(Effect.BLOCKS_WRITES),
    PRIMARY_UNREACHABLE(Effect.BLOCKS_WRITES),
    PRIMARY_STOPPED(Effect.BLOCKS_WRITES),
    NOT_PROMOTED(Effect.BLOCKS_WRITES),
    DISK_FULL(Effect.BLOCKS_WRITES),
    DISK_HUNG(Effect.BLOCKS_WRITES),
    POSTMASTER_HUNG(Effect.BLOCKS_WRITES),
    SYNC_STANDBY(Effect.BLOCKS_WRITES),
    READ_ONLY(Effect.BLOCKS_WRITES),
    WRITE_HOLD(Effect.BLOCKS_WRITES),
    FORK_FAILED(Effect.BLOCKS_WRITES),
    SESSIONS_FAIL(Effect.BLOCKS_WRITES),

    /** The running standby makes no progress by itself. */
    STUCK(Effect.WARNS),
    /** Something is wrong with the server, with its settings, or with work on it that is being retried. */
    PROBLEM(Effect.WARNS),
    CONNECTIONS_EXHAUSTED(Effect.WARNS),
    PGBOUNCER_PROBLEM(Effect.WARNS),
    VIP_PROBLEM(Effect.WARNS),
    /** A failover may have lost rows of subscriptions, which are therefore disabled. */
    SUBSCRIPTION_GAP(Effect.WARNS),
    /** The primary has crashed several times within {@code crash_window}. */
    REPEATED_CRASHES(Effect.WARNS),

    /** The host could not hold the leader's virtual IP. */
    CANNOT_HOLD_VIP(Effect.EVIDENCE),
    /** This standby reaches neither the agent nor the PostgreSQL of the leader, which still writes WAL and reports its own state. */
    LEADER_UNREACHABLE(Effect.EVIDENCE),
    /** A connected standby of this primary has confirmed no new WAL for some seconds. */
    STREAM_STALLED(Effect.EVIDENCE),
    /** The other member answers small requests, while large ones time out. */
    LARGE_PACKETS_LOST(Effect.EVIDENCE),
    /** This standby cannot connect to the PostgreSQL port of the leader. */
    PORT_BLOCKED(Effect.EVIDENCE),
    /** New sessions from this standby's host keep failing at the leader. */
    SESSIONS_REFUSED(Effect.EVIDENCE),
    /** This leader could not replicate from the other member. */
    CANNOT_FOLLOW(Effect.EVIDENCE),
    /** During an outage of the leader, this standby has found that it could take over. */
    READY_TO_LEAD(Effect.EVIDENCE),
    /** During an outage of the leader, this member has found that it could replicate from the other one. */
    CAN_FOLLOW(Effect.EVIDENCE),
    /** During an outage of the leader, a witness has connected to this standby, and has not refuted that the leader is cut off. */
    REACHED_BY_WITNESS(Effect.EVIDENCE),
    /** The leader's disk is full, and this standby's is not; the count is the free bytes on its fullest volume. */
    HAS_SPACE(Effect.EVIDENCE),
    /** New sessions have lately failed on this member's primary. */
    RECENT_SESSION_FAILURES(Effect.EVIDENCE),
    /** This member's primary has lately crashed more often than {@code crash_budget} allows. */
    RECENT_CRASH_LOOP(Effect.EVIDENCE),
    /** The primary was in crash recovery within {@code crash_window}; the count says how often. */
    CRASH_RECOVERIES(Effect.EVIDENCE),
    /** The agent has just started, and failsafe mode still keeps it out of the leader race. */
    FAILSAFE_WAIT(Effect.EVIDENCE),
    /** The last attempts to clone have failed, so other members do not wait for this one. */
    CLONE_FAILS(Effect.EVIDENCE);

    /** What a condition means to an operator. */
    public enum Effect {
        /** Clients of the cluster cannot commit. The type is a cause of {@link WritesBlocked}. */
        BLOCKS_WRITES,
        /** The condition is a finding about the member. */
        WARNS,
        /** The condition is no finding by itself. Other members combine it with what they know. */
        EVIDENCE
    }

    private final Effect effect;

    ConditionType(Effect effect) {
        this.effect = effect;
    }

    /** Parses a type. Throws for one that only a later release knows; the lenient JSON binding then drops the value that has this type. */
    @JsonCreator
    static ConditionType of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** The name in JSON and in the metric's label. */
    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean blocksWrites() {
        return effect == Effect.BLOCKS_WRITES;
    }

    public boolean warns() {
        return effect == Effect.WARNS;
    }
}
