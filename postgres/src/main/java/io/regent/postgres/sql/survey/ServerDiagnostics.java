package io.regent.postgres.sql.survey;

import io.regent.postgres.CommitSettings;
import io.regent.postgres.Credentials;
import io.regent.postgres.Upstream;
import io.regent.postgres.sql.CommitSettingsQuery;
import io.regent.postgres.sql.SessionFailure;
import io.regent.postgres.sql.Sessions;
import io.regent.postgres.sql.SlotRows;
import io.regent.postgres.sql.SqlSession;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's configuration, read for diagnostic checks. Reading it changes nothing.
 *
 * @param settings the effective values of the parameters that the checks need, by name; sizes are in bytes
 * @param accessRules empty before PostgreSQL 10, which cannot show them
 * @param brokenRules the error for each invalid line of {@code pg_hba.conf}, by line number
 */
public record ServerDiagnostics(
        Map<String, String> settings,
        List<AccessRule> accessRules,
        Map<Integer, String> brokenRules,
        List<SlotUse> slots,
        ClockOffset clock,
        CommitSettings commitSettings) {

    private static final int HBA_VIEW_MIN_VERSION = 10;

    private static final String SETTINGS = """
        SELECT name, CASE WHEN unit ~ '^[0-9]*(B|kB|MB)$' AND setting <> '-1'
                          THEN pg_size_bytes(current_setting(name))::text ELSE setting END
          FROM pg_settings
         WHERE name IN ('server_version_num', 'data_checksums', 'wal_log_hints', 'fsync', 'full_page_writes',
                        'max_wal_size', 'max_slot_wal_keep_size', 'logging_collector', 'log_destination')\
        """;

    private static final String ACCESS_RULES =
            "SELECT line_number, type, database, user_name, address, netmask, auth_method, error FROM"
                    + " pg_hba_file_rules";

    private static final String SLOTS = """
        SELECT slot_name, active, %s,
               greatest(0, coalesce(pg_wal_lsn_diff(
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
                   restart_lsn), 0))::bigint
          FROM pg_replication_slots s ORDER BY slot_name\
        """.formatted(SlotRows.INVALIDATION);

    public ServerDiagnostics {
        settings = Map.copyOf(settings);
        accessRules = List.copyOf(accessRules);
        brokenRules = Map.copyOf(brokenRules);
        slots = List.copyOf(slots);
    }

    /**
     * Queries a server.
     *
     * @param superuser must be a superuser, because other roles may not read {@code pg_hba_file_rules}
     * @param limit the timeout for each query
     */
    public static DiagnosticsResult query(Upstream server, String database, Credentials superuser, Duration limit) {
        try (SqlSession sqlSession = Sessions.remote(server, database, superuser, Optional.of(limit));
                Statement statement = sqlSession.createStatement()) {
            ClockOffset clock = clock(statement);
            var rules = new ArrayList<AccessRule>();
            var errorsByLine = new LinkedHashMap<Integer, String>();
            if (sqlSession.majorVersion() >= HBA_VIEW_MIN_VERSION) {
                readAccessRules(statement, rules, errorsByLine);
            }
            return new DiagnosticsResult.Collected(new ServerDiagnostics(
                    settings(statement),
                    rules,
                    errorsByLine,
                    slots(sqlSession),
                    clock,
                    CommitSettingsQuery.run(sqlSession)));
        } catch (SQLException e) {
            return new DiagnosticsResult.NotCollected(
                    SessionFailure.of(e).message(), SessionFailure.isLoginRejected(e));
        }
    }

    private static ClockOffset clock(Statement statement) throws SQLException {
        Instant before = Instant.now();
        try (ResultSet row = statement.executeQuery("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint")) {
            row.next();
            return ClockOffset.between(before, Instant.ofEpochMilli(row.getLong(1)), Instant.now());
        }
    }

    private static Map<String, String> settings(Statement statement) throws SQLException {
        var settings = new LinkedHashMap<String, String>();
        try (ResultSet row = statement.executeQuery(SETTINGS)) {
            while (row.next()) {
                settings.put(row.getString(1), row.getString(2));
            }
        }
        return settings;
    }

    private static void readAccessRules(Statement statement, List<AccessRule> rules, Map<Integer, String> errorsByLine)
            throws SQLException {
        try (ResultSet row = statement.executeQuery(ACCESS_RULES)) {
            while (row.next()) {
                String error = row.getString("error");
                if (error == null) {
                    rules.add(accessRule(row));
                } else {
                    errorsByLine.put(row.getInt("line_number"), error);
                }
            }
        }
    }

    private static AccessRule accessRule(ResultSet row) throws SQLException {
        Optional<String> netmask = Optional.ofNullable(row.getString("netmask"));
        return new AccessRule(
                row.getInt("line_number"),
                row.getString("type"),
                texts(row.getArray("database")),
                texts(row.getArray("user_name")),
                Optional.ofNullable(row.getString("address")).map(address -> AddressRange.of(address, netmask)),
                row.getString("auth_method"));
    }

    private static List<String> texts(Array array) throws SQLException {
        return List.of((String[]) array.getArray());
    }

    private static List<SlotUse> slots(SqlSession session) throws SQLException {
        var slots = new ArrayList<SlotUse>();
        try (var query = session.prepareStatement(SLOTS);
                ResultSet row = query.executeQuery()) {
            while (row.next()) {
                slots.add(new SlotUse(
                        row.getString(1), row.getBoolean(2), row.getLong(4), Optional.ofNullable(row.getString(3))));
            }
        }
        return slots;
    }

    /**
     * How far a server's clock is ahead of the local one. It is known only as a lower and an upper bound, because the query takes time.
     *
     * @param lowerBound the lower bound; negative for a clock that may be behind
     */
    public record ClockOffset(Duration lowerBound, Duration upperBound) {

        /** The offset of a remote timestamp that was taken between two readings of the local clock. */
        public static ClockOffset between(Instant before, Instant remoteTime, Instant after) {
            return new ClockOffset(Duration.between(after, remoteTime), Duration.between(before, remoteTime));
        }

        /** The minimum by which this clock is ahead of the other; zero if it may be equal or behind. */
        public Duration aheadOf(ClockOffset other) {
            Duration ahead = lowerBound.minus(other.upperBound);
            return ahead.isNegative() ? Duration.ZERO : ahead;
        }
    }
}
