package io.regent.postgres.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A process together with its descendants. */
public final class ProcessTree {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(2);

    private ProcessTree() {}

    /** Kills it, and gives all of it so long to be gone. What may not be killed, as a program that {@code sudo} runs, lives on. */
    public static void end(ProcessHandle process, Duration grace) {
        long began = System.nanoTime();
        List<ProcessHandle> descendants = process.descendants().toList();
        // first the program: a shell would complain of the end of its children
        process.destroyForcibly();
        List<ProcessHandle> killed =
                descendants.stream().filter(ProcessHandle::destroyForcibly).toList();
        process.onExit()
                .orTimeout(grace.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(e -> process)
                .join();
        // an interrupt is a common reason to be here, and would make a busy loop of the pauses
        boolean interrupted = Thread.interrupted();
        while (killed.stream().anyMatch(ProcessTree::runs) && System.nanoTime() - began < grace.toNanos()) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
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
