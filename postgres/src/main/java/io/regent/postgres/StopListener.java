package io.regent.postgres;

/** Is told how far the stop of a server has come, on the thread that waits for its end. */
@FunctionalInterface
public interface StopListener {

    /**
     * The shutdown checkpoint is on disk (the postmaster may still be archiving or feeding standbys): from now on nothing can be
     * committed here.
     */
    void shutDownAt(ShutdownCheckpoint checkpoint);

    /** The postmaster lets nobody in any more and the last session is gone; the checkpoint may still take long. */
    default void sessionsGone() {}

    /** A WAL sender has exited after the shutdown checkpoint, which it does when its standby has all WAL. Called for each that exits later. */
    default void senderExited() {}

    /** Whether the leader lease has been handed over, so that a standby can get the rest of the WAL from the next primary. */
    default boolean hasSuccessor() {
        return false;
    }
}
