package io.regent.postgres.local;

import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.ClonePlan;
import io.regent.postgres.CommitQueue;
import io.regent.postgres.ConnectionResult;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.HeldPrimary;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.LoginRole;
import io.regent.postgres.OldData;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresState;
import io.regent.postgres.RemoteState;
import io.regent.postgres.ReplicationRepairs;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.ServerContents;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ServerPasswords;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.ServerSlots;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.SlotCopies;
import io.regent.postgres.StandbyRepair;
import io.regent.postgres.StartAs;
import io.regent.postgres.StopListener;
import io.regent.postgres.StopMode;
import io.regent.postgres.SyncNames;
import io.regent.postgres.Upstream;
import io.regent.postgres.WalArchive;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.control.ControlFile;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.Volumes;
import io.regent.postgres.damage.DamageWatch;
import io.regent.postgres.divergence.DivergenceCheck;
import io.regent.postgres.parameters.GucText;
import io.regent.postgres.progress.ProgressMeter;
import io.regent.postgres.progress.ReplayTitle;
import io.regent.postgres.repair.LocalStandbyRepair;
import io.regent.postgres.replication.SlotHolds;
import io.regent.postgres.rewind.Rewinder;
import io.regent.postgres.server.ArchiverWatch;
import io.regent.postgres.server.DropDatabaseGuard;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.server.PostgresTools;
import io.regent.postgres.server.ServerControl;
import io.regent.postgres.sql.ConfigFileErrors;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.Queries;
import io.regent.postgres.sql.SubscriptionGuard;
import io.regent.postgres.sql.SynchronousSubscriptions;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the server of one data directory with PostgreSQL's own programs. The settings are one immutable value, which {@link #reload} replaces. */
public final class LocalPostgres implements Postgres {

    private static final Logger LOG = LoggerFactory.getLogger(LocalPostgres.class);

    private final LinuxServerProcess process;
    private final LoginChecks loginChecks = new LoginChecks();
    private final SyncStandbys standbys;
    private final ProgressMeter progressMeter = new ProgressMeter(System::nanoTime);
    private final RoleConfiguration roleConfiguration;
    private final ArchiverWatch archiverWatch;
    private final DropDatabaseGuard dropGuard;
    private final SlotHolds slotHolds;
    private final Volumes volumes;
    private final DamageWatch damageWatch;
    private final SynchronousSubscriptions subscriptions;
    private final SubscriptionGuard subscriptionGuard;
    private final ServerContents contents;
    private final StandbyRepair standbyRepair;
    private final LocalStatus status;
    private final ServerLifecycle lifecycle;
    private final DataDirectoryOperations dataOperations;
    private volatile PostgresSettings settings;

    private LocalPostgres(PostgresSettings settings, Volumes volumes) {
        this.settings = settings;
        this.volumes = volumes;
        this.damageWatch = new DamageWatch(() -> this.settings, volumes);
        this.process = new LinuxServerProcess(
                settings.dataDir(), settings.programs().names().getOrDefault("postgres", "postgres"));
        this.standbys = new SyncStandbys(process);
        this.roleConfiguration = new RoleConfiguration(process, standbys);
        this.contents = new LocalContents(() -> this.settings, damageWatch, roleConfiguration);
        this.archiverWatch = new ArchiverWatch(process, () -> this.settings);
        this.subscriptions = new SynchronousSubscriptions(() -> this.settings);
        this.subscriptionGuard = new SubscriptionGuard(() -> this.settings);
        this.slotHolds = new SlotHolds(
                () -> this.settings, new LocalSlotGate(() -> this.settings, roleConfiguration, new SlotGateCloser()));
        this.dropGuard = new DropDatabaseGuard(process, () -> this.settings);
        this.standbyRepair = new LocalStandbyRepair(
                () -> this.settings,
                process,
                process::titles,
                () -> roleConfiguration.upstream(this.settings),
                progressMeter);
        this.status =
                new LocalStatus(() -> this.settings, process, roleConfiguration, standbys, archiverWatch, volumes);
        this.lifecycle = new ServerLifecycle(
                () -> this.settings, process, roleConfiguration, status, archiverWatch, slotHolds, volumes);
        this.dataOperations = new DataDirectoryOperations(
                () -> this.settings, roleConfiguration, lifecycle, standbys, progressMeter, volumes);
    }

