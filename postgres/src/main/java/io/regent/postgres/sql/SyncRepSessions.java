package io.regent.postgres.sql;

import io.regent.postgres.CommitQueue;
import io.regent.postgres.CommitQueue.Commit;
import io.regent.postgres.PostgresSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the commits that wait for synchronous standbys from {@code pg_stat_activity}. It keeps its session open, because waiting clients can use up all
 * connections.
 */
public final class SyncRepSessions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SyncRepSessions.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Lists the commits that wait for a synchronous standby. Background processes are left out: they have no client
     * port, and no client to notify. So are the agent's test commits. A commit is identified by both the transaction ID and the statement's start time,
     * because neither is enough: a procedure can commit several times in one statement, and {@code COMMIT PREPARED} has
     * no transaction ID of its own.
     */
    private static final String WAITING = """
        SELECT pid, concat(backend_xid, ' ', extract(epoch FROM query_start)) AS commit
          FROM pg_stat_activity
         WHERE wait_event = 'SyncRep' AND client_port IS NOT NULL
           AND (usename, application_name) IS DISTINCT FROM (session_user, current_setting('application_name'))
        """;

    /**
     * Terminates the sessions that still wait with one of the given commits. {@code pg_terminate_backend} is in the
     * select list, so that it is called only for rows that match the join.
     */
    private static final String TERMINATE = """
        SELECT pg_terminate_backend(pid)
          FROM (%s) waiting JOIN unnest(?::int[], ?::text[]) overdue (pid, commit) USING (pid, commit)
        """.formatted(WAITING);

    private final Supplier<PostgresSettings> settings;
    private Optional<SqlSession> session = Optional.empty();
    private Optional<String> sessionUser = Optional.empty();

    /** The session is opened at the first query. */
    public SyncRepSessions(Supplier<PostgresSettings> settings) {
        this.settings = settings;
    }

    /** See {@link CommitQueue#waiting}. */
    public Optional<Set<Commit>> waiting() {
        try (var statement = session().prepareStatement(WAITING);
                var row = statement.executeQuery()) {
            var commits = new HashSet<Commit>();
            while (row.next()) {
                commits.add(new Commit(row.getInt(1), row.getString(2)));
            }
            return Optional.of(commits);
        } catch (SQLException e) {
            LOG.debug("Cannot query the sessions that wait for synchronous replication", e);
            close();
            return Optional.empty();
        }
    }

    /** See {@link CommitQueue#terminate}. */
    public void terminate(Set<Commit> commits) {
        try {
            end(session(), List.copyOf(commits));
        } catch (SQLException e) {
            LOG.warn(
                    "Cannot terminate the sessions that wait for synchronous replication: {}. Their commits keep waiting; Regent retries",
                    e.getMessage());
            close();
        }
    }

    private static void end(SqlSession open, List<Commit> commits) throws SQLException {
        Object[] processes = commits.stream().map(Commit::process).toArray();
        Object[] transactions = commits.stream().map(Commit::transaction).toArray();
        try (var statement = open.prepareStatement(TERMINATE)) {
            statement.setArray(1, open.connection().createArrayOf("int4", processes));
            statement.setArray(2, open.connection().createArrayOf("text", transactions));
            statement.execute();
        }
    }

    /** The rules that reject all clients. Unless the own session is open, it uses that of the HA cycle: a login would lengthen the outage of a promotion. */
    public List<String> rejectingRules() throws SQLException, IOException {
        PostgresSettings current = settings.get();
        Optional<SqlSession> kept =
                session.isPresent() ? Optional.empty() : MonitoringSession.borrow(current, QUERY_TIMEOUT);
        if (kept.isPresent()) {
            try (SqlSession borrowed = kept.get()) {
                return new ClientSessions(borrowed, current.authentication()).rejectingRules();
            } catch (SQLException e) {
                LOG.debug("Cannot list the roles in the session of the HA cycle, which has a shorter timeout", e);
            }
        }
        return clients().rejectingRules();
    }

    /** The queries of a lockout, in the same session. */
    public ClientSessions clients() throws SQLException {
        return new ClientSessions(session(), settings.get().authentication());
    }

    @Override
    public void close() {
        session.ifPresent(SqlSession::close);
        session = Optional.empty();
    }

    /** A lockout spares the session's own role, so the session follows a change of the agents' superuser. */
    private SqlSession session() throws SQLException {
        PostgresSettings current = settings.get();
        Optional<String> user = current.authentication().superuser().username();
        if (session.isEmpty() || !user.equals(sessionUser)) {
            SqlSession opened = Sessions.local(current, Optional.of(QUERY_TIMEOUT));
            close();
            session = Optional.of(opened);
            sessionUser = user;
        }
        return session.orElseThrow();
    }
}
