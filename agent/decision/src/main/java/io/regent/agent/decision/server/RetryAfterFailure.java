package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.RetryBackoff;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/**
 * Delays the retries of a failed background task. The first retry is made in the next HA cycle, and later ones with exponential backoff, because
 * frequent retries do not fix a broken script or a full disk. A crashed primary has its own backoff ({@code CrashRestarts}). Demotions and promotions are
 * never delayed.
 */
public final class RetryAfterFailure {

    private RetryAfterFailure() {}

    /** Returns the decision, or a wait if the decision would retry a failed task too soon. */
    public static Decision withBackoff(View view, Decision decision) {
        boolean tooSoon = !isOperatorRequest(view)
                && !view.leaderChanged()
                && FailedWork.current(view)
                        .filter(failedWork -> task(decision.action())
                                .filter(failedWork.task()::equals)
                                .isPresent())
                        .filter(failedWork -> isTooSoon(view, failedWork))
                        .isPresent();
        return tooSoon ? new Decision(new Action.Wait(), Rule.RETRY_LATER) : decision;
    }

    /** An operator's request skips the backoff. */
    private static boolean isOperatorRequest(View view) {
        return view.request().isPresent();
    }

    /**
     * Whether the backoff has not elapsed yet. The first retry has no backoff, because it already waits for the next HA
     * cycle.
     */
    private static boolean isTooSoon(View view, FailedWork failedWork) {
        return failedWork.times() > 1
                && view.isWithin(failedWork.at(), RetryBackoff.after(failedWork.times() - 2, view));
    }

    private static Optional<Task> task(Action action) {
        return switch (action) {
            case Action.Clone _, Action.Reinitialize _, Action.CloneWithoutLeader _ -> Optional.of(Task.CLONE);
            case Action.StartStandby _ -> Optional.of(Task.START_STANDBY);
            case Action.Follow _ -> Optional.of(Task.FOLLOW);
            case Action.RestartStandby _ -> Optional.of(Task.RESTART);
            case Action.FetchWal _ -> Optional.of(Task.FETCH_WAL);
            case Action.Rewind _ -> Optional.of(Task.REWIND);
            case Action.CopySlots _ -> Optional.of(Task.COPY_SLOTS);
            case Action.Question _, Action.Command _ -> Optional.empty();
        };
    }

    /** The failed task to remember for the next HA cycle. It is forgotten once PostgreSQL runs and the decision is to do nothing. */
    public static Optional<FailedWork> nextMemory(View view, Decision decision) {
        if (LeaderOutage.failsOverFor(view, decision, Outage.NOT_PRIMARY) && view.work() instanceof Running running) {
            return Optional.of(new FailedWork(
                    running.task(), "still running when the leader lease was released for a failover", 1, view.now()));
        }
        boolean recovered = view.postgres() instanceof PostgresState.Running
                && decision.action() instanceof Action.Wait
                && decision.rule() != Rule.RETRY_LATER
                && !view.isBusy();
        return recovered ? Optional.empty() : FailedWork.current(view);
    }
}
