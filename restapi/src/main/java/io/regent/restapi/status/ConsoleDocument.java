package io.regent.restapi.status;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.FaultTolerance;
import io.regent.dcs.Fitness;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.Quorum;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.WritesBlocked.Cause;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.history.ClusterHistory;
import io.regent.restapi.summary.Advice;
import io.regent.restapi.summary.RolloutProgress;
import io.regent.restapi.summary.Trouble;
import io.regent.restapi.summary.Trouble.Next;
import io.regent.restapi.summary.Trouble.Severity;
import io.regent.restapi.summary.Troubles;
import io.regent.restapi.summary.Troubles.Store;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the console shows of the cluster as it is now: the body of {@code GET /console/now}. */
public final class ConsoleDocument {

    private static final int MAX_PROMOTIONS = 50;
    private static final List<String> LAG_FIELDS = List.of("lag", "receive_lag", "replay_lag", "seconds_behind");
    private static final List<String> POSITION_FIELDS = List.of("timeline", "lsn", "receive_lsn", "replay_lsn");

    private final StatusSnapshot status;
    private final MemberReports reports;
    private final ClusterHistory history;
    private final long nowNanos;
    private final boolean dcsReachable;
    private final Cluster lastRead;

    /** The last DCS read or, without the DCS, what the members report. */
    private final Cluster cluster;

    private final Troubles troubles;

    private ConsoleDocument(StatusSnapshot status, MemberReports others, ClusterHistory history, long nowNanos) {
        this.status = status;
        this.history = history;
        this.nowNanos = nowNanos;
        // While the HA loop hangs, this member's own snapshot is outdated too.
        this.reports = status.heartbeat().isFreshAt(nowNanos)
                ? others.with(status.node().name(), ownStatus(status, nowNanos))
                : others;
        this.dcsReachable = status.dcs().viewAt(nowNanos).isPresent()
                && status.dcs().quorum().filter(Quorum::isLost).isEmpty();
        this.lastRead = withOwnFacts(status.dcs().lastRead().orElse(Cluster.EMPTY), status);
        this.cluster = dcsReachable ? lastRead : reports.replaceKeysOf(lastRead);
        this.troubles = new Troubles(
                cluster,
                new Advice(status.node().scope(), Optional.empty()),
                status.settings().maximumLagOnFailover());
    }

    /** The document at the given reading of the monotonic clock. */
    public static Map<String, @Nullable Object> of(
            StatusSnapshot status, MemberReports others, ClusterHistory history, long nowNanos) {
        return new ConsoleDocument(status, others, history, nowNanos).fields();
    }

    private static Map<String, @Nullable Object> ownStatus(StatusSnapshot status, long nowNanos) {
        Map<String, @Nullable Object> own = NodeDocument.of(status, nowNanos);
        own.put("volumes", NodeDocument.volumes(status));
        return own;
    }

    private Map<String, @Nullable Object> fields() {
        var document = new LinkedHashMap<String, @Nullable Object>();
        document.put("scope", status.node().scope());
        document.put("member", status.node().name().value());
        document.put("regent", status.node().regent());
        document.put("seen", status.dcs().lastContact().getEpochSecond());
        document.put("current", status.dcs().viewAt(nowNanos).isPresent());
        document.put("loop_wait", status.settings().loopWait().toSeconds());
        document.put("lag_limit", status.settings().maximumLagOnFailover());
        document.put("dcs", dcs());
        if (dcsReachable) {
            document.put(
                    "tolerated_losses",
                    FaultTolerance.of(cluster, status.dcs().quorum()).losses());
        }
        document.put("troubles", allTroubles().map(Trouble::fields).toList());
        putLeader(document);
        putModes(document);
        BackupSummary.of(cluster).ifPresent(backups -> document.put("backups", backups));
        document.put("promotions", promotions());
        document.put("members", cluster.members().stream().map(this::row).toList());
        document.put(
                "missing",
                history.missing(cluster).keySet().stream()
                        .map(name -> Map.of("name", name, "state", "missing"))
                        .toList());
        return document;
    }

    private void putLeader(Map<String, @Nullable Object> document) {
        cluster.leader().ifPresent(leader -> document.put("leader", leader.value()));
        lastRead.leader().filter(_ -> !dcsReachable).ifPresent(leader -> document.put("last_leader", leader.value()));
        splitBrain().ifPresent(primaries -> document.put("split_brain", primaries));
        blocked().ifPresent(known -> document.put(WritesBlocked.FIELD, known.fields()));
        if (troubles.isTakingOver()
                && cluster.leaderMember().filter(Member::isRunning).isPresent()) {
            document.put("taking_over", true);
        }
        leadsSince(cluster).ifPresent(since -> document.put("leader_since", since));
    }

