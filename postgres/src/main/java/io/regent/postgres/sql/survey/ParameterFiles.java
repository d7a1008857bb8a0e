package io.regent.postgres.sql.survey;

import io.regent.postgres.Credentials;
import io.regent.postgres.Upstream;
import io.regent.postgres.sql.Sessions;
import io.regent.postgres.sql.SqlSession;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Which configuration file sets each parameter of a server.
 *
 * @param paths by the parameter's name in lower case; of several files the one that takes precedence
 */
public record ParameterFiles(Map<String, String> paths) {

    public static final ParameterFiles UNKNOWN = new ParameterFiles(Map.of());

    /** {@code pg_settings} hides the file of a parameter that this session overrides. */
    private static final String QUERY =
            "SELECT lower(name), sourcefile FROM pg_file_settings WHERE name IS NOT NULL AND sourcefile IS NOT NULL ORDER BY seqno";

    public ParameterFiles {
        paths = Map.copyOf(paths);
    }

    /** {@link #UNKNOWN} if the query fails: the files only refine advice. */
    public static ParameterFiles read(Upstream server, String database, Credentials superuser, Duration limit) {
        try (SqlSession session = Sessions.remote(server, database, superuser, Optional.of(limit));
                Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(QUERY)) {
            var paths = new HashMap<String, String>();
            while (row.next()) {
                paths.put(row.getString(1), row.getString(2));
            }
            return new ParameterFiles(paths);
        } catch (SQLException _) {
            return UNKNOWN;
        }
    }

    /** The path of {@code postgresql.auto.conf}, if the parameter was set with {@code ALTER SYSTEM}. */
    public Optional<String> autoConf(String parameter) {
        return Optional.ofNullable(paths.get(parameter)).filter(path -> path.endsWith("/postgresql.auto.conf"));
    }

    /** Whether the parameter comes from {@code postgresql.conf}, which the agent generates. */
    public boolean isSetByAgent(String parameter) {
        return paths.getOrDefault(parameter, "").endsWith("/postgresql.conf");
    }
}
