package io.regent.agent.clock;

import io.regent.dcs.MonotonicClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Time as it passes on this machine, and everything that waits for it. The agent has no other way to wait, so that a simulation can let it
 * live on a time of its own.
 */
@FunctionalInterface
public interface MachineClock extends MonotonicClock {

    /** Lets the calling thread wait; ends early, as {@link LockSupport#parkNanos(long)} does, when the thread is unparked or interrupted. */
    default void park(Duration atMost) {
        LockSupport.parkNanos(atMost.toNanos());
    }

    /** Lets the calling thread wait for all of the time, unless it is interrupted. */
    default void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time);
    }

    /** The same answer, which becomes the other one when it does not come in time. */
    default <T extends @Nullable Object> CompletableFuture<T> limited(
            CompletableFuture<T> answer, Duration limit, T otherwise) {
        return answer.completeOnTimeout(otherwise, Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS);
    }

    /** Waits for a result that never fails; empty when it does not come in time. The future stays as it is. */
    default <T> Optional<T> await(CompletableFuture<T> result, Duration limit) throws InterruptedException {
        try {
            return limited(result.thenApply(Optional::of), limit, Optional.<T>empty())
                    .get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an awaited result has failed", e);
        }
    }

    /** Waits for the end of a thread. */
    default void join(Thread thread, Duration atMost) throws InterruptedException {
        thread.join(atMost);
    }

    /** An alarm for one thread. */
    default Alarm alarm() {
        return new PollingAlarm(this);
    }

    /** A thread of its own for what may hang with what it looks at; not started yet. */
    default Thread thread(String name, Runnable body) {
        return Thread.ofPlatform().name(name).daemon().unstarted(body);
    }
}
