package io.regent.agent.startup;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * A part of the start that goes on beside the rest. It is waited for before anybody else uses its library: two threads that initialize classes
 * which need each other can wait for each other for ever.
 */
public final class HeadStart<T> {

    private final CompletableFuture<T> result;

    private HeadStart(CompletableFuture<T> result) {
        this.result = result;
    }

    /** Begins the work, on a thread of this name. */
    public static <T> HeadStart<T> of(String name, Supplier<T> work) {
        return new HeadStart<>(CompletableFuture.supplyAsync(
                work, Thread.ofPlatform().name(name).daemon()::start));
    }

    /** The same for work without a result. */
    public static HeadStart<?> running(String name, Runnable work) {
        return of(name, () -> {
            work.run();
            return work;
        });
    }

    /** Waits for the result. What the work has thrown is thrown here and not before, so that faults are told in the order of the start. */
    public T await() {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
        }
    }
}
