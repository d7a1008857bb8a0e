package io.regent.watchdog;

import java.time.Duration;
import java.util.Optional;

/**
 * Derives the watchdog timeout from the leader lease. Devices count whole seconds.
 *
 * @param timeout the device's timeout
 * @param margin how long before the lease expires the host must be reset
 * @param loopWait the interval between HA cycles, and thus between keepalives
 */
public record WatchdogTiming(Duration timeout, Duration margin, Duration loopWait) {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /**
     * The timing for a lease.
     *
     * @param ttl of the lease, in whole seconds
     * @param margin in whole seconds; empty for half of the lease
     * @throws IllegalArgumentException if the margin is negative
     */
    public static WatchdogTiming of(Duration ttl, Duration loopWait, Optional<Duration> margin) {
        if (margin.filter(Duration::isNegative).isPresent()) {
            throw new IllegalArgumentException("a negative safety margin: " + margin.orElseThrow());
        }
        Duration timeout = margin.map(ttl::minus).orElseGet(() -> Duration.ofSeconds(ttl.toSeconds() / 2));
        return new WatchdogTiming(timeout, ttl.minus(timeout), loopWait);
    }

    /** How late an HA cycle may be before the host is reset; negative if {@code loop_wait} exceeds the timeout. */
    public Duration slack() {
        return timeout.minus(loopWait);
    }

    /** Whether a healthy HA loop sends keepalives often enough. */
    public boolean isUsable() {
        return !slack().isNegative() && timeout.compareTo(SECOND) >= 0;
    }

    /**
     * The timeout for a keepalive sent now, such that the host is reset before the lease expires. A slow DCS response uses up part of the
     * lease and shortens the timeout accordingly. Rounding up may use a fraction of a second of the margin, but never goes beyond the
     * lease.
     *
     * @param leaseLeft the time until the lease expires
     * @return whole seconds, at most {@link #timeout()}; empty if less than a second remains
     */
    public Optional<Duration> timeoutFor(Duration leaseLeft) {
        long exact = leaseLeft.minus(margin).toSeconds();
        Duration roundedUp = Duration.ofSeconds(exact + (leaseLeft.toNanosPart() == 0 ? 0 : 1));
        Duration wanted = roundedUp.compareTo(leaseLeft) > 0 ? Duration.ofSeconds(exact) : roundedUp;
        Duration limited = wanted.compareTo(timeout) > 0 ? timeout : wanted;
        return limited.compareTo(SECOND) < 0 ? Optional.empty() : Optional.of(limited);
    }
}
