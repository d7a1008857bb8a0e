package io.regent.postgres.server;

import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The request to leave recovery: the file and the signal that {@code pg_ctl promote} uses.
 *
 * <p>It is made again and again until it is fulfilled, soon at first and then less often. A standby whose primary has just ended sleeps before
 * it looks for its log again, and one that takes the first request right before that would go on sleeping, for
 * {@code wal_retrieve_retry_interval}.
 */
final class PromotionRequest implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PromotionRequest.class);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);

    private final Path file;
    private final long postmaster;
    private Duration pause = Duration.ofMillis(10);
    private ConditionWait next = ConditionWait.of(Duration.ZERO);
    private boolean made;

    PromotionRequest(DataDirectory data, long postmaster) {
        this.file = data.file("promote");
        this.postmaster = postmaster;
    }

    /**
     * Does nothing on an interrupted thread. That thread may have been blocked for so long that a demotion has replaced the promotion, and has
     * restarted the server as a standby without fencing.
     *
     * @throws UncheckedIOException when the file cannot be written for the first request
     */
    void makeIfDue() {
        if (!next.isOver() || Thread.currentThread().isInterrupted()) {
            return;
        }
        try {
            Files.write(file, new byte[0]);
        } catch (IOException e) {
            // PostgreSQL goes on with a request that it has taken. After a failure the lease would be released.
            if (!made) {
                throw new UncheckedIOException("cannot request the promotion of PostgreSQL", e);
            }
            LOG.debug("Cannot repeat the promotion request", e);
        }
        made = true;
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
