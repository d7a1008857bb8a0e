package io.regent.agent.restore.tool;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.sql.Sessions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Looks up names on this member's server. The server may be down during a restore, so a failed query only leaves the name out.
 *
 * @param hasSameOids false if the WAL is from another cluster, or from before a major upgrade
 */
record LocalCatalogNames(PostgresSettings settings, boolean hasSameOids) implements RemovedObjects.LiveNames {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Optional<String> database(long oid) {
        return query(settings.database(), "SELECT datname FROM pg_catalog.pg_database WHERE oid = " + oid);
    }

    @Override
    public Optional<String> schema(String database, long oid) {
        return query(database, "SELECT nspname FROM pg_catalog.pg_namespace WHERE oid = " + oid);
    }

    private Optional<String> query(String database, String sql) {
        if (!hasSameOids) {
            return Optional.empty();
        }
        try (var session = Sessions.local(settings, database, Optional.of(TIMEOUT));
                var statement = session.createStatement();
                var row = statement.executeQuery(sql)) {
            return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
        } catch (SQLException _) {
            return Optional.empty();
        }
    }
}
