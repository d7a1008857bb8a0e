package io.regent.agent.waiting;

import io.regent.agent.clock.MachineClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks something that may hang or fail, without doing either. */
public final class TimeLimitedCall<T> {

    private static final Logger LOG = LoggerFactory.getLogger(TimeLimitedCall.class);

    private final MachineClock clock;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final Thread thread;

    /** Nothing was asked, so that there will be no answer. */
    private TimeLimitedCall(MachineClock clock) {
        this.clock = clock;
        this.thread = Thread.currentThread();
        answer.completeExceptionally(new IllegalStateException("nothing was asked"));
    }

    private TimeLimitedCall(MachineClock clock, Supplier<T> question) {
        this.clock = clock;
        this.thread = Thread.ofVirtual().start(() -> {
            try {
                answer.complete(question.get());
            } catch (RuntimeException | Error e) {
                LOG.error("Internal error in a call made by the HA cycle", e);
                answer.completeExceptionally(e);
            }
        });
    }

    /** Asks on a virtual thread of its own. */
    public static <T> TimeLimitedCall<T> ask(MachineClock clock, Supplier<T> question) {
        return new TimeLimitedCall<>(clock, question);
    }

    /** A question that is not asked, because an earlier one still hangs: the other value at once. */
    public static <T> TimeLimitedCall<T> notAsked(MachineClock clock) {
        return new TimeLimitedCall<>(clock);
    }

    /** Whether it has ended, with an answer or without one. */
    public boolean isOver() {
        return answer.isDone();
    }

    /** Whether it ends within the time; if not, it goes on. */
    public boolean endsWithin(Duration time) {
        return clock.limited(answer.handle((_, _) -> true), time, false).join();
    }

    /**
     * The answer, or the other value when the question failed or takes longer; the asking thread is interrupted then.
     *
     * @param limit counted from now; an answer that is there already is taken even when nothing is left
     */
    public T within(Duration limit, T otherwise) {
        T learned = clock.limited(answer.copy().exceptionally(failure -> otherwise), limit, otherwise)
                .join();
        if (!answer.isDone()) {
            thread.interrupt();
        }
        return learned;
    }
}
