package io.regent.agent.view;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What is remembered of replication slots. All times are nanoseconds of the monotonic clock, by slot name.
 *
 * @param seen when each member's slot was last needed; the time begins anew with a leader, and does not count in pause
 * @param idle since when a logical slot is here that nobody has asked for and nobody uses; likewise not counted in pause
 * @param copied when a logical slot was last to be copied from the leader, unless it only has to wait for something
 * @param pending since when a logical slot has not been ready for a failover, as far as this member can change that
 * @param ahead the LSN of a synchronized slot of this standby that the primary's slot has not reached, and since when
 * @param asStandby kept from the last HA cycle as a standby until this member has taken over the slot registry
 */
public record SlotMemory(
        SortedMap<String, Long> seen,
        SortedMap<String, Long> idle,
        SortedMap<String, Long> copied,
        SortedMap<String, Long> pending,
        SortedMap<String, UnconfirmedLog> ahead,
        Optional<AsStandby> asStandby) {

    /** Nothing was seen yet. */
    public static final SlotMemory NONE = new SlotMemory(
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Collections.emptySortedMap(),
            Optional.empty());

    /**
     * The logical slots of a standby. After its promotion it could no longer tell them from slots that a consumer has created again.
     *
     * @param usable those that it had
     * @param consumedBeyond those whose consumer had confirmed WAL that this standby had not received
     */
    public record AsStandby(SortedSet<String> usable, SortedSet<String> consumedBeyond) {

        public AsStandby {
            usable = Collections.unmodifiableSortedSet(new TreeSet<>(usable));
            consumedBeyond = Collections.unmodifiableSortedSet(new TreeSet<>(consumedBeyond));
        }
    }

    public SlotMemory {
        seen = copy(seen);
        idle = copy(idle);
        copied = copy(copied);
        pending = copy(pending);
        ahead = copy(ahead);
    }

    private static <K, V> SortedMap<K, V> copy(SortedMap<K, V> map) {
        return map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }
}
