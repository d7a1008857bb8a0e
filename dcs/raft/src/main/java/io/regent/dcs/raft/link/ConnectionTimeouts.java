package io.regent.dcs.raft.link;

import io.regent.postgres.error.ErrorText;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes connections on which something takes too long, whether it reads, writes or shakes hands. */
final class ConnectionTimeouts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionTimeouts.class);

    private final ScheduledThreadPoolExecutor clock;

    /**
     * @param name of the thread
     */
    ConnectionTimeouts(String name) {
        clock = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory());
        clock.setRemoveOnCancelPolicy(true);
        clock.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Watches over what the caller does until it closes the watch. */
    Watch closing(Closeable connection, Duration atMost) {
        return new Watch(clock.schedule(() -> close(connection), atMost.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Closes a connection that is of no more use, whether that works or not. */
    static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.trace("closing: {}", ErrorText.of(e));
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }

    /** One action with a deadline. */
    record Watch(ScheduledFuture<?> end) implements AutoCloseable {

        /** Ends the watch; false when it has closed the connection already. */
        boolean isInTime() {
            return end.cancel(false);
        }

        @Override
        public void close() {
            end.cancel(false);
        }
    }
}
