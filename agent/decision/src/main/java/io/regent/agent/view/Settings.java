package io.regent.agent.view;

import io.regent.dcs.Defaults;
import io.regent.dcs.HostPort;
import io.regent.dcs.Safeguard;
import io.regent.dcs.Tags;
import io.regent.postgres.Decoder;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.SlotPattern;
import io.regent.settings.CrossSiteFailover;
import io.regent.settings.FencingSettings;
import io.regent.settings.LeaseTiming;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The effective settings that a decision may depend on.
 *
 * @param paused whether the cluster is in maintenance mode
 * @param failsafe {@code failsafe_mode}: a primary may keep running without the DCS while every member accepts its failsafe check
 * @param standbyCluster the {@code standby_cluster} section; empty unless this is a standby cluster
 * @param writeHold whether no member may accept writes although this is not a standby cluster, as during a restore
 * @param link whether a linked cluster keeps this one from accepting writes
 * @param maximumTimelinesHistory how many entries the history key keeps; zero for all
 * @param tags this member's tags
 * @param site this member's site
 * @param mayBootstrap whether the configuration file has a {@code bootstrap} section
 * @param mayCloneWithoutLeader whether one of the methods that create a replica works without a leader
 * @param fencing the limits at which an unhealthy leader gives up the lease
 */
