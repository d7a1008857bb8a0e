package io.regent.postgres.server;

import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.ServerProcess;
import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A process that looks like one of a server from outside, but for its title. */
class LinuxServerProcessTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"/usr/bin/postgres, true", "postgres: walwriter, false", "'', false"})
    void a_server_begins_with_a_postmaster_that_has_no_title_and_ends_with_processes_that_have_lost_theirs(
            String title, boolean begins) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path program = Files.createSymbolicLink(folder.resolve("postgres"), Path.of("/bin/cat"));
        var server = new LinuxServerProcess(data, "postgres");
        assertThat(server.isPostmasterStarting()).isFalse();
        Process process = new ProcessBuilder("bash", "-c", "exec -a \"$0\" \"$1\"", title, program.toString())
                .directory(data.toFile())
                .start();
        try {
            until(() -> !server.isGone() && server.isPostmasterStarting() == begins);
        } finally {
            process.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_archiver_is_killed_with_its_command(boolean byFencing) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        var server = new LinuxServerProcess(data, "postgres");
        try (var archiver = BusyArchiver.in(data, folder)) {
            if (byFencing) {
                server.signal(ServerProcess.Signal.KILL);
            } else {
                server.killOrphans();
            }

            until(() -> !archiver.commandRuns());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "postgres, postmaster, true",
        "numa-wrapper, postgres, true",
        "/opt/edb/bin/edb-postgres, edb-postgres, true",
        "postgres, less, false"
    })
    void the_process_in_the_pid_file_is_the_postmaster_under_any_name_of_the_server(
            String configured, String running, boolean recognized) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path program = Files.createSymbolicLink(folder.resolve(running), Path.of("/bin/cat"));
        Process process =
                new ProcessBuilder(program.toString()).directory(data.toFile()).start();
        try {
            until(() -> ProcessTable.find(process.pid())
                    .filter(entry -> entry.command().equals(running))
                    .isPresent());
            Files.writeString(data.resolve("postmaster.pid"), "%d\n%s\n1\n5432\n".formatted(process.pid(), data));
            var server = new LinuxServerProcess(data, configured);

            assertThat(server.isGone()).isNotEqualTo(recognized);
            assertThat(server.adopt(new DataDirectory(data)).isPresent()).isEqualTo(recognized);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void the_children_of_the_postmaster_are_found_by_title_until_it_exits() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path program = Files.createSymbolicLink(folder.resolve("postgres"), Path.of("/bin/bash"));
        String children =
                "exec 3<&0; for title in walreceiver checkpointer; do (exec -a \"postgres: $title\" cat <&3) & done; wait";
        Process postmaster = new ProcessBuilder(program.toString(), "-c", children)
                .directory(data.toFile())
                .start();
        try (var _ = postmaster.getOutputStream()) {
            Files.writeString(data.resolve("postmaster.pid"), "%d\n%s\n1\n5432\n".formatted(postmaster.pid(), data));
            var server = new LinuxServerProcess(data, "postgres");
            until(() -> server.adopt(new DataDirectory(data)).isPresent());
            until(() -> server.childrenWithTitle(title -> title.startsWith("postgres: "))
                            .size()
                    == 2);

            assertThat(server.childrenWithTitle(ProcessTitle::isReceiver))
                    .map(ProcessTable::title)
                    .containsExactly("postgres: walreceiver");

            postmaster.toHandle().destroyForcibly();
            until(() -> server.childrenWithTitle(_ -> true).isEmpty());
        }
    }
}
