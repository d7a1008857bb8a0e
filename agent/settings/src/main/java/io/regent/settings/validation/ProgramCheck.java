package io.regent.settings.validation;

import io.regent.settings.ConfigurationUnderValidation;
import io.regent.settings.PostgresqlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks that the programs that the agent runs are installed. */
public final class ProgramCheck {

    /** The search path when {@code PATH} is not set. */
    private static final String DEFAULT_PATH = "/usr/bin:/bin";

    /** The program that starts the postmaster in a separate session, detached from the agent's. */
    private static final String SETSID = "setsid";

    private static final List<String> REQUIRED_PROGRAMS =
            List.of("pg_ctl", "initdb", "pg_controldata", "pg_basebackup", "postgres", "pg_isready");

    private ProgramCheck() {}

    static void check(ConfigurationUnderValidation underValidation, Optional<String> searchPath) {
        PostgresqlSettings local = underValidation.settings().postgresql();
        var programs = new TreeSet<>(REQUIRED_PROGRAMS);
        programs.addAll(local.binNames().keySet());
        if (!underValidation.problems().hasError("postgresql.bin_dir")) {
            fault(local, programs, searchPath)
                    .ifPresent(problem -> underValidation.problems().fault("postgresql.bin_dir", problem));
        }
        setsidError(searchPath).ifPresent(problem -> underValidation.problems().fault("PATH", problem));
    }

    /**
     * An error message if {@code setsid}, which the agent needs to start PostgreSQL, is not on {@code PATH}.
     *
     * @param searchPath the variable {@code PATH}
     */
    public static Optional<String> setsidError(Optional<String> searchPath) {
        Optional<String> path = searchPath.or(() -> Optional.of(DEFAULT_PATH));
        return InstalledServer.directories(path).anyMatch(directory -> Files.isExecutable(directory.resolve(SETSID)))
                ? Optional.empty()
                : path.map(
                        "%s is not allowed, it must contain the program setsid, which the agent needs to start PostgreSQL; install util-linux or busybox"
                                ::formatted);
    }

    /**
     * An error message for {@code postgresql.bin_dir}; empty when all programs exist and are executable.
     *
     * @param programs by their standard names
     * @param searchPath the variable {@code PATH}, used when {@code bin_dir} is not set
     */
    public static Optional<String> fault(
            PostgresqlSettings local, Collection<String> programs, Optional<String> searchPath) {
        List<String> missing = programs.stream()
                .filter(program -> find(local, program, searchPath).isEmpty())
                .map(program -> local.binNames().getOrDefault(program, program))
                .toList();
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String problem = local.binDir()
                .map(directory -> directory + " is not allowed, it must be")
                .orElse("not set, and PATH lacks a program. Set it to");
        return Optional.of("%s a directory with the executable programs %s; missing: %s"
                .formatted(problem, String.join(", ", programs), String.join(", ", missing)));
    }

    /** The program that would be run. */
    static Optional<Path> find(PostgresqlSettings local, String program, Optional<String> searchPath) {
        Stream<Path> directories =
                local.binDir().map(Stream::of).orElseGet(() -> InstalledServer.directories(searchPath));
        String name = local.binNames().getOrDefault(program, program);
        return directories
                .map(directory -> directory.resolve(name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }
}
