package io.regent.agent.restore.tool;

import io.regent.agent.restore.plan.TargetSearch;
import io.regent.agent.restore.plan.WaldumpRecord;
import io.regent.postgres.server.Program;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalSegment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@code pg_waldump}, which verifies every record. One run of it can read only one timeline, so every segment is
 * stored in the scratch directory under a file name of timeline 1, whatever its real timeline.
 */
record WalDump(String program, Path scratch, int segmentBytes) {

    /** The messages are those of PostgreSQL's {@code xlogreader.c}. */
    private static final Pattern BAD_PAGE = Pattern.compile("segment (\\p{XDigit}{24}),.* offset (\\d+)");

    private static final Pattern BAD_RECORD = Pattern.compile("(?s).*\\b(?:at|after) (\\p{XDigit}+/\\p{XDigit}+)");

    /**
     * How far the WAL is valid.
     *
     * @param validUpTo every record that ends at or before this LSN was read
     * @param error why reading stopped before the end of the segment
     */
    record Result(Lsn validUpTo, Optional<String> error) {}

    /** Where the segment of that number has to be. */
    Path file(long number) {
        return scratch.resolve(new WalSegment(Timeline.FIRST, number).fileName(segmentBytes));
    }

    /** Lists the records from an LSN to the end of a segment, for {@link #feed}. */
    Result run(Lsn start, long last) throws IOException, InterruptedException, RestoreFailure {
        // Delete the previous output instead of overwriting it. ext4 and XFS flush a truncated and rewritten file to
        // disk, while a new file stays in the page cache.
        Files.deleteIfExists(scratch.resolve("records"));
        Program.Result result = Program.of(List.of(
                        "sh",
                        "-c",
                        "cd \"$1\" && exec \"$2\" --start=\"$3\" \"$4\" \"$5\" >records",
                        "sh",
                        scratch.toString(),
                        program,
                        start.toString(),
                        file(start.position() / segmentBytes).getFileName().toString(),
                        file(last).getFileName().toString()))
                .with(Map.of("TZ", "UTC"))
                .run();
        if (result.succeeded()) {
            return new Result(new Lsn((last + 1) * segmentBytes), Optional.empty());
        }
        if (!result.errors().matches("(?s).*(WAL record|valid record).*")) {
            throw new RestoreFailure(
                    "pg_waldump cannot read the WAL after %s: %s".formatted(start, result.errorSummary()));
        }
        return new Result(
                validEndInError(result.errors()).orElse(start),
                Optional.of(result.errors().strip()));
    }

    /**
     * Extracts the end of the valid WAL from an error of {@code pg_waldump}. A server flushes whole pages, so its WAL
     * may end inside a record; the error then names the first missing page.
     */
    Optional<Lsn> validEndInError(String error) {
        Matcher page = BAD_PAGE.matcher(error);
        if (page.find()) {
            return WalSegment.named(page.group(1), segmentBytes)
                    .map(segment -> new Lsn(segment.number() * segmentBytes + Long.parseLong(page.group(2))));
        }
        Matcher record = BAD_RECORD.matcher(error);
        return record.lookingAt() ? Optional.of(Lsn.parse(record.group(1))) : Optional.empty();
    }

    /**
     * Passes the records of the last run to the search. A record's description may contain user text
     * with line breaks, so a line counts only if it links to the previous record and lies within the valid WAL.
     */
    void feed(TargetSearch search, RemovedObjects removed, Lsn reachedLsn) throws IOException {
        try (var records = records()) {
            for (String line = records.readLine(); line != null; line = records.readLine()) {
                Optional<WaldumpRecord> parsed = WaldumpRecord.parse(line, search.lastRecordLsn())
                        .filter(walRecord -> !walRecord.lsn().isAfter(reachedLsn));
                if (parsed.isEmpty()) {
                    continue;
                }
                search.processRecord(parsed.get());
                if (parsed.get() instanceof WaldumpRecord.Commit commit && commit.removesData()) {
                    removed.processCommit(commit, line, search.commits());
                } else if (RemovedObjects.changesCatalog(line)) {
                    new WalRecordReader(this).passTo(removed, parsed.get().lsn());
                }
            }
        }
    }

    /** The lines of the last run. Names of restore points are in the encoding of their database; this reader tolerates what is not UTF-8. */
    private BufferedReader records() throws IOException {
        return new BufferedReader(
                new InputStreamReader(Files.newInputStream(scratch.resolve("records")), StandardCharsets.UTF_8));
    }
}
