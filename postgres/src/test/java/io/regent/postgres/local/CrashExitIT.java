package io.regent.postgres.local;

import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.ProgramOption;
import io.regent.postgres.ServerProcess.Signal;
import io.regent.postgres.StartAs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which exits of a postmaster count as its own, after a crash. */
final class CrashExitIT extends ServerSteps {

    private final Path folder;
    private final Path programs;

    CrashExitIT(Path folder, Path programs) {
        this.folder = folder;
        this.programs = programs;
    }

    @Override
    List<Integer> versions() {
        return oldestAndNewest(PostgresVersions.present().tailMap(10));
    }

    @Step(10)
    void only_the_crash_of_a_child_counts_and_no_shutdown_or_kill() throws Exception {
        PostgresSettings settings = LocalServerSettings.of(folder, "a", programs)
                .withParameters(Map.of(
                        "restart_after_crash",
                        "off",
                        "shared_buffers",
                        "16MB",
                        "unix_socket_directories",
                        folder.toString()));
        Postgres server = LocalPostgres.of(settings);
        try {
            var initdb = new BootstrapPlan.Initdb(List.of(new ProgramOption("auth-local", Optional.of("trust"))));
            assertThat(server.bootstrap(new BootstrapPlan(initdb, List.of(), Optional.empty())))
                    .isEqualTo(new Outcome.Done());

            assertThat(isCrashExit(server, "KILL", Processes.titled(server, "checkpointer")))
                    .isTrue();
            assertThat(server.observe())
                    .as("later")
                    .isInstanceOfSatisfying(
                            PostgresState.Stopped.class,
                            stopped -> assertThat(stopped.afterCrash()).isTrue());
            for (String signal : List.of("QUIT", "INT", "TERM", "KILL")) {
                assertThat(server.start(new StartAs.Primary())).isEqualTo(new Outcome.Done());
                assertThat(isCrashExit(
                                server, signal, List.of(Processes.of(server).getFirst())))
                        .as("SIG%s to the postmaster", signal)
                        .isFalse();
            }
        } finally {
            server.process().signal(Signal.KILL);
            server.close();
        }
    }

    private static boolean isCrashExit(Postgres server, String signal, List<String> pids) throws Exception {
        until(() -> server.observe() instanceof PostgresState.Running);
        Processes.signal(signal, pids);
        until(() -> server.observe() instanceof PostgresState.Stopped);
        return server.observe() instanceof PostgresState.Stopped stopped && stopped.afterCrash();
    }
}
