package io.regent.postgres;

import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

/**
 * All that the HA cycle needs to know about a running server, fetched by one query.
 *
 * @param version as {@code server_version_num}, for example 150004
 * @param timeline the timeline written (primary) or replayed (standby)
 * @param flushed the flush LSN of a primary; {@link Lsn#NONE} on a standby
 * @param replay a standby's progress; empty on a primary
 * @param sync the state of synchronous replication
 * @param upstream where {@code primary_conninfo} and {@code primary_slot_name} point now; empty without either
 * @param archiveFails whether the last attempt to archive WAL failed. On a standby in a standby cluster: whether WAL from before its start is still
 *     unarchived
 * @param clients whether clients can connect and write; empty if that was not queried
 */
public record ServerFacts(
        Role role,
        SystemIdentifier system,
        int version,
        OffsetDateTime postmasterStart,
        Timeline timeline,
        Lsn flushed,
        Optional<ReplayProgress> replay,
        Optional<Upstream> upstream,
        SyncFacts sync,
        List<WalSender> senders,
        List<ReplicationSlot> slots,
        List<PendingRestart> pendingRestart,
        boolean archiveFails,
        Optional<ClientAccess> clients) {

    private static final int PRIMARY_CONNINFO_MIN_VERSION = 120000;
    private static final int FOLLOW_BY_RELOAD_MIN_VERSION = 130000;

    public ServerFacts {
        senders = List.copyOf(senders);
        slots = List.copyOf(slots);
        pendingRestart = List.copyOf(pendingRestart);
    }

    /** What a stopped server would report as a standby that has replayed its WAL and has no upstream. Its version is unknown. */
    public static ServerFacts ofStandbyAt(SystemIdentifier system, WalPosition end, OffsetDateTime start) {
        var replay = new ReplayProgress(
                end.lsn(),
                true,
                end.lsn(),
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());
        return new ServerFacts(
                Role.STANDBY,
                system,
                0,
                start,
                end.timeline(),
                Lsn.NONE,
                Optional.of(replay),
                Optional.empty(),
                new SyncFacts(SyncNames.parse(""), false, CommitLevel.FLUSHED),
                List.of(),
                List.of(),
                List.of(),
                false,
                Optional.empty());
    }

    /** A copy with this client access. */
    public ServerFacts with(ClientAccess clientAccess) {
        return with(timeline, replay, sync, archiveFails, Optional.of(clientAccess));
    }

    /** A copy with this state of synchronous replication. */
    public ServerFacts with(SyncFacts syncFacts) {
        return with(timeline, replay, syncFacts, archiveFails, clients);
    }

    /** A copy with this state of WAL archiving. */
    public ServerFacts withArchiveFails(boolean fails) {
        return with(timeline, replay, sync, fails, clients);
    }

    /** A copy for a standby whose local WAL is known to end at this position. */
    public ServerFacts withWalUpTo(WalPosition end) {
        return with(
                end.timeline(), replay.map(progress -> progress.withWalUpTo(end.lsn())), sync, archiveFails, clients);
    }

    /** A copy for a standby with this replay progress. */
    public ServerFacts with(ReplayProgress assumedReplay) {
        return with(timeline, Optional.of(assumedReplay), sync, archiveFails, clients);
    }

    private ServerFacts with(
            Timeline timeline,
            Optional<ReplayProgress> replay,
            SyncFacts sync,
            boolean archiveFails,
            Optional<ClientAccess> clients) {
        return new ServerFacts(
                role,
                system,
                version,
                postmasterStart,
                timeline,
                flushed,
                replay,
                upstream,
                sync,
                senders,
                slots,
                pendingRestart,
                archiveFails,
                clients);
    }

    /** Whether {@link #position()} is the end of the local WAL, and not just a standby's replay position. */
    public boolean knowsEndOfWal() {
        return replay.map(ReplayProgress::complete).orElse(true);
    }

    /** Whether this is a standby that receives WAL by streaming replication. */
    public boolean isStreaming() {
        return replay.filter(ReplayProgress::streaming).isPresent();
    }

    /** The highest known WAL position of this server: flushed on a primary, received or replayed on a standby. */
    public WalPosition position() {
        return new WalPosition(timeline, replay.map(ReplayProgress::received).orElse(flushed));
    }

    /**
     * Whether this standby neither streams nor has an upstream to reconnect to, and so confirms no commit. Empty on a primary, and before
     * PostgreSQL 12, which shows its upstream only while it is connected.
     */
    public Optional<Boolean> detached() {
        return replay.filter(_ -> version >= PRIMARY_CONNINFO_MIN_VERSION)
                .map(progress -> upstream.isEmpty() && !progress.streaming());
    }

    /** The address in {@code primary_conninfo}; empty without one, or with several. */
    public Optional<Upstream.Address> upstreamAddress() {
        return upstream.filter(server -> !server.isOneOfSeveral())
                .map(server -> server.addresses().getFirst());
    }

    /** Whether a reload is enough to follow another server; an older standby is restarted for it. */
    public boolean followsByReload() {
        return version >= FOLLOW_BY_RELOAD_MIN_VERSION;
    }

    /** {@code streaming}, {@code in archive recovery}, or empty. */
    public Optional<String> replicationState() {
        return replay.flatMap(progress -> {
            if (progress.streaming()) {
                return Optional.of("streaming");
            }
            return progress.archiving() ? Optional.of("in archive recovery") : Optional.empty();
        });
    }
}
