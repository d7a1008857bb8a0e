package io.regent.settings.validation;

import io.regent.postgres.os.ForeignProgram;
import io.regent.settings.PostgresqlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The version of a server program, as it tells itself. */
public final class InstalledServer {

    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ([0-9]+)(?:\\.([0-9]+))?");
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int LAST_WITH_TWO_NUMBERS = 9;

    private InstalledServer() {}

    /**
     * The first number of the version that the search path leads to; 0 when there is no server.
     *
     * @param searchPath the variable {@code PATH}
     */
    public static int majorVersion(Optional<String> searchPath) {
        return directories(searchPath)
                .map(directory -> directory.resolve("postgres"))
                .filter(Files::isExecutable)
                .findFirst()
                .flatMap(InstalledServer::version)
                .map(InstalledServer::majorVersion)
                .orElse(0);
    }

    /** The same of the server that a configuration uses; empty when it does not tell. */
    public static OptionalInt majorVersion(PostgresqlSettings local, Optional<String> searchPath) {
        return ProgramCheck.find(local, "postgres", searchPath).flatMap(InstalledServer::version).stream()
                .mapToInt(InstalledServer::majorVersion)
                .findFirst();
    }

    /** The first number of a version. */
    static int majorVersion(String version) {
        return Integer.parseInt(version.split("\\.", 2)[0]);
    }

    /** The folders of a search path. */
    static Stream<Path> directories(Optional<String> searchPath) {
        return searchPath.stream()
                .flatMap(path -> Stream.of(path.split(":", -1)))
                .filter(part -> !part.isEmpty())
                .map(Path::of);
    }

    /** The major version as {@code PG_VERSION} has it; empty when the program does not tell. */
    static Optional<String> version(Path postgres) {
        try {
            Process process = ForeignProgram.start(
                    new ProcessBuilder(postgres.toString(), "--version").redirectErrorStream(true));
            process.getOutputStream().close();
            if (process.waitFor(PATIENCE)) {
                return version(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
            process.destroyForcibly();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    private static Optional<String> version(String output) {
        Matcher version = VERSION.matcher(output);
        if (!version.find()) {
            return Optional.empty();
        }
        boolean twoNumbers = Integer.parseInt(version.group(1)) <= LAST_WITH_TWO_NUMBERS;
        return Optional.of(version.group(1) + (twoNumbers ? "." + version.group(2) : ""));
    }
}
