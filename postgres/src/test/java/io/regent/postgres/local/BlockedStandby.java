package io.regent.postgres.local;

import static io.regent.postgres.local.Watching.await;
import static io.regent.postgres.local.Watching.until;

import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.sql.Sessions;
import io.regent.postgres.sql.SqlSession;
import io.regent.postgres.wal.Lsn;
import java.sql.SQLException;
import java.util.Optional;

/** A standby whose replay waits for a query without a limit. */
final class BlockedStandby {

    private BlockedStandby() {}

    /** Begins a query that conflicts with the primary's next change, and returns when replay waits for it. */
    static SqlSession query(Postgres standby, PostgresSettings settings, PostgresSettings primary) throws SQLException {
        run(settings, "ALTER SYSTEM SET max_standby_streaming_delay = -1");
        run(settings, "SELECT pg_reload_conf()");
        run(primary, "CREATE TABLE public.report AS SELECT 1 AS x");
        Lsn created = PresentServers.written(primary);
        await(
                standby,
                running -> !created.isAfter(running.replay().orElseThrow().replayed()));
        SqlSession query = Sessions.local(settings, Optional.empty());
        try (var statement = query.createStatement()) {
            statement.execute("SET application_name = 'report'");
            statement.execute("BEGIN");
            statement.execute("SELECT * FROM public.report");
        }
        run(primary, "DROP TABLE public.report");
        until(() -> standby.process().titles().stream()
                .anyMatch(title -> title.strip().endsWith(" waiting")));
        run(settings, "ALTER SYSTEM RESET max_standby_streaming_delay");
        return query;
    }

    private static void run(PostgresSettings server, String text) throws SQLException {
        try (var sqlSession = Sessions.local(server, Optional.empty());
                var statement = sqlSession.createStatement()) {
            statement.execute(text);
        }
    }
}
