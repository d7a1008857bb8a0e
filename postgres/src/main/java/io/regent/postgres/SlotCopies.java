package io.regent.postgres;

import io.regent.postgres.wal.Lsn;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Logical slots of a primary, as they can be laid into the data directory of a standby.
 *
 * @param states the content of each slot's state file, by the slot's name
 * @param snapshots the content of the snapshot files from which they start decoding, by LSN
 * @param refusals a sentence for each slot that cannot be copied before an operator has changed something
 * @param delays a sentence for each slot that can be copied soon, without anybody's help
 */
public record SlotCopies(
        SortedMap<String, byte[]> states, Map<Lsn, byte[]> snapshots, List<String> refusals, List<String> delays) {

    public SlotCopies {
        states = Collections.unmodifiableSortedMap(new TreeMap<>(states));
        snapshots = Map.copyOf(snapshots);
        refusals = List.copyOf(refusals);
        delays = List.copyOf(delays);
    }
}
