package io.regent.dcs;

import io.regent.postgres.wal.WalPosition;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * What an operator asked for. With a leader it is a switchover, without one a failover.
 *
 * @param leader the member to step down
 * @param candidate the member to take over
 * @param scheduledAt when; empty for at once
 * @param endOfLog written by the leader itself when it has stepped down: its server has written its last record here, and the candidate
 *     has it. Members of Patroni neither write nor read it
 * @param unreadableTime what stands in place of a time that nobody can read. Nobody is named then, so that the request is not taken for one that
 *     is to be obeyed at once
 * @param site where the new leader is to be, if no candidate is named
 * @param stoppedLeader whose {@code endOfLog} it is in a manual failover, which names no leader
 */
public record FailoverRequest(
        Optional<MemberName> leader,
        Optional<MemberName> candidate,
        Optional<OffsetDateTime> scheduledAt,
        Optional<WalPosition> endOfLog,
        Optional<String> unreadableTime,
        Optional<String> site,
        Optional<MemberName> stoppedLeader) {

    /** What an operator asked for, before anything was done about it. */
    public FailoverRequest(
            Optional<MemberName> leader, Optional<MemberName> candidate, Optional<OffsetDateTime> scheduledAt) {
        this(leader, candidate, scheduledAt, Optional.empty());
    }

    /** A request whose time, if it has one, can be read. */
    public FailoverRequest(
            Optional<MemberName> leader,
            Optional<MemberName> candidate,
            Optional<OffsetDateTime> scheduledAt,
            Optional<WalPosition> endOfLog) {
        this(leader, candidate, scheduledAt, endOfLog, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** A request with something in place of its time that is none. */
    public static FailoverRequest unreadable(String time) {
        return new FailoverRequest(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(time),
                Optional.empty(),
                Optional.empty());
    }

    /** Whether a living leader is asked to step down. */
    public boolean isSwitchover() {
        return leader.isPresent();
    }

    /** The same request for any member of a site. A named candidate overrides the site, as in Patroni. */
    public FailoverRequest toSite(Optional<String> wanted) {
        return new FailoverRequest(
                leader,
                candidate,
                scheduledAt,
                endOfLog,
                unreadableTime,
                wanted.filter(_ -> candidate.isEmpty()),
                stoppedLeader);
    }

    /** The same manual failover, with the leader that has stopped for it. */
    public FailoverRequest afterStopOf(Optional<MemberName> stopped) {
        return new FailoverRequest(leader, candidate, scheduledAt, endOfLog, unreadableTime, site, stopped);
    }

    /** The leader that has shut down its primary, and published its final LSN here. */
    public Optional<MemberName> shutDown() {
        return endOfLog.flatMap(_ -> leader.or(() -> stoppedLeader));
    }

    /** The requested site, or that of the candidate. */
    public Optional<String> targetSite(Cluster cluster) {
        return site.or(() -> candidate.flatMap(cluster::member).flatMap(Member::site));
    }
}
