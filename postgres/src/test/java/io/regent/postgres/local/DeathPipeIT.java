package io.regent.postgres.local;

import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.ProgramOption;
import io.regent.postgres.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Each version has its own set of pipes in the postmaster. */
final class DeathPipeIT extends ServerSteps {

    private final Path folder;
    private final Path programs;

    DeathPipeIT(Path folder, Path programs) {
        this.folder = folder;
        this.programs = programs;
    }

    @Override
    List<Integer> versions() {
        return List.copyOf(PostgresVersions.servers().keySet());
    }

    @Step(10)
    void the_death_pipe_is_the_one_that_the_checkpointer_only_reads() throws Exception {
        PostgresSettings settings = LocalServerSettings.of(folder, "a", programs)
                .withParameters(Map.of(
                        "logging_collector",
                        "on",
                        "shared_buffers",
                        "16MB",
                        "unix_socket_directories",
                        folder.toString()));
        Postgres server = LocalPostgres.of(settings);
        try {
            var initdb = new BootstrapPlan.Initdb(List.of(new ProgramOption("auth-local", Optional.of("trust"))));
            assertThat(server.bootstrap(new BootstrapPlan(initdb, List.of(), Optional.empty())))
                    .isEqualTo(new Outcome.Done());
            until(() -> server.process().titles().stream().anyMatch(title -> title.contains("checkpointer")));
            ServerProcess.Identity postmaster = server.process().postmaster().orElseThrow();

            int writeEnd = server.process().deathPipe(postmaster).orElseThrow();

            Path pipe = Files.readSymbolicLink(Path.of("/proc/%d/fd/%d".formatted(postmaster.pid(), writeEnd)));
            assertThat(descriptors(Processes.titled(server, "checkpointer").getFirst(), pipe))
                    .as("the read end, which pipe(2) numbers first")
                    .singleElement()
                    .matches(descriptor -> descriptor > 2 && descriptor < writeEnd);
        } finally {
            kill(server);
        }
    }

    private static List<Integer> descriptors(String pid, Path target) throws IOException {
        var found = new ArrayList<Integer>();
        try (var open = Files.newDirectoryStream(Path.of("/proc", pid, "fd"))) {
            for (Path descriptor : open) {
                if (Files.readSymbolicLink(descriptor).equals(target)) {
                    found.add(Integer.valueOf(descriptor.getFileName().toString()));
                }
            }
        }
        return found;
    }
}
