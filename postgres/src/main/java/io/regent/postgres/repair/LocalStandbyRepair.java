package io.regent.postgres.repair;

import io.regent.postgres.DataEvidence;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.StandbyRepair;
import io.regent.postgres.Upstream;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.control.ControlFields;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.progress.ProgressMeter;
import io.regent.postgres.server.PostgresTools;
import io.regent.postgres.wal.WalSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The repair of the standby on this host. */
public final class LocalStandbyRepair implements StandbyRepair {

    private static final Logger LOG = LoggerFactory.getLogger(LocalStandbyRepair.class);

    /** How long the operator's own {@code restore_command} may take for one segment. */
    private static final Duration RESTORE_COMMAND_TIME = Duration.ofMinutes(1);

    /**
     * A WAL segment that the standby waits for, and when the wait was first seen, as a value of
     * {@code System.nanoTime}.
     */
    private record Awaited(long segment, long since) {}

    private final Supplier<PostgresSettings> settings;
    private final ServerProcess process;
    private final Supplier<List<String>> titles;
    private final Supplier<Optional<Upstream>> upstream;
    private final ProgressMeter progress;
    private Optional<Awaited> awaited = Optional.empty();

    /**
     * Creates the repair without reading anything.
     *
     * @param titles the titles of the server's processes
     * @param upstream the server that the standby is configured to stream from
     */
    public LocalStandbyRepair(
            Supplier<PostgresSettings> settings,
            ServerProcess process,
            Supplier<List<String>> titles,
            Supplier<Optional<Upstream>> upstream,
            ProgressMeter progress) {
        this.settings = settings;
        this.process = process;
        this.titles = titles;
        this.upstream = upstream;
        this.progress = progress;
    }

    @Override
    public boolean needsRemovedWal() {
        try {
            Optional<Long> segment = removedSegment();
            long now = System.nanoTime();
            awaited = segment.map(number ->
                    awaited.filter(before -> before.segment() == number).orElse(new Awaited(number, now)));
            return awaited.isPresent()
                    && (now - awaited.get().since() > RESTORE_COMMAND_TIME.toNanos() || !hasRestoreCommand());
        } catch (IOException | UncheckedIOException | SQLException e) {
            LOG.debug("Cannot check whether the upstream has the WAL that this standby needs", e);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * The number of the WAL segment that the standby waits for and its upstream has removed; empty if there is none. A
     * standby that is still replaying earlier local WAL does not count as waiting.
     */
    private Optional<Long> removedSegment() throws IOException, SQLException, InterruptedException {
        Optional<Upstream> server = process.isAlive() ? upstream.get() : Optional.empty();
        if (server.isEmpty()) {
            return Optional.empty();
        }
        UpstreamWal upstreamWal = UpstreamWal.of(settings.get(), server.get());
        StandbyWal local = localWal();
        long needed = local.firstIncomplete(upstreamWal);
        boolean waits =
                local.replaying().filter(replaying -> replaying < needed).isEmpty();
        WalSegment latest = upstreamWal.segment(needed);
        boolean isRemoved = waits
                && (local.files().isWritten(latest) ? upstreamWal.hasRemoved(latest) : upstreamWal.hasRemoved(needed));
        return isRemoved ? Optional.of(needed) : Optional.empty();
    }

    @Override
    public Outcome fetchRemovedWal(RepositoryReader repository) {
        Optional<Upstream> server = upstream.get();
        if (server.isEmpty()) {
            return new Outcome.NotReady("this standby has no upstream");
        }
        try (var run = progress.begin(WorkProgress.Work.CATCH_UP, Optional.empty())) {
            UpstreamWal upstreamWal = UpstreamWal.of(settings.get(), server.get());
            // Fetch nothing unless the local WAL is part of the upstream's history. Divergence checks take the end of
            // the local WAL from its newest timeline, so fetched segments of the upstream's timeline would hide
            // diverged WAL.
            StandbyWal local = localWal();
            if (local.files().end().filter(upstreamWal.history()::contains).isEmpty()) {
                return new Outcome.NotReady("the local WAL is not known to be in the history of "
                        + server.get().name());
            }
            var download = new WalDownload(local.data(), upstreamWal.segmentBytes(), repository);
            return new WalCatchUp(local, upstreamWal, download, process, run).complete();
        } catch (SQLException e) {
            return new Outcome.NotReady("%s: %s".formatted(server.get().name(), e.getMessage()));
        } catch (IOException | UncheckedIOException e) {
            // A fault of this host is no reason to replace the data, so it does not count as a failed attempt.
            return Thread.interrupted() ? new Outcome.Cancelled() : new Outcome.NotReady(ErrorText.of(e));
        } catch (InterruptedException e) {
            return new Outcome.Cancelled();
        }
    }

    private boolean hasRestoreCommand() throws InterruptedException {
        return new RecoveryParameters(settings.get()).isSet("restore_command") == DataEvidence.Fact.YES;
    }

    private StandbyWal localWal() throws IOException, InterruptedException {
        PostgresSettings current = settings.get();
        ControlFields layout = new PostgresTools(current)
                .controlFields()
                .orElseThrow(() -> new IOException("the local control file cannot be read"));
        return new StandbyWal(new DataDirectory(current.dataDir()), layout, titles);
    }
}
