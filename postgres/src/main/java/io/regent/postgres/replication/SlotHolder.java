package io.regent.postgres.replication;

import io.regent.postgres.Decoder;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.sql.Sessions;
import io.regent.postgres.sql.SqlSession;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps consumers from reading a logical slot, by being its consumer: PostgreSQL admits only one. The holder asks for changes from the highest LSN on, so
 * it receives none, and it confirms none. The slot therefore stays as it is.
 *
 * <p>On a standby, the holder connects and waits for the promotion, so that it is ahead of every consumer that has yet to log in.
 */
final class SlotHolder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SlotHolder.class);
    private static final Duration RECOVERY_POLL_INTERVAL = Duration.ofMillis(2);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    /** After this many failures in a row the holder warns. A few are normal while the server restarts, or a consumer exits. */
    private static final int TOLERATED_FAILURES = 20;

    private static final byte KEEPALIVE = 'k';
    private static final byte STATUS_UPDATE = 'r';
    private static final int STATUS_UPDATE_BYTES = 34;

    private final Supplier<PostgresSettings> settings;
    private final String slot;
    private final Decoder decoder;
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final Runnable onAcquired;
    private final Thread thread;
    private volatile boolean occupies;
    private int failures;

    /** Starts holding the slot, on a thread of its own. */
    SlotHolder(Supplier<PostgresSettings> settings, String slot, Decoder decoder, Runnable onAcquired) {
        this.onAcquired = onAcquired;
        this.settings = settings;
        this.slot = slot;
        this.decoder = decoder;
        this.thread = Thread.ofVirtual().name("hold " + slot).start(this::run);
    }

    /** Waits until the first login has succeeded or failed. */
    void awaitLogin(Duration limit) throws InterruptedException {
        boolean _ = firstAttempt.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean occupies() {
        return occupies;
    }

    /** Releases the slot. Interrupting a virtual thread closes the socket that it reads from. */
    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                try (var session = Sessions.localLogicalReplication(settings.get(), decoder.database())) {
                    firstAttempt.countDown();
                    awaitPromotion(session);
                    CopyDual stream = acquire(session);
                    occupies = true;
                    onAcquired.run();
                    answerKeepalives(stream);
                } catch (SQLException e) {
                    firstAttempt.countDown();
                    if (!Sessions.isDown(e) && ++failures == TOLERATED_FAILURES) {
                        LOG.warn(
                                "Cannot keep consumers from the logical slot {}: {}. Regent retries",
                                slot,
                                e.getMessage());
                    }
                }
                occupies = false;
                Thread.sleep(RETRY_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitPromotion(SqlSession session) throws SQLException, InterruptedException {
        try (var statement = session.createStatement()) {
            while (statement.executeQuery("SELECT 1 WHERE pg_is_in_recovery()").next()) {
                Thread.sleep(RECOVERY_POLL_INTERVAL);
            }
            // Without this command, a WAL sender that has started on a standby exits as soon as it streams.
            statement.execute("IDENTIFY_SYSTEM");
        }
    }

    /** Starts streaming. If a consumer has the slot, it is disconnected for the next attempt. */
    private CopyDual acquire(SqlSession session) throws SQLException {
        PGConnection connection = session.connection().unwrap(PGConnection.class);
        try {
            CopyDual stream = connection
                    .getCopyAPI()
                    .copyDual("START_REPLICATION SLOT %s LOGICAL FFFFFFFF/FFFFFFFF%s"
                            .formatted(
                                    connection.escapeIdentifier(slot),
                                    decoder.plugin().equals(SlotHolds.PGOUTPUT)
                                            ? " (\"proto_version\" '1', \"publication_names\" 'regent')"
                                            : ""));
            failures = 0;
            return stream;
        } catch (SQLException e) {
            try (var disconnect = session.prepareStatement(
                    "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = ? AND active")) {
                disconnect.setString(1, slot);
                disconnect.execute();
            } catch (SQLException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    /**
     * Reports all that the server has read as written, and nothing as flushed. Only the flush LSN moves a slot. Without one, a shutdown waits for the
     * write LSN.
     */
    private static void answerKeepalives(CopyDual stream) throws SQLException {
        for (byte[] message = stream.readFromCopy(); message != null; message = stream.readFromCopy()) {
            if (message[0] == KEEPALIVE) {
                byte[] reply = ByteBuffer.allocate(STATUS_UPDATE_BYTES)
                        .put(STATUS_UPDATE)
                        .put(message, 1, Long.BYTES)
                        .array();
                stream.writeToCopy(reply, 0, reply.length);
                stream.flushCopy();
            }
        }
    }
}
