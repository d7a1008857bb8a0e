package io.regent.agent.operation;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Rings when the leader changed in the store, the request for another one, or what a member says of itself. */
public final class ChangeSignal {

    private static final Duration TO_SETTLE = Duration.ofMillis(200);

    private final MachineClock clock;
    private final AtomicReference<CompletableFuture<Boolean>> next = new AtomicReference<>(new CompletableFuture<>());

    public ChangeSignal(MachineClock clock) {
        this.clock = clock;
    }

    /** Something changed. */
    public void ring() {
        next.getAndSet(new CompletableFuture<>()).complete(true);
    }

    /**
     * Waits for the next ring for at most the given time, and then a moment for those that follow it: a hand-over rings several times, and to
     * look each time would be in its way.
     */
    void await(Duration atMost) {
        Deadline end = Deadline.after(clock.nanos(), atMost);
        try {
            if (clock.await(Objects.requireNonNull(next.get()), atMost).isPresent()) {
                clock.sleep(Collections.min(List.of(end.leftAt(clock.nanos()), TO_SETTLE)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