    private void putModes(Map<String, @Nullable Object> document) {
        var modes = ClusterModes.of(cluster);
        if (modes.paused()) {
            document.put("pause", true);
        }
        if (status.safeguards().failsafeActiveAt(nowNanos)) {
            document.put("failsafe", true);
        }
        if (modes.synchronous() != SynchronousMode.OFF) {
            document.put("synchronous", modes.synchronous().name().toLowerCase(Locale.ROOT));
        }
        if (modes.standbyCluster()) {
            document.put("other_site", otherSite(cluster));
        }
        ClusterDocument.scheduledSwitchover(cluster)
                .ifPresent(scheduled -> document.put("scheduled_switchover", scheduled));
        RolloutProgress.of(cluster).ifPresent(rollout -> document.put("rollout", rollout));
    }

    private Map<String, Object> dcs() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("reachable", dcsReachable);
        status.dcs().quorum().ifPresent(quorum -> {
            fields.put("tolerated_failures", quorum.toleratedFailures());
            fields.put(
                    "voters",
                    quorum.voters().stream()
                            .map(voter -> Map.of(
                                    "address", voter, "up", !quorum.missing().containsKey(voter)))
                            .toList());
        });
        return fields;
    }

    private List<Map<String, String>> promotions() {
        var entries = cluster.history().entries();
        return entries.stream()
                .skip(Math.max(0, entries.size() - MAX_PROMOTIONS))
                .flatMap(entry -> entry
                        .timestamp()
                        .map(at -> entry.newLeader()
                                .map(member -> Map.of("at", at, "member", member))
                                .orElse(Map.of("at", at)))
                        .stream())
                .toList();
    }

    /** Without the DCS, the primary's own report counts: it may have been promoted since this member's last read. */
    private Optional<WritesBlocked> blocked() {
        if (!dcsReachable && cluster.leader().isPresent()) {
            return cluster.leaderMember().flatMap(Member::writesBlocked);
        }
        return status.writesBlocked().or(() -> status.dcs().viewAt(nowNanos).flatMap(_ -> WritesBlocked.in(lastRead)));
    }

    /** Member keys prove no split brain, because the key of a failed primary outlives it. */
    private Optional<List<String>> splitBrain() {
        List<String> primaries = cluster.members().stream()
                .filter(member -> member.isRunning() && member.role().equals(Optional.of(MemberRole.PRIMARY)))
                .map(member -> member.name().value())
                .toList();
        return Optional.of(primaries).filter(_ -> !dcsReachable && primaries.size() > 1);
    }

    private Stream<Trouble> allTroubles() {
        return Stream.of(
                        splitBrain().map(ConsoleDocument::withPrimaries).stream(),
                        withStore(status, nowNanos).stream(),
                        withVoters(status).stream(),
                        troubles.withSurvival(status.dcs().quorum()).filter(_ -> dcsReachable).stream(),
                        troubles
                                .all(dcsReachable ? Store.ANSWERS : Store.SILENT, history.missing(cluster), blocked())
                                .stream(),
                        cluster.members().stream().flatMap(member -> withRestApi(member.name()).stream()))
                .flatMap(Function.identity())
                .sorted(Comparator.comparing(Trouble::severity));
    }

    private static Trouble withPrimaries(List<String> primaries) {
        return new Trouble(
                Severity.CRITICAL,
                "More than one member reports that it is the primary: %s.".formatted(String.join(", ", primaries)),
                new Next("Check pg_is_in_recovery() on each, and keep clients away from all but one."));
    }

    private Optional<Trouble> withRestApi(MemberName member) {
        return Optional.ofNullable(reports.failures().get(member))
                .filter(_ -> !isUnreachablePrimary(member))
                .map(cause -> new Trouble(
                        cluster.isLedBy(member) ? Severity.CRITICAL : Severity.WARNING,
                        "The REST API of %s is unreachable from %s: %s"
                                .formatted(member, status.node().name(), cause),
                        new Next("Check its agent, its host and the network.")));
    }

    private boolean isUnreachablePrimary(MemberName member) {
        return lastRead.isLedBy(member)
                && !member.equals(status.node().name())
                && blocked()
                        .filter(known -> known.cause() == Cause.PRIMARY_UNREACHABLE)
                        .isPresent();
    }

    private static Optional<Trouble> withVoters(StatusSnapshot status) {
        return status.dcs()
                .quorum()
                .flatMap(quorum -> quorum.problem()
                        .map(problem -> new Trouble(
                                quorum.isLost() ? Severity.CRITICAL : Severity.WARNING,
                                problem,
                                new Next(quorum.advice() + ":", "regentctl " + quorum.command()))));
    }

    private static Optional<Trouble> withStore(StatusSnapshot status, long nowNanos) {
        if (status.dcs().viewAt(nowNanos).isPresent()) {
            return Optional.empty();
        }
        String silent =
                "The DCS is unreachable from %s. ".formatted(status.node().name());
        var next = new Next("Check the DCS servers and the network to them.");
        return Optional.of(
                status.safeguards().failsafeActiveAt(nowNanos)
                        ? new Trouble(
                                Severity.WARNING,
                                silent + "Failsafe mode keeps the primary writable while it reaches all members.",
                                next)
                        : new Trouble(
                                Severity.CRITICAL,
                                silent + "If the primary has lost the DCS too, it is read-only until the DCS is back.",
                                next));
    }

    /** This member's snapshot is newer than its key in the DCS. */
    private static Cluster withOwnFacts(Cluster cluster, StatusSnapshot status) {
        MemberName me = status.node().name();
        var fields = new LinkedHashMap<String, Object>(
                cluster.member(me).map(Member::data).orElse(Map.of()));
        fields.put("state", status.server().state().map(MemberState::words).orElse("unknown"));
        fields.put("role", status.server().role().word());
        Stream.of("problem", "stuck", "progress", WritesBlocked.FIELD).forEach(fields::remove);
        status.server()
                .facts()
                .ifPresent(facts -> facts.replicationState()
                        .ifPresentOrElse(
                                state -> fields.put("replication_state", state),
                                () -> fields.remove("replication_state")));
        status.problem().ifPresent(problem -> fields.put("problem", problem));
        status.stuck().ifPresent(stuck -> fields.put("stuck", stuck.reason()));
        status.progress().ifPresent(progress -> fields.put("progress", progress.fields()));
        return cluster.with(new Member(me, fields));
    }

    /** Since when the leader has been the primary; a timeline begins with each. */
    private static Optional<String> leadsSince(Cluster cluster) {
        var entries = cluster.history().entries();
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(entries.getLast())
                        .filter(newest ->
                                newest.newLeader().equals(cluster.leader().map(MemberName::value)))
                        .flatMap(newest -> newest.timestamp());
    }

    /** The WAL source of a standby cluster. */
    private static String otherSite(Cluster cluster) {
        List<String> hosts = cluster.config()
                .map(config -> config.value().standbyClusterHosts().stream()
                        .map(HostPort::text)
                        .toList())
                .orElse(List.of());
        return hosts.isEmpty() ? "a WAL archive" : String.join(", ", hosts);
    }

    /** Leaves out the figures that are outdated. Lag is measured against the leader's LSN in the DCS. */
    private Map<String, @Nullable Object> row(Member member) {
        MemberName name = member.name();
        Map<String, @Nullable Object> row = member(member);
        reports.volumes(name).ifPresent(volumes -> row.put("volumes", volumes));
        if (!dcsReachable) {
            LAG_FIELDS.forEach(row::remove);
            if (member.role().map(MemberRole::leads).orElse(lastRead.isLedBy(name))) {
                row.put("role", ClusterModes.of(cluster).standbyCluster() ? "standby_leader" : "leader");
                row.remove("follows");
            }
        }
        if (reports.failures().containsKey(name) || isUnreachablePrimary(name)) {
            row.put("state", "unreachable");
            row.remove("progress");
            LAG_FIELDS.forEach(row::remove);
            POSITION_FIELDS.forEach(row::remove);
        }
        return row;
    }

    private Map<String, @Nullable Object> member(Member member) {
        var document = new LinkedHashMap<String, @Nullable Object>(
                ClusterDocument.member(cluster, member, ClusterModes.of(cluster)));
        member.walPosition().ifPresent(lsn -> document.put("lsn", lsn.toString()));
        Stream.of(
                        "regent",
                        "version",
                        "stuck",
                        "problem",
                        "vip_problem",
                        "connections_problem",
                        "pgbouncer_problem",
                        "commits_wait")
                .forEach(field ->
                        Optional.ofNullable(member.data().get(field)).ifPresent(value -> document.put(field, value)));
        if (!member.progress().isEmpty()) {
            document.put("progress", member.progress());
        }
        if (!cluster.isLedBy(member.name())) {
            member.replayLsn()
                    .map(reached -> history.secondsBehind(reached, status.dcs().lastContact()))
                    .filter(OptionalLong::isPresent)
                    .ifPresent(seconds -> document.put("seconds_behind", seconds.getAsLong()));
            follows(cluster, member).ifPresent(upstream -> document.put("follows", upstream.value()));
            troubles.obstacle(member).ifPresent(words -> document.put("may_not_lead", words));
            Fitness.sentence(member).ifPresent(words -> document.put(Fitness.FIELD, words));
        }
        return document;
    }

    private static Optional<MemberName> follows(Cluster cluster, Member member) {
        return member.tags()
                .replicatefrom()
                .filter(name -> !name.equals(member.name()))
                .filter(name -> cluster.member(name).isPresent())
                .or(cluster::leader);
    }
}