public record Settings(
        LeaseTiming timing,
        boolean paused,
        Failover failover,
        SynchronousSettings sync,
        boolean failsafe,
        Optional<StandbyCluster> standbyCluster,
        boolean writeHold,
        LinkState link,
        int maximumTimelinesHistory,
        Slots slots,
        Rejoining rejoining,
        Tags tags,
        Optional<String> site,
        boolean mayBootstrap,
        boolean mayCloneWithoutLeader,
        FencingSettings fencing,
        Defaults defaults) {

    /**
     * The settings for failover.
     *
     * @param maximumLag {@code maximum_lag_on_failover}, in bytes
     * @param primaryStartTimeout how long a crashed primary may take to restart before a failover; zero to fail over at once
     * @param crashRecoveryTimeout how long crash recovery may take before a failover that loses nothing; empty for no limit
     * @param primaryStopTimeout how long a shutdown may take in synchronous mode; empty for no limit
     * @param raceBackoff {@code primary_race_backoff}: how long the leader race is delayed while WAL still arrives from a leader whose lease has
     *     expired; zero for no delay
     * @param despiteLagAfter the time without a leader after which {@code maximum_lag_on_failover} is ignored; empty for never
     * @param catchUp how long a candidate may stream missing WAL from a member that is ahead but cannot be promoted; zero to disable that
     * @param yieldWhenIsolatedAfter how long a leader keeps the lease while it is isolated from all other members; empty for no limit
     * @param commitsWait whether the user's own {@code synchronous_standby_names} makes commits wait for standbys, regardless of
     *     {@code synchronous_mode}
     * @param restartsAfterCrash whether the agent, and not PostgreSQL, restarts the server after a backend has crashed
     */
    public record Failover(
            long maximumLag,
            Duration primaryStartTimeout,
            Optional<Duration> crashRecoveryTimeout,
            Optional<Duration> primaryStopTimeout,
            Duration raceBackoff,
            Optional<Duration> despiteLagAfter,
            Duration catchUp,
            Optional<Duration> yieldWhenIsolatedAfter,
            boolean commitsWait,
            boolean restartsAfterCrash,
            CrossSiteFailover crossSite) {}

    /**
     * The source that a standby cluster replicates.
     *
     * @param hosts the possible addresses of the remote primary; empty if WAL comes only from the archive
     * @param slot the replication slot to use on the remote primary
     * @param fromArchive whether there is a {@code restore_command}
     */
    public record StandbyCluster(List<HostPort> hosts, Optional<String> slot, boolean fromArchive) {

        public StandbyCluster {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * The settings for replication slots.
     *
     * @param used {@code use_slots}
     * @param memberTtl {@code member_slots_ttl}: how long the slot of an absent member is kept; zero to drop it at once
     * @param permanent the names of the permanent physical slots
     * @param logical the permanent logical slots, by name
     * @param ignored {@code ignore_slots}
     * @param failover {@code regent.logical_slot_failover}
     * @param userSynchronizes whether the user has enabled {@code sync_replication_slots}
     * @param userHoldsBack whether the user has set {@code synchronized_standby_slots} or
     *     {@code manage_synchronized_standby_slots}
     */
    public record Slots(
            boolean used,
            Duration memberTtl,
            List<String> permanent,
            SortedMap<String, Decoder> logical,
            List<SlotPattern> ignored,
            boolean failover,
            boolean userSynchronizes,
            boolean userHoldsBack) {

        public Slots {
            permanent = List.copyOf(permanent);
            logical = Collections.unmodifiableSortedMap(new TreeMap<>(logical));
            ignored = List.copyOf(ignored);
        }

        /** Whether {@code ignore_slots} covers the slot. */
        public boolean ignores(ReplicationSlot slot) {
            return ignored.stream().anyMatch(pattern -> pattern.matches(slot));
        }

        /** Whether the slot is a permanent slot, physical or logical. */
        public boolean isPermanent(String slot) {
            return permanent.contains(slot) || logical.containsKey(slot);
        }
    }

    /**
     * How a member that cannot follow the leader may rejoin the cluster.
     *
     * @param rewind {@code use_pg_rewind}
     * @param removeDivergedData {@code remove_data_directory_on_diverged_timelines}
     * @param removeAfterFailedRewind {@code remove_data_directory_on_rewind_failure}
     * @param removeHalfRewound whether {@code remove_data_directory_on_rewind_failure} is not set at all. The data directory may then be replaced
     *     only if pg_rewind has left it unusable
     * @param selfRepair {@code regent.self_repair}
     */
    public record Rejoining(
            boolean rewind,
            boolean removeDivergedData,
            boolean removeAfterFailedRewind,
            boolean removeHalfRewound,
            boolean selfRepair) {}

    /** Whether Regent's defaults promise a short outage, whatever the fault. */
    public boolean boundsOutages() {
        return defaults.has(Safeguard.BOUNDED_OUTAGE);
    }

    public Duration ttl() {
        return timing.ttl();
    }

    public Duration loopWait() {
        return timing.loopWait();
    }

    public Duration retryTimeout() {
        return timing.retryTimeout();
    }

    /**
     * The timing for waits that must not shrink with a short lease, such as the wait for another member's lease to expire. Its {@code ttl} is at
     * least 20 seconds. See {@link LeaseTiming#atLeastNormalLease}.
     */
    public LeaseTiming atLeastNormalLease() {
        return timing.atLeastNormalLease();
    }

    /** The value of {@code maximum_lag_on_failover}, in bytes. */
    public long maximumLagOnFailover() {
        return failover.maximumLag();
    }

    public Duration primaryStartTimeout() {
        return failover.primaryStartTimeout();
    }

    public boolean useSlots() {
        return slots.used();
    }

    public Duration memberSlotsTtl() {
        return slots.memberTtl();
    }

    public boolean rewindAllowed() {
        return rejoining.rewind();
    }

    public boolean removeDivergedData() {
        return rejoining.removeDivergedData();
    }

    public boolean removeDataAfterFailedRewind() {
        return rejoining.removeAfterFailedRewind();
    }

    /**
     * How long before the lease expires the fence timer kills PostgreSQL. The margin leaves enough time to end all server processes. The timer acts
     * later than the HA cycle's own demotion, which begins at most {@code loop_wait + retry_timeout} after the last renewal.
     */
    public Duration fenceMargin() {
        return timing.fenceMargin();
    }

    /**
     * How long before the lease expires the supervisor kills PostgreSQL. That is later than the fence timer, so the supervisor acts only if the timer
     * has not.
     */
    public Duration supervisorMargin() {
        return fenceMargin().dividedBy(2);
    }
}
