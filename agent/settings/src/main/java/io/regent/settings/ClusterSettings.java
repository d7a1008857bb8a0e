package io.regent.settings;

import io.regent.cluster.FailoverPolicy;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.WriteHold;
import io.regent.postgres.SlotPattern;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The dynamic settings in effect on this node.
 *
 * @param timing the timing of the normal leader lease
 * @param shortLease the short lease, which replaces the normal one when every member supports it
 * @param maximumLagOnFailover in bytes
 * @param checkTimeline whether a node on an older timeline than the cluster's is excluded from the leader race
 * @param maxTimelinesHistory how many entries of the timeline history are kept; 0 for all
 * @param primaryStartTimeout how long a crashed primary may take to restart; zero for an immediate failover
 * @param primaryStopTimeout absent when disabled
 * @param raceBackoff how long a standby delays the leader race while it still receives WAL from a leader whose lease has expired; zero for no delay
 * @param failsafe whether a primary may keep running without the DCS while all members confirm it
 * @param standbyCluster the upstream of a standby cluster; absent for a primary cluster
 * @param writeHold whether a write hold blocks writes; such a cluster does not count as a standby cluster
 * @param memberSlotsTtl how long the replication slot of an absent member is kept
 * @param permanentSlots the replication slots that are maintained in addition to the members' slots
 * @param ignoredSlots the replication slots that the agent must not drop or advance
 * @param regent the settings that Patroni does not have
 * @param managesStandbySlots {@code manage_synchronized_standby_slots}
 */
