package io.regent.agent.configuration;

import io.regent.agent.view.LinkState;
import io.regent.agent.view.Settings;
import io.regent.dcs.Tags;
import io.regent.postgres.CommitSettings;
import io.regent.postgres.Decoder;
import io.regent.postgres.SyncNames;
import io.regent.settings.AgentSettings;
import io.regent.settings.ClusterSettings;
import io.regent.settings.LeaseTiming;
import io.regent.settings.PermanentSlot;
import io.regent.settings.PermanentSlot.ClusterType;
import io.regent.settings.ServerSettings;
import io.regent.settings.StandbyClusterSettings;
import io.regent.settings.WatchdogSettings;
import io.regent.watchdog.WatchdogPlan;
import io.regent.watchdog.WatchdogTiming;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts the configuration to the settings of the HA decision and of the watchdog. */
final class DecisionSettings {

    private DecisionSettings() {}

    static Settings of(
            AgentSettings file,
            Tags tags,
            ClusterSettings cluster,
            LeaseTiming timing,
            boolean isClone,
            boolean asynchronousCommits,
            LinkState link) {
        ServerSettings.Rewind rewind = cluster.server().rewind();
        return new Settings(
                timing,
                cluster.paused(),
                new Settings.Failover(
                        cluster.maximumLagOnFailover(),
                        cluster.primaryStartTimeout(),
                        crashRecoveryTimeout(cluster).filter(_ -> !asynchronousCommits),
                        cluster.primaryStopTimeout(),
                        cluster.raceBackoff(),
                        cluster.regent().failoverDespiteLagAfter(),
                        cluster.regent().catchUpTimeout(),
                        cluster.regent().yieldWhenIsolatedAfter(),
                        commitsWait(cluster.server()),
                        cluster.regent().commitWaitTimeout().isPresent(),
                        cluster.regent().crossSiteFailover()),
                cluster.synchronous(),
                cluster.failsafe(),
                cluster.standbyCluster().map(DecisionSettings::standbyCluster),
                cluster.writeHold() || link == LinkState.SUPERSEDED,
                link,
                cluster.maxTimelinesHistory(),
                slotSettings(cluster),
                new Settings.Rejoining(
                        rewind.enabled(),
                        rewind.removeDataDirectoryOnDivergedTimelines(),
                        rewind.removeDataDirectoryOnFailure(),
                        rewind.removeHalfRewoundData(),
                        cluster.regent().selfRepair()),
                tags,
                file.site(),
                file.bootstrap().isConfigured(),
                cluster.server().replicaCreation().worksWithoutLeader() && !isClone,
                cluster.regent().fencing(),
                cluster.regent().defaults());
    }

    static WatchdogPlan watchdog(WatchdogSettings configured, LeaseTiming timing) {
        return new WatchdogPlan(
                configured.mode(),
                configured.device(),
                configured.driver(),
                WatchdogTiming.of(timing.ttl(), timing.loopWait(), safetyMargin(configured, timing)));
    }

    /** Caps {@code safety_margin} at a fifth of a short lease, because a margin that is meant for an ordinary lease could use up all of a short one. */
    private static Optional<Duration> safetyMargin(WatchdogSettings configured, LeaseTiming timing) {
        if (!timing.isShort()) {
            return configured.safetyMargin();
        }
        Duration fifth = Duration.ofSeconds(timing.ttl().toSeconds() / 5);
        return configured
                .safetyMargin()
                .filter(margin -> margin.compareTo(fifth) < 0)
                .or(() -> Optional.of(fifth));
    }

    private static Settings.Slots slotSettings(ClusterSettings cluster) {
        Map<String, String> parameters = cluster.server().parameters();
        return new Settings.Slots(
                cluster.server().useSlots(),
                cluster.memberSlotsTtl(),
                permanentSlots(cluster)
                        .filter(slot -> slot.decoder().isEmpty())
                        .map(PermanentSlot::name)
                        .toList(),
                decoders(cluster),
                cluster.ignoredSlots(),
                cluster.regent().logicalSlotFailover(),
                parameters.getOrDefault("sync_replication_slots", "").matches("(?i)on|true|yes|1"),
                cluster.managesStandbySlots()
                        || !parameters
                                .getOrDefault("synchronized_standby_slots", "")
                                .isBlank());
    }

    private static Stream<PermanentSlot> permanentSlots(ClusterSettings cluster) {
        ClusterType type = cluster.standbyCluster().isPresent() ? ClusterType.STANDBY : ClusterType.PRIMARY;
        return cluster.permanentSlots().stream().filter(slot -> slot.isKeptIn(type));
    }

    private static SortedMap<String, Decoder> decoders(ClusterSettings cluster) {
        var decoders = new TreeMap<String, Decoder>();
        permanentSlots(cluster)
                .forEach(slot -> slot.decoder().ifPresent(decoder -> decoders.put(slot.name(), decoder)));
        return decoders;
    }

    /**
     * Returns {@code crash_recovery_timeout}, after which a slow crash recovery is given up for a failover. Empty if
     * {@code synchronous_commit} lets commits return without a standby: a failover could then lose commits that crash
     * recovery would keep.
     */
    private static Optional<Duration> crashRecoveryTimeout(ClusterSettings cluster) {
        String level = cluster.server().parameters().getOrDefault("synchronous_commit", "on");
        return cluster.regent().crashRecoveryTimeout().filter(_ -> !CommitSettings.isAsynchronous(level));
    }

    private static boolean commitsWait(ServerSettings server) {
        return !server.parameters().getOrDefault(SyncNames.PARAMETER, "").isBlank();
    }

    private static Settings.StandbyCluster standbyCluster(StandbyClusterSettings remote) {
        return new Settings.StandbyCluster(
                remote.hosts(),
                remote.primarySlotName(),
                remote.restoreCommand().isPresent());
    }
}
