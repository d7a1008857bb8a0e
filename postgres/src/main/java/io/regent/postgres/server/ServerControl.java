package io.regent.postgres.server;

import io.regent.postgres.ControlData;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.ServerProcess.Signal;
import io.regent.postgres.StopListener;
import io.regent.postgres.StopMode;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.PostmasterFile;
import io.regent.postgres.directory.InheritedWal;
import io.regent.postgres.sql.ReplayBlockers;
import io.regent.postgres.sql.Sessions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, stops and promotes the local server. It signals the postmaster directly, which avoids the delay of running {@code pg_ctl}. */
public record ServerControl(PostgresSettings settings, LinuxServerProcess process) {

    private static final Logger LOG = LoggerFactory.getLogger(ServerControl.class);

    private static final Duration ORPHAN_EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration AUXILIARY_EXIT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration NO_TIMEOUT = Duration.ofDays(365);

    /**
     * Starts the server and waits until it accepts connections. Stale lock files are removed first, because their PID may now belong to another process, to
     * the new postmaster or to a zombie.
     *
     * @param commandLine parameters for the postmaster's command line
     * @throws IOException if the server log cannot be written, or the process cannot be started
     */
    public Outcome start(Path configFile, Map<String, String> commandLine) throws InterruptedException, IOException {
        return start(configFile, commandLine, Outcome.Done::new);
    }

    /** Starts the server if {@code permit}, which is called at the last moment, returns {@link Outcome.Done}; see {@code Postgres.start}. */
    public Outcome start(Path configFile, Map<String, String> commandLine, Supplier<Outcome> permit)
            throws InterruptedException, IOException {
        if (process.adopt(data()).isPresent()) {
            return new Outcome.Failed("PostgreSQL is already running in " + settings.dataDir());
        }
        if (!killOrphans()) {
            return new Outcome.Failed(
                    "cannot terminate the leftover PostgreSQL processes of %s, even with SIGKILL. PostgreSQL cannot start until they exit. Check for hung storage (process state D in ps)"
                            .formatted(settings.dataDir()));
        }
        Files.deleteIfExists(data().file("postmaster.pid"));
        SocketLocks.removeStale(settings);
        PromotionMarker.removeStale(data());
        ServerLog.Position logStart = serverLog().end();
        Process started = new PostmasterStart(settings).run(configFile, commandLine);
        try (OutputStream standardInput = started.getOutputStream()) {
            // This thread may have been blocked on the disk for so long that another task has replaced it.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            process.recordStarting(started.pid());
            Outcome permitted = permit.get();
            if (!(permitted instanceof Outcome.Done)) {
                return permitted;
            }
            standardInput.write('\n');
        }
        return awaitReady(started, logStart);
    }

    /** Waits until a server that was started accepts connections, or has ended. */
    private Outcome awaitReady(Process started, ServerLog.Position logStart) throws InterruptedException {
        Optional<Outcome> outcome = ConditionWait.of(settings.startTimeout()).await(() -> {
            boolean ended = !started.isAlive();
            Optional<PostmasterFile> file = process.adopt(data());
            if (file.isPresent()) {
                return isReady(file.get()) ? Optional.of(new Outcome.Done()) : Optional.empty();
            }
            return ended
                    ? Optional.of(new Outcome.Failed(
                            "PostgreSQL exited during startup: " + serverLog().exitReasonSince(logStart)))
                    : Optional.empty();
        });
        if (outcome.isEmpty()) {
            LOG.warn(
                    "PostgreSQL is still starting after {}. See the server log for the progress of recovery",
                    pgCtlTimeoutText());
        }
        return outcome.orElseGet(Outcome.StillRunning::new);
    }

    /** Whether a postmaster runs that does not accept connections yet. */
    public boolean isStarting() {
        return process.adopt(data())
                .filter(file -> !isReady(file) && !file.isStopping())
                .isPresent();
    }

    private boolean isReady(PostmasterFile file) {
        return data().reportsReadyStatus() ? file.isReady() : Sessions.isAccepting(settings);
    }

    private String pgCtlTimeoutText() {
        return settings.startTimeout().toSeconds() + " s (pg_ctl_timeout)";
    }

