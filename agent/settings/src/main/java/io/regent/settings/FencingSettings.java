package io.regent.settings;

import java.time.Duration;

/**
 * When a leader that is not well gives the leadership up: keys of the section {@code regent} of the dynamic document.
 *
 * @param diskProbeTimeout how long the disk of the data directory may accept no write; zero for as long as it likes
 * @param connectionFailures how many new connections in a row may come to nothing; zero for any number
 * @param crashes how often the server may crash
 * @param switchoverOnFullDisk whether a primary whose disk is full switches over to a standby that has free space
 */
public record FencingSettings(
        Duration diskProbeTimeout, int connectionFailures, CrashBudget crashes, boolean switchoverOnFullDisk) {

    /**
     * How often the server may crash before another member leads.
     *
     * @param allowed how many crashes within the window are answered by starting the server where it is; zero for any number
     * @param window how far back crashes count
     * @param hold how long a node that is over its budget does not lead while another can
     */
    public record CrashBudget(int allowed, Duration window, Duration hold) {}

    private static final Duration DEFAULT_DISK_PROBE_TIMEOUT = Duration.ofSeconds(60);
    private static final int DEFAULT_CONNECTION_FAILURES = 6;
    private static final int DEFAULT_CRASH_BUDGET = 3;
    private static final Duration DEFAULT_CRASH_WINDOW = Duration.ofMinutes(10);
    private static final Duration DEFAULT_CRASH_HOLD = Duration.ofMinutes(10);

    /** Whether the operator has raised the number of connections that may fail, and so wants to wait for a postmaster that hangs, too. */
    public boolean isMorePatientThanUsual() {
        return connectionFailures > DEFAULT_CONNECTION_FAILURES;
    }

    static FencingSettings from(Section section) {
        return new FencingSettings(
                section.seconds("disk_probe_timeout", DEFAULT_DISK_PROBE_TIMEOUT, 0),
                section.number("connection_failures", DEFAULT_CONNECTION_FAILURES, 0, Integer.MAX_VALUE),
                new CrashBudget(
                        section.number("crash_budget", DEFAULT_CRASH_BUDGET, 0, Integer.MAX_VALUE),
                        section.seconds("crash_window", DEFAULT_CRASH_WINDOW, 1),
                        section.seconds("crash_hold", DEFAULT_CRASH_HOLD, 0)),
                section.flag("switchover_on_full_disk", true));
    }
}
