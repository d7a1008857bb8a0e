package io.regent.postgres.sql;

import io.regent.postgres.Authentication;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.wal.Lsn;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a restore asks the server on its copy. */
public record RestoredDatabases(PostgresSettings settings) {

    /**
     * How far the server has come.
     *
     * @param paused whether it waits at its target
     * @param locked whether a transaction that is open there holds a table so that nobody can read it
     */
    public record Replay(Lsn replayed, boolean paused, boolean locked) {}

    /** What is in one database; unlogged tables are in no backup, and do not count. */
    public record Content(String database, int tables, long rows) {}

    /** Empty when the server has left recovery. */
    public Optional<Replay> replay() throws SQLException {
        try (var session = Sessions.local(settings, Optional.empty());
                var statement = session.createStatement();
                var row = statement.executeQuery("""
                        SELECT pg_last_wal_replay_lsn()::text, pg_is_wal_replay_paused(),
                               EXISTS (SELECT FROM pg_locks WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock')
                         WHERE pg_is_in_recovery()""")) {
            return row.next()
                    ? Optional.of(new Replay(Lsn.parse(row.getString(1)), row.getBoolean(2), row.getBoolean(3)))
                    : Optional.empty();
        }
    }

    /** Gives the agents' roles the passwords of today; the backup has those of its time. */
    public void admit(Authentication agents) throws SQLException {
        try (var session = Sessions.local(settings, Optional.empty())) {
            var roles = new FirstRoles(agents);
            roles.makeSuperuser(session);
            roles.makeOthers(session);
        }
    }

    /**
     * Disables every subscription and removes its slot name, so that neither enabling nor dropping it touches the slot on the publisher. The catalog
     * is shared, whereas {@code ALTER SUBSCRIPTION} needs a connection to each database and fires its event triggers.
     *
     * @return their names
     */
    public List<String> detachSubscriptions() throws SQLException {
        try (var session = Sessions.local(settings, Optional.empty())) {
            return texts(
                    session,
                    "UPDATE pg_catalog.pg_subscription SET subenabled = false, subslotname = NULL RETURNING subname");
        }
    }

    /** Reads every table to its end, and no index in its place. */
    public List<Content> count() throws SQLException {
        List<String> databases;
        try (var session = Sessions.local(settings, Optional.empty())) {
            databases = texts(
                    session, "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1");
        }
        var contents = new ArrayList<Content>();
        for (String database : databases) {
            contents.add(count(database));
        }
        return contents;
    }

    private Content count(String database) throws SQLException {
        try (var session = Sessions.local(settings, database, Optional.empty());
                var statement = session.createStatement()) {
            statement.execute(
                    "SET enable_indexonlyscan = off; SET enable_indexscan = off; SET enable_bitmapscan = off");
            List<String> tables = texts(session, """
                    SELECT format('%I.%I', nspname, relname) FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                     WHERE relkind = 'r' AND relpersistence = 'p' AND nspname NOT IN ('pg_catalog', 'information_schema')""");
            long rows = 0;
            for (String table : tables) {
                rows += Long.parseLong(
                        texts(session, "SELECT count(*) FROM ONLY " + table).getFirst());
            }
            return new Content(database, tables.size(), rows);
        }
    }

    private static List<String> texts(SqlSession session, String query) throws SQLException {
        try (var statement = session.createStatement()) {
            statement.setEscapeProcessing(false);
            var texts = new ArrayList<String>();
            try (var rows = statement.executeQuery(query)) {
                while (rows.next()) {
                    texts.add(rows.getString(1));
                }
            }
            return texts;
        }
    }
}
