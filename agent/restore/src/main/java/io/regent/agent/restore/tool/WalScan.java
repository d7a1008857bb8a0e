package io.regent.agent.restore.tool;

import io.regent.agent.restore.plan.TargetSearch;
import io.regent.postgres.directory.FileMoves;
import io.regent.postgres.progress.ProgressMeter;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the WAL of one history, segment by segment, and distinguishes its end from a gap. */
record WalScan(SegmentSearch.Sources sources, WalExtent extent, WalDump dump, ProgressMeter.Run run) {

    /** How many segments are read after the stop, to report the commits that are left out. */
    private static final int SEGMENTS_AFTER_STOP = 2;

    /** How many segments are probed after a missing one, when no leader reports where the WAL ends. */
    private static final int SEGMENTS_PROBED_AFTER_GAP = 3;

    /**
     * How a scan has ended.
     *
     * @param unarchived how many segments before the stop the archive does not have in full
     * @param gapReason why no more could be read although there may be more; empty at the end of the WAL, and when the stop was found
     */
    record End(int unarchived, Optional<String> gapReason) {}

    /**
     * Passes every record from an LSN on to the search, until it has found its stop or the WAL ends.
     *
     * @param limit the WAL after this LSN has been searched already
     */
    End read(Lsn from, Optional<Lsn> limit, TargetSearch search, RemovedObjects removed)
            throws IOException, InterruptedException, RestoreFailure {
        try (var prefetch = new WalPrefetch(sources.archive(), extent)) {
            return scan(from, limit.map(extent::number).orElse(Long.MAX_VALUE), search, removed, prefetch);
        } finally {
            FileMoves.delete(dump.scratch());
        }
    }

    private End scan(Lsn from, long limit, TargetSearch search, RemovedObjects removed, WalPrefetch prefetch)
            throws IOException, InterruptedException, RestoreFailure {
        long last = limit;
        Lsn reachedLsn = from;
        int unarchived = 0;
        // pg_waldump also reports an error when its first record continues in the next segment, so the next segment is
        // tried.
        Optional<SegmentSearch> incomplete = Optional.empty();
        for (long number = extent.number(from); number <= last; number++) {
            boolean searching = search.stop().isEmpty();
            Lsn start = from.max(search.lastRecordLsn());
            var segment = new SegmentSearch(sources, extent, dump, start, number);
            Lsn segmentStart = extent.start(number);
            Optional<WalDump.Result> read =
                    segment.run(prefetch).filter(found -> found.validUpTo().isAfter(segmentStart));
            if (read.isEmpty()) {
                return new End(unarchived, endSearch(search, incomplete.orElse(segment), reachedLsn));
            }
            reachedLsn = read.get().validUpTo();
            dump.feed(search, removed, reachedLsn);
            keepEndsOfAncestors(number);
            unarchived += searching && !segment.isArchived() ? 1 : 0;
            if (extent.endsAt(reachedLsn)) {
                return new End(unarchived, endSearch(search, segment, reachedLsn));
            }
            incomplete = read.get().error().map(_ -> segment);
            if (searching && search.stop().isPresent()) {
                last = Math.min(last, number + SEGMENTS_AFTER_STOP);
            }
            for (long done = extent.number(start); done < extent.number(search.lastRecordLsn()); done++) {
                Files.delete(dump.file(done));
            }
            run.reportBytes(from.bytesBehind(reachedLsn), OptionalLong.empty());
        }
        return new End(unarchived, Optional.empty());
    }

    private void keepEndsOfAncestors(long number) throws IOException {
        for (TimelineHistory.Fork fork : extent.history().ancestors()) {
            long bytes = extent.start(number).bytesBehind(fork.at());
            if (bytes > 0 && bytes < extent.segmentBytes()) {
                String name = new WalSegment(fork.timeline(), number).fileName(extent.segmentBytes());
                new WalSpool(sources.folder())
                        .keepEndOfAncestor(extent.history().current(), name, dump.file(number), bytes);
            }
        }
    }

    /** Ends the search at this LSN. Returns a description of the gap if the search needs more WAL and more may exist. */
    private Optional<String> endSearch(TargetSearch search, SegmentSearch last, Lsn reachedLsn)
            throws IOException, InterruptedException, RestoreFailure {
        search.setReadableEnd(reachedLsn);
        if (search.stop().isPresent()) {
            return Optional.empty();
        }
        Optional<String> gap = extent.endsAt(reachedLsn) ? Optional.empty() : gap(last, reachedLsn);
        if (gap.isEmpty()) {
            search.endOfWal();
        }
        return gap;
    }

    private Optional<String> gap(SegmentSearch last, Lsn reachedLsn)
            throws IOException, InterruptedException, RestoreFailure {
        if (last.archiveFailure().isPresent()) {
            return last.archiveFailure().map(ArchiveReader.Failed::reason);
        }
        if (extent.writtenUpTo().isAfter(reachedLsn)) {
            return Optional.of(
                    "The WAL has a gap: %s. WAL can be read up to %s, and the cluster has written it up to %s"
                            .formatted(last.problem(), reachedLsn, extent.writtenUpTo()));
        }
        for (long later = last.number() + 1; later <= last.number() + SEGMENTS_PROBED_AFTER_GAP; later++) {
            if (sources.archive().has(extent.name(later))) {
                return Optional.of("The WAL has a gap: %s, and the later %s is archived"
                        .formatted(last.problem(), extent.name(later)));
            }
        }
        return Optional.empty();
    }
}
