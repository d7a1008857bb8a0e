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

/** Enforces timeouts on reads, writes and handshakes by closing the connection. */
final class ConnectionTimeouts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionTimeouts.class);

    private final ScheduledThreadPoolExecutor scheduler;

    /** Creates a timer whose thread has the given name. */
    ConnectionTimeouts(String name) {
        scheduler = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory());
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Closes the connection after the timeout, unless the caller closes the returned object first. */
    RunningTimeout closeAfter(Closeable connection, Duration timeLimit) {
        return new RunningTimeout(schedule(() -> close(connection), timeLimit));
    }

    /** Runs a task that does not block, unless the caller cancels it first. */
    ScheduledFuture<?> schedule(Runnable task, Duration delay) {
        return scheduler.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Closes a connection, and ignores a failure to do so. */
    static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.trace("closing: {}", ErrorText.of(e));
        }
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }

    /** A running timeout. */
    record RunningTimeout(ScheduledFuture<?> end) implements AutoCloseable {

        /** Cancels the timeout; false if it has already closed the connection. */
        boolean tryCancel() {
            return end.cancel(false);
        }

        @Override
        public void close() {
            end.cancel(false);
        }
    }
}
