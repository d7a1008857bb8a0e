package io.regent.agent.view;

import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/**
 * What is remembered of the local log: whether it is the leader's, and who has it.
 *
 * @param divergenceDue the local history must be compared with the leader's
 * @param rewind what became of the last rewinds
 * @param standstill since when this standby has not got on
 * @param lastPosition where the log of this standby ended in an earlier cycle in which its server answered; turns that follow each other at
 *     once keep it, because nothing could grow in between
 * @param lastPositionAt when that was, in nanoseconds of the monotonic clock
 * @param walArrival when WAL last arrived at this standby; empty unless it streams
 * @param unheardSince since when no member has streamed from this primary, in nanoseconds of the monotonic clock
 * @param waitingCommits what of this primary's log the standbys have not confirmed
 */
@Inlined
public record LogMemory(
        boolean divergenceDue,
        RewindMemory rewind,
        Standstill standstill,
        Optional<Lsn> lastPosition,
        Optional<Long> lastPositionAt,
        Optional<WalArrival> walArrival,
        Optional<Long> unheardSince,
        Optional<UnconfirmedLog> waitingCommits) {

    /** Nothing is known yet. */
    public static final LogMemory NEW = new LogMemory(
            true,
            RewindMemory.NONE,
            Standstill.NONE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
}
