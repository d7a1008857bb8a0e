package io.regent.agent.view;

import io.regent.dcs.HostPort;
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
 * @param paused maintenance mode
 * @param failsafe {@code failsafe_mode}: a primary may go on without the store while every member agrees
 * @param standbyCluster what this cluster replicates; empty when it is a cluster of its own
 * @param writeHold whether nobody may write, although the cluster replicates no other
 * @param maximumTimelinesHistory how many entries {@code /history} keeps; zero for all
 * @param tags this member's own
 * @param site this member's own
 * @param mayBootstrap whether the file has a bootstrap section
 * @param mayCloneWithoutLeader whether a method to make a replica needs no leader
 * @param fencing when a leader that is not well gives up
 */
public record Settings(
        LeaseTiming timing,
        boolean paused,
        Failover failover,
        SynchronousSettings sync,
        boolean failsafe,
        Optional<StandbyCluster> standbyCluster,
        boolean writeHold,
        int maximumTimelinesHistory,
        Slots slots,
        Rejoining rejoining,
        Tags tags,
        Optional<String> site,
        boolean mayBootstrap,
        boolean mayCloneWithoutLeader,
        FencingSettings fencing) {

    /**
     * When and how the leadership moves.
     *
     * @param maximumLag {@code maximum_lag_on_failover}, in bytes
     * @param primaryStartTimeout how long a crashed primary may take to come back; zero for not at all
     * @param primaryStopTimeout how long a stop may take in synchronous mode; empty for as long as it takes
     * @param raceBackoff {@code primary_race_backoff}: how long the race is put off while the log of a silent leader still grows;
     *     zero for not at all
     * @param despiteLagAfter how long nobody leads until the most advanced member may, whatever it lags; empty for never
     * @param catchUp how long a member catches up from a more advanced one that may not lead; zero for not at all
     * @param yieldWhenIsolatedAfter how long a leader whom no member reaches goes on; empty for ever
     * @param commitsWait the operator's own {@code synchronous_standby_names} has commits wait for standbys, in whatever mode
     */
    public record Failover(
            long maximumLag,
            Duration primaryStartTimeout,
            Optional<Duration> primaryStopTimeout,
            Duration raceBackoff,
            Optional<Duration> despiteLagAfter,
            Duration catchUp,
            Optional<Duration> yieldWhenIsolatedAfter,
            boolean commitsWait,
            CrossSiteFailover crossSite) {}

    /**
     * The cluster that this one replicates.
     *
     * @param hosts where its primary may be; empty when the log comes from the archive only
     * @param slot the replication slot to use there
     * @param fromArchive whether there is a {@code restore_command}
     */
    public record StandbyCluster(List<HostPort> hosts, Optional<String> slot, boolean fromArchive) {

        public StandbyCluster {
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * Replication slots.
     *
     * @param memberTtl how long the slot of a member that is away is kept; zero for not at all
     * @param permanent physical slots that are kept whoever leads
     * @param logical logical ones, by name
     * @param ignored {@code ignore_slots}
     * @param failover {@code regent.logical_slot_failover}
     * @param userSynchronizes the user has enabled {@code sync_replication_slots}
     * @param userHoldsBack the user has set {@code synchronized_standby_slots} or {@code manage_synchronized_standby_slots}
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
            return ignored.stream().anyMatch(pattern -> pattern.covers(slot));
        }

        /** Whether the slot is there for good, whatever it is for. */
        public boolean isPermanent(String slot) {
            return permanent.contains(slot) || logical.containsKey(slot);
        }
    }

    /**
     * What may be done with data whose history diverged.
     *
     * @param rewind {@code use_pg_rewind}
     * @param removeDivergedData {@code remove_data_directory_on_diverged_timelines}
     * @param removeAfterFailedRewind {@code remove_data_directory_on_rewind_failure}
     * @param removeHalfRewound that setting is absent, which permits replacing only data that pg_rewind has left unusable
     */
    public record Rejoining(
            boolean rewind, boolean removeDivergedData, boolean removeAfterFailedRewind, boolean removeHalfRewound) {}

    public Duration ttl() {
        return timing.ttl();
    }

    public Duration loopWait() {
        return timing.loopWait();
    }

    public Duration retryTimeout() {
        return timing.retryTimeout();
    }

    /** See {@link LeaseTiming#unhurried}. */
    public LeaseTiming unhurried() {
        return timing.unhurried();
    }

    /** In bytes. */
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
     * How long before the lease's end the fence timer acts: time enough to end every process of a server, and later than
     * the cycle's own demotion, which begins {@code loop_wait + retry_timeout} after the last renewal at the latest.
     */
    public Duration fenceMargin() {
        return timing.fenceMargin();
    }

    /** How long before the lease's end the supervisor acts: after the fence timer, which acts first when it can. */
    public Duration supervisorMargin() {
        return fenceMargin().dividedBy(2);
    }
}
