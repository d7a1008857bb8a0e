package io.regent.it.bench;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import io.regent.it.harness.WaitFor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A client as applications are: it inserts a row every 10 ms through libpq, which finds the server that accepts writes in its list of
 * hosts, and remembers the longest time between two commits.
 */
final class LibpqWriter implements AutoCloseable {

    private static final Duration BETWEEN_ROWS = Duration.ofMillis(10);
    /** A connection that is refused costs next to nothing, so that the client need not wait long before it tries again. */
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(10);

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final int CONNECTED = 0;
    private static final int COMMAND_DONE = 1;

    private interface Libpq extends Library {
        Libpq CALLS = Native.load("pq", Libpq.class);

        Pointer PQconnectdb(String conninfo);

        int PQstatus(Pointer connection);

        Pointer PQexec(Pointer connection, String command);

        int PQresultStatus(Pointer result);

        void PQclear(Pointer result);

        void PQfinish(Pointer connection);
    }

    /**
     * The longest time without a commit.
     *
     * @param began the last commit before it
     * @param ended the first commit after it
     */
    record Gap(Instant began, Instant ended) {

        Duration length() {
            return Duration.between(began, ended);
        }

        double millis() {
            return length().toNanos() / 1e6;
        }
    }

    private final String conninfo;
    private final Thread thread =
            Thread.ofPlatform().name("libpq writer").daemon().unstarted(this::run);
    private final AtomicInteger rows = new AtomicInteger();
    private Instant last = Instant.now();
    private Gap longest = new Gap(last, last);
    private volatile boolean closed;

    /**
     * Begins to write into a table of its own.
     *
     * @param ports the servers, all on this machine
     * @param password the superuser's
     */
    LibpqWriter(List<Integer> ports, String password) {
        this.conninfo =
                "host=%s port=%s target_session_attrs=read-write connect_timeout=2 user=postgres dbname=postgres password=%s"
                        .formatted(
                                ports.stream().map(port -> "127.0.0.1").collect(Collectors.joining(",")),
                                ports.stream().map(String::valueOf).collect(Collectors.joining(",")),
                                password);
        thread.start();
    }

    /** Returns when rows are committed again. */
    void awaitProgress() {
        int enough = rows.get() + 10;
        WaitFor.until("rows to be committed", PATIENCE, () -> rows.get() >= enough);
    }

    /** What the measured work made the client wait; returns when rows are committed again after it. */
    Gap during(Runnable work) {
        awaitProgress();
        forget();
        work.run();
        awaitProgress();
        return longest();
    }

    private synchronized Gap longest() {
        return longest;
    }

    private synchronized void forget() {
        longest = new Gap(last, last);
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        boolean hasTable = false;
        while (!closed) {
            Pointer connection = Libpq.CALLS.PQconnectdb(conninfo);
            if (Libpq.CALLS.PQstatus(connection) == CONNECTED) {
                hasTable = hasTable
                        || done(connection, "CREATE TABLE IF NOT EXISTS outage (at timestamptz DEFAULT now())");
                write(connection);
            }
            Libpq.CALLS.PQfinish(connection);
            LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
        }
    }

    private void write(Pointer connection) {
        while (!closed && done(connection, "INSERT INTO outage DEFAULT VALUES")) {
            committed();
            LockSupport.parkNanos(BETWEEN_ROWS.toNanos());
        }
    }

    private synchronized void committed() {
        Instant now = Instant.now();
        var gap = new Gap(last, now);
        if (gap.length().compareTo(longest.length()) > 0) {
            longest = gap;
        }
        last = now;
        rows.incrementAndGet();
    }

    private static boolean done(Pointer connection, String command) {
        Pointer result = Libpq.CALLS.PQexec(connection, command);
        int status = Libpq.CALLS.PQresultStatus(result);
        Libpq.CALLS.PQclear(result);
        return status == COMMAND_DONE;
    }
}
