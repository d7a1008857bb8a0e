package io.regent.agent.view;

import java.util.Optional;

/**
 * What became of the last rewinds.
 *
 * @param postponed how often in a row a rewind could not be done, because its source was not ready
 * @param failed why the data cannot be rewound, as {@code pg_rewind} says or has left them; what else goes wrong with a rewind is no reason to give data
 *     up, and is tried again ({@code RetryAfterFailure}). Kept until the histories agree, the leader or its timeline changes, the data is replaced, or a
 *     pause ends. It permits a clone where the operator wants one; otherwise the rewind is retried
 * @param futile whether {@code pg_rewind} succeeded and the histories still differ, so that it is not retried
 */
public record RewindMemory(int postponed, Optional<String> failed, boolean futile) {

    /** Of rewinds that may be retried. */
    public RewindMemory(int postponed, Optional<String> failed) {
        this(postponed, failed, false);
    }

    /** A rewind that succeeded, and would do nothing more the next time. */
    public static final RewindMemory FUTILE =
            new RewindMemory(0, Optional.of("pg_rewind succeeded, but the timelines still diverge"), true);

    /** Nothing is remembered. */
    public static final RewindMemory NONE = new RewindMemory(0, Optional.empty());

    /** A source that was not ready so often in a row never will be, as far as one can tell. */
    static final int PATIENCE = 10;

    /** A rewind that failed. */
    public static RewindMemory failed(String reason) {
        return new RewindMemory(0, Optional.of(reason));
    }

    /** One more rewind could not be done, for this reason. */
    public RewindMemory postponedOnceMore(String reason) {
        int times = postponed + 1;
        return times < PATIENCE
                ? new RewindMemory(times, failed, futile)
                : failed("the source was not ready %d times in a row: %s".formatted(times, reason));
    }
}
