package io.regent.dcs;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A client of the configured DCS, for the keys and the leader lease of one cluster. */
public interface Dcs extends DcsLease, DcsKeys, AutoCloseable {

    /**
     * Calls the listener with each changed key of the cluster, on a thread of this client, until the client is closed. Changes in quick succession may
     * be reported as one. After a gap in the watch stream, the listener is called once with {@link ClusterKey#LEADER}, because any key may have changed.
     * A failed stream is reopened with backoff and jitter. The listener must not block.
     */
    void onChange(Consumer<ClusterKey> listener);

    /** Sets the timeout of all further calls, which is {@code retry_timeout}. It must be positive. */
    void setTimeout(Duration deadline);

    /**
     * Applies a changed token, user name, password or service registration while the client is in use. Other changes in the section take effect at the
     * next start.
     *
     * @param settings the whole section, as {@link DcsBackend#open} reads it
     * @throws InvalidDcsSettings if a setting is missing or invalid; the old credentials stay in use
     */
    default void reloadCredentials(Map<String, Object> settings) {}

    /** Returns {@link WriteAnswer.Conflict} if the guard has changed. Only a DCS that a cluster can move from or to supports this. */
    default WriteAnswer apply(GuardedChange change) {
        return new WriteAnswer.Rejected("this DCS cannot make a write depend on another key");
    }

    /** The last known state of the voters; never blocks. Empty for an external DCS, and until the state is known. */
    default Optional<Quorum> quorum() {
        return Optional.empty();
    }

    /**
     * Asks the hosts of the embedded DCS that run none of these servers to connect to their ports. Blocks for about three seconds at most.
     *
     * @return for each such host that responds, the members whose servers it has reached
     */
    default List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        return List.of();
    }

    /** Ends the watch and closes connections. Leases are left to expire. Does not throw. */
    @Override
    void close();
}
