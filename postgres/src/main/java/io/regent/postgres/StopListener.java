package io.regent.postgres;

/** Is told how far the stop of a server has come, each at most once, on the thread that waits for its end. */
@FunctionalInterface
public interface StopListener {

    /**
     * The shutdown checkpoint is on disk (the postmaster may still be archiving or feeding standbys): from now on nothing can be
     * committed here.
     */
    void shutDownAt(ShutdownCheckpoint checkpoint);

    /** The postmaster lets nobody in any more and the last session is gone; the checkpoint may still take long. */
    default void sessionsGone() {}

    /**
     * The last WAL sender has exited after the shutdown checkpoint, so every connected standby has all WAL. An earlier exit is not reported: it
     * would make the fastest standby the successor instead of the best.
     */
    default void sendersGone() {}

    /** Whether the leader lease has been handed over, so that a standby can get the rest of the WAL from the next primary. */
    default boolean hasSuccessor() {
        return false;
    }
}