    /**
     * Creates the instance for the server in the settings' data directory, which may or may not be running. Changes nothing on disk.
     *
     * @throws IllegalArgumentException if a parameter's value is not a string, number or boolean
     */
    public static LocalPostgres of(PostgresSettings settings) {
        return of(settings, Volumes.OF_THIS_MACHINE);
    }

    static LocalPostgres of(PostgresSettings settings, Volumes volumes) {
        settings.parameters().forEach(GucText::of);
        return new LocalPostgres(settings, volumes);
    }

    @Override
    public PostgresState observe() {
        return status.observe();
    }

    @Override
    public Optional<ServerFacts> queryFacts() {
        return status.queryFacts();
    }

    @Override
    public Optional<WorkProgress> progress() {
        return progressMeter
                .currentProgress()
                .or(() -> process.postmaster().flatMap(running -> ReplayTitle.progress(process.titles())));
    }

    @Override
    public ServerProcess process() {
        return process;
    }

    @Override
    public ConnectionResult tryConnection() {
        return status.tryConnection();
    }

    @Override
    public Optional<ControlData> controlData() {
        return status.controlData();
    }

    @Override
    public Outcome start(StartAs role, Supplier<Outcome> permit) {
        status.onStart();
        return lifecycle.start(role, permit);
    }

    @Override
    public Outcome stop(StopMode mode, Duration timeout, StopListener listener) {
        return lifecycle.stop(mode, timeout, listener);
    }

    @Override
    public Outcome restart(StartAs role) {
        return lifecycle.restart(role);
    }

    @Override
    public Outcome promote(Duration timeout) {
        return lifecycle.promote(timeout);
    }

    @Override
    public boolean isPromotionPending() {
        return new ServerControl(settings, process).isPromotionPending();
    }

    @Override
    public Outcome follow(Optional<Upstream> upstream) {
        return lifecycle.follow(upstream);
    }

    @Override
    public Outcome followAfterDivergenceCheck(Upstream upstream, Timeline compared) {
        return lifecycle.followAfterDivergenceCheck(upstream, compared);
    }

    @Override
    public Outcome reload(PostgresSettings replacement) {
        return Cancellable.runOperation(() -> {
            roleConfiguration.clearCache();
            roleConfiguration.prepared(replacement);
            settings = replacement;
            if (new DataDirectory(replacement.dataDir()).isStandby()) {
                standbys.updateForStandbyReload(replacement);
            }
            Optional<String> archiveCommand = archiveCommandInFiles();
            Outcome reloaded = roleConfiguration.writeAndReload(replacement);
            if (archiveCommand.isPresent() && !archiveCommand.equals(archiveCommandInFiles())) {
                archiverWatch.endFormerCommand();
            }
            return reloaded;
        });
    }

    /** Empty unless the server runs. The files are read, because an earlier agent may have written them. */
    private Optional<String> archiveCommandInFiles() throws InterruptedException {
        return process.isAlive() ? new PostgresTools(settings).configuredValue("archive_command") : Optional.empty();
    }

    @Override
    public Outcome setSynchronousStandbyNames(Optional<SyncNames> names) {
        return Cancellable.runOperation(() -> {
            Optional<Outcome> refusal = SyncStandbys.refusal(names, prepared().majorVersion());
            if (refusal.isPresent()) {
                return refusal.get();
            }
            standbys.setWanted(names);
            return process.isAlive()
                    ? standbys.applyAndConfirm(settings, () -> roleConfiguration.writeAndReload(settings))
                    : roleConfiguration.writeAndReload(settings);
        });
    }

