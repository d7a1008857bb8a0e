package io.regent;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for what another thread is about to do. */
public final class Await {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(200);

    private Await() {}

    /** Something that is not so yet. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /** Returns when the condition holds; fails when it does not come true, and when looking fails. */
    public static void until(Condition condition) {
        long start = System.nanoTime();
        while (!holds(condition)) {
            if (System.nanoTime() - start > PATIENCE.toNanos()) {
                throw new AssertionError("waited in vain for " + PATIENCE);
            }
            pause(start);
        }
    }

    /**
     * Repeats assertions on a call that uses up a short deadline. On a busy machine the deadline may pass before the server has answered at
     * all, and the call then reports only the timeout.
     */
    public static void untilAsserted(Runnable assertions) {
        long start = System.nanoTime();
        until(() -> {
            try {
                assertions.run();
                return true;
            } catch (AssertionError notYet) {
                if (System.nanoTime() - start > PATIENCE.toNanos() / 2) {
                    throw notYet;
                }
                return false;
            }
        });
    }

    /** Pauses for a quarter of the time since {@code start}, so that a long wait costs little CPU and a short one stays short. */
    public static void pause(long start) {
        LockSupport.parkNanos(
                Math.clamp((System.nanoTime() - start) / 4, SHORTEST_PAUSE.toNanos(), LONGEST_PAUSE.toNanos()));
    }

    private static boolean holds(Condition condition) {
        try {
            return condition.holds();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }
}
