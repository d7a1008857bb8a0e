package io.regent.postgres.sql;

import io.regent.postgres.files.Conninfo;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What a running server says of its configuration, whoever runs it.
 *
 * @param majorVersion for example 15
 * @param parameters what somebody has set in a file, on the command line or in the environment, with units, by name in lower case
 * @param dataDirectory absent when the role may not know it, as for the next three
 */
public record ServerDescription(
        int majorVersion,
        Map<String, String> parameters,
        Optional<Path> dataDirectory,
        Optional<Path> hbaFile,
        Optional<Path> identFile,
        Optional<Path> configFile,
        List<Slot> slots) {

    /** A replication slot that outlives its session. Database and plugin are empty for a physical one. */
    public record Slot(String name, String database, String plugin) {
        public boolean isLogical() {
            return !plugin.isEmpty();
        }
    }

    /** A way to query the server. A null is an empty text. */
    @FunctionalInterface
    public interface Rows<E extends Exception> {
        List<List<String>> of(String query) throws E;
    }

    /** The server cannot be asked. The message says why, and holds no password. */
    public static final class Refused extends Exception {

        private static final long serialVersionUID = 1L;

        private final boolean wantsPassword;

        Refused(SQLException cause) {
            super(
                    SessionFailure.of(cause)
                                    .login()
                                    .map(kind -> kind.words() + ": ")
                                    .orElse("")
                            + cause.getMessage(),
                    cause);
            this.wantsPassword = LOGIN_INCOMPLETE.equals(cause.getSQLState());
        }

        /** Whether the server wants a password, and was given none. */
        public boolean wantsPassword() {
            return wantsPassword;
        }
    }

    /** How the driver calls a login that it cannot complete. */
    private static final String LOGIN_INCOMPLETE = "08004";

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int MAJOR = 10_000;
    private static final String PLACES = """
        SELECT current_setting('server_version_num')::int,
               (SELECT setting FROM pg_settings WHERE name = 'data_directory'),
               (SELECT setting FROM pg_settings WHERE name = 'hba_file'),
               (SELECT setting FROM pg_settings WHERE name = 'ident_file'),
                   (SELECT setting FROM pg_settings WHERE name = 'config_file')
        """;

    /**
     * A later row overrides an earlier one. A valid line of a file goes before the shown value, which is rounded and may depend on the session: the TCP
     * parameters are 0 on a Unix socket. Only the files have custom parameters, those that this session overrides, and a value that waits for a restart.
     */
    private static final String SET_BY_SOMEBODY = """
            SELECT lower(name), setting, CASE WHEN applied THEN 2 ELSE 0 END, seqno FROM pg_file_settings WHERE name IS NOT NULL AND setting IS NOT NULL
            UNION ALL
            SELECT lower(name), CASE WHEN setting = reset_val THEN current_setting(name) ELSE reset_val END,
                   CASE source WHEN 'command line' THEN 3 ELSE 1 END, 0
            FROM pg_settings
            WHERE context <> 'internal'
              AND (source = 'command line' OR source IN ('configuration file', 'environment variable') AND NOT pending_restart)
            ORDER BY 3, 4
            """;

    /** In {@code postmaster.opts}, which has each argument between double quotes. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?s) \"(?:-c\" \"|-c|--)([\\w.-]+)=(.*?)\"(?= \"|\\s*\\z)");

    /** Without the slots that a subscription has only while it copies a table. */
    private static final String SLOTS = """
            SELECT slot_name, database, plugin FROM pg_replication_slots slot
            WHERE to_jsonb(slot)->>'temporary' IS DISTINCT FROM 'true' AND slot_name !~ '^pg_([0-9]+_sync_|conflict_detection$)'
            ORDER BY 1
            """;

    public ServerDescription {
        parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
        slots = List.copyOf(slots);
    }

    /** Asks the server that a connection string leads to. */
    public static ServerDescription of(Conninfo where) throws Refused {
        try (var sqlSession = Sessions.at(where, LIMIT);
                var statement = sqlSession.createStatement()) {
            return read(query -> rows(statement, query));
        } catch (SQLException e) {
            throw new Refused(e);
        }
    }

    /** Asks a server as a superuser. */
    public static <E extends Exception> ServerDescription read(Rows<E> rows) throws E {
        Map<String, String> parameters = new TreeMap<>();
        rows.of(SET_BY_SOMEBODY).forEach(row -> parameters.put(row.get(0), row.get(1)));
        parameters.putAll(commandLine(rows));
        List<String> places = rows.of(PLACES).getFirst();
        return new ServerDescription(
                Integer.parseInt(places.get(0)) / MAJOR,
                parameters,
                path(places.get(1)),
                path(places.get(2)),
                path(places.get(3)),
                path(places.get(4)),
                rows.of(SLOTS).stream()
                        .map(row -> new Slot(row.get(0), row.get(1), row.get(2)))
                        .toList());
    }

    /** {@code pg_settings} lacks the custom parameters of the command line, and those that the session, its role or its database overrides. */
    private static <E extends Exception> Map<String, String> commandLine(Rows<E> rows) throws E {
        Map<String, String> parameters = new TreeMap<>();
        if (rows.of("SHOW is_superuser").getFirst().contains("on")) {
            ASSIGNMENT
                    .matcher(rows.of("SELECT pg_read_file('postmaster.opts')")
                            .getFirst()
                            .getFirst())
                    .results()
                    .forEach(option -> parameters.put(
                            option.group(1).replace('-', '_').toLowerCase(Locale.ROOT), option.group(2)));
        }
        return parameters;
    }

    private static List<List<String>> rows(Statement statement, String query) throws SQLException {
        var rows = new ArrayList<List<String>>();
        try (var result = statement.executeQuery(query)) {
            while (result.next()) {
                var row = new ArrayList<String>();
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(Objects.requireNonNullElse(result.getString(column), ""));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    private static Optional<Path> path(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
    }
}
