package io.regent.agent.waiting;

import io.regent.dcs.Deadline;
import io.regent.restapi.client.RenewalDelay;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Measures {@link RenewalDelay} at the turns that there are anyway: a timer of its own would cost an idle agent more than all else. So a
 * single pause may fall between two turns; those that come again are seen.
 *
 * <p>The loop's thread tells; any thread may ask.
 */
public final class RenewalDelays {

    /** The first turns load the agent's code, under an ordinary lease. */
    private static final Duration WARMING_UP = Duration.ofSeconds(5);

    private static final Duration KEPT = Duration.ofDays(1);

    private final TreeMap<Long, Duration> longestByHour = new TreeMap<>();
    private Optional<Deadline> from = Optional.empty();
    private volatile RenewalDelay known = RenewalDelay.UNKNOWN;

    /**
     * The store has answered the reading of a turn.
     *
     * @param due when the turn was to begin
     * @param now in nanoseconds of the clock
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
        known = new RenewalDelay(Collections.max(longestByHour.values()), Collections.min(List.of(watched, KEPT)));
    }

    /** The worst of the last day. */
    public RenewalDelay known() {
        return known;
    }
}
