package io.regent.it.harness;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that inserts numbered rows, one commit each, into whichever node accepts writes, and remembers what was
 * acknowledged and how long it ever had to wait between two acknowledgements.
 */
public final class Writer implements AutoCloseable {

    /** Opens a connection. */
    public interface Connector {
        Connection open() throws SQLException;
    }

    private final Duration betweenRows;
    private final Duration betweenAttempts;
    private final Connector primary;
    private final Thread thread = new Thread(this::run, "writer");
    private final Set<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final Set<String> failures = new ConcurrentSkipListSet<>();
    private volatile boolean stopped;
    private volatile long lastAcknowledgement = System.nanoTime();
    private volatile long longestWait;

    private Writer(Connector primary, Duration betweenRows, Duration betweenAttempts) {
        this.betweenRows = betweenRows;
        this.betweenAttempts = betweenAttempts;
        this.primary = primary;
    }

    /** Returns when the first row is acknowledged. */
    public static Writer start(List<Node> nodes) {
        List<Node> known = List.copyOf(nodes);
        return start(() -> Sql.connectToPrimary(known));
    }

    public static Writer start(Connector primary) {
        return start(primary, Duration.ofMillis(Pace.of(10, 50)), Duration.ofMillis(Pace.of(50, 500)));
    }

    public static Writer start(Connector primary, Duration betweenRows, Duration betweenAttempts) {
        var writer = new Writer(primary, betweenRows, betweenAttempts);
        writer.thread.setDaemon(true);
        writer.thread.start();
        writer.awaitProgress();
        writer.forgetWaits();
        writer.failures.clear();
        return writer;
    }

    /** Rows acknowledged so far. */
    public int count() {
        return acknowledged.size();
    }

    /** The numbers of these rows. */
    public Set<Long> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** The errors of transactions and connections since {@code start} has returned. */
    public Set<String> failures() {
        return new TreeSet<>(failures);
    }

    /** The longest time between two acknowledgements since the last call of {@link #forgetWaits}. */
    public Duration longestOutage() {
        return Duration.ofNanos(Math.max(longestWait, System.nanoTime() - lastAcknowledgement));
    }

    public void forgetWaits() {
        longestWait = 0;
    }

    /** Returns when rows are being acknowledged again. */
    public void awaitProgress() {
        awaitCount(count() + 10);
    }

    public void awaitCount(int rows) {
        WaitFor.until("the writer to have written %d rows".formatted(rows), WaitFor.PATIENCE, () -> count() >= rows);
    }

    /** Acknowledged rows that the node does not hold. */
    public Set<Long> missingOn(Node node) throws SQLException {
        return missingOn(() -> Sql.connect(node));
    }

    public Set<Long> missingOn(Connector server) throws SQLException {
        var expected = new TreeSet<>(acknowledged);
        try (var connection = server.open()) {
            Sql.query(connection, "SELECT n FROM written").forEach(row -> expected.remove(Long.valueOf(row)));
        }
        return expected;
    }

    @Override
    public void close() {
        stopped = true;
        LockSupport.unpark(thread);
        WaitFor.until("the writer to stop", WaitFor.PATIENCE, () -> !thread.isAlive());
    }

    private void run() {
        long next = 0;
        while (!stopped) {
            try (var connection = primary.open();
                    var insert = prepared(connection)) {
                next = next == 0 ? firstVacant(connection) : next;
                while (!stopped) {
                    insert.setLong(1, next++);
                    insert.executeUpdate();
                    acknowledge(next - 1);
                    LockSupport.parkNanos(betweenRows.toNanos());
                }
            } catch (SQLException outage) {
                failures.add(outage.toString());
                // a row in doubt is not written again: it may be there, and nobody was promised anything
                LockSupport.parkNanos(betweenAttempts.toNanos());
            }
        }
    }

    private void acknowledge(long row) {
        long now = System.nanoTime();
        longestWait = Math.max(longestWait, now - lastAcknowledgement);
        lastAcknowledgement = now;
        acknowledged.add(row);
    }

    /** An earlier writer has left its rows. */
    private static long firstVacant(Connection connection) throws SQLException {
        return Long.parseLong(Sql.query(connection, "SELECT coalesce(max(n), 0) + 1 FROM written")
                .getFirst());
    }

    private static PreparedStatement prepared(Connection connection) throws SQLException {
        Sql.execute(
                connection, "CREATE TABLE IF NOT EXISTS written (n bigint PRIMARY KEY, at timestamptz DEFAULT now())");
        return connection.prepareStatement("INSERT INTO written (n) VALUES (?)");
    }
}
