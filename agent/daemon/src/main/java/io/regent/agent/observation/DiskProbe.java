package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import java.time.Duration;

/**
 * Writes to the data and WAL volumes periodically, and reports for how long no write has completed. It has a thread of its own, which may hang with a disk.
 *
 * <p>It writes only while PostgreSQL runs, because its file would disturb a directory that is being emptied or filled. An I/O error counts as a response:
 * PostgreSQL detects such errors itself. A write that hangs keeps counting when PostgreSQL stops or starts, because neither repairs the disk.
 */
public final class DiskProbe extends RepeatedProbe {

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    private final DataDisk disk;
    private volatile boolean serverRuns;
    private volatile boolean writing;
    private volatile long noWriteSince;

    public DiskProbe(DataDisk disk, MachineClock clock) {
        super(clock, "disk probe", () -> PROBE_INTERVAL);
        this.disk = disk;
        this.noWriteSince = clock.nanos();
    }

    /** Sets whether PostgreSQL is running. */
    void watch(boolean running) {
        if (running && !serverRuns && !writing) {
            noWriteSince = clock.nanos();
            probeNow();
        }
        serverRuns = running;
    }

    /**
     * For how long no write has completed. Of the time in which no write was in progress, at most one probe interval
     * counts. A longer gap, as when the host was suspended, says nothing about the disk.
     */
    Duration timeWithoutWrite() {
        if (!serverRuns && !writing) {
            return Duration.ZERO;
        }
        long now = clock.nanos();
        return Duration.ofNanos(now - (writing ? noWriteSince : atMostOneIntervalBefore(now)));
    }

    private long atMostOneIntervalBefore(long now) {
        return Math.max(noWriteSince, now - PROBE_INTERVAL.toNanos());
    }

    @Override
    void check() {
        if (!serverRuns) {
            return;
        }
        noWriteSince = atMostOneIntervalBefore(clock.nanos());
        writing = true;
        disk.write();
        noWriteSince = clock.nanos();
        writing = false;
    }
}
