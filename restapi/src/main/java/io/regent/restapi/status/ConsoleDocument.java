package io.regent.restapi.status;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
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

    private ConsoleDocument() {}

    /**
     * The document at the given reading of the monotonic clock. It is made of what the agent read in its last turn and of what this node
     * knows of itself, so nobody is asked for it.
     */
    public static Map<String, @Nullable Object> of(StatusSnapshot status, ClusterHistory history, long nowNanos) {
        Cluster cluster = withOwnFacts(status.dcs().lastRead().orElse(Cluster.EMPTY), status);
        var modes = ClusterModes.of(cluster);
        var troubles = new Troubles(
                cluster,
                new Advice(status.node().scope(), Optional.empty()),
                status.settings().maximumLagOnFailover());
        Optional<Trouble> silence = withStore(status, nowNanos);
        Store store = silence.isPresent() ? Store.SILENT : Store.ANSWERS;
        Optional<WritesBlocked> blocked =
                status.writesBlocked().or(() -> store == Store.ANSWERS ? WritesBlocked.in(cluster) : Optional.empty());
        var document = new LinkedHashMap<String, @Nullable Object>();
        document.put("scope", status.node().scope());
        document.put("member", status.node().name().value());
        document.put("regent", status.node().regent());
        document.put("seen", status.dcs().lastContact().getEpochSecond());
        document.put("current", status.dcs().viewAt(nowNanos).isPresent());
        document.put("loop_wait", status.settings().loopWait().toSeconds());
        document.put(
                "troubles",
                Stream.of(
                                silence.stream(),
                                withVoters(status).stream(),
                                troubles.all(store, history.missing(cluster), blocked).stream())
                        .flatMap(Function.identity())
                        .sorted(Comparator.comparing(Trouble::severity))
                        .map(Trouble::fields)
                        .toList());
        cluster.leader().ifPresent(leader -> document.put("leader", leader.value()));
        blocked.ifPresent(known -> document.put(WritesBlocked.FIELD, known.fields()));
        if (troubles.isTakingOver()) {
            document.put("taking_over", true);
        }
        leadsSince(cluster).ifPresent(since -> document.put("leader_since", since));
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
        document.put(
                "members",
                cluster.members().stream()
                        .map(member -> {
                            var row = member(status, history, cluster, member, troubles);
                            doubtedState(status, cluster, member, store).ifPresent(state -> row.put("state", state));
                            return row;
                        })
                        .toList());
        return document;
    }

    /** Replaces the state in another member's key when that key is known to be out of date. */
    private static Optional<String> doubtedState(StatusSnapshot status, Cluster cluster, Member member, Store store) {
        if (member.name().equals(status.node().name())) {
            return Optional.empty();
        }
        boolean unreachable = cluster.isLedBy(member.name())
                && status.writesBlocked()
                        .filter(blocked -> blocked.cause() == Cause.PRIMARY_UNREACHABLE)
                        .isPresent();
        return unreachable ? Optional.of("unreachable") : Optional.of("unknown").filter(_ -> store == Store.SILENT);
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
        String silent = "The DCS is unreachable from %s. "
                .formatted(status.node().name());
        var next = new Next("Check the DCS servers and the network to them.");
        return Optional.of(
                status.safeguards().failsafeActiveAt(nowNanos)
                        ? new Trouble(
                                Severity.WARNING,
                                silent + "Failsafe mode keeps the primary writable while it reaches all members.",
                                next)
                        : new Trouble(
                                Severity.CRITICAL,
                                silent
                                        + "If the primary has lost the DCS too, it is read-only until the DCS is back.",
                                next));
    }

    /** The record of this node in the store is as old as its last turn, and older while the store is silent. */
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

    /** Where a standby cluster has its log from, in words. */
    private static String otherSite(Cluster cluster) {
        List<String> hosts = cluster.config()
                .map(config -> config.value().standbyClusterHosts().stream()
                        .map(HostPort::text)
                        .toList())
                .orElse(List.of());
        return hosts.isEmpty() ? "a WAL archive" : String.join(", ", hosts);
    }

    private static Map<String, @Nullable Object> member(
            StatusSnapshot status, ClusterHistory history, Cluster cluster, Member member, Troubles troubles) {
        var document = new LinkedHashMap<String, @Nullable Object>(
                ClusterDocument.member(cluster, member, ClusterModes.of(cluster)));
        Stream.of("regent", "version", "stuck", "problem", "commits_wait")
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
