package io.regent.postgres;

import io.regent.postgres.wal.Lsn;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replication slots that a server should have.
 *
 * @param physical the position up to which nothing need be kept, by name; {@link Lsn#NONE} for "do not advance". Other physical slots go
 * @param logical the same for logical slots; others stay
 * @param makesLogical whether a logical slot that is missing is made. Only a primary can make one from which no change is missing
 * @param failover the logical slots that get the {@code failover} flag, or are created with it
 * @param discarded slots that go although they may be wanted: they are of no use or do harm as they are
 * @param drops whether slots may be dropped at all; in pause all stay
 */
public record SlotPlan(
        SortedMap<String, Lsn> physical,
        SortedMap<String, Logical> logical,
        boolean makesLogical,
        SortedSet<String> failover,
        SortedSet<String> discarded,
        boolean drops) {

    /**
     * A logical slot.
     *
     * @param to up to where its consumer has everything; {@link Lsn#NONE} for "do not advance"
     */
    public record Logical(Decoder decoder, Lsn to) {}

    public SlotPlan {
        physical = Collections.unmodifiableSortedMap(new TreeMap<>(physical));
        logical = Collections.unmodifiableSortedMap(new TreeMap<>(logical));
        failover = Collections.unmodifiableSortedSet(new TreeSet<>(failover));
        discarded = Collections.unmodifiableSortedSet(new TreeSet<>(discarded));
    }

    /** The same plan, which also discards these slots. */
    public SlotPlan discarding(Collection<String> slots) {
        var all = new TreeSet<>(discarded);
        all.addAll(slots);
        return new SlotPlan(physical, logical, makesLogical, failover, all, drops);
    }

    /** A plan without logical slots. */
    public static SlotPlan physical(Map<String, Lsn> physical) {
        return new SlotPlan(
                new TreeMap<>(physical),
                Collections.emptySortedMap(),
                false,
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                true);
    }
}
