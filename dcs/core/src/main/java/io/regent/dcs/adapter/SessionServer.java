package io.regent.dcs.adapter;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.WriteAnswer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A store in which keys can end with the session that wrote them, seen as one cluster's prefix. It translates; what is done in which
 * order, and what it proves, is in {@link SessionStore}.
 */
public interface SessionServer extends AutoCloseable {

    /**
     * Prolongs the session of this agent, or begins one when there is none, it was lost, or its time is to change. The keys of a session
     * whose time changes stay with it until they are written again.
     */
    LiveSession alive(MemberName me, Duration ttl, Budget budget) throws StoreUnavailable;

    /**
     * As {@link #alive}, for a key whose end nobody relies on; for stores in which it costs more to be sure from when the session's time is
     * counted.
     */
    default LiveSession present(MemberName me, Duration ttl, Budget budget) throws StoreUnavailable {
        return alive(me, ttl, budget);
    }

    /** The key as a majority of the servers knows it now; empty when there is none. */
    Optional<OwnedKey> look(ClusterKey key, Budget budget) throws StoreUnavailable;

    /**
     * The key as a reading of a moment ago showed it, which spares a look at it; empty when there was none, or it did not tell.
     *
     * @param since what was asked for before that, by {@link System#nanoTime}, tells nothing
     */
    default Optional<OwnedKey> justSeen(ClusterKey key, long since) {
        return Optional.empty();
    }

    /** Writes a key that ends with the session, in the place of what was there; a conflict, too, when the session is lost. */
    WriteAnswer own(ClusterKey key, String value, Precondition precondition, LiveSession session, Budget budget)
            throws StoreUnavailable;

    /** All keys of the cluster. */
    Cluster read(Budget budget) throws StoreUnavailable;

    /** Writes a key that stays. */
    WriteAnswer write(ClusterKey key, String value, Precondition precondition, Budget budget) throws StoreUnavailable;

    /** Deletes a key, whatever it ends with. */
    WriteAnswer delete(ClusterKey key, Precondition precondition, Budget budget) throws StoreUnavailable;

    /** As {@link io.regent.dcs.DcsStore#onChange}. */
    void watch(Consumer<ClusterKey> listener);

    /** This member's record is in the store as given; for stores that tell of members in another way, too. */
    default void announced(MemberName member, String record, Duration ttl) {}

    /** As {@link io.regent.dcs.DcsStore#credentials}. */
    default void credentials(Map<String, Object> settings) {}

    /** Ends the watches and the connections; the session is left to expire. */
    @Override
    void close();
}
