package io.regent.watchdog;

import java.time.Duration;

/**
 * A device that resets the host unless it receives keepalives.
 *
 * <p>Callers send a keepalive only for a confirmed lease; there is no background timer. Device errors are returned as states, never
 * thrown. Thread-safe; calls block only on the driver.
 */
public interface Watchdog {

    /** The current state. Does not open the device, because that would activate it. */
    WatchdogState state(WatchdogPlan plan);

    /**
     * Activates the device if necessary, and sends a keepalive.
     *
     * @param leaseLeft the time until the lease expires
     * @return {@link WatchdogState.Armed}, or the reason for the failure, in which case the device is closed
     */
    WatchdogState arm(WatchdogPlan plan, Duration leaseLeft);

    /**
     * Sends a keepalive if the device is active, and applies changes in the plan: sets a new timeout without reopening, switches to
     * another device, or disables the watchdog.
     *
     * @param leaseLeft the time until the lease expires
     */
    WatchdogState keepAlive(WatchdogPlan plan, Duration leaseLeft);

    /** Disables the device with the magic close; does nothing if it is not active. */
    void disarm();
}
