package io.regent.postgres.sql;

import io.regent.postgres.PostgresSettings;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates the sessions that block WAL replay, on a separate thread. A promotion and a major upgrade need all received WAL replayed. For each recovery
 * conflict PostgreSQL waits for {@code max_standby_streaming_delay}, which may be unlimited. It does not reload the configuration during that wait, so
 * terminating the sessions is the only way.
 */
public final class ReplayBlockers implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReplayBlockers.class);

    /** The interval between checks. It is longer than a normal promotion, which therefore needs no extra session. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** From this version on a promotion ends a paused replay by itself, and the startup process shows every conflict as a wait event. */
    private static final int PROMOTION_RESUMES_MIN_VERSION = 13;

    private static final String IN_CONFLICT = """
        SELECT 1 FROM pg_stat_activity
         WHERE backend_type = 'startup' AND (wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%' OR wait_event = 'BufferCleanup')
        """;

    /**
     * Terminates all sessions with an open transaction, because PostgreSQL does not show whose snapshot or buffer pin causes the conflict. Every open
     * transaction holds a lock on its virtual transaction ID.
     */
    private static final String TERMINATE = """
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
         WHERE pg_is_in_recovery() AND datid IS NOT NULL AND application_name <> current_setting('application_name')
           AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'virtualxid')
        """;

    /**
     * With {@code wal_level = replica} and a logical slot, the promotion of PostgreSQL 19 waits until every process has handled a signal. A session that is
     * blocked in sending to its client does not handle it. Replaying DROP DATABASE waits in the same way from version 15 on.
     */
    private static final String TERMINATE_SENDING = """
            SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND wait_event = 'ClientWrite'
              AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event = 'ProcSignalBarrier')
            """;

    private static final String RESUME =
            "SELECT pg_wal_replay_resume() WHERE CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END";

    /** The operation that waits for WAL replay. */
    public enum Purpose {
        PROMOTION,
        UPGRADE
    }

    private final Purpose purpose;
    private final PostgresSettings settings;
    private final BooleanSupplier titleShowsConflict;
    private final CountDownLatch closed = new CountDownLatch(1);

    private ReplayBlockers(Purpose purpose, PostgresSettings settings, BooleanSupplier titleShowsConflict) {
        this.purpose = purpose;
        this.settings = settings;
        this.titleShowsConflict = titleShowsConflict;
    }

    /**
     * Starts terminating the blocking sessions, until the result is closed.
     *
     * @param titleShowsConflict whether the title of the startup process shows a recovery conflict. Before version 13 there is no other way to detect one
     */
    public static ReplayBlockers startTerminating(
            Purpose purpose, PostgresSettings settings, BooleanSupplier titleShowsConflict) {
        var blockers = new ReplayBlockers(purpose, settings, titleShowsConflict);
        Thread.ofVirtual().name("replay blockers").start(blockers::watch);
        return blockers;
    }

    /** Lets a running check finish. An interrupt would close its connection, and the sessions that it has just terminated would not be logged. */
    @Override
    public void close() {
        closed.countDown();
    }

    private void watch() {
        try {
            while (!closed.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                terminateAndLog();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void terminateAndLog() {
        int terminated = terminate(settings, titleShowsConflict, purpose == Purpose.PROMOTION);
        if (terminated > 0) {
            LOG.warn(
                    "A recovery conflict blocks the {}: terminated {} session(s) with an open transaction",
                    purpose.name().toLowerCase(Locale.ROOT),
                    terminated);
        }
    }

    /** Terminates the sessions if there is a recovery conflict now, and returns their number. A paused replay stays paused. */
    public static int terminateOnce(PostgresSettings settings, BooleanSupplier titleShowsConflict) {
        return terminate(settings, titleShowsConflict, false);
    }

    private static int terminate(PostgresSettings settings, BooleanSupplier titleShowsConflict, boolean promotes) {
        try (var sqlSession = Sessions.localOrMonitoring(settings, QUERY_TIMEOUT);
                var statement = sqlSession.createStatement()) {
            boolean older = sqlSession.majorVersion() < PROMOTION_RESUMES_MIN_VERSION;
            if (older && promotes) {
                statement.execute(sqlSession.forServerVersion(RESUME));
            }
            boolean conflict = older ? titleShowsConflict.getAsBoolean() : isInConflict(statement);
            if (conflict) {
                return terminateSessions(statement, TERMINATE);
            }
            return promotes && !older ? terminateSessions(statement, TERMINATE_SENDING) : 0;
        } catch (SQLException e) {
            LOG.debug("Cannot query what blocks replay", e);
            return 0;
        }
    }

    private static boolean isInConflict(Statement statement) throws SQLException {
        try (var row = statement.executeQuery(IN_CONFLICT)) {
            return row.next();
        }
    }

    private static int terminateSessions(Statement statement, String query) throws SQLException {
        try (var row = statement.executeQuery(query)) {
            return row.next() ? row.getInt(1) : 0;
        }
    }
}
