package io.regent.agent.view;

import io.regent.agent.view.BackgroundWork.Failed;
import io.regent.agent.view.BackgroundWork.Impossible;
import io.regent.agent.view.BackgroundWork.NotReady;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.BackgroundWork.Succeeded;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/**
 * Work on this member's server that was not done and is still needed.
 *
 * @param reason for the operator, with the last words of the program that failed
 * @param times how often in a row it failed; 0 while it only has to wait for another server
 * @param at when it ended last, in nanoseconds of the monotonic clock
 */
public record FailedWork(Task task, String reason, int times, long at) {

    /** What the operator is told. */
    public String words(View view) {
        return switch (times) {
            case 0 -> "%s is postponed: %s".formatted(task.words(), reason);
            case 1 -> "%s failed: %s".formatted(task.words(), reason);
            default -> "%s failed %d times in a row%s: %s".formatted(task.words(), times, remedy(view), reason);
        };
    }

    /** What a rewind left half done is run again for ever, and may be past mending. Data that nobody has touched are not. */
    private String remedy(View view) {
        boolean spoilt = view.postgres() instanceof PostgresState.HalfDone;
        if (task != Task.REWIND) {
            return "";
        }
        return spoilt
                ? " (reinitialize the member with regentctl reinit)"
                : " before it changed a file, and is retried";
    }

    /** The failure that this turn has to reckon with: one that was reported just now, or an earlier one. */
    public static Optional<FailedWork> known(View view) {
        Optional<FailedWork> before = view.memory().server().failure();
        return switch (view.work()) {
            case Failed(Task task, String reason) -> Optional.of(onceMore(before, task, reason, view.now()));
            case Impossible(Task task, String reason) -> Optional.of(onceMore(before, task, reason, view.now()));
            case NotReady(Task task, String reason) ->
                Optional.of(new FailedWork(task, reason, times(before, task), view.now()));
            // What failed on data that were replaced since does not matter any more.
            case Succeeded(Task task) -> before.filter(failedWork -> failedWork.task() != task && task != Task.CLONE);
            case BackgroundWork.Idle _, Running _ -> before;
        };
    }

    private static FailedWork onceMore(Optional<FailedWork> before, Task task, String reason, long now) {
        return new FailedWork(task, reason, 1 + times(before, task), now);
    }

    private static int times(Optional<FailedWork> before, Task task) {
        return before.filter(failedWork -> failedWork.task() == task)
                .map(FailedWork::times)
                .orElse(0);
    }
}
