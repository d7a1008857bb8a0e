package io.regent.postgres.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.postgresql.util.PSQLException;

/**
 * What the agent's sessions use in place of what a file of the server, a role or a database prescribes for everybody. A session that is
 * ended, sees other functions, may not write or is somebody else would keep the agent from its work.
 */
public final class OwnDefaults {

    private static final int KNOWS_JIT = 11;
    private static final int KNOWS_IDLE_SESSIONS = 14;
    private static final int KNOWS_TRANSACTIONS = 17;

    /** Classes of states that say that nobody is let in, or not this role: connection, authorisation, database, resources, operator. */
    private static final Set<String> REFUSED = Set.of("08", "28", "3D", "53", "57");

    private static final String WRITABLE = " -c default_transaction_read_only=off";

    private OwnDefaults() {}

    /**
     * The options of a new session, which every version knows. Serialisable transactions are refused by a standby; a backslash in a text stands
     * for itself; and a role that everybody takes on at login is not a superuser.
     *
     * @param statementLimit how long a statement may take; empty for no limit
     */
    static String atLogin(Optional<Duration> statementLimit) {
        return forReading(statementLimit) + WRITABLE;
    }

    /** The same for a session that writes nothing. It keeps the {@code default_transaction_read_only} that clients get. */
    static String forReading(Optional<Duration> statementLimit) {
        return "-c search_path=pg_catalog " + undisturbed(statementLimit);
    }

    /**
     * {@code PGOPTIONS} for PostgreSQL's programs, which choose their {@code search_path} themselves.
     *
     * @param majorVersion of the oldest server that the program connects to
     */
    public static String forPrograms(int majorVersion) {
        return undisturbed(Optional.empty())
                + WRITABLE
                + (majorVersion >= KNOWS_IDLE_SESSIONS ? " -c idle_session_timeout=0" : "")
                + (majorVersion >= KNOWS_TRANSACTIONS ? " -c transaction_timeout=0" : "");
    }

    private static String undisturbed(Optional<Duration> statementLimit) {
        return ("-c synchronous_commit=local -c statement_timeout=%d -c lock_timeout=0"
                        + " -c idle_in_transaction_session_timeout=0"
                        + " -c default_transaction_isolation=read\\ committed -c standard_conforming_strings=on -c role=none")
                .formatted(statementLimit.map(Duration::toMillis).orElse(0L));
    }

    /**
     * The options of a superuser's session where what everybody's login runs is broken: a library that is not there, or a trigger that fails.
     *
     * @param majorVersion of the server
     */
    public static String withoutLoginCode(String options, int majorVersion) {
        return withoutEventTriggers(
                options + " -c session_preload_libraries= -c local_preload_libraries=", majorVersion);
    }

    /** Earlier versions have no login triggers. */
    public static String withoutEventTriggers(String options, int majorVersion) {
        return options + (majorVersion >= KNOWS_TRANSACTIONS ? " -c event_triggers=off" : "");
    }

    /** Whether the server has let somebody in and then failed in what it does for everybody's login. */
    static boolean failedInLoginCode(SQLException refusal) {
        return refusal instanceof PSQLException answer
                && answer.getServerErrorMessage() != null
                && !REFUSED.contains(String.valueOf(refusal.getSQLState()).substring(0, 2));
    }

    /** What only some versions know is set once the server has told its own. */
    static void afterLogin(SqlSession sqlSession) throws SQLException {
        int version = sqlSession.majorVersion();
        var settings = new StringJoiner("; ");
        if (version >= KNOWS_JIT) {
            settings.add("SET jit = off");
        }
        if (version >= KNOWS_IDLE_SESSIONS) {
            settings.add("SET idle_session_timeout = 0");
        }
        if (version >= KNOWS_TRANSACTIONS) {
            settings.add("SET transaction_timeout = 0");
        }
        if (settings.length() > 0) {
            try (var statement = sqlSession.createStatement()) {
                statement.execute(settings.toString());
            }
        }
    }
}
