package io.regent.postgres.server;

import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The request to leave recovery: the file and the signal that {@code pg_ctl promote} uses.
 *
 * <p>It is made again and again until it is fulfilled, soon at first and then less often. A standby whose primary has just ended sleeps before
 * it looks for its log again, and one that takes the first request right before that would go on sleeping, for
 * {@code wal_retrieve_retry_interval}.
 */
final class PromotionRequest implements AutoCloseable {

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);

    private final Path file;
    private final long postmaster;
    private Duration pause = Duration.ofMillis(10);
    private ConditionWait next = ConditionWait.of(Duration.ZERO);

    PromotionRequest(DataDirectory data, long postmaster) {
        this.file = data.file("promote");
        this.postmaster = postmaster;
    }

    /** @throws UncheckedIOException when the file cannot be written */
    void makeIfDue() {
        if (!next.isOver()) {
            return;
        }
        try {
            Files.write(file, new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot request the promotion of PostgreSQL", e);
        }
        Kernel.signal(postmaster, Kernel.USR1);
        next = ConditionWait.of(pause);
        Duration longer = pause.multipliedBy(2);
        pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
    }

    /** The server removes the file when it takes the request, but not the file of one that came too late. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
    }
}
