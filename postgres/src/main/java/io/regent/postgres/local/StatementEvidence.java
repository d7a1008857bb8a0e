package io.regent.postgres.local;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.sql.SyncQueries;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether all statements have ended that began while {@code synchronous_standby_names} was empty. Before PostgreSQL 11 their commits
 * do not wait, because a backend goes by its own copy of the parameter, which it reloads only between two statements.
 */
final class StatementEvidence {

    private static final Logger LOG = LoggerFactory.getLogger(StatementEvidence.class);
    private static final int IGNORES_OWN_COPY = 110_000;

    private volatile Optional<Set<String>> old = Optional.empty();

    /** @param version as in {@code server_version_num} */
    static boolean isNeeded(int version) {
        return version < IGNORES_OWN_COPY;
    }

    boolean isFound() {
        return old.filter(Set::isEmpty).isPresent();
    }

    /** To be called once all backends have been signaled. */
    void search(PostgresSettings settings) {
        try {
            Set<String> running = SyncQueries.runningStatements(settings);
            old.ifPresent(running::retainAll);
            old = Optional.of(running);
        } catch (SQLException e) {
            LOG.debug("Cannot query the running statements", e);
        }
    }
}
