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
 * The dynamic settings in force on this node.
 *
 * @param timing of an ordinary lease
 * @param shortLease what takes its place where every member can keep it
 * @param maximumLagOnFailover in bytes
 * @param checkTimeline whether a node below the cluster's timeline may not win
 * @param maxTimelinesHistory how many entries of the history are kept; 0 for all
 * @param primaryStartTimeout how long a crashed primary may take to come back; zero for an immediate failover
 * @param primaryStopTimeout absent when inactive
 * @param raceBackoff how long a standby puts the race off while the log of a silent leader still grows; zero for not at all
 * @param failsafe whether a primary may go on without the store while every member agrees
 * @param standbyCluster what this cluster replicates; absent when it is a cluster of its own
 * @param writeHold whether nobody may write, although the cluster replicates no other
 * @param memberSlotsTtl how long the slot of an absent member is kept
 * @param permanentSlots replication slots that are there beside those of the members
 * @param foreignSlots replication slots that nobody here may drop or move
 * @param regent what only Regent knows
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
        List<SlotPattern> foreignSlots,
        RegentSettings regent,
        ServerSettings server,
        boolean managesStandbySlots) {

    private static final Duration DEFAULT_PRIMARY_START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration DEFAULT_MEMBER_SLOTS_TTL = Duration.ofMinutes(30);

    /**
     * Lays the local settings over the dynamic document, and both over the defaults.
     *
     * @param dynamic the document as it is stored; {@link DynamicConfig#EMPTY} when there is none yet
     * @param local its {@code overrides} win, except for what only the document may set
     */
    public static EffectiveSettings effective(DynamicConfig dynamic, PostgresqlSettings local) {
        return effective(dynamic, local.overrides());
    }

    /** Reads a dynamic document as an agent does, for a reader that must go on after a fault: an invalid value counts as its default. */
    public static ClusterSettings lenient(Map<String, Object> document) {
        return read(new Section("", document, new Problems()), Map.of(), new Problems());
    }

    /** The names of everything that a document may hold. */
    static List<String> known() {
        var problems = new Problems();
        read(new Section("", Map.of(), problems), Map.of(), problems);
        return problems.known().stream().filter(path -> !path.contains(".")).toList();
    }

    /** Which of the settings that somebody has typed count in another spelling than the typed one. */
    public static List<Fault> respelled(Map<String, Object> document, Map<String, SettingOrigin> typed) {
        var problems = new Problems(typed, List.of());
        read(new Section("", document, problems), Map.of(), new Problems());
        return problems.respelled();
    }

    static EffectiveSettings effective(DynamicConfig dynamic, Map<String, Object> local) {
        if (dynamic.excess().isPresent()) {
            return new EffectiveSettings.Refused(
                    List.of(new Fault("/config", dynamic.excess().orElseThrow(), Optional.empty())));
        }
        var problems = new Problems();
        var merged = new Problems();
        ClusterSettings settings = read(new Section("", dynamic.document(), problems), local, merged);
        List<Fault> faults = Stream.concat(problems.faults().stream(), merged.faults().stream())
                .distinct()
                .toList();
        return faults.isEmpty()
                ? new EffectiveSettings.InForce(settings, problems.sentences())
                : new EffectiveSettings.Refused(faults);
    }

    /** What is wrong with the document that a new cluster begins with; it would be refused as soon as it is stored. */
    static Problems firstDocument(Section root) {
        Map<String, Object> first = BootstrapSettings.firstDocument(root.section("bootstrap"));
        var document = new Section("bootstrap.dcs", first, root.problems().apart());
        read(document, Map.of(), document.problems());
        return document.problems();
    }

    /**
     * Makes sense of a document.
     *
     * @param merged where the faults of the document with the local values above it go
     */
    private static ClusterSettings read(Section document, Map<String, Object> local, Problems merged) {
        Section postgresql = document.section("postgresql");
        checkServer(document, postgresql);
        Duration stopTimeout = renamed(document, "stop_timeout", Duration.ZERO, Section.NO_MINIMUM);
        Optional<ShortLease> shortLease = ShortLease.from(document);
        var settings = new ClusterSettings(
                shortLease.map(ShortLease::otherwise).orElseGet(() -> LeaseTiming.from(document)),
                shortLease,
                document.flag("pause", false),
                document.bytes("maximum_lag_on_failover", FailoverPolicy.DEFAULT_LAG_LIMIT, 0),
                document.flag("check_timeline", false),
                document.number("max_timelines_history", 0, 0, Integer.MAX_VALUE),
                renamed(document, "start_timeout", DEFAULT_PRIMARY_START_TIMEOUT, 0),
                Optional.of(stopTimeout).filter(Duration::isPositive),
                document.seconds("primary_race_backoff", Duration.ZERO, 0),
                SynchronousSettings.from(document),
                document.flag("failsafe_mode", false),
                StandbyClusterSettings.from(document),
                WriteHold.isOn(document.values()),
                document.seconds("member_slots_ttl", DEFAULT_MEMBER_SLOTS_TTL, 0),
                PermanentSlot.from(document),
                ForeignSlots.from(document),
                RegentSettings.from(document),
                ServerSettings.from(new Section(postgresql.path(), overlaid(postgresql, local), merged)),
                document.flag("manage_synchronized_standby_slots", false));
        document.reportUnknown();
        return settings;
    }

    /** The old names begin with {@code master}; the new ones win. */
    private static Duration renamed(Section document, String name, Duration otherwise, long minimum) {
        return document.seconds("primary_" + name, document.seconds("master_" + name, otherwise, minimum), minimum);
    }

    /** A fault of the document counts even where a local value hides it: other nodes would trip over it. */
    private static void checkServer(Section document, Section postgresql) {
        if (postgresql.keys().contains("parameters") && postgresql.values().get("parameters") == null) {
            document.problems().notAllowed(postgresql.at("parameters"), "null", "a map");
        }
        for (String key : PostgresqlSettings.LOCAL_ONLY) {
            if (postgresql.has(key)) {
                document.problems()
                        .warn(
                                postgresql.at(key),
                                "has no effect here. It belongs in each member's configuration file.");
            }
        }
        ServerSettings.from(postgresql);
        postgresql.reportUnknown();
    }

    private static Map<String, Object> overlaid(Section dynamic, Map<String, Object> local) {
        Map<String, Object> below = Maps.without(dynamic.values(), PostgresqlSettings.LOCAL_ONLY);
        Map<String, Object> above = Maps.without(local, List.of("use_slots"));
        return DocumentPatch.apply(
                withParameters(below, List.of()), withParameters(above, ServerSettings.DYNAMIC_ONLY_PARAMETERS));
    }

    /** Names of parameters are the same in any case. */
    private static Map<String, Object> withParameters(Map<String, Object> postgresql, Collection<String> left) {
        Map<String, Object> result = postgresql;
        for (String key : ServerSettings.PARAMETER_MAPS) {
            result = postgresql.get(key) instanceof Map<?, ?> parameters
                    ? Maps.with(result, List.of(key), Maps.without(Maps.withLowerCaseKeys(parameters), left))
                    : Maps.without(result, List.of(key));
        }
        return result;
    }

    /** A cluster that replicates another one has no commits of its own, which could wait for anybody. */
    public ClusterSettings {
        synchronous = standbyCluster.isPresent() ? SynchronousSettings.NONE : synchronous;
        permanentSlots = List.copyOf(permanentSlots);
        foreignSlots = List.copyOf(foreignSlots);
    }

    /** The {@code ttl} of the leader lease when every member can keep a short one. */
    public Duration preferredTtl() {
        return shortLease.map(ShortLease::ttl).orElse(timing.ttl());
    }

    /** How long a server may take to come back that an operator restarts. A start timeout of zero is meant for crashes only. */
    public Duration restartLimit() {
        return primaryStartTimeout.isZero() ? DEFAULT_PRIMARY_START_TIMEOUT : primaryStartTimeout;
    }

    /** How long a program of the operator may take that the lease is kept for: as long as a start may, and at least {@code ttl}. */
    public Duration scriptLimit() {
        return primaryStartTimeout.compareTo(timing.ttl()) > 0 ? primaryStartTimeout : timing.ttl();
    }
}
