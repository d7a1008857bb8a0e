package io.regent.agent.member;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.explanation.BlockedWrites;
import io.regent.agent.decision.explanation.ClientLimits;
import io.regent.agent.decision.explanation.MemberProblem;
import io.regent.agent.decision.race.OwnObstacles;
import io.regent.agent.decision.server.StuckStandby;
import io.regent.agent.decision.slots.LogicalSlots;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.decision.takeover.FullDiskSwitchover;
import io.regent.agent.decision.takeover.ReachableStandbys;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.cluster.OwnObstacle;
import io.regent.dcs.HostPort;
import io.regent.dcs.MemberName;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.SurvivalGoal;
import io.regent.dcs.Tags;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.PendingRestart;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WorkProgress;
import io.regent.settings.PostgresqlSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** The record of this member in the store, field by field. */
public final class MemberRecord {

    private MemberRecord() {}

    /**
     * What the cycle's view does not tell.
     *
     * @param owesCheckpoint the checkpoint after the promotion is not done yet
     * @param plan the restart that waits for its time
     * @param progress of the work that keeps the server away
     * @param replacesData whether the data are being replaced by a new copy, or are about to be
     * @param listens where the running server accepts connections
     * @param addresses those of the section {@code vip} that this host has, each with the role that it is for
     */
    public record Besides(
            boolean owesCheckpoint,
            Optional<RestartPlan> plan,
            Optional<WorkProgress> progress,
            boolean replacesData,
            Optional<ListenAddresses> listens,
            Map<String, String> addresses) {}

    /**
     * The fields in the order in which they are written. What does not apply is absent.
     *
     * @param tags as they are published
     */
    public static Map<String, Object> of(View view, LiveSettings settings, Tags tags, String apiUrl, Besides besides) {
        PostgresqlSettings local = settings.file().postgresql();
        var record = new LinkedHashMap<String, Object>();
        String address = ServerAddress.url(view, settings, besides.listens());
        record.put("conn_url", address);
        local.proxyAddress()
                .ifPresent(proxy -> record.put("proxy_url", "postgres://" + proxy + "/" + local.database()));
        record.put("api_url", apiUrl);
        pgbouncer(settings, address).ifPresent(console -> record.put("pgbouncer", console));
        if (!besides.addresses().isEmpty()) {
            record.put("vip", besides.addresses());
        }
        record.put("state", StateNames.state(view).words());
        record.put("role", StateNames.role(view).word());
        record.put("version", RegentVersion.COMPATIBLE);
        record.put("regent", RegentVersion.own());
        view.settings().site().ifPresent(site -> record.put("site", site));
        SurvivalGoal.of(view.cluster()).ifPresent(_ -> record.put("knows_survive", true));
        if (settings.cluster().shortLease().isPresent()) {
            record.put("short_lease", true);
        }
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            server(record, view, facts);
        }
        StuckStandby.of(view).ifPresent(stuck -> record.put("stuck", stuck.reason()));
        OwnObstacles.of(view)
                .ifPresent(obstacles -> record.put(
                        "failover_obstacles",
                        obstacles.stream().map(OwnObstacle::word).toList()));
        problem(view, settings).ifPresent(problem -> record.put("problem", problem));
        if (WaitingCommits.areStuck(view)) {
            record.put("commits_wait", true);
        }
        BlockedWrites.faultOfLeader(view).ifPresent(blocked -> record.put(WritesBlocked.FIELD, blocked.fields()));
        BlockedWrites.unreachableLeader(view).ifPresent(leader -> record.put("unreachable_leader", leader.value()));
        BlockedWrites.probedFault(view)
                .ifPresent(fault -> record.put(
                        "leader_writes_blocked",
                        Map.of(fault.name().value(), fault.blocked().fields())));
        ClientLimits.connectionsProblem(view).ifPresent(problem -> record.put("connections_problem", problem));
        FullDiskSwitchover.spareBytes(view).ifPresent(bytes -> record.put("spare_bytes", bytes));
        ReachableStandbys.blockedPort(view)
                .ifPresent(port -> record.put("blocked_port_of", port.leader().value()));
        if (!ReachableStandbys.toTell(view).isEmpty()) {
            record.put(
                    "reaches",
                    ReachableStandbys.toTell(view).stream()
                            .map(MemberName::value)
                            .toList());
        }
        if (besides.owesCheckpoint()) {
            record.put("checkpoint_after_promote", false);
        }
        if (besides.replacesData()) {
            record.put("replaces_data", true);
        }
        besides.progress().ifPresent(progress -> record.put("progress", progress.fields()));
        besides.plan().ifPresent(waiting -> record.put("scheduled_restart", waiting.record()));
        if (!tags.values().isEmpty()) {
            record.put("tags", tags.values());
        }
        if (view.paused()) {
            record.put("pause", true);
        }
        return record;
    }

    /** Where the others find the pooler beside this server. It also tells them that this member looks after poolers. */
    private static Optional<String> pgbouncer(LiveSettings settings, String address) {
        return settings.file()
                .pgbouncer()
                .flatMap(own -> HostPort.ofUrl(address).map(server -> new HostPort(server.host(), own.port()).text()));
    }

    /** What is wrong with the server, or else with the settings that it should have. */
    static Optional<String> problem(View view, LiveSettings settings) {
        return MemberProblem.of(view).or(settings::refusal);
    }

    /** Positions are not published during work that may move them. A standby keeps streaming through a slot copy, which may be retried for long. */
    private static void server(Map<String, Object> record, View view, ServerFacts facts) {
        boolean settled = !(view.work() instanceof BackgroundWork.Running running)
                || running.task() == Task.PROMOTE
                || running.task() == Task.COPY_SLOTS;
        if (settled) {
            record.put("xlog_location", facts.position().lsn().position());
            facts.replay().ifPresent(progress -> progress(record, progress));
            facts.replicationState().ifPresent(state -> record.put("replication_state", state));
            record.put("timeline", facts.timeline().number());
        }
        SortedSet<String> missing = LogicalSlots.notCopied(view, facts);
        if (!view.isPrimary() && !missing.isEmpty()) {
            record.put("missing_slots", List.copyOf(missing));
        }
        if (!facts.pendingRestart().isEmpty()) {
            record.put("pending_restart", true);
            record.put("pending_restart_reason", reasons(facts.pendingRestart()));
        }
    }

    private static void progress(Map<String, Object> record, ReplayProgress progress) {
        record.put("receive_lsn", progress.received().position());
        record.put("replay_lsn", progress.replayed().position());
        progress.delay().ifPresent(delay -> record.put("replay_delay", delay));
        if (progress.paused()) {
            record.put("replay_paused", true);
        }
    }

    private static Map<String, Object> reasons(List<PendingRestart> pending) {
        var reasons = new LinkedHashMap<String, Object>();
        pending.forEach(change -> reasons.put(
                change.parameter(), Map.of("old_value", change.oldValue(), "new_value", change.newValue())));
        return reasons;
    }
}