public record ClusterSettings(
        LeaseTiming timing,
        Optional<ShortLease> shortLease,
        boolean paused,
        long maximumLagOnFailover,
        boolean checkTimeline,
        int maxTimelinesHistory,
        Duration primaryStartTimeout,
        Optional<Duration> primaryStopTimeout,
        Duration raceBackoff,
        SynchronousSettings synchronous,
        boolean failsafe,
        Optional<StandbyClusterSettings> standbyCluster,
        boolean writeHold,
        Duration memberSlotsTtl,
        List<PermanentSlot> permanentSlots,
        List<SlotPattern> ignoredSlots,
        RegentSettings regent,
        ServerSettings server,
        boolean managesStandbySlots) {

    private static final Duration DEFAULT_PRIMARY_START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration DEFAULT_MEMBER_SLOTS_TTL = Duration.ofMinutes(30);

    /**
     * Merges the defaults, the dynamic configuration and the local settings, in order of increasing precedence.
     *
     * @param dynamic the configuration as stored in the DCS; {@link DynamicConfig#EMPTY} when there is none yet
     * @param local its {@code overrides} take precedence, except for settings that only the dynamic configuration may set
     */
    public static EffectiveSettings effective(DynamicConfig dynamic, PostgresqlSettings local) {
        return effective(dynamic, local.overrides());
    }

    /** Parses a dynamic configuration without reporting errors: an invalid value is replaced by its default. */
    public static ClusterSettings lenient(Map<String, Object> document) {
        return read(new Section("", document, new Problems()), Map.of(), new Problems());
    }

    /** The names of all top-level settings of the dynamic configuration. */
    static List<String> topLevelNames() {
        var problems = new Problems();
        read(new Section("", Map.of(), problems), Map.of(), problems);
        return problems.knownPaths().stream()
                .filter(path -> !path.contains("."))
                .toList();
    }

    /** Warnings about typed values that YAML converts, so that the effective text differs from what the user typed. */
    public static List<Fault> conversionWarnings(Map<String, Object> document, Map<String, SettingOrigin> origins) {
        var problems = new Problems(origins, List.of());
        read(new Section("", document, problems), Map.of(), new Problems());
        return problems.conversionWarnings();
    }

    /** Those warnings of {@link #effective} that are about a value which is ignored or replaced. */
    public static List<String> notAsWritten(DynamicConfig dynamic) {
        var problems = new Problems();
        read(new Section("", dynamic.document(), problems), Map.of(), new Problems());
        return problems.notAsWritten().stream().map(Fault::toString).toList();
    }

    public static EffectiveSettings effective(DynamicConfig dynamic, Map<String, Object> local) {
        if (dynamic.excess().isPresent()) {
            return new EffectiveSettings.Refused(
                    List.of(new Fault("/config", dynamic.excess().orElseThrow(), Optional.empty())));
        }
        var problems = new Problems();
        var mergedProblems = new Problems();
        ClusterSettings settings = read(new Section("", dynamic.document(), problems), local, mergedProblems);
        List<Fault> faults = Stream.concat(problems.faults().stream(), mergedProblems.faults().stream())
                .distinct()
                .toList();
        return faults.isEmpty()
                ? new EffectiveSettings.InForce(settings, problems.warningMessages())
                : new EffectiveSettings.Refused(faults);
    }

    /** Validates {@code bootstrap.dcs}, so that errors are reported before the configuration is written to the DCS, where every agent would reject it. */
    static Problems validateInitialDynamicConfig(Section root) {
        Map<String, Object> initialConfig = BootstrapSettings.initialDynamicConfig(root.section("bootstrap"));
        var document =
                new Section("bootstrap.dcs", initialConfig, root.problems().newCollector());
        read(document, Map.of(), document.problems());
        return document.problems();
    }

    /**
     * Parses a dynamic configuration.
     *
     * @param mergedProblems collects the errors in the section {@code postgresql} after the local overrides are applied
     */
    private static ClusterSettings read(Section stored, Map<String, Object> local, Problems mergedProblems) {
        var document = new Section(stored.path(), new DynamicConfig(stored.values()).inForce(), stored.problems());
        Section postgresql = document.section("postgresql");
        checkServer(document, postgresql);
        Duration stopTimeout = readPrimaryOrMasterTimeout(document, "stop_timeout", Duration.ZERO, Section.NO_MINIMUM);
        Optional<ShortLease> shortLease = ShortLease.from(document);
        LeaseTiming timing = shortLease.map(ShortLease::fallback).orElseGet(() -> LeaseTiming.from(document));
        SynchronousSettings synchronous = SynchronousSettings.from(document);
        var settings = new ClusterSettings(
                timing,
                shortLease,
                document.flag("pause", false),
                document.bytes("maximum_lag_on_failover", FailoverPolicy.DEFAULT_LAG_LIMIT, 0),
                document.flag("check_timeline", false),
                document.number("max_timelines_history", 0, 0, Integer.MAX_VALUE),
                readPrimaryOrMasterTimeout(document, "start_timeout", DEFAULT_PRIMARY_START_TIMEOUT, 0),
                Optional.of(stopTimeout).filter(Duration::isPositive),
                document.seconds("primary_race_backoff", Duration.ZERO, 0),
                synchronous,
                document.flag("failsafe_mode", false),
                StandbyClusterSettings.from(document),
                WriteHold.isOn(document.values()),
                document.seconds("member_slots_ttl", DEFAULT_MEMBER_SLOTS_TTL, 0),
                PermanentSlot.from(document),
                IgnoredSlots.from(document),
                RegentSettings.from(document, shortLease.map(ShortLease::ttl).orElse(timing.ttl()), synchronous.mode()),
                ServerSettings.from(
                        new Section(postgresql.path(), applyLocalOverrides(postgresql, local), mergedProblems)),
                document.flag("manage_synchronized_standby_slots", false));
        document.reportUnknown();
        return settings;
    }

    /** Reads the setting {@code primary_<name>}, falling back to its old name {@code master_<name>}. */
    private static Duration readPrimaryOrMasterTimeout(Section document, String name, Duration fallback, long minimum) {
        return document.seconds("primary_" + name, document.seconds("master_" + name, fallback, minimum), minimum);
    }

    /** Validates the section {@code postgresql} without local overrides. An error counts even if a local value hides it, because it affects other nodes. */
    private static void checkServer(Section document, Section postgresql) {
        if (postgresql.keys().contains("parameters") && postgresql.values().get("parameters") == null) {
            document.problems().notAllowed(postgresql.pathOf("parameters"), "null", "a map");
        }
        for (String key : PostgresqlSettings.LOCAL_ONLY) {
            if (postgresql.has(key)) {
                document.problems()
                        .warnIgnored(
                                postgresql.pathOf(key),
                                "has no effect here. It belongs in each member's configuration file.");
            }
        }
        ServerSettings.from(postgresql);
        postgresql.reportUnknown();
    }

    private static Map<String, Object> applyLocalOverrides(Section dynamic, Map<String, Object> local) {
        Map<String, Object> dynamicValues = Maps.without(dynamic.values(), PostgresqlSettings.LOCAL_ONLY);
        Map<String, Object> localValues = Maps.without(local, List.of("use_slots"));
        return DocumentPatch.apply(
                withParameters(dynamicValues, List.of()),
                withParameters(localValues, ServerSettings.DYNAMIC_ONLY_PARAMETERS));
    }

    /** Converts parameter names to lower case, because they are case-insensitive, and removes the parameters in {@code excluded}. */
    private static Map<String, Object> withParameters(Map<String, Object> postgresql, Collection<String> excluded) {
        Map<String, Object> result = postgresql;
        for (String key : ServerSettings.PARAMETER_MAPS) {
            result = postgresql.get(key) instanceof Map<?, ?> parameters
                    ? Maps.with(result, List.of(key), Maps.without(Maps.withLowerCaseKeys(parameters), excluded))
                    : Maps.without(result, List.of(key));
        }
        return result;
    }

    /** Turns synchronous mode off in a standby cluster, which has no commits of its own. */
    public ClusterSettings {
        synchronous = standbyCluster.isPresent() ? SynchronousSettings.NONE : synchronous;
        permanentSlots = List.copyOf(permanentSlots);
        ignoredSlots = List.copyOf(ignoredSlots);
    }

    /** The {@code ttl} of the leader lease when every member supports the short lease. */
    public Duration preferredTtl() {
        return shortLease.map(ShortLease::ttl).orElse(timing.ttl());
    }

    /** How long PostgreSQL may take to start after a restart by the operator. A {@code primary_start_timeout} of zero applies only to crashes. */
    public Duration restartTimeout() {
        return primaryStartTimeout.isZero() ? DEFAULT_PRIMARY_START_TIMEOUT : primaryStartTimeout;
    }

    /** The timeout of a user script during which the leader lease is renewed: {@code primary_start_timeout}, but at least {@code ttl}. */
    public Duration scriptTimeout() {
        return primaryStartTimeout.compareTo(timing.ttl()) > 0 ? primaryStartTimeout : timing.ttl();
    }
}