    /** Stops the server; see {@code Postgres.stop}. */
    public Outcome stop(StopMode mode, Duration timeout, StopListener listener) throws InterruptedException {
        Optional<PostmasterFile> running = process.adopt(data());
        if (running.filter(PostmasterFile::singleUser).isPresent()) {
            return new Outcome.Failed("PostgreSQL is running in single-user mode in %s (PID %d); wait for it to exit"
                    .formatted(settings.dataDir(), running.get().pid()));
        }
        if (running.isEmpty() && !process.canReadProcessTable()) {
            return new Outcome.Failed(
                    "cannot stop PostgreSQL: /proc cannot be read. Check whether the agent or this host is out of file descriptors");
        }
        if (running.isEmpty()) {
            process.starting().ifPresent(start -> Kernel.signal(start.pid(), Kernel.KILL));
        }
        Optional<StopProgress> progress = mode == StopMode.FAST && running.isPresent()
                ? tools().controlFields().map(layout -> new StopProgress(data(), process, layout, listener))
                : Optional.empty();
        Optional<ShutdownGuard> guard =
                mode == StopMode.FAST ? process.shutdownGuard(settings.startTimeout()) : Optional.empty();
        running.ifPresent(postmaster -> Kernel.signal(postmaster.pid(), signal(mode)));
        return awaitShutdown(timeout, progress, guard, listener);
    }

    private static int signal(StopMode mode) {
        return switch (mode) {
            case FAST -> Kernel.INT;
            case IMMEDIATE -> Kernel.QUIT;
        };
    }

    /** Reloads the configuration with SIGHUP. {@code pg_ctl reload} sends the same signal, but running it would delay a promotion. */
    public Outcome reload() {
        Optional<PostmasterFile> running = process.adopt(data()).filter(file -> !file.singleUser());
        running.ifPresent(postmaster -> Kernel.signal(postmaster.pid(), Kernel.HUP));
        return running.isPresent()
                ? new Outcome.Done()
                : new Outcome.Failed("cannot reload PostgreSQL in %s: it is stopped or in single-user mode"
                        .formatted(settings.dataDir()));
    }

    /**
     * Promotes the server and waits until it has left recovery. The state is read from the control file, so no session is needed.
     *
     * @throws IOException if the {@code promote} file cannot be removed
     * @throws UncheckedIOException if the {@code promote} file cannot be written
     */
    public Outcome promote(Duration timeout) throws InterruptedException, IOException {
        ConditionWait conditionWait = ConditionWait.of(timeout);
        Optional<PostmasterFile> running = process.adopt(data());
        if (running.isEmpty() || !isIn(ControlData.State.IN_ARCHIVE_RECOVERY)) {
            return new Outcome.Failed("PostgreSQL is not running as a standby in " + settings.dataDir());
        }
        new InheritedWal(data()).markArchived();
        var slotSync = new SlotSyncShutdown(settings, process);
        try (var request = new PromotionRequest(data(), running.get());
                var _ = ReplayBlockers.startTerminating(
                        ReplayBlockers.Purpose.PROMOTION, settings, process::showsRecoveryConflict)) {
            return awaitEndOfRecovery(conditionWait, "PostgreSQL exited during promotion: ", () -> {
                if (isIn(ControlData.State.IN_PRODUCTION)) {
                    return Optional.of(false);
                }
                request.sendIfDue();
                slotSync.terminateIfDue();
                return Optional.empty();
            });
        }
    }

    /** See {@code Postgres.isPromotionPending}. */
    public boolean isPromotionPending() {
        return process.adopt(data())
                        .filter(postmaster -> PromotionRequest.wasRequested(data(), postmaster))
                        .isPresent()
                && !isIn(ControlData.State.IN_PRODUCTION);
    }

    private boolean isIn(ControlData.State state) {
        return data().control().filter(control -> control.state() == state).isPresent();
    }

    /** Waits, without a timeout, until a server that ends recovery by itself reports that it has done so. */
    public Outcome awaitEndOfRecovery(Supplier<Optional<Boolean>> inRecovery) throws InterruptedException {
        return awaitEndOfRecovery(ConditionWait.of(NO_TIMEOUT), "PostgreSQL exited during recovery: ", inRecovery);
    }

