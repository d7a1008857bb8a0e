package io.regent.dcs.adapter;

import io.regent.dcs.Deadline;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The time that one call of the port may still take, whatever it does inside. */
public record Budget(Deadline end) {

    private static final Duration LEAST_SHARE = Duration.ofSeconds(1);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final int LARGEST_PAUSE_SHIFT = 4;

    public static Budget of(Duration time) {
        return new Budget(Deadline.after(System.nanoTime(), time));
    }

    public Duration left() {
        return end.leftAt(System.nanoTime());
    }

    public boolean isSpent() {
        return !left().isPositive();
    }

    /** Whether another answer may come too late, so that nobody knew what became of the request. */
    public boolean isShort() {
        return left().compareTo(LEAST_SHARE) < 0;
    }

    /**
     * The part of the time for one endpoint when others are still to be asked. There is always something left for a second
     * round, because a connection that went silent may be replaced by a new one to the same endpoint.
     */
    public Duration share(int endpointsToAsk) {
        Duration left = left();
        Duration part = left.dividedBy(endpointsToAsk + 1L);
        // the whole time of a short lease is little more than one share, and a silent endpoint must not have it all
        Duration most = endpointsToAsk > 1 && !isShort() ? left.dividedBy(2) : left;
        Duration least = LEAST_SHARE.compareTo(most) < 0 ? LEAST_SHARE : most;
        return part.compareTo(least) < 0 ? least : part;
    }

    /** When to ask a server again that wants to be left in peace for so long: then, or once more while there is just time for an answer. */
    public Deadline pause(Duration wanted) {
        Duration longest = left().minus(LEAST_SHARE);
        boolean fits = wanted.compareTo(longest) < 0 || !longest.isPositive();
        return fits ? Deadline.after(System.nanoTime(), wanted) : end.minus(LEAST_SHARE);
    }

    /** Waits until then, and never for longer than is left. */
    public void restUntil(Deadline next) {
        Deadline until = next.compareTo(end) < 0 ? next : end;
        while (!until.passedAt(System.nanoTime()) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(until.leftAt(System.nanoTime()).toNanos());
        }
    }

    /** Waits a moment before the servers are asked once more; longer with each round, and never for longer than is left. */
    public void rest(int rounds) {
        long longest = Math.min(
                FIRST_PAUSE.toNanos() << Math.min(rounds - 1, LARGEST_PAUSE_SHIFT), Math.max(1, left().toNanos()));
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest) + 1);
    }
}
