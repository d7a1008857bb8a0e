package io.regent.postgres;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** The replication slots of the local server while it runs. No method throws for what a server does. */
public interface ServerSlots {

    /** Whether a standby's logical slot has the snapshot from which decoding starts. */
    enum Snapshot {
        /** The slot has it, or needs none. */
        READY,
        /** That cannot be decided yet, or a server is unreachable. */
        UNKNOWN,
        /** The leader has removed it too. The slot would skip commits after a promotion. */
        LOST
    }

    /**
     * Makes them what is wanted: drops, creates and advances them. Active and temporary ones stay, and logical ones that are not named. May
     * take as long as the server needs to read the log between two positions of a logical slot.
     *
     * @param foreign slots that stay as they are, wanted or not
     */
    Outcome keep(SlotPlan wanted, Collection<SlotPattern> foreign);

    /**
     * Fetches logical slots from the primary for this standby, as far as they can be used here.
     *
     * @param wanted what each of them has to read, by name
     */
    SlotCopies fetch(Upstream leader, Map<String, Decoder> wanted);

    /** Checks a logical slot of this standby, and fetches a missing snapshot. Patroni, and Regent before 0.3.0, copy slots without it. */
    Snapshot ensureSnapshot(Upstream leader, String slot);

    /** Speeds up the synchronization of failover slots: a primary writes a snapshot record, and a standby wakes its worker. */
    void pushSynchronization();

    /**
     * The logical slots of this standby whose catalog rows the primary retains; empty when the servers do not say.
     *
     * @param physical the name of the slot on the leader through which this standby, or the one that it streams from, gets the log
     */
    Optional<SortedSet<String>> sound(Upstream leader, String physical);
}
