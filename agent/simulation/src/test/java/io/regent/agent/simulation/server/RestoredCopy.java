package io.regent.agent.simulation.server;

/**
 * A restored copy that has left recovery.
 *
 * @param restore the name of its restore
 * @param wal up to the recovery target, and the first record of its new timeline
 */
public record RestoredCopy(String restore, Wal wal) {

    /** Whether the other WAL continues this copy. */
    public boolean isOriginOf(Wal other) {
        return other.holds(wal.writer(), 0);
    }
}
