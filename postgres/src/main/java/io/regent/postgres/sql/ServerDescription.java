package io.regent.postgres.sql;

import io.regent.postgres.files.Conninfo;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a running server says of its configuration, whoever runs it.
 *
 * @param majorVersion for example 15
 * @param parameters what somebody has set in a file, on the command line or in the environment, with units
 * @param dataDirectory absent when the role may not know it, as for the next two
 */
public record ServerDescription(
        int majorVersion,
        Map<String, String> parameters,
        Optional<Path> dataDirectory,
        Optional<Path> hbaFile,
        Optional<Path> identFile) {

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
               (SELECT setting FROM pg_settings WHERE name = 'ident_file')
        """;

    /** A server that does not archive says that of its {@code archive_command}, and not the command. */
    private static final String SET_BY_SOMEBODY = """
        SELECT name, current_setting(name) FROM pg_settings
         WHERE context <> 'internal' AND source IN ('configuration file', 'command line', 'environment variable')
               AND setting <> '(disabled)'
         ORDER BY name
        """;

    public ServerDescription {
        parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
    }

    /** Asks the server that a connection string leads to. */
    public static ServerDescription of(Conninfo where) throws Refused {
        try (var sqlSession = Sessions.at(where, LIMIT);
                var statement = sqlSession.createStatement()) {
            Map<String, String> parameters = new LinkedHashMap<>();
            try (var rows = statement.executeQuery(SET_BY_SOMEBODY)) {
                while (rows.next()) {
                    parameters.put(rows.getString(1), rows.getString(2));
                }
            }
            try (var row = statement.executeQuery(PLACES)) {
                row.next();
                return new ServerDescription(
                        row.getInt(1) / MAJOR,
                        parameters,
                        path(row.getString(2)),
                        path(row.getString(3)),
                        path(row.getString(4)));
            }
        } catch (SQLException e) {
            throw new Refused(e);
        }
    }

    private static Optional<Path> path(@Nullable String text) {
        return Optional.ofNullable(text).map(Path::of);
    }
}
