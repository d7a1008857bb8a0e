package io.regent.postgres.rewind;

import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.server.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Restores a WAL segment that {@code pg_rewind} needs and that is no longer in {@code pg_wal}. This covers the cases without {@code
 * --restore-target-wal}: PostgreSQL before 13, and before 15 if the configuration is outside the data directory.
 */
final class MissingSegment {

    /** {@code could not open file "/data/pg_wal/000000010000000000000003": No such file or directory}. */
    private static final Pattern NOT_FOUND =
            Pattern.compile("could not open file \"[^\"]*?([0-9A-F]{24})\": No such file");

    /** The timeout for one run of {@code restore_command}; generous, because it only guards against a hang. */
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(10);

    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr%]");

    private MissingSegment() {}

    /** The WAL segment that {@code pg_rewind} reported as missing; empty if it failed for another reason. */
    static Optional<String> namedIn(Program.Result result) {
        Matcher notFound = NOT_FOUND.matcher(result.errors() + "\n" + result.output());
        return notFound.find() ? Optional.of(notFound.group(1)) : Optional.empty();
    }

    /**
     * Fetches the segment from the WAL archive. As in PostgreSQL, the command runs in a shell in the data directory.
     *
     * @param command {@code restore_command}
     * @return whether the segment is now in {@code pg_wal}
     */
    static boolean fetch(String segment, String command, Path dataDir) throws InterruptedException {
        Path wal = new DataDirectory(dataDir).wal();
        String filledIn = PLACEHOLDER
                .matcher(command)
                .replaceAll(placeholder -> Matcher.quoteReplacement(
                        switch (placeholder.group()) {
                            case "%p" ->
                                dataDir.relativize(wal).resolve(segment).toString();
                            case "%f" -> segment;
                            case "%r" -> "0".repeat(segment.length());
                            default -> "%";
                        }));
        Program.Result result = Program.of(
                        List.of("sh", "-c", "cd \"$1\" && eval \"$2\"", "sh", dataDir.toString(), filledIn))
                .inOwnLocale()
                .within(FETCH_TIMEOUT)
                .run();
        return result.succeeded() && Files.isRegularFile(wal.resolve(segment));
    }
}
