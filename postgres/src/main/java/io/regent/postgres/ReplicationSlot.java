package io.regent.postgres;

import io.regent.postgres.wal.Lsn;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A row of {@code pg_replication_slots}.
 *
 * @param decoder what a logical slot reads; empty for a physical one
 * @param restartLsn the oldest position it keeps; empty while it reserves nothing
 * @param confirmed up to where the consumer of a logical slot has everything; empty for a physical one
 * @param xminAge in transactions, of the older of its {@code xmin} and {@code catalog_xmin}; empty if it has neither
 * @param invalidation why it is {@link Trait#LOST}, in the words of {@code invalidation_reason}; PostgreSQL 16 only says {@code conflicting} for
 *     {@code rows_removed} and {@code wal_level_insufficient}
 */
public record ReplicationSlot(
        String name,
        Optional<Decoder> decoder,
        SortedSet<Trait> traits,
        Optional<Lsn> restartLsn,
        Optional<Lsn> confirmed,
        Optional<Long> xminAge,
        Optional<String> invalidation) {

    /** What else there is to say of a slot. */
    public enum Trait {
        /** Somebody reads from it now. */
        ACTIVE,
        /** It goes with the session that made it. */
        TEMPORARY,
        /** The log that it should keep is gone, or the server has invalidated it: nobody can read from it any more. */
        LOST,
        /** It keeps dead rows from being removed: it has an {@code xmin} or a {@code catalog_xmin}. */
        HOLDS_ROWS,
        /**
         * PostgreSQL itself keeps it on the standbys (from version 17 on: {@code failover}), which on a standby is so only where it
         * synchronises slots.
         */
        LEFT_TO_SERVER,
        /**
         * It is not {@code synced}, on a standby that synchronizes slots. The worker fails if the primary has a failover slot of this name.
         */
        IN_THE_WAY,
        /**
         * A copy on a standby, which nobody reads from, and which the server will therefore invalidate before long (from version 18 on:
         * {@code idle_replication_slot_timeout}).
         */
        EXPIRING,
        /** It has the flag {@code failover} (from version 17 on). */
        FAILOVER,
        /** It has the flag {@code synced}. On a standby, only the slot synchronization worker can advance or drop it. */
        SYNCED,
        /** Its consumer is {@code pg_recvlogical}, which may run with {@code --no-loop} and then ends when it is disconnected. */
        MAY_NOT_RECONNECT,
        /** It retains more WAL than {@code max_wal_size} (known from version 13 on). */
        BEYOND_MAX_WAL_SIZE,
        /** It is active, or was in the last 15 s (from version 17 on), as while its consumer reconnects or polls. */
        RECENTLY_ACTIVE
    }

    /**
     * The slots that a subscription makes for the first copy of its tables (PostgreSQL manual, section 31.2.1), and Citus for that of a shard
     * that it moves or splits. While the copy goes on, which may take hours, nobody uses them.
     */
    private static final Pattern FIRST_COPY =
            Pattern.compile("pg_[0-9]+_sync_[0-9]+_[0-9]+|citus_shard_(?:move|split)_slot_[0-9_]+");

    public ReplicationSlot {
        traits = Collections.unmodifiableSortedSet(new TreeSet<>(traits));
    }

    /** A physical slot. */
    public static ReplicationSlot physical(String name, Optional<Lsn> restartLsn, Trait... traits) {
        return new ReplicationSlot(
                name,
                Optional.empty(),
                new TreeSet<>(List.of(traits)),
                restartLsn,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Whether it is physical; logical otherwise. */
    public boolean physical() {
        return decoder.isEmpty();
    }

    /** Whether it is so. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether it is a logical slot that is meant to last: completely created, not temporary, and not that of a table synchronization. */
    public boolean isPersistentLogical() {
        return !physical()
                && (confirmed.isPresent() || has(Trait.LOST))
                && !has(Trait.TEMPORARY)
                && !FIRST_COPY.matcher(name).matches();
    }

    /** Whether it is a persistent logical slot that a consumer can read on a primary. */
    public boolean isUsable() {
        return isPersistentLogical() && !has(Trait.LOST);
    }

    /**
     * Whether the agent may move and drop it when nobody uses it: it is not temporary, and not somebody else's, be it an operator's, the
     * server's own, or that of a first copy.
     *
     * @param foreign the slots that an operator looks after
     */
    public boolean isOurs(Collection<SlotPattern> foreign) {
        boolean servers = has(Trait.LEFT_TO_SERVER) && !has(Trait.IN_THE_WAY);
        return !has(Trait.TEMPORARY)
                && !servers
                && !FIRST_COPY.matcher(name).matches()
                && foreign.stream().noneMatch(pattern -> pattern.covers(this));
    }
}
