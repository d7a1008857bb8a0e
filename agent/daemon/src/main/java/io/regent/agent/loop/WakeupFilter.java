package io.regent.agent.loop;

import io.regent.dcs.ClusterKey;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Decides which DCS changes start an HA cycle early. A change of a member key does not, except when the key first appears: a new member needs a replication
 * slot before it can stream. The keys that the leader writes concern only the other members.
 */
public final class WakeupFilter {

    private static final Set<ClusterKey> URGENT_KEYS = Set.of(
            ClusterKey.LEADER,
            ClusterKey.CONFIG,
            ClusterKey.INITIALIZE,
            ClusterKey.REMOVED,
            ClusterKey.UPGRADE,
            ClusterKey.SWITCH,
            ClusterKey.DCS_MOVES);

    /** The keys that only the leader writes. A standby must soon see a change of {@code /sync}, which its health checks report to load balancers. */
    private static final Set<ClusterKey> LEADER_OWNED_KEYS =
            Set.of(ClusterKey.STATUS, ClusterKey.SYNC, ClusterKey.LOGICAL_SLOTS, ClusterKey.ALTER_SYSTEM);

    /**
     * How long a standby delays its HA cycle for the failover key and the leader's keys. These change just before a switchover releases the lease. The cycle
     * that matters follows the release, and one right before it would delay it.
     */
    private static final Duration STANDBY_WAKEUP_DELAY = Duration.ofSeconds(1);

    /** A conversion writes its key for each stage and member, and no decision depends on that key. One HA cycle reads many such changes. */
    private static final Duration CONVERSION_WAKEUP_DELAY = Duration.ofSeconds(1);

    private final Set<ClusterKey> knownMemberKeys = ConcurrentHashMap.newKeySet();

    private final BooleanSupplier leads;

    /**
     * @param leads whether this member holds the lease
     */
    public WakeupFilter(BooleanSupplier leads) {
        this.leads = leads;
    }

    /** How soon an HA cycle must read the change; empty if the next regular cycle will do. */
    public Optional<Duration> wakeupDelay(ClusterKey key) {
        if (URGENT_KEYS.contains(key) || (key.isMember() && knownMemberKeys.add(key))) {
            return Optional.of(Duration.ZERO);
        }
        if (key.equals(ClusterKey.CONVERT)) {
            return Optional.of(CONVERSION_WAKEUP_DELAY);
        }
        if (key.equals(ClusterKey.FAILOVER)) {
            return Optional.of(leads.getAsBoolean() ? Duration.ZERO : STANDBY_WAKEUP_DELAY);
        }
        return LEADER_OWNED_KEYS.contains(key) && !leads.getAsBoolean()
                ? Optional.of(STANDBY_WAKEUP_DELAY)
                : Optional.empty();
    }
}
