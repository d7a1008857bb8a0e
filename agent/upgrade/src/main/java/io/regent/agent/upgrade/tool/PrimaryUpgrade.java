package io.regent.agent.upgrade.tool;

import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.archive.ArchiveBacklog;
import io.regent.postgres.control.ControlFields;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.FileMoves;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.installation.StateFile;
import io.regent.postgres.local.CollationLibraries;
import io.regent.postgres.local.IndexCollations;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.WalPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Builds the new version's data from those of the primary, with {@code pg_upgrade}. */
record PrimaryUpgrade(
        PostgresSettings settings, UpgradeSpec spec, DataDirectoryExchange exchange, Binaries from, Binaries to) {

    static final String TRANSFER_KEY = "transfer_key";
    private static final String CHECKPOINT = "shutdown_checkpoint";
    private static final String CHECKPOINT_LSN = "shutdown_lsn";
    private static final String ARCHIVES = "archives";
    private static final String WARNINGS = "warnings";

    void prepare() throws IOException, SQLException, InterruptedException, UpgradeFailure {
        var live = new Databases(settings);
        profile().put(ClusterProfile.of(live).values());
        try (var sandbox = sandbox()) {
            initdb(sandbox);
            ChangedCollations.of(live, spec, sandbox).writeTo(exchange.folder());
        }
        RelationFiles.prefetchLastPages(settings.dataDir(), spec.from());
        live.execute(settings.database(), "CHECKPOINT");
    }

    void drain(Duration limit, Consumer<String> progress)
            throws IOException, SQLException, InterruptedException, UpgradeFailure {
        var live = new Databases(settings);
        var archiver = new Archiver(live);
        exchange.state().put(Map.of(ARCHIVES, Boolean.toString(archiver.isConfigured())));
        archiver.drain(limit, progress);
        SuspendedIndexes.of(live, spec, ChangedCollations.readFrom(exchange.folder()))
                .writeTo(exchange.folder());
        Optional<String> prepared = new CatalogCheck(live, spec.to()).preparedTransactions();
        if (prepared.isPresent()) {
            throw new UpgradeFailure(prepared.get());
        }
    }

    void build() throws IOException, InterruptedException, UpgradeFailure {
        ControlFields control = from.control(settings.dataDir());
        Optional<ControlData> shutDown = control.data().filter(data -> data.state() == ControlData.State.SHUT_DOWN);
        // Record the shutdown checkpoint only on the first attempt. A failed pg_upgrade has written later checkpoints
        // on the primary, but the standbys still have the original one.
        if (!exchange.isUntouched()) {
            ControlData data = shutDown.orElseThrow(
                    () -> new UpgradeFailure(
                            "PostgreSQL was not shut down cleanly as a primary. Run regentctl upgrade abort, and upgrade again"));
            requireArchivedWal();
            exchange.state()
                    .put(Map.of(
                            CHECKPOINT,
                            ShutdownState.checkpointOf(data),
                            CHECKPOINT_LSN,
                            data.checkpoint().toString(),
                            TRANSFER_KEY,
                            BundleTransfer.key(control, settings, spec)));
        }
        try (var sandbox = sandbox()) {
            if (!Files.deleteIfExists(initdbMarker())) {
                initdb(sandbox);
                Files.delete(initdbMarker());
            }
            exchange.begin();
            exchange.setOldDataAside();
            if (shutDown.isEmpty()) {
                sandbox.startOld();
                sandbox.stopOld();
            }
            if (spec.mode() == UpgradeSpec.Mode.SWAP) {
                exchange.swapped().list(spec.from());
            }
            exchange.state().put(Map.of(WARNINGS, String.join("\n", sandbox.upgrade(spec.mode()))));
            SuspendedIndexes suspended = SuspendedIndexes.readFrom(exchange.folder());
            suspended.suspend(sandbox);
            shareWithGroup(suspended.writeTo(exchange.newData()));
            shareWithGroup(ChangedCollations.readFrom(exchange.folder()).writeTo(exchange.newData()));
            new IndexCollations(new DataDirectory(exchange.oldData()))
                    .renewIn(new DataDirectory(exchange.newData()), librariesOf(from), librariesOf(to));
            syncAndBundle(sandbox, control);
        }
    }

    private static CollationLibraries librariesOf(Binaries binaries) {
        return new CollationLibraries(binaries.path("postgres"));
    }

    /** Gives a file the permissions of the other data files, because a backup tool may run as another user of the group. */
    private void shareWithGroup(Path file) throws IOException {
        Files.setPosixFilePermissions(
                file, Files.getPosixFilePermissions(exchange.newData().resolve("PG_VERSION")));
    }

    /** Returns the warnings that {@code pg_upgrade} has printed in {@link #build}. */
    List<String> warnings() throws IOException {
        return exchange.state().get(WARNINGS).lines().toList();
    }

    /**
     * Fails if WAL is still unarchived after the shutdown. The new version would not archive it, so the old version's backups could not be recovered up to
     * the upgrade.
     */
    private void requireArchivedWal() throws IOException, UpgradeFailure {
        List<String> waiting = ArchiveBacklog.in(settings.dataDir()).files();
        if (!waiting.isEmpty() && Boolean.parseBoolean(exchange.state().get(ARCHIVES))) {
            throw new UpgradeFailure(
                    "WAL file %s was not archived by the shutdown, which would leave a gap in the archive. The server log has the cause"
                            .formatted(waiting.getFirst()));
        }
    }

    /** Syncs the new data directory and writes the bundle in parallel. Clients wait for both, and neither changes a file in that directory. */
    private void syncAndBundle(Sandbox sandbox, ControlFields old)
            throws IOException, InterruptedException, UpgradeFailure {
        var stopped = new ShutdownState(exchange.state().get(CHECKPOINT), ShutdownState.formatOf(old));
        try (var executor = Executors.newSingleThreadExecutor()) {
            Future<Boolean> bundle = executor.submit(() -> {
                BundleWriter.write(exchange, spec, stopped, postCheckpointWrites(old));
                return true;
            });
            sandbox.sync(spec.mode());
            bundle.get();
        } catch (ExecutionException e) {
            throw new UpgradeFailure(
                    "Cannot save the new catalogs for the standbys: "
                            + ErrorText.of(Objects.requireNonNullElse(e.getCause(), e)),
                    e);
        }
    }

    private PostCheckpointWrites postCheckpointWrites(ControlFields old) throws IOException, InterruptedException {
        // The LSN is missing if an earlier Regent release has begun this upgrade. pg_waldump then finds no WAL at the
        // default LSN, so the standbys are cloned.
        Lsn lsn = Lsn.parse(exchange.state().read().getOrDefault(CHECKPOINT_LSN, Lsn.NONE.toString()));
        var checkpoint = new WalPosition(old.data().orElseThrow().timeline(), lsn);
        return PostCheckpointWrites.since(checkpoint, from, exchange.oldData(), old.segmentBytes())
                .and(PostCheckpointWrites.sinceReset(to, exchange.newData(), old.segmentBytes()));
    }

    private void initdb(Sandbox sandbox) throws IOException, InterruptedException, UpgradeFailure {
        Sandbox.endPrograms(exchange.oldData(), exchange.newData());
        Files.deleteIfExists(initdbMarker());
        FileMoves.delete(exchange.newData());
        sandbox.initdb();
        to.sync(exchange.newData());
        Files.createFile(initdbMarker());
    }

    /** Exists while the new directory is a complete and unused result of {@code initdb}. */
    private Path initdbMarker() {
        return exchange.folder().resolve("initialized");
    }

    private StateFile profile() {
        return new StateFile(exchange.folder().resolve("profile"));
    }

    private Sandbox sandbox() throws IOException, UpgradeFailure {
        if (profile().read().isEmpty()) {
            throw new UpgradeFailure(
                    "The upgrade was not prepared on this member. Run regentctl upgrade abort, and upgrade again");
        }
        return new Sandbox(
                exchange.oldData(),
                exchange.newData(),
                from,
                to,
                new ClusterProfile(profile().read()));
    }
}