    @Override
    public Optional<SyncNames> synchronousStandbyNames() {
        // Preparing the settings reads the value of an earlier agent.
        var _ = Cancellable.runOperation(() -> {
            var _ = prepared();
            return new Outcome.Done();
        });
        return standbys.wanted();
    }

    @Override
    public CommitQueue commitQueue() {
        return new LocalCommitQueue(() -> settings, process, roleConfiguration);
    }

    @Override
    public ReplicationRepairs repairs() {
        return new LocalRepairs(settings, process);
    }

    @Override
    public Outcome resumeReplay() {
        return Cancellable.runOperation(() -> resumeReplay(settings));
    }

    @Override
    public Outcome checkFiles() {
        return Cancellable.runOperation(() -> process.isAlive() ? checkFiles(settings) : new Outcome.Done());
    }

    @Override
    public List<String> refusedParameters() {
        return roleConfiguration.refusedParameters();
    }

    @Override
    public Outcome checkpoint() {
        return Cancellable.runOperation(() -> checkpoint(settings));
    }

    @Override
    public Optional<Timeline> checkpointTimeline() {
        return new DataDirectory(settings.dataDir()).control().map(ControlFile::timeline);
    }

    @Override
    public Optional<ShutdownCheckpoint> shutdownCheckpoint() {
        return Cancellable.runReadOnly(() -> new PostgresTools(settings).shutdownCheckpoint());
    }

    @Override
    public Optional<WalPosition> endOfWal() {
        return Cancellable.runReadOnly(() -> LocalWalScan.inFiles(settings));
    }

    @Override
    public StandbyRepair standbyRepair() {
        return standbyRepair;
    }

    @Override
    public OldData oldData() {
        return new LocalOldData(settings, volumes);
    }

    @Override
    public HeldPrimary heldPrimary() {
        return new LocalHeldPrimary(settings, process);
    }

    @Override
    public WalArchive archive() {
        return new CommandArchive(settings);
    }

    @Override
    public ServerSlots slots() {
        return new LocalSlots(settings, process, dropGuard, subscriptions, subscriptionGuard, slotHolds);
    }

    @Override
    public ServerContents contents() {
        return contents;
    }

    @Override
    public ServerPasswords passwords() {
        return new LocalPasswords(
                settings, process.isAlive() ? roleConfiguration.upstream(settings) : Optional.empty());
    }

    @Override
    public Outcome installSlots(SlotCopies copies, Optional<Upstream> upstream) {
        return lifecycle.installSlots(copies, upstream);
    }

    @Override
    public Outcome bootstrap(BootstrapPlan plan) {
        return dataOperations.bootstrap(plan);
    }

    @Override
    public Outcome canBeClonedFrom(Upstream source, Optional<SystemIdentifier> system) {
        return Cancellable.runOperation(() -> StandbyClone.sourceReady(settings, source, system));
    }

    @Override
    public Outcome cloneFrom(Optional<Upstream> source, ClonePlan plan) {
        return dataOperations.cloneFrom(source, plan);
    }

    @Override
    public Optional<String> streamingRefusal(Upstream upstream, WalPosition from) {
        return new LeaderProbe(settings).streamingRefusal(upstream, from);
    }

    @Override
    public Optional<String> loginRefusal(LoginRole role) {
        if (role == LoginRole.SUPERUSER && status.hasLoggedIn()) {
            return Optional.empty();
        }
        PostgresSettings currentSettings = settings;
        try {
            return loginChecks.refusal(role, currentSettings, roleConfiguration.upstream(currentSettings));
        } catch (UncheckedIOException e) {
            LOG.debug("Cannot read the data directory", e);
            return Optional.empty();
        }
    }

    @Override
    public RemoteState stateOf(Upstream server) {
        return new LeaderProbe(settings).stateOf(server);
    }

    @Override
    public boolean isListening(Upstream server) {
        return LeaderProbe.isListening(server);
    }

