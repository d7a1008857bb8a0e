package io.regent.watchdog;

import java.time.Duration;

/** The current state of the watchdog. */
public sealed interface WatchdogState {

    /** {@code watchdog.mode} is {@code off}. */
    record Off() implements WatchdogState {}

    /**
     * Mode {@code automatic}, and the device is missing, has failed or has a timeout that does not fit the lease. The member can still be
     * the leader.
     */
    record Unusable(String reason) implements WatchdogState {}

    /** Mode {@code required}, and the device cannot be used. The member must not be the leader. */
    record Failed(String reason) implements WatchdogState {}

    /** The device is available but not active. */
    record Ready() implements WatchdogState {}

    /**
     * The device is active, and resets the host {@code timeout} after the last keepalive.
     *
     * @param timeout as reported by the device, in whole seconds
     */
    record Armed(Duration timeout) implements WatchdogState {}
}