    private Outcome awaitEndOfRecovery(
            ConditionWait conditionWait, String failure, Supplier<Optional<Boolean>> inRecovery)
            throws InterruptedException {
        Optional<Outcome> outcome = conditionWait.await(() -> {
            if (!process.isAlive()) {
                return Optional.of(
                        new Outcome.Failed(failure + serverLog().exitReasonSince(ServerLog.Position.BEGINNING)));
            }
            return inRecovery.get().filter(recovering -> !recovering).map(promoted -> new Outcome.Done());
        });
        return outcome.orElseGet(Outcome.StillRunning::new);
    }

    /**
     * Waits until the server has exited. A fast shutdown during crash recovery is changed to an immediate one, because it may hang: the postmaster waits for
     * a checkpointer that it has not signaled (seen with PostgreSQL 15, 17 and 18). No commit can be lost, because no client can connect yet, and the next
     * start repeats the recovery.
     *
     * @param progress present for a fast shutdown
     * @param guard present for a fast shutdown
     */
    private Outcome awaitShutdown(
            Duration timeout, Optional<StopProgress> progress, Optional<ShutdownGuard> guard, StopListener listener)
            throws InterruptedException {
        ConditionWait conditionWait = ConditionWait.of(timeout);
        ConditionWait warningDelay = ConditionWait.of(settings.startTimeout());
        boolean warned = false;
        boolean sentQuit = false;
        // The shutdown checkpoint is reported first: the proof that all processes have exited takes scans of the whole
        // host.
        for (progress.ifPresent(StopProgress::poll); process.isAlive(); progress.ifPresent(StopProgress::poll)) {
            if (!sentQuit && progress.isPresent() && isIn(ControlData.State.IN_CRASH_RECOVERY)) {
                LOG.info("Stopping PostgreSQL in immediate mode, because it is in crash recovery");
                process.signal(Signal.QUIT);
                sentQuit = true;
            }
            if (!warned && warningDelay.hasTimedOut()) {
                LOG.warn(
                        "PostgreSQL is still shutting down after {}. See the server log: the shutdown checkpoint, WAL archiving or a slow standby can delay a shutdown",
                        pgCtlTimeoutText());
                warned = true;
            }
            guard.ifPresent(present -> present.check(data(), listener));
            if (conditionWait.hasTimedOut()) {
                return new Outcome.StillRunning();
            }
            conditionWait.pause();
        }
        if (!killOrphans()) {
            return new Outcome.Failed(
                    "PostgreSQL processes are still running after the shutdown, even after SIGKILL. Check for hung storage (process state D in ps)");
        }
        progress.ifPresent(StopProgress::poll);
        return new Outcome.Done();
    }

    /**
     * Kills the processes that an earlier postmaster has left behind, and returns whether all have exited. Auxiliary processes such as the logger get a
     * moment to exit by themselves, because they cannot commit.
     */
    private boolean killOrphans() throws InterruptedException {
        ConditionWait conditionWait = ConditionWait.of(ORPHAN_EXIT_TIMEOUT);
        ConditionWait auxiliaryWait = ConditionWait.of(AUXILIARY_EXIT_TIMEOUT);
        boolean warned = false;
        while (process.backendsAlive()) {
            if (conditionWait.hasTimedOut()) {
                return false;
            }
            if (auxiliaryWait.hasTimedOut() || !process.titles().stream().allMatch(ProcessTitle::isAuxiliary)) {
                if (!warned) {
                    LOG.warn(
                            "Terminating orphaned PostgreSQL processes of {}: their postmaster has exited",
                            settings.dataDir());
                    warned = true;
                }
                process.signal(Signal.KILL);
            }
            conditionWait.pause();
        }
        return true;
    }

    private ServerLog serverLog() {
        return new ServerLog(settings);
    }

    private DataDirectory data() {
        return new DataDirectory(settings.dataDir());
    }

    private PostgresTools tools() {
        return new PostgresTools(settings);
    }
}
