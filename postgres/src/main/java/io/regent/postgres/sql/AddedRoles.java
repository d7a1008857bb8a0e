package io.regent.postgres.sql;

import io.regent.postgres.Authentication;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Upstream;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Adds a superuser or a rewind role for the agents to a running server.
 *
 * @param present how the agent logs in now
 * @param wanted the roles that differ from the present ones are added
 */
public record AddedRoles(PostgresSettings present, Authentication wanted) {

    private static final Optional<Duration> TIMEOUT = Optional.of(Duration.ofSeconds(10));

    /** Creates or alters the roles on the local primary. */
    public void create() throws IOException {
        try (var session = Sessions.local(present, TIMEOUT)) {
            if (!wanted.superuser().equals(present.authentication().superuser())) {
                new AgentRoles(wanted).createOrAlterSuperuser(session);
            }
            if (!wanted.rewind().equals(present.authentication().rewind())) {
                new AgentRoles(wanted).createOrAlterRewindRole(session);
            }
            var _ = new AgentGrants(present.withAuthentication(wanted)).restore();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Fails unless the superuser can log in to the local server, and the rewind role to the given one. */
    public void requireLogins(Optional<Upstream> rewindSource) throws IOException {
        try {
            Sessions.local(present.withAuthentication(wanted), TIMEOUT).close();
            if (rewindSource.isPresent()) {
                Sessions.remote(rewindSource.get(), present.database(), wanted.rewindRole(), TIMEOUT)
                        .close();
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static IOException failure(SQLException cause) {
        return new IOException("the new roles do not work yet: " + ErrorText.of(cause), cause);
    }
}
