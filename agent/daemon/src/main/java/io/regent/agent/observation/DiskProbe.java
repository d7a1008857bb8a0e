package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import java.time.Duration;

/**
 * Writes to the disks of the data directory and of the log now and then, on a thread of its own that may hang with them, and
 * tells for how long none came through.
 *
 * <p>Only where a server runs: a file in a directory that is being emptied or filled would be in the way. An error is an answer too;
 * what it means PostgreSQL finds out by itself.
 */
public final class DiskProbe implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final DataDisk disk;
    private final MachineClock clock;
    private final RepeatedProbe looks;
    private volatile boolean serverRuns;
    private volatile boolean writing;
    private volatile long silentSince;

    public DiskProbe(DataDisk disk, MachineClock clock) {
        this.disk = disk;
        this.clock = clock;
        this.silentSince = clock.nanos();
        this.looks = new RepeatedProbe(clock, "disk probe", PAUSE, this::look);
    }

    /** Begins to look. */
    public void start() {
        looks.start();
    }

    /** Whether there is a server whose disk counts. */
    void watch(boolean running) {
        if (running && !serverRuns) {
            silentSince = clock.nanos();
            looks.lookNow();
        }
        serverRuns = running;
    }

    /**
     * For how long no write has completed. The pause between two probes counts, but no longer gap: while the host is suspended, nothing
     * is written.
     */
    Duration silentFor() {
        if (!serverRuns) {
            return Duration.ZERO;
        }
        long now = clock.nanos();
        return Duration.ofNanos(now - (writing ? silentSince : atMostOnePauseBefore(now)));
    }

    private long atMostOnePauseBefore(long now) {
        return Math.max(silentSince, now - PAUSE.toNanos());
    }

    @Override
    public void close() {
        looks.close();
    }

    private void look() {
        if (!serverRuns) {
            return;
        }
        silentSince = atMostOnePauseBefore(clock.nanos());
        writing = true;
        disk.write();
        silentSince = clock.nanos();
        writing = false;
    }
}
