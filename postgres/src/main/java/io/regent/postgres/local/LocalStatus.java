package io.regent.postgres.local;

import io.regent.postgres.ConnectionResult;
import io.regent.postgres.ControlData;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.Volumes;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.server.ArchiverWatch;
import io.regent.postgres.server.ExternalPromotionCheck;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.server.PostgresTools;
import io.regent.postgres.server.ReceiverWatch;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.Monitor;
import io.regent.postgres.sql.SessionProbe;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Observes the local server, and remembers what it saw when the server last ran. */
final class LocalStatus {

    private final Supplier<PostgresSettings> settings;
    private final LinuxServerProcess process;
    private final SessionProbe sessionProbe = new SessionProbe();
    private final RoleConfiguration roleConfiguration;
    private final SyncStandbys standbys;
    private final ArchiverWatch archiverWatch;
    private final Monitor monitor = new Monitor(PostgresSettings::statementTimeout);
    private final LocalWalScan localWalScan = new LocalWalScan();
    private final OnDemandMonitor onDemandMonitor = new OnDemandMonitor(localWalScan);
    private final ExternalPromotionCheck externalPromotionCheck;
    private final InstalledRelease installedRelease =
            new InstalledRelease(Optional.ofNullable(System.getenv("PATH")).orElse(""));
    private final CrashExit crashExit = new CrashExit();
    private final ServerObserver observation;
    private final ReceiverWatch receiverWatch;
    private volatile Optional<PostgresState.Running> lastRunning = Optional.empty();
    private volatile Optional<ListenAddresses> lastListen = Optional.empty();

    LocalStatus(
            Supplier<PostgresSettings> settings,
            LinuxServerProcess process,
            RoleConfiguration roleConfiguration,
            SyncStandbys standbys,
            ArchiverWatch archiverWatch,
            Volumes volumes) {
        this.settings = settings;
        this.process = process;
        this.roleConfiguration = roleConfiguration;
        this.standbys = standbys;
        this.archiverWatch = archiverWatch;
        this.externalPromotionCheck = new ExternalPromotionCheck(process);
        this.observation = new ServerObserver(process, monitor, volumes, localWalScan);
        this.receiverWatch = new ReceiverWatch(
                process,
                () -> process.postmaster().flatMap(_ -> roleConfiguration.upstream(settings.get())),
                upstream -> new LeaderProbe(settings.get()).isDown(upstream));
    }

    PostgresState observe() {
        return crashExit.addTo(
                currentState(), process.postmaster(), settings.get().dataDir().resolve("postmaster.pid"));
    }

    void onStart() {
        crashExit.onStart();
    }

    private PostgresState currentState() {
        try {
            PostgresSettings currentSettings = settings.get();
            PreparedSettings now = roleConfiguration.prepared(currentSettings);
            Map<String, String> wantedAtRestart =
                    installedRelease.addTo(now.wantedAtRestart(), currentSettings, now.majorVersion());
            PostgresState state = inspect(currentSettings, wantedAtRestart);
            process.postmaster().ifPresent(_ -> archiverWatch.start());
            if (state instanceof PostgresState.Running(ServerFacts facts)
                    && standbys.tryToConfirm(currentSettings, facts)) {
                state = inspect(currentSettings, wantedAtRestart);
            }
            return state instanceof PostgresState.Running running ? recordRunning(running, currentSettings) : state;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new PostgresState.UnreadableData("the status check of PostgreSQL was interrupted");
        } catch (PreparedSettings.Unusable | RuntimeException e) {
            return new PostgresState.UnreadableData(ErrorText.of(e));
        }
    }

    /**
     * Queries the server's state, including that of synchronous replication. Whether commits are confirmed to wait for
     * standbys is read before the query. So if they are, the flush LSN from the query is past every earlier commit that
     * did not wait.
     */
    private PostgresState inspect(PostgresSettings currentSettings, Map<String, String> wantedAtRestart)
            throws InterruptedException {
        Predicate<ServerFacts> confirmed = standbys.currentConfirmation();
        PostgresState state = observation.inspect(currentSettings, wantedAtRestart);
        return state instanceof PostgresState.Running(ServerFacts facts)
                ? new PostgresState.Running(
                        facts.with(standbys.completeFacts(currentSettings, facts, confirmed.test(facts))))
                : state;
    }

    private PostgresState recordRunning(PostgresState.Running running, PostgresSettings currentSettings) {
        lastRunning = Optional.of(running);
        lastListen = Optional.of(
                currentSettings.listen().beforeRestart(running.facts().pendingRestart()));
        roleConfiguration.adopt(running.facts());
        externalPromotionCheck.check(currentSettings, running.facts());
        if (running.facts().role() == Role.STANDBY && running.facts().upstream().isPresent()) {
            receiverWatch.start();
        }
        return running;
    }

    /**
     * Queries the server now, but returns nothing for a standby whose postmaster is suspended, as by SIGSTOP. Such a
     * standby cannot be promoted, so it must report no LSN, or other members would defer to it in the leader race.
     */
    Optional<ServerFacts> queryFacts() {
        return Cancellable.runReadOnly(() -> onDemandMonitor.query(settings.get()))
                .filter(facts -> facts.role() == Role.PRIMARY
                        || process.activity()
                                .filter(ServerProcess.Activity::isStopped)
                                .isEmpty());
    }

    ConnectionResult tryConnection() {
        // A postmaster without free file descriptors leaves the connection waiting, as a slow one does, and reports the
        // cause only in the server log.
        if (process.isOutOfFiles()) {
            return new ConnectionResult.ForkFailed("could not accept new connection: Too many open files");
        }
        return sessionProbe.run(
                settings.get(), lastRunning.map(running -> running.facts().version()));
    }

    boolean hasLoggedIn() {
        return sessionProbe.hasLoggedIn();
    }

    Optional<ControlData> controlData() {
        return Cancellable.runReadOnly(() -> new PostgresTools(settings.get()).readControlData());
    }

    Optional<ListenAddresses> listen() {
        return process.postmaster().flatMap(_ -> lastListen);
    }

    Optional<TimelineHistory> history() {
        Optional<Timeline> timeline =
                process.isAlive() ? lastRunning.map(running -> running.facts().timeline()) : Optional.empty();
        return timeline.or(() -> controlData().map(ControlData::newestTimeline))
                .flatMap(currentTimeline -> new DataDirectory(settings.get().dataDir()).history(currentTimeline));
    }

    void closeSessions() {
        monitor.close();
        onDemandMonitor.close();
    }

    boolean followsByReload() {
        return lastRunning.filter(running -> running.facts().followsByReload()).isPresent();
    }

    void close() {
        receiverWatch.close();
        crashExit.close();
    }
}
