package io.regent.agent.waiting;

import io.regent.dcs.Deadline;
import io.regent.restapi.client.RenewalDelay;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Measures {@link RenewalDelay} in the regular HA cycles, because a dedicated timer would dominate an idle agent's CPU use. A single stall
 * between two cycles can be missed; recurring stalls are detected.
 *
 * <p>Updated by the HA loop; any thread may read.
 */
public final class RenewalDelays {

    /** The first HA cycles are ignored: they load classes, and run under an ordinary lease. */
    private static final Duration WARMING_UP = Duration.ofSeconds(5);

    private static final Duration KEPT = Duration.ofDays(1);

    private final TreeMap<Long, Duration> longestByHour = new TreeMap<>();
    private Optional<Deadline> from = Optional.empty();
    private volatile RenewalDelay known = RenewalDelay.UNKNOWN;

    /**
     * Records that an HA cycle has read the DCS.
     *
     * @param due when the cycle was scheduled to begin
     * @param now in monotonic nanoseconds
     */
    public void answered(Deadline due, long now) {
        if (from.isEmpty()) {
            from = Optional.of(Deadline.after(now, WARMING_UP));
        }
        Duration watched = Duration.ofNanos(now - from.orElseThrow().nanos());
        if (due.compareTo(from.orElseThrow()) < 0) {
            return;
        }
        longestByHour.merge(
                watched.toHours(),
                Duration.ofNanos(now - due.nanos()),
                (one, other) -> Collections.max(List.of(one, other)));
        longestByHour.headMap(watched.minus(KEPT).toHours()).clear();
        known = RenewalDelay.of(Collections.max(longestByHour.values()), Collections.min(List.of(watched, KEPT)));
    }

    /** The longest delay in the last 24 hours. */
    public RenewalDelay known() {
        return known;
    }
}
