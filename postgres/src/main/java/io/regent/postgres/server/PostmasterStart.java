package io.regent.postgres.server;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts the postmaster in a session of its own, so that it outlives the agent, with nothing to read and its words in the server's log.
 * {@code pg_ctl} does the same after it has started the program once to ask for its version, which takes as long as the start itself.
 */
record PostmasterStart(PostgresSettings settings) {

    /** The shell keeps its pid and start time when it becomes the postmaster. */
    private static final List<String> GATE = List.of("/bin/sh", "-c", "read -r go && exec \"$@\" </dev/null", "sh");

    /**
     * Returns at once, with a process that becomes the postmaster only after it has read a line, so that the fence can learn of it first.
     * It exits when its input is closed without one, as when the agent dies.
     *
     * @param commandLine parameters for the postmaster's command line
     * @throws IOException when the log cannot be written, or the program not be started
     */
    Process run(Path configFile, Map<String, String> commandLine) throws IOException {
        Path log = settings.serverLog();
        if (!Files.exists(log)) {
            boolean groupReads = new DataDirectory(settings.dataDir()).allowsGroup();
            Files.createFile(
                    log,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(groupReads ? "rw-r-----" : "rw-------")));
        }
        var builder = new ProcessBuilder(command(configFile, commandLine))
                .redirectOutput(Redirect.appendTo(log.toFile()))
                .redirectErrorStream(true);
        ServerEnvironment.scrub(builder.environment());
        return builder.start();
    }

    private List<String> command(Path configFile, Map<String, String> commandLine) {
        var command = new ArrayList<>(GATE);
        if (hasRightsToPassOn()) {
            command.addAll(List.of("setpriv", "--ambient-caps=-all"));
        }
        command.addAll(List.of(
                "setsid",
                settings.programs().command("postgres"),
                "-D",
                settings.dataDir().toString(),
                "--config-file=" + configFile));
        commandLine.forEach((name, value) -> command.add("--" + name + "=" + value));
        return command;
    }

    /** Whether a process has the command line of such a start, which it has from the gate on. */
    static boolean isStart(long pid, String program, Path dataDir) {
        return ProcessTable.hasInCommandLine(pid, List.of(program, "-D", dataDir.toString(), "--config-file="));
    }

    /** A service may have rights that every program gets which it starts (capabilities(7), "ambient"). They are the agent's, not the server's. */
    private static boolean hasRightsToPassOn() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.anyMatch(line -> line.matches("CapAmb:\\s*0*[1-9a-f][0-9a-f]*"));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }
}
