package io.regent.postgres.sql;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.ServerFacts;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one session for the monitoring query. Used by one thread at a time; {@link #close} may come from another. */
public final class Monitor {

    private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);

    /** What the functions of recovery say when the server was promoted between two of them. */
    private static final String ROLE_CHANGED = "55000";

    private final Function<PostgresSettings, Duration> statementLimit;
    private volatile Optional<KeptSession> session = Optional.empty();
    private volatile Optional<PostgresSettings> usedFor = Optional.empty();

    /** @param statementLimit how long the server may take to answer */
    public Monitor(Function<PostgresSettings, Duration> statementLimit) {
        this.statementLimit = statementLimit;
    }

    /** How the server answered. */
    public sealed interface Answer {

        /** It answered. */
        record Known(ServerFacts facts) implements Answer {}

        /** It says that it accepts no sessions yet. */
        record NotAccepting() implements Answer {}

        /** It gave the agent no session, or no answer in time. */
        record Failed(SessionFailure failure) implements Answer {}
    }

    /** Asks once, and a second time if the role changed within the query or the session had ended since the last one. */
    public Answer ask(PostgresSettings settings, Map<String, String> wanted) {
        boolean hadSession = session.isPresent();
        try {
            return new Answer.Known(query(settings, wanted));
        } catch (SQLException e) {
            if (!KeptSession.CANCELED.equals(e.getSQLState())) {
                close();
            }
            if (Sessions.isNotAccepting(e)) {
                return new Answer.NotAccepting();
            }
            if (hadSession && Sessions.hasEnded(e)) {
                return ask(settings, wanted);
            }
            LOG.debug("the monitoring query failed", e);
            return new Answer.Failed(SessionFailure.of(e));
        }
    }

    /** Ends the session; the next question opens another one. */
    public void close() {
        Optional<KeptSession> old = session;
        session = Optional.empty();
        old.ifPresent(KeptSession::close);
    }

    /** Lets others borrow the present session. */
    public void offerSession() {
        session.ifPresent(KeptSession::offer);
    }

    /** Asks in the session that another monitor has offered; empty if there is none, or it gives no answer. */
    public Optional<ServerFacts> askInOfferedSession(PostgresSettings settings) {
        Optional<SqlSession> borrowed = KeptSession.borrow(settings, statementLimit.apply(settings));
        if (borrowed.isEmpty()) {
            return Optional.empty();
        }
        try (SqlSession open = borrowed.get()) {
            return Optional.of(query(open, Map.of()));
        } catch (SQLException e) {
            LOG.debug("the monitoring query failed", e);
            return Optional.empty();
        }
    }

    private ServerFacts query(PostgresSettings settings, Map<String, String> wanted) throws SQLException {
        try (SqlSession open = session(settings).use(statementLimit.apply(settings))) {
            return query(open, wanted);
        }
    }

    private static ServerFacts query(SqlSession open, Map<String, String> wanted) throws SQLException {
        try {
            return MonitoringQuery.ask(open, wanted);
        } catch (SQLException e) {
            if (ROLE_CHANGED.equals(e.getSQLState())) {
                return MonitoringQuery.ask(open, wanted);
            }
            throw e;
        }
    }

    /** Changed settings get a new session. If that login is refused, the old session serves until the settings change again. */
    private KeptSession session(PostgresSettings settings) throws SQLException {
        Optional<KeptSession> old = session.filter(KeptSession::isOpen);
        if (old.isPresent() && usedFor.equals(Optional.of(settings))) {
            return old.get();
        }
        usedFor = Optional.of(settings);
        try {
            var opened =
                    new KeptSession(Sessions.monitoring(settings, statementLimit.apply(settings)), settings.dataDir());
            close();
            session = Optional.of(opened);
            return opened;
        } catch (SQLException e) {
            return old.filter(_ -> SessionFailure.of(e).login().isPresent()).orElseThrow(() -> e);
        }
    }
}
