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
    private volatile long answeredAt;

    public DiskProbe(DataDisk disk, MachineClock clock) {
        this.disk = disk;
        this.clock = clock;
        this.answeredAt = clock.nanos();
        this.looks = new RepeatedProbe(clock, "disk probe", PAUSE, this::look);
    }

    /** Begins to look. */
    public void start() {
        looks.start();
    }

    /** Whether there is a server whose disk counts. */
    void watch(boolean running) {
        if (running && !serverRuns) {
            answeredAt = clock.nanos();
            looks.lookNow();
        }
        serverRuns = running;
    }

    /** For how long the disk has taken no write; some seconds are usual, because it is not asked all the time. */
    Duration silentFor() {
        return serverRuns ? Duration.ofNanos(clock.nanos() - answeredAt) : Duration.ZERO;
    }

    @Override
    public void close() {
        looks.close();
    }

    private void look() {
        if (!serverRuns) {
            return;
        }
        disk.write();
        answeredAt = clock.nanos();
    }
}
