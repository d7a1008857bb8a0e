package io.regent.dcs;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One configured store, as one cluster sees it. */
public interface DcsStore extends LeaseStore, ClusterStore, AutoCloseable {

    /**
     * Calls the listener with each changed key of the cluster, on a thread of the store, until the store is closed. Changes
     * that follow each other at once may be told as one. After a gap in the stream the listener is called with
     * {@link ClusterKey#LEADER} once, because anything may have changed. A failing stream is opened again with
     * growing pauses and jitter. The listener must return at once.
     */
    void onChange(Consumer<ClusterKey> listener);

    /** The longest time a call may take from now on; {@code retry_timeout}. Never zero. */
    void deadline(Duration deadline);

    /**
     * Takes over a token, or a user's name and password, that were changed while the store is in use, and how this member is
     * registered as a service. Whatever else was changed in the section waits for the next start.
     *
     * @param settings the whole section, as {@link DcsBackend#open} reads it
     * @throws InvalidDcsSettings when a setting is missing or cannot be used; the old credentials stay in use
     */
    default void credentials(Map<String, Object> settings) {}

    /** What was last found out about the voters; never waits. Empty for a DCS that Regent does not run itself, and while nothing is known. */
    default Optional<Quorum> quorum() {
        return Optional.empty();
    }

    /** Ends the watch and closes connections. Leases are left to expire. Does not throw. */
    @Override
    void close();
}
