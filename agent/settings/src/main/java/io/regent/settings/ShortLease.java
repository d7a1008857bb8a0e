package io.regent.settings;

import io.regent.settings.values.Quantity;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@code ttl} below Patroni's least, which holds where all members can keep it. The waits follow from it, so that one setting is enough; those
 * that were asked for count where they are shorter still.
 *
 * @param ttl from 3 to 19 s, in whole seconds
 * @param loopWait as asked for
 * @param retryTimeout as asked for
 */
public record ShortLease(Duration ttl, Duration loopWait, Duration retryTimeout) {

    public static final Duration SHORTEST_TTL = Duration.ofSeconds(3);

    /** Leaves a store the time to elect a leader of its own, and a watchdog, which counts whole seconds, to wait for a demotion. */
    public static final Duration RECOMMENDED_TTL = Duration.ofSeconds(5);

    private static final Duration SHORTEST_WAIT = Duration.ofMillis(250);

    /** Empty unless the document asks for such a lease. */
    static Optional<ShortLease> from(Section document) {
        Duration ttl = document.seconds("ttl", LeaseTiming.DEFAULT.ttl(), Section.NO_MINIMUM);
        return isShort(ttl)
                ? Optional.of(new ShortLease(
                        ttl,
                        wait(document, "loop_wait", LeaseTiming.DEFAULT.loopWait()),
                        wait(document, "retry_timeout", LeaseTiming.DEFAULT.retryTimeout())))
                : Optional.empty();
    }

    /** Whether a {@code ttl} asks for a short lease. */
    public static boolean isShort(Duration ttl) {
        return ttl.compareTo(SHORTEST_TTL) >= 0 && ttl.compareTo(LeaseTiming.SHORTEST_TTL) < 0;
    }

    /**
     * Whether a virtual IP can expire during a delay of the DCS that the leader is meant to outlast. The kernel counts its lifetime in whole seconds
     * and may remove it a second late, so the shortest lease gives it less than two seconds from one renewal.
     */
    public static boolean letsVipLapse(Duration ttl) {
        return ttl.equals(SHORTEST_TTL);
    }

    /**
     * The shortest {@code ttl} to recommend where a turn has been so late: one that outlasts twice as much, whatever the member's other settings
     * are. Empty when no short lease does.
     */
    public static Optional<Duration> outlasting(Duration delay) {
        return Stream.iterate(SHORTEST_TTL, ShortLease::isShort, ttl -> ttl.plusSeconds(1))
                .filter(ttl -> ttl.dividedBy(3).compareTo(delay.multipliedBy(2)) >= 0)
                .findFirst();
    }

    private static Duration wait(Section document, String key, Duration otherwise) {
        Duration whole = document.seconds(key, otherwise, Section.NO_MINIMUM);
        Duration asked = document.value(key)
                .flatMap(value -> Quantity.real(value, "s"))
                .filter(seconds -> seconds.abs().compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) < 0)
                .map(seconds -> Duration.ofMillis(seconds.movePointRight(3).longValue()))
                .orElse(whole);
        if (asked.compareTo(SHORTEST_WAIT) >= 0) {
            return asked;
        }
        document.problems()
                .correct(
                        document.at(key),
                        "%s is too small, the minimum %s is used"
                                .formatted(LeaseTiming.seconds(asked), LeaseTiming.seconds(SHORTEST_WAIT)));
        return SHORTEST_WAIT;
    }

    /**
     * The timing of one member. It renews after a third of the lease, and waits for the store until just before the fence acts: each moment of
     * that is a pause that the leader outlives. Where something has to be done between the two, it waits for half of the time only.
     *
     * @param failsafe whether the members are asked for their consent then
     * @param watchdog whether the server has to be down before a device resets the machine
     */
    public LeaseTiming timing(boolean failsafe, boolean watchdog) {
        Duration lease = watchdog ? Collections.max(List.of(ttl, RECOMMENDED_TTL)) : ttl;
        Duration wait = Collections.min(List.of(loopWait, Duration.ofMillis(lease.toMillis() / 3)));
        long afterTheWait = lease.minus(wait).toMillis();
        long patience = failsafe || watchdog
                ? afterTheWait / 2
                : afterTheWait - LeaseTiming.fenceMargin(lease).toMillis() * 6 / 5;
        return new LeaseTiming(lease, wait, Collections.min(List.of(retryTimeout, Duration.ofMillis(patience))));
    }

    /** The timing while a member is there that cannot keep a short lease: what Patroni makes of the same document. */
    LeaseTiming otherwise() {
        return LeaseTiming.fitted(
                LeaseTiming.SHORTEST_TTL,
                Collections.max(List.of(Duration.ofSeconds(loopWait.toSeconds()), LeaseTiming.SHORTEST_LOOP_WAIT)),
                Collections.max(
                        List.of(Duration.ofSeconds(retryTimeout.toSeconds()), LeaseTiming.SHORTEST_RETRY_TIMEOUT)));
    }
}
