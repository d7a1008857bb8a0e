package io.regent.postgres.rewind;

import io.regent.postgres.server.Program;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a WAL segment that {@code pg_rewind} needs and that is no longer in {@code pg_wal}. */
final class MissingSegment {

    /** {@code could not open file "/data/pg_wal/000000010000000000000003": No such file or directory}, or what {@code --restore-target-wal} says instead. */
    private static final Pattern NOT_FOUND = Pattern.compile(
            "could not (?:open|restore) file \"[^\"]*?([0-9A-F]{24})\"(?:: No such file| from archive)");

    private MissingSegment() {}

    /** The WAL segment that {@code pg_rewind} reported as missing; empty if it failed for another reason. */
    static Optional<String> namedIn(Program.Result result) {
        Matcher notFound = NOT_FOUND.matcher(result.errors() + "\n" + result.output());
        return notFound.find() ? Optional.of(notFound.group(1)) : Optional.empty();
    }
}
