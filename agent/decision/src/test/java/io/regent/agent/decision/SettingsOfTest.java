package io.regent.agent.decision;

import io.regent.agent.view.LinkState;
import io.regent.agent.view.Settings;
import io.regent.dcs.Defaults;
import io.regent.dcs.Tags;
import io.regent.postgres.Decoder;
import io.regent.postgres.SlotPattern;
import io.regent.settings.CrossSiteFailover;
import io.regent.settings.FencingSettings;
import io.regent.settings.FencingSettings.CrashBudget;
import io.regent.settings.LeaseTiming;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The documented defaults, and what a test changes of them. */
public final class SettingsOfTest {

    public LeaseTiming timing = new LeaseTiming(Views.TTL, Duration.ofSeconds(10), Duration.ofSeconds(10));

    @FunctionalInterface
    public interface Change {
        void applyTo(SettingsOfTest settings);
    }

    public Defaults defaults = Defaults.PATRONI;
    public boolean paused;
    public long maximumLag = 1_048_576;
    public Duration primaryStartTimeout = Duration.ofMinutes(5);
    public Optional<Duration> crashRecoveryTimeout = Optional.empty();
    public boolean useSlots = true;
    public Duration memberSlotsTtl = Duration.ofMinutes(30);
    public List<SlotPattern> ignoredSlots = List.of();
    public boolean slotFailover;
    public boolean userSynchronizesSlots;
    public boolean userHoldsBackConsumers;
    public List<String> permanentSlots = List.of();
    public final SortedMap<String, Decoder> logicalSlots = new TreeMap<>();
    public final Map<String, Object> tags = new LinkedHashMap<>();
    public Optional<String> site = Optional.empty();
    public boolean mayBootstrap = true;
    public boolean mayCloneWithoutLeader;
    public boolean rewindAllowed;
    public boolean removeDivergedData;
    public boolean removeDataAfterFailedRewind;
    public boolean removeHalfRewound;
    public boolean selfRepair;
    public Optional<Duration> primaryStopTimeout = Optional.empty();
    public Duration raceBackoff = Duration.ZERO;
    public Optional<Duration> despiteLagAfter = Optional.empty();
    public Duration catchUp = Duration.ofSeconds(30);
    public Optional<Duration> yieldWhenIsolatedAfter = Optional.empty();
    public boolean commitsWait;
    public boolean restartsAfterCrash;
    public CrossSiteFailover crossSite = new CrossSiteFailover.Automatic();
    public SynchronousSettings sync = SynchronousSettings.NONE;
    public boolean failsafe;
    public boolean writeHold;
    public LinkState link = LinkState.CLEAR;
    public Optional<Settings.StandbyCluster> standbyCluster = Optional.empty();

    public FencingSettings fencing = new FencingSettings(
            Duration.ofSeconds(60), 6, new CrashBudget(3, Duration.ofMinutes(10), Duration.ofMinutes(10)), true, false);

    public Settings build() {
        return new Settings(
                timing,
                paused,
                new Settings.Failover(
                        maximumLag,
                        primaryStartTimeout,
                        crashRecoveryTimeout,
                        primaryStopTimeout,
                        raceBackoff,
                        despiteLagAfter,
                        catchUp,
                        yieldWhenIsolatedAfter,
                        commitsWait,
                        restartsAfterCrash,
                        crossSite),
                sync,
                failsafe,
                standbyCluster,
                writeHold || link == LinkState.SUPERSEDED,
                link,
                0,
                new Settings.Slots(
                        useSlots,
                        memberSlotsTtl,
                        permanentSlots,
                        logicalSlots,
                        ignoredSlots,
                        slotFailover,
                        userSynchronizesSlots,
                        userHoldsBackConsumers),
                new Settings.Rejoining(
                        rewindAllowed, removeDivergedData, removeDataAfterFailedRewind, removeHalfRewound, selfRepair),
                new Tags(tags),
                site,
                mayBootstrap,
                mayCloneWithoutLeader,
                fencing,
                defaults);
    }
}
