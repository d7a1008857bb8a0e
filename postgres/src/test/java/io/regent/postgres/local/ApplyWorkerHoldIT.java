package io.regent.postgres.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Script;
import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.ProgramOption;
import io.regent.postgres.Programs;
import io.regent.postgres.StartAs;
import io.regent.postgres.StopMode;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.LockoutFiles;
import io.regent.postgres.sql.Sessions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The hold cannot be stored, as on a full disk. */
final class ApplyWorkerHoldIT extends ServerSteps {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final PostgresSettings settings;
    private final Postgres server;

    ApplyWorkerHoldIT(Path folder, Path programs) throws IOException {
        Path postgres = Script.write(folder.resolve("postgres"), """
                #!/bin/bash
                [[ $* != *'-C dynamic_library_path' ]] && exec %s "$@"
                """.formatted(programs.resolve("postgres")));
        this.settings = LocalServerSettings.of(
                folder,
                "a",
                new Programs(Optional.of(programs), Map.of("postgres", postgres.toString())),
                folder.resolve("a"));
        this.server = LocalPostgres.of(settings);
    }

    @Override
    List<Integer> versions() {
        return oldestAndNewest(PostgresVersions.present());
    }

    @Override
    void end() {
        kill(server);
    }

    @Step(10)
    void only_a_server_without_subscriptions_starts() throws Exception {
        var initdb = new BootstrapPlan.Initdb(List.of(new ProgramOption("auth-local", Optional.of("trust"))));
        assertThat(server.bootstrap(new BootstrapPlan(initdb, List.of(), Optional.empty())))
                .isEqualTo(new Outcome.Done());
        assertThat(restartWithLockout()).isEqualTo(new Outcome.Done());

        try (var session = Sessions.local(settings, Optional.of(LIMIT));
                var statement = session.createStatement()) {
            statement.execute("SELECT pg_replication_origin_create('subscription')");
            statement.execute("SELECT pg_replication_origin_advance('subscription', '0/1')");
        }

        assertThat(restartWithLockout())
                .isInstanceOfSatisfying(
                        Outcome.Failed.class,
                        failed -> assertThat(failed.reason()).contains("cannot hold back apply workers"));
    }

    private Outcome restartWithLockout() throws IOException {
        assertThat(server.stop(StopMode.FAST, LIMIT, _ -> {})).isEqualTo(new Outcome.Done());
        new LockoutFiles(new DataDirectory(settings.dataDir())).writeInForce(List.of("local all all trust"));
        return server.start(new StartAs.Primary());
    }
}