    @Override
    public Optional<String> sessionFailure(Upstream server) {
        return new LeaderProbe(settings).sessionFailure(server);
    }

    @Override
    public boolean canStreamFrom(Upstream standby) {
        return new LeaderProbe(settings).canStreamFrom(standby);
    }

    @Override
    public Optional<String> obstacleToFollowing(Upstream standby) {
        return new LeaderProbe(settings).obstacleToFollowing(standby);
    }

    @Override
    public Optional<String> replicationLoginFailure(Upstream server) {
        return new LeaderProbe(settings).loginFailure(server);
    }

    @Override
    public Optional<String> replayDelay() {
        return Queries.replayDelay(settings);
    }

    @Override
    public Optional<String> walReceiverLoadError() {
        return Queries.walReceiverLoadError(settings);
    }

    @Override
    public Optional<ListenAddresses> listen() {
        return status.listen();
    }

    @Override
    public Divergence checkDivergence(Upstream leader) {
        return checkDivergence(leader, hasOpened());
    }

    @Override
    public Divergence checkDivergenceByControlFile(Upstream leader) {
        return checkDivergence(leader, /* isRunning= */ false);
    }

    private Divergence checkDivergence(Upstream leader, boolean isRunning) {
        return Cancellable.runReadOnly(() -> Optional.of(new DivergenceCheck(settings).compareWith(leader, isRunning)))
                .orElseGet(() -> new Divergence.Inconclusive("the divergence check was cancelled"));
    }

    /** Whether the server runs, and has finished its start. Until then it answers no query, and its control file counts. */
    private boolean hasOpened() {
        return process.isAlive() && !new ServerControl(settings, process).isStarting();
    }

    @Override
    public Outcome canBeRewoundTo(Upstream leader) {
        return Cancellable.runOperation(() -> Rewinder.sourceReady(settings, leader));
    }

    @Override
    public Outcome rewind(Upstream leader, List<String> arguments, Optional<RepositoryReader> repository) {
        return dataOperations.rewind(leader, arguments, repository);
    }

    @Override
    public Outcome recoverInSingleUserMode() {
        return lifecycle.recoverInSingleUserMode();
    }

    @Override
    public Optional<TimelineHistory> history() {
        return status.history();
    }

    @Override
    public Outcome moveDataAside() {
        return dataOperations.moveDataAside();
    }

    @Override
    public void closeSessions() {
        status.closeSessions();
    }

    @Override
    public void close() {
        status.close();
        archiverWatch.close();
        dropGuard.close();
        slotHolds.close();
        damageWatch.close();
        subscriptions.close();
        subscriptionGuard.close();
        closeSessions();
    }

    private PreparedSettings prepared() throws PreparedSettings.Unusable, InterruptedException {
        return roleConfiguration.prepared(settings);
    }

    /** Returns the errors in the configuration files to the caller. PostgreSQL itself reports them only in the server log. */
    private static Outcome checkFiles(PostgresSettings settings) {
        return ConfigFileErrors.of(settings).<Outcome>map(Outcome.Failed::new).orElseGet(Outcome.Done::new);
    }

    private static Outcome checkpoint(PostgresSettings settings) throws SQLException {
        Queries.checkpoint(settings);
        return new Outcome.Done();
    }

    /**
     * Resumes replay that is paused because parameters are lower than on the primary. The required values are in the
     * control file, where replay records the primary's values before it pauses.
     */
    private static Outcome resumeReplay(PostgresSettings settings) throws SQLException, InterruptedException {
        Map<String, Integer> needed = new PostgresTools(settings)
                .readControlData()
                .map(ControlData::settings)
                .orElse(Map.of());
        if (Queries.resumeReplayFor(settings, needed)) {
            LOG.info(
                    "Resumed WAL replay, which was paused because this standby's settings are lower than the primary's. PostgreSQL now shuts down, and the agent starts it with {}",
                    needed);
        }
        return new Outcome.Done();
    }
}
