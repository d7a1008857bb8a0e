package io.regent.agent.pooler;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.dcs.HostPort;
import io.regent.settings.PgbouncerSettings;
import java.io.IOException;

/** Reaches PgBouncer with the {@code psql} and the files of this host. */
public record PsqlConnector(LiveSettings settings) implements PoolerConnector {

    @Override
    public PoolerConnector.Session connect(PgbouncerSettings own, HostPort console) {
        return PsqlSession.open(ServerConfiguration.of(settings).programs().command("psql"), own, console);
    }

    @Override
    public boolean pointFileTo(PgbouncerSettings own, HostPort primary) throws IOException {
        return new DatabasesFile(own.databasesFile().orElseThrow(), own).pointTo(primary);
    }
}
