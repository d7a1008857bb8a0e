package io.regent.postgres.sql;

import io.regent.postgres.PostgresSettings;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What keeps a running server from loading its configuration files. It goes on with what it loaded before, says why in its own log alone, and
 * does not start with such files.
 */
public final class FileFaults {

    private static final Logger LOG = LoggerFactory.getLogger(FileFaults.class);
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int SHOWS_ACCESS = 10;
    private static final int SHOWS_USER_MAPS = 15;

    /** Some editors begin a file with it. For PostgreSQL it belongs to the first name, and nobody sees it there. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /**
     * A parameter that waits for a restart is one that could not be applied, too. That of a line that was taken out is told without a file, as it is
     * of files that cannot be read, and of these there is no other row.
     */
    private static final String PARAMETERS = """
        SELECT format('%s (line %s of "%s")', concat_ws(': ', file.name, file.error), file.sourceline, file.sourcefile)
          FROM pg_file_settings file LEFT JOIN pg_settings setting ON setting.name = file.name
         WHERE file.error IS NOT NULL AND setting.context IS DISTINCT FROM 'postmaster'
           AND (file.sourcefile IS NOT NULL
                OR NOT EXISTS (SELECT FROM pg_file_settings WHERE sourcefile IS NOT NULL))
         ORDER BY file.seqno
        """;

    private static final String LINES = """
        SELECT format('%%s (line %%s of "%%s")', error, line_number, current_setting('%s'))
          FROM %s WHERE error IS NOT NULL ORDER BY line_number
        """;

    private FileFaults() {}

    /** The lines that it refuses, in its own words; empty when there is none, and when it does not say. */
    public static Optional<String> of(PostgresSettings settings) {
        try (var sqlSession = Sessions.local(settings, Optional.of(LIMIT))) {
            var questions = new ArrayList<>(List.of(PARAMETERS));
            if (sqlSession.majorVersion() >= SHOWS_ACCESS) {
                questions.add(LINES.formatted("hba_file", "pg_hba_file_rules"));
            }
            if (sqlSession.majorVersion() >= SHOWS_USER_MAPS) {
                questions.add(LINES.formatted("ident_file", "pg_ident_file_mappings"));
            }
            var faults = new ArrayList<String>();
            for (String question : questions) {
                try (var statement = sqlSession.createStatement();
                        var rows = statement.executeQuery(question)) {
                    while (rows.next()) {
                        faults.add(rows.getString(1).replace(BYTE_ORDER_MARK, "(byte-order mark)"));
                    }
                }
            }
            return faults.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", faults));
        } catch (SQLException e) {
            LOG.debug("Cannot check the PostgreSQL configuration files for errors", e);
            return Optional.empty();
        }
    }
}
