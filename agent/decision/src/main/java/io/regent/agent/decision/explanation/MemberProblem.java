package io.regent.agent.decision.explanation;

import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.AutoReinitialize;
import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.outage.Episodes;
import io.regent.agent.decision.server.FormerPrimary;
import io.regent.agent.decision.server.StuckStandby;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes the problems of this member for {@code regentctl list} and {@code GET /patroni}. */
public final class MemberProblem {

    private MemberProblem() {}

    /**
     * The description; empty if there is no problem. A problem of the server itself takes precedence over a failed task. A server that does not
     * respond during a background task, such as a stop or start, is not reported.
     */
    public static Optional<String> of(View view) {
        Optional<String> dcsProblem =
                FailoverCheck.dcsWriteError(view).map(error -> "the DCS rejects writes: " + error);
        // If all sessions fail, that is why logins fail, so they are not reported separately.
        Stream<String> logins = view.health().refusedLogins().stream()
                .filter(_ -> view.health().failedSessions().isEmpty());
        return Stream.of(ofMember(view).stream(), dcsProblem.stream(), logins)
                .flatMap(problems -> problems)
                .reduce((one, other) -> one + "; " + other);
    }

    private static Optional<String> ofMember(View view) {
        return view.health()
                .postmasterHungFor()
                .map(_ ->
                        "the postmaster hangs: PostgreSQL accepts no new connection, and cannot be promoted or stopped")
                .or(() -> view.health().failedSessions().map(MemberProblem::describe))
                .or(() -> slowPromotion(view))
                .or(() -> bootstrapObstacle(view).map(Rule::sentence))
                .or(() -> WaitingCommits.problem(view))
                .or(() -> ofServer(view))
                .or(() -> Synchronous.problem(view));
    }

    private static String describe(FailedSessions series) {
        return "PostgreSQL accepts no new connections: %s. Check %s"
                .formatted(
                        series.reason(),
                        series.forkFailed()
                                ? "the process limits (TasksMax, ulimit -u, ulimit -n) and the memory of this host"
                                : "the server log");
    }

    private static Optional<String> slowPromotion(View view) {
        return view.isRunning(Task.PROMOTE)
                        && Episodes.hasLasted(
                                view,
                                Outage.NOT_PRIMARY,
                                view.settings().atLeastNormalLease().loopWait())
                ? Optional.of(
                        "the promotion has not finished: PostgreSQL must first replay all its WAL, and all that restore_command returns")
                : Optional.empty();
    }

    private static Optional<Rule> bootstrapObstacle(View view) {
        return switch (view.initializeClaim()) {
            case BACKUPS_EXIST -> Optional.of(Rule.BACKUPS_EXIST);
            case BACKUPS_UNKNOWN -> Optional.of(Rule.BACKUPS_UNKNOWN);
            case NOT_MADE, WON, LOST, CHECKING_BACKUPS -> Optional.empty();
        };
    }

    private static Optional<String> ofServer(View view) {
        return switch (view.postgres()) {
            case UnreadableData(String reason) -> Optional.of(reason);
            case Unresponsive _ when view.work() instanceof BackgroundWork.Running -> Optional.empty();
            case Unresponsive unresponsive ->
                Optional.of(DecisionMessage.connectionFailure(view) + ": " + unresponsive.reason());
            case Stopped _ ->
                DataRefusals.keptCommits(view)
                        .map(kept -> "PostgreSQL stays stopped, because it has %s that the primary lacks"
                                .formatted(kept.transactions()))
                        .or(() -> failure(view))
                        .or(() -> StuckStandby.blockedPort(view))
                        .or(() -> StuckStandby.diverged(view))
                        .or(() -> FormerPrimary.problem(view));
            case Unfinished _
            when DataRefusals.current(view).isPresent() ->
                Optional.of("its rewind is unfinished" + DataRefusals.text(view));
            case NoData _, Unfinished _, Starting _, Running _ ->
                failure(view)
                        .or(() -> StuckStandby.blockedPort(view))
                        .or(() -> StuckStandby.applyDelayProblem(view))
                        .or(() -> unarchivedWal(view));
        };
    }

    private static Optional<String> unarchivedWal(View view) {
        boolean hasUnarchivedWal = view.isStandbyLeader()
                && !view.isPrimary()
                && view.postgres() instanceof Running(var facts)
                && facts.archiveFails();
        return hasUnarchivedWal
                ? Optional.of(
                        "its last WAL as the primary is not archived, so a site that has only the archive may lack commits; see the agent log")
                : Optional.empty();
    }

    /**
     * The message for a failed task. The message for a failed rewind advises reinitializing, so it is omitted while the
     * member is already being reinitialized.
     */
    private static Optional<String> failure(View view) {
        return FailedWork.current(view)
                .filter(failedWork -> !(view.isRunning(Task.CLONE) && failedWork.task() == Task.REWIND))
                .map(failedWork -> failedWork.describe(view) + AutoReinitialize.refusalText(view));
    }
}
