package io.regent.agent.decision.explanation;

import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataRefusal;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.InitializeClaim;
import io.regent.agent.view.Lease;
import io.regent.agent.view.OperatorRequest;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;

/** Describes the relevant inputs of a decision. Optional inputs are omitted while they are in their normal state. */
final class ViewSummary {

    private ViewSummary() {}

    /** The inputs that stay the same in a stable cluster. */
    static SequencedMap<String, String> facts(View view) {
        var facts = new LinkedHashMap<String, String>();
        if (view.dcs() instanceof DcsView.Unreachable(String cause, var _)) {
            facts.put("dcs", "unreachable: " + cause);
        }
        facts.put("leader", view.cluster().leader().map(MemberName::value).orElse("nobody"));
        facts.put("lease", lease(view.lease()));
        facts.put("server", server(view.postgres()));
        blockedWrites(view).ifPresent(cause -> facts.put("writes", "blocked (%s)".formatted(cause.word())));
        work(view.work()).ifPresent(text -> facts.put("work", text));
        if (view.paused()) {
            facts.put("paused", "yes");
        }
        RestoreRecord restore = RestoreRecord.in(view.cluster());
        if (restore.ownsPause()) {
            facts.put("restore", restore.id());
        }
        ModesSummary.facts(view, facts);
        view.failoverRequest().ifPresent(request -> facts.put("request", request(request)));
        view.request().ifPresent(request -> facts.put("asked", operator(request)));
        view.divergence().ifPresent(divergence -> facts.put("history", history(divergence)));
        if (view.initializeClaim() == InitializeClaim.WON || view.initializeClaim() == InitializeClaim.LOST) {
            facts.put("bootstrap", "the race for the initialize key was " + lower(view.initializeClaim()));
        }
        if (view.stopping()) {
            facts.put("stopping", "yes");
        }
        return facts;
    }

    /** The inputs that change continuously, such as LSNs and durations. */
    static SequencedMap<String, String> figures(View view) {
        var figures = new LinkedHashMap<String, String>();
        view.facts()
                .map(facts -> facts.position().lsn().toString())
                .or(() -> view.control().map(control -> "checkpoint " + control.checkpoint()))
                .ifPresent(lsn -> figures.put("position", lsn));
        view.replay()
                .flatMap(ReplayProgress::replayedAt)
                .ifPresent(time ->
                        figures.put("last replayed commit", time.toInstant().toString()));
        Lsn published = view.cluster().status().optime();
        if (!published.equals(Lsn.NONE)) {
            figures.put("last published by a leader", published.toString());
        }
        if (view.lease() instanceof Lease.Vacant) {
            figures.put("nobody leads since", seconds(view.leaderless()));
        }
        if (view.lease() instanceof Lease.Held(var until)) {
            figures.put("lease ends in", seconds(Duration.ofNanos(until.nanos() - view.now())));
        }
        if (view.work() instanceof BackgroundWork.Running running) {
            figures.put("work since", seconds(running.past()));
        }
        view.memory()
                .server()
                .startingSince()
                .ifPresent(since -> figures.put("starting since", seconds(Duration.ofNanos(view.now() - since))));
        return figures;
    }

    /** Why clients cannot commit on this primary. The summary of a leader change takes the end of the outage from it. */
    private static Optional<ConditionType> blockedWrites(View view) {
        return BlockedWrites.faultOfLeader(view)
                .filter(_ -> view.isPrimary())
                .map(WritesBlocked::cause)
                .or(() ->
                        WaitingCommits.lackStandbys(view) ? Optional.of(ConditionType.SYNC_STANDBY) : Optional.empty());
    }

    private static String lease(Lease lease) {
        return switch (lease) {
            case Lease.Vacant _ -> "vacant";
            case Lease.Claimed _ -> "recorded as mine, not confirmed yet";
            case Lease.Held _ -> "mine, confirmed";
            case Lease.Lost _ -> "refused";
            case Lease.HeldByOther(MemberName holder) -> "held by " + holder;
            case Lease.Unknown(String cause) -> "unknown: " + cause;
        };
    }

    private static String server(PostgresState postgres) {
        return switch (postgres) {
            case PostgresState.NoData _ -> "no data directory";
            case PostgresState.UnreadableData(String reason) -> "data directory not readable: " + reason;
            case PostgresState.Unfinished(var unfinishedWork) -> "unfinished " + lower(unfinishedWork);
            case PostgresState.Stopped(ControlData control, boolean _) -> stopped("stopped", control);
            case PostgresState.Starting(ControlData control, Role role) ->
                stopped("starting as a " + lower(role), control);
            case PostgresState.Unresponsive server ->
                "%s, last seen as a %s: %s"
                        .formatted(
                                server.loginFailure().map(LoginFailure::message).orElse("unresponsive"),
                                lower(server.lastKnown()),
                                server.reason());
            case PostgresState.Running(ServerFacts facts) -> running(facts);
        };
    }

    private static String stopped(String what, ControlData control) {
        return "%s on timeline %s (%s)"
                .formatted(what, control.timeline(), control.state().text());
    }

    private static String running(ServerFacts facts) {
        String streaming = facts.role() == Role.STANDBY ? facts.isStreaming() ? ", streaming" : ", not streaming" : "";
        return "%s on timeline %s%s".formatted(lower(facts.role()), facts.timeline(), streaming);
    }

    private static Optional<String> work(BackgroundWork work) {
        return switch (work) {
            case BackgroundWork.Idle _ -> Optional.empty();
            case BackgroundWork.Running running -> Optional.of(running.task().displayName() + " in progress");
            case BackgroundWork.Succeeded(Task task) -> Optional.of(task.displayName() + " is done");
            case BackgroundWork.NotReady(Task task, String reason) ->
                Optional.of(task.displayName() + " is postponed: " + reason);
            case BackgroundWork.Failed(Task task, String reason) ->
                Optional.of(task.displayName() + " failed: " + reason);
            case BackgroundWork.Refused(Task task, DataRefusal refusal) ->
                Optional.of(task.displayName() + " was refused: " + refusal.reason());
            case BackgroundWork.Impossible(Task task, String reason) ->
                Optional.of(task.displayName() + " failed: " + reason);
        };
    }

    private static String request(FailoverRequest request) {
        return "%s from %s to %s%s"
                .formatted(
                        request.isSwitchover() ? "switchover" : "failover",
                        request.leader().map(MemberName::value).orElse("the current leader"),
                        request.candidate().map(MemberName::value).orElse("the best candidate"),
                        request.scheduledAt().map(at -> " at " + at).orElse(""));
    }

    private static String operator(OperatorRequest request) {
        return switch (request) {
            case OperatorRequest.Restart _ -> "restart";
            case OperatorRequest.Reinitialize _ -> "reinitialize";
        };
    }

    private static String history(Divergence divergence) {
        return switch (divergence) {
            case Divergence.Follows _ -> "consistent with the leader's";
            case Divergence.Diverged(String reason, var _) -> "diverged from the leader's: " + reason;
            case Divergence.TimelineConflict(String reason, var _) -> "conflicts with the leader's: " + reason;
            case Divergence.Inconclusive(String reason) -> "could not be compared: " + reason;
        };
    }

    private static String seconds(Duration span) {
        return span.toSeconds() + " s";
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
