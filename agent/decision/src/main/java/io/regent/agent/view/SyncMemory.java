package io.regent.agent.view;

import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/**
 * The state of synchronous replication kept between HA cycles.
 *
 * @param change when the current {@code synchronous_standby_names} took effect; empty except on a primary
 * @param promise the last known content of the sync key, kept while synchronous mode is on, so that wiping the key does
 *     not make asynchronous standbys eligible for promotion
 * @param releaseAskedAt when this member asked to be removed from the synchronous standbys, in nanoseconds of the
 *     monotonic clock
 */
public record SyncMemory(Optional<Change> change, Optional<SyncState> promise, Optional<Long> releaseAskedAt) {

    /** Nothing is known. */
    public static final SyncMemory NONE = new SyncMemory(Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * A change of {@code synchronous_standby_names}.
     *
     * @param end the flush LSN when the new value was first seen in effect
     */
    public record Change(SyncNames names, Lsn end) {}
}
