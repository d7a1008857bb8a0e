package io.regent.postgres.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process together with its descendants. */
public final class ProcessTree {

    private ProcessTree() {}

    /** Kills it, and gives all of it so long to be gone. What may not be killed, as a program that {@code sudo} runs, lives on. */
    public static void end(ProcessHandle process, Duration grace) {
        List<ProcessHandle> descendants = process.descendants().toList();
        // first the program: a shell would complain of the end of its children
        process.destroyForcibly();
        List<ProcessHandle> killed =
                descendants.stream().filter(ProcessHandle::destroyForcibly).toList();
        ConditionWait wait = ConditionWait.of(grace);
        process.onExit()
                .orTimeout(grace.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(e -> process)
                .join();
        // an interrupt is a common reason to be here, and none to leave early
        boolean interrupted = false;
        while (killed.stream().anyMatch(ProcessTree::runs) && !wait.isOver()) {
            try {
                wait.pause();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** SIGKILL is only delivered when the process runs next. An orphan is not ours to reap, and Java counts it as alive until somebody does. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && ProcessTable.find(process.pid()).isPresent();
    }
}
