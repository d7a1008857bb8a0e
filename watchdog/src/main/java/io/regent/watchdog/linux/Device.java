package io.regent.watchdog.linux;

import io.regent.watchdog.linux.SystemCalls.CallFailed;

/** An open watchdog device. Opening a device activates it. */
interface Device {

    /** The name that the driver reports. */
    String identity();

    /** Whether the timeout is adjustable. Assumed until the device rejects an attempt. */
    boolean canSetTimeout();

    /** Whether the magic close disables the device. With {@code nowayout} it keeps running and resets the host. */
    boolean canBeStopped();

    /**
     * Requests a timeout, if the device supports that.
     *
     * @return the effective timeout in seconds, which may differ from the requested one
     */
    int setTimeout(int seconds) throws CallFailed;

    /** Sends a keepalive, which restarts the countdown. */
    void feed() throws CallFailed;

    /** Disables the device with the magic close. */
    void stop() throws CallFailed;
}
