package io.regent.postgres;

import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.wal.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Parts of {@link ServerFacts} for the tests of all modules. */
public final class SampleFacts {

    /** Commits wait for nobody, and nobody has asked for anything else. */
    public static final SyncFacts NO_SYNC = new SyncFacts(new SyncNames.Nobody(), false, CommitLevel.FLUSHED);

    private SampleFacts() {}

    /** A logical slot whose consumer has everything from before the position that it keeps. */
    public static ReplicationSlot logicalSlot(String name, Decoder decoder, Lsn position, Trait... traits) {
        return new ReplicationSlot(
                name,
                Optional.of(decoder),
                new TreeSet<>(List.of(traits)),
                Optional.of(position),
                Optional.of(position),
                Optional.empty(),
                Optional.of("wal_removed").filter(_ -> List.of(traits).contains(Trait.LOST)));
    }
}
