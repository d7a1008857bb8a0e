package io.regent.agent.loop;

import io.regent.dcs.ClusterKey;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Which changes in the store concern a member at once. What a member writes of itself does not,
 * except for its first record, because it needs a replication slot before it can stream; and what the leader writes of itself and of its
 * synchronous standbys concerns those who do not lead.
 */
public final class WakeupFilter {

    private static final Set<ClusterKey> SHARED = Set.of(
            ClusterKey.LEADER,
            ClusterKey.CONFIG,
            ClusterKey.INITIALIZE,
            ClusterKey.REMOVED,
            ClusterKey.UPGRADE,
            ClusterKey.SWITCH);

    /** Who is told to be a synchronous standby, or not any more, says so to load balancers. */
    private static final Set<ClusterKey> OF_THE_LEADER =
            Set.of(ClusterKey.STATUS, ClusterKey.SYNC, ClusterKey.LOGICAL_SLOTS);

    /**
     * An operator's request is for the leader first, and a leader that steps down writes its position right before. The turn that counts is the one
     * after the leader key is gone; another so short before it would be in its way.
     */
    private static final Duration SOON = Duration.ofSeconds(1);

    private final Set<ClusterKey> known = ConcurrentHashMap.newKeySet();

    private final BooleanSupplier leads;

    /**
     * @param leads whether this member holds the lease
     */
    public WakeupFilter(BooleanSupplier leads) {
        this.leads = leads;
    }

    /** How soon a turn has to look at the change; empty when it need not. */
    public Optional<Duration> within(ClusterKey key) {
        if (SHARED.contains(key) || (key.isMember() && known.add(key))) {
            return Optional.of(Duration.ZERO);
        }
        if (key.equals(ClusterKey.FAILOVER)) {
            return Optional.of(leads.getAsBoolean() ? Duration.ZERO : SOON);
        }
        return OF_THE_LEADER.contains(key) && !leads.getAsBoolean() ? Optional.of(SOON) : Optional.empty();
    }
}
