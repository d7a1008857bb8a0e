package io.regent.agent.execution;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.members.UpstreamChoice;
import io.regent.agent.decision.slots.SlotCopying;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.hook.Citus;
import io.regent.agent.hook.Poolers;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.program.OperatorPrograms;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Replacement;
import io.regent.agent.view.ServerMemory;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.view.WalEnd;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.BackupListing;
import io.regent.dcs.Initialization;
import io.regent.dcs.MemberName;
import io.regent.dcs.Safeguard;
import io.regent.dcs.backup.ClusterBackups;
import io.regent.dcs.operation.SwitchRecord;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.ClonePlan;
import io.regent.postgres.Divergence;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresState;
import io.regent.postgres.RemoteState;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotCopies;
import io.regent.postgres.StartAs;
import io.regent.postgres.StopMode;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.WalPosition;
import io.regent.settings.BootstrapSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs commands on the local PostgreSQL (start, promote, demote, clone, rewind) as tasks in the {@link BackgroundTaskRunner}. */
final class ServerCommands {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommands.class);

    /**
     * A promotion has no timeout: it ends when PostgreSQL leaves recovery, or when a demotion cancels it. After a timeout PostgreSQL would still complete the
     * promotion, while the HA cycle would treat the server as a standby and disarm fencing.
     */
    static final Duration UNLIMITED = Duration.ofDays(36_500);
    /** How long the cleanup after a failed bootstrap may delay the agent's exit. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

    private static final Outcome DONE = new Outcome.Done();

    private final LeaseKeeper keeper;
    private final MachineClock clock;
    private final Postgres postgres;
    private final BackgroundTaskRunner taskRunner;
    private final LiveSettings settings;
    private final OperatorPrograms programs;
    private final Leadership leadership;
    private final ServerReload reload;
    private final UsableSlots usableSlots;
    private final SlotProofs slotProofs;
    private final ServerStop stop;
    private final BeforeStopProgram beforeStopProgram;
    private final LockoutAtStart lockout;
    private final Citus citus;
    private final Poolers poolers;
    private final RepairCommands repair;
    private final DataReplacement replacement;
    private Optional<Demotion> demotion = Optional.empty();

    ServerCommands(
            AgentComponents agentComponents,
            Leadership leadership,
            ServerReload reload,
            UsableSlots usableSlots,
            SlotProofs slotProofs,
            Citus citus,
            RepairCommands repair,
            DataReplacement replacement) {
        this.replacement = replacement;
        this.repair = repair;
        this.keeper = agentComponents.leaseKeeper();
        this.clock = agentComponents.clocks().monotonic();
        this.postgres = agentComponents.postgres();
        this.taskRunner = agentComponents.taskRunner();
        this.settings = agentComponents.settings();
        this.programs = agentComponents.programs();
        this.leadership = leadership;
        this.reload = reload;
        this.usableSlots = usableSlots;
        this.slotProofs = slotProofs;
        this.stop = new ServerStop(agentComponents, leadership, citus);
        this.beforeStopProgram = new BeforeStopProgram(agentComponents, leadership);
        this.lockout = new LockoutAtStart(agentComponents);
        this.citus = citus;
        this.poolers = agentComponents.poolers();
    }

    void bootstrap() {
        BootstrapSettings wanted = settings.file().bootstrap();
        BootstrapPlan.Method method = wanted.custom()
                .<BootstrapPlan.Method>map(custom -> new BootstrapPlan.Custom(
                        custom.name(),
                        custom.commandFor(
                                settings.file().path().scope(),
                                settings.file().postgresql().dataDir()),
                        custom.keepsRecovery(),
                        custom.recoveryConf()))
                .orElseGet(() ->
                        new BootstrapPlan.Initdb(ProgramOptions.of(wanted.initdbOptions()), wanted.initdbSuperuser()));
        var plan = new BootstrapPlan(method, wanted.pgHba(), wanted.postBootstrap());
        taskRunner.start(
                wanted.custom().isPresent() ? Task.CUSTOM_BOOTSTRAP : Task.BOOTSTRAP,
                progress -> withConfig(() -> postgres.bootstrap(plan)));
    }

    /** @param requester the REST API request that waits for the outcome */
    void startPrimary(View view, Optional<RequestInbox.Entry> requester) {
        Supplier<Outcome> start = UpgradeRecord.in(view.cluster()).isAt(UpgradeRecord.Step.STARTING)
                ? () -> startForPausedPoolers(view)
                : this::startAsPrimary;
        taskRunner.start(
                Task.START_PRIMARY,
                progress -> underTheLease(() -> withConfig(start)),
                outcome -> complete(requester, outcome));
    }

    /** @param requester the REST API request that waits for the outcome */
    void startStandby(View view, Optional<DataSource> origin, Optional<RequestInbox.Entry> requester) {
        Optional<Upstream> upstream = origin.flatMap(from -> UpstreamChoice.of(from, view));
        taskRunner.start(
                Task.START_STANDBY,
                progress -> upstream.isEmpty()
                        ? startReadOnly(view)
                        : withConfig(() -> postgres.start(new StartAs.Standby(upstream))),
                outcome -> complete(requester, outcome));
    }

    private static void complete(Optional<RequestInbox.Entry> requester, Outcome outcome) {
        requester.ifPresent(entry -> entry.outcome().complete(outcome));
    }

    void follow(View view, Optional<DataSource> origin) {
        Function<Optional<Upstream>, Outcome> follow =
                upstream -> after(beforeStopProgram.beforeUpstreamChange(view), () -> changeUpstream(view, upstream));
        taskRunner.start(
                Task.FOLLOW,
                origin.map(from -> taskWithSource(view, from, upstream -> follow.apply(Optional.of(upstream))))
                        .orElse(progress -> withConfig(() -> follow.apply(Optional.empty()))));
    }

    /**
     * Points the standby to the new upstream. A standby that still has its old upstream may have received WAL since
     * this HA cycle's divergence check, so the result may be out of date. If it has learned of a newer timeline
     * meanwhile, it is left without an upstream, so that the check is repeated.
     */
    private Outcome changeUpstream(View view, Optional<Upstream> upstream) {
        return upstream.isPresent()
                        && view.divergence().orElse(null) instanceof Divergence.Follows
                        && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                        && facts.upstream().isPresent()
                ? postgres.followAfterDivergenceCheck(upstream.orElseThrow(), facts.timeline())
                : postgres.follow(upstream);
    }

    /**
     * Fills the empty data directory. A standby cluster without a {@code host} uses a method that needs no connection.
     *
     * @param fromLeader take a base backup of that server, and skip the backup repository and the other replica creation methods
     */
    void cloneFrom(View view, DataSource source, boolean fromLeader) {
        boolean hasNoSourceHost = source instanceof DataSource.Remote
                && view.settings()
                        .standbyCluster()
                        .filter(remote -> remote.hosts().isEmpty())
                        .isPresent();
        ClonePlan plan = clonePlan(view, source, fromLeader);
        taskRunner.start(
                Task.CLONE,
                hasNoSourceHost
                        ? progress -> withConfig(() -> postgres.cloneFrom(Optional.empty(), plan))
                        : taskWithSource(view, source, upstream -> postgres.cloneFrom(Optional.of(upstream), plan)));
    }

    /** Creates the replica with a method that needs no running leader ({@code no_leader}). */
    void cloneWithoutLeader(View view) {
        ClonePlan plan = ClonePlans.of(settings.cluster());
        taskRunner.start(Task.CLONE, progress -> withConfig(() -> postgres.cloneFrom(Optional.empty(), plan)));
    }

    /**
     * Replaces existing data by a clone.
     *
     * @param onVerdict receives {@link Outcome.Done} once the gate has allowed it, and the outcome when the task ends
     */
    void replace(View view, Action.Reinitialize replace, boolean fromLeader, Consumer<Outcome> onVerdict) {
        ClonePlan plan = clonePlan(view, replace.source(), fromLeader);
        taskRunner.start(
                Task.CLONE,
                progress -> {
                    var order = new DataReplacement.Order(
                            view,
                            replace.replacement(),
                            replace.source(),
                            () -> stopOldServer(view),
                            progress,
                            onVerdict);
                    return taskWithSource(
                                    view,
                                    replace.source(),
                                    upstream -> after(
                                            postgres.canBeClonedFrom(upstream, system(view)),
                                            () -> replacement.clone(order, upstream, plan)))
                            .run(progress);
                },
                onVerdict);
    }

    private ClonePlan clonePlan(View view, DataSource source, boolean fromLeader) {
        // In a clone cluster, other methods would fetch its source's base backups, which lack the clone marker.
        // An operator's own method would restore the newest base backup even if that is damaged.
        boolean isNewestBackupDamaged = ClusterBackups.of(view.cluster())
                .listing()
                .flatMap(BackupListing::damage)
                .isPresent();
        ClonePlan configured = ClonePlans.of(
                settings.cluster(), source, fromLeader || settings.isCloneInDcs() || isNewestBackupDamaged);
        return fromLeader ? configured : repair.withRepository(view, configured);
    }

    private static Optional<SystemIdentifier> system(View view) {
        return view.cluster().initialization() instanceof Initialization.Done(SystemIdentifier clusterSystemId)
                ? Optional.of(clusterSystemId)
                : Optional.empty();
    }

    void rewind(View view, DataSource source) {
        Optional<RepositoryReader> repository = repair.repository(view);
        taskRunner.start(Task.REWIND, progress -> {
            var order = new DataReplacement.Order(
                    view, Replacement.REWIND, source, () -> stopForRewind(view), progress, _ -> {});
            return taskWithSource(
                            view,
                            source,
                            upstream -> after(
                                    postgres.canBeRewoundTo(upstream),
                                    () -> replacement.rewind(
                                            order,
                                            upstream,
                                            settings.cluster().server().rewind().options(),
                                            repository)))
                    .run(progress);
        });
    }

    /** {@code pg_rewind} needs a clean shutdown. */
    private Outcome stopForRewind(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running _, PostgresState.Starting _, PostgresState.Unresponsive _ -> stopCleanly();
            case PostgresState.NoData _,
                    PostgresState.Unfinished _,
                    PostgresState.Stopped _,
                    PostgresState.UnreadableData _ -> DONE;
        };
    }

    private Outcome stopCleanly() {
        return after(beforeStopProgram.withScriptTimeout(), () -> postgres.stop(StopMode.FAST, UNLIMITED, _ -> {}));
    }

    /**
     * Copies logical slots from the leader. PostgreSQL is restarted only if a slot was fetched; postponed slots are retried in the next HA
     * cycle.
     */
    void copySlots(View view, Action.CopySlots copy) {
        Optional<Upstream> follows = upstream(view);
        taskRunner.start(Task.COPY_SLOTS, taskWithSource(view, new DataSource.Peer(copy.leader()), leader -> {
            SlotCopies copies = postgres.slots().fetch(leader, SlotCopying.decoders(view, copy.slots()));
            boolean complete = copies.delays().isEmpty();
            Outcome rest = complete ? DONE : new Outcome.NotReady(String.join("; ", copies.delays()));
            if (copies.states().isEmpty()) {
                return complete ? new Outcome.Failed(String.join("; ", copies.refusals())) : rest;
            }
            copies.refusals()
                    .forEach(refusal -> LOG.warn(
                            "Cannot copy a logical replication slot from the leader: {}. Continuing with the other slots",
                            refusal));
            usableSlots.forget(copies.states().keySet());
            return after(
                    beforeStopProgram.withScriptTimeout(),
                    () -> after(postgres.installSlots(copies, follows), () -> rest));
        }));
    }

    void recoverCrash(View view) {
        taskRunner.start(Task.RECOVER, progress -> {
            slotProofs.beforeCrashRecovery(view);
            return postgres.recoverInSingleUserMode();
        });
    }

    void promote(View view) {
        slotProofs.beforePromotion(view);
        taskRunner.start(Task.PROMOTE, progress -> {
            Outcome allowed = prePromote();
            if (!(allowed instanceof Outcome.Done)) {
                return allowed;
            }
            lockout.beforePromotion(view);
            if (!isLeaseLongEnough()) {
                return leaseTooShort();
            }
            usableSlots.warnBeforePromotion();
            return progress.tryPassPointOfNoReturn() ? runPromotion(view) : new Outcome.Cancelled();
        });
    }

    private Outcome runPromotion(View view) {
        citus.beforePromotion();
        poolers.beforePromotion(view);
        boolean resumes = !NewerHistory.exists(view) && postgres.heldPrimary().canResume();
        return notifyIfWritable(resumes ? resumeHeldPrimary() : promoteStandby(view));
    }

    private Outcome promoteStandby(View view) {
        return after(slotProofs.guardSubscriptions(view, () -> postgres.promote(UNLIMITED)), lockout::awaitAdmission);
    }

    /** Restarts the held primary in place, on its timeline. A promotion would leave its unlogged tables empty. */
    private Outcome resumeHeldPrimary() {
        return after(
                after(stop.beforeRestart(), postgres.heldPrimary()::putBack),
                () -> underTheLease(() -> withConfig(this::startAsPrimary)));
    }

    /**
     * Starts the primary during a major upgrade, and resumes the poolers that were paused for it. As in a promotion,
     * the connections to the poolers are opened while PostgreSQL starts.
     */
    private Outcome startForPausedPoolers(View view) {
        poolers.beforePromotion(view);
        return notifyIfWritable(startAsPrimary());
    }

    private Outcome notifyIfWritable(Outcome started) {
        if (started instanceof Outcome.Done) {
            poolers.afterPromotion();
            leadership.onServerWritable();
            citus.afterPromotion();
        }
        return started;
    }

    void restart(View view, RequestInbox.Entry entry) {
        StartAs role =
                view.postgres() instanceof PostgresState.Running(ServerFacts facts) && facts.role() == Role.STANDBY
                        ? new StartAs.Standby(facts.upstream())
                        : new StartAs.Primary();
        taskRunner.start(
                Task.RESTART,
                progress -> after(beforeStopProgram.withScriptTimeout(), () -> runRestart(role)),
                outcome -> entry.outcome().complete(outcome));
    }

    void restartStandby(View view) {
        var role = new StartAs.Standby(upstream(view));
        taskRunner.start(
                Task.RESTART, progress -> after(beforeStopProgram.withScriptTimeout(), () -> runRestart(role)));
    }

    private static Optional<Upstream> upstream(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                ? facts.upstream()
                : Optional.empty();
    }

    private Outcome runRestart(StartAs role) {
        return role instanceof StartAs.Primary
                ? after(
                        citus.beforeDemotion(),
                        () -> after(poolers.beforeStop(), () -> withConfig(this::restartUnderLease)))
                : withConfig(() -> postgres.restart(role));
    }

    /**
     * Stops the primary and starts it again. The shutdown can outlast the lease, so the lease is checked again before
     * the start.
     */
    private Outcome restartUnderLease() {
        return after(stop.beforeRestart(), () -> notifyIfWritable(underTheLease(this::startAsPrimary)));
    }

    /** Completes a shutdown that was started externally. The next HA cycle starts PostgreSQL in the role that is allowed by then. */
    void finishStop() {
        taskRunner.start(Task.RESTART, progress -> stop.beforeRestart());
    }

    void stopStandby() {
        taskRunner.start(Task.FOLLOW, progress -> stopCleanly());
    }

    /** Starts a demotion. One that is already running continues, unless it is graceful and the new one is urgent. */
    void demote(View view, Demotion kind) {
        boolean inProgress = taskRunner.running().filter(Task.DEMOTE::equals).isPresent();
        boolean stronger = !kind.stillAllowsCommits()
                && demotion.filter(Demotion::stillAllowsCommits).isPresent();
        if (inProgress && !stronger) {
            return;
        }
        demotion = Optional.of(kind);
        boolean primary = view.isPrimary();
        boolean hangs = view.health().postmasterHungFor().isPresent();
        taskRunner.start(Task.DEMOTE, progress -> switch (kind) {
            case GRACEFUL ->
                after(
                        beforeStopProgram.withScriptTimeout(),
                        () -> releaseWatchdogIfStopped(
                                stop.stopGracefully(primary, view.health().isDiskFull(), progress)));
            case IMMEDIATE, IMMEDIATE_NOLOCK ->
                after(
                        beforeStopProgram.withinTheLease(),
                        () -> releaseWatchdogIfStopped(hangs ? stop.kill() : stop.stopImmediately()));
            case TO_STANDBY_CLUSTER ->
                after(
                        beforeStopProgram.withScriptTimeout(),
                        () -> after(
                                primary && SwitchRecord.in(view.cluster()).isOpen() ? poolers.beforeStop() : DONE,
                                () -> releaseWatchdogIfStopped(stop.stopAndArchiveFinalWal(progress, reload))));
            case FOR_UPGRADE ->
                after(beforeStopProgram.withScriptTimeout(), () -> releaseWatchdogIfStopped(stop.forUpgrade(primary)));
            case TO_WRITE_HOLD ->
                after(beforeStopProgram.withScriptTimeout(), () -> releaseWatchdogIfStopped(stop.beforeWriteHold()));
            case OFFLINE -> after(stopAndDisarmFencing(), () -> startReadOnly(view));
            case KEEP_STOPPED -> stopAndDisarmFencing();
        });
    }

    /** Stops PostgreSQL and moves the data directory of a failed bootstrap aside, deleting nothing. Blocks, because the agent exits next. */
    Outcome abandonBootstrap() {
        var end = new CompletableFuture<Outcome>();
        taskRunner.start(
                Task.DEMOTE,
                progress -> {
                    Outcome stopped = stop.stopImmediately();
                    return stopped instanceof Outcome.Done ? postgres.moveDataAside() : stopped;
                },
                end::complete);
        return clock.withTimeout(end, CLEANUP_TIMEOUT, new Outcome.StillRunning())
                .join();
    }

    /**
     * Checks within {@code retry_timeout} whether the local timeline has diverged from that of the source. Until a new leader has
     * completed its checkpoint after promotion, only "not diverged" is accepted: a standby can follow at once, but {@code pg_rewind} needs
     * that checkpoint.
     */
    Divergence checkDivergence(View view, DataSource source) {
        Divergence timedOut =
                new Divergence.Inconclusive("the timeline comparison with " + source.displayName() + " timed out");
        boolean checkpointed = switch (source) {
            case DataSource.Peer(MemberName leader) ->
                view.cluster()
                        .member(leader)
                        .filter(member -> !member.needsCheckpoint())
                        .isPresent();
            case DataSource.Remote _ -> true;
        };
        return UpstreamChoice.of(source, view)
                .filter(upstream -> checkpointed || view.postgres() instanceof PostgresState.Running)
                .map(upstream -> keeper.await(
                        TimeLimitedCall.start(
                                clock,
                                () -> view.loginFailure().isPresent()
                                        ? postgres.checkDivergenceByControlFile(upstream)
                                        : postgres.checkDivergence(upstream)),
                        view.settings().atLeastNormalLease().retryTimeout(),
                        timedOut))
                .filter(found -> checkpointed || found instanceof Divergence.Follows)
                .orElseGet(() ->
                        new Divergence.Inconclusive(source.displayName() + " is not ready for a timeline comparison"));
    }

    /** Reads the WAL files within {@code retry_timeout}, because the disk may hang. */
    WalEnd findWalEnd(View view) {
        return keeper.await(
                        TimeLimitedCall.start(clock, postgres::endOfWal),
                        view.settings().atLeastNormalLease().retryTimeout(),
                        Optional.<WalPosition>empty())
                .<WalEnd>map(WalEnd.Found::new)
                .orElseGet(WalEnd.NotFound::new);
    }

    /** Whether one of the servers runs as a primary, or refuses the login and so may be one. The timeout is the same as for a peer's REST API. */
    boolean findsPrimary(List<Upstream.Address> servers) {
        List<TimeLimitedCall<RemoteState>> probes = servers.stream()
                .map(address -> new Upstream(address.host(), List.of(address), Optional.empty()))
                .map(upstream -> TimeLimitedCall.start(clock, () -> postgres.stateOf(upstream)))
                .toList();
        return probes.stream()
                .anyMatch(probe -> keeper.await(probe, PeerPoll.TIMEOUT, RemoteState.UNREACHABLE) == RemoteState.UP);
    }

    private Outcome stopOldServer(View view) {
        return switch (view.postgres()) {
            case PostgresState.NoData _, PostgresState.Unfinished _, PostgresState.Stopped _ -> DONE;
            case PostgresState.Running _,
                    PostgresState.Starting _,
                    PostgresState.Unresponsive _,
                    PostgresState.UnreadableData _ -> {
                Outcome waited =
                        view.isPrimary() ? beforeStopProgram.withinTheLease() : beforeStopProgram.withScriptTimeout();
                yield after(waited, stop::stopImmediately);
            }
        };
    }

    /** Allows the watchdog to be disabled only if PostgreSQL has really stopped. A stop that has timed out is a failed demotion. */
    private Outcome releaseWatchdogIfStopped(Outcome stopped) {
        if (stopped instanceof Outcome.Done) {
            leadership.onCommitsImpossible();
        }
        return stopped instanceof Outcome.StillRunning
                ? new Outcome.Failed("PostgreSQL is still shutting down. See the server log")
                : stopped;
    }

    /** Disarms fencing once PostgreSQL has stopped. Otherwise the fence would mistake the standby that starts next for the former primary, and kill it. */
    private Outcome stopAndDisarmFencing() {
        Outcome stopped = after(beforeStopProgram.withinTheLease(), stop::withinTheLease);
        if (stopped instanceof Outcome.Done) {
            leadership.onServerStopped();
        }
        return stopped;
    }

    /** Starts a standby without an upstream, which needs no DCS. */
    private Outcome startReadOnly(View view) {
        lockout.beforeStartWithoutUpstream(view);
        return after(
                keepUnloggedRows(view), () -> withConfig(() -> postgres.start(new StartAs.Standby(Optional.empty()))));
    }

    /**
     * Lets a cleanly stopped primary resume with its unlogged rows: in a write hold, and after it has lost the lease during a restart. Only a server that is
     * known to have lost no WAL may continue its timeline. Outside a hold, a failure does not prevent the start.
     */
    private Outcome keepUnloggedRows(View view) {
        if (view.hasWriteHold()) {
            return postgres.heldPrimary().keep();
        }
        ServerMemory server = view.memory().server();
        boolean mayResume = view.settings().defaults().has(Safeguard.KEEP_UNLOGGED_TABLES)
                && !view.isStandbyCluster()
                && server.lastRole().map(Role.PRIMARY::equals).orElseGet(() -> isLastPrimary(view))
                && !server.recoveryUsed();
        return mayResume && postgres.heldPrimary().keep() instanceof Outcome.Cancelled cancelled ? cancelled : DONE;
    }

    /** Whether the DCS vouches for a primary that an earlier agent has stopped. A data directory that was restored from a snapshot lacks the published LSN. */
    private static boolean isLastPrimary(View view) {
        boolean ledLast = view.lease() instanceof Lease.Held
                || Synchronous.syncKey(view)
                        .filter(sync -> sync.leader().equals(view.me()))
                        .isPresent();
        return ledLast
                && view.cluster().status().optime().isAfter(Lsn.NONE)
                && view.shutdownCheckpointLsn()
                        .flatMap(lsn -> view.timeline().map(timeline -> new WalPosition(timeline, lsn)))
                        .filter(end -> !NewerHistory.isPublishedLsnAhead(view, end))
                        .isPresent();
    }

    /**
     * Checks the lease immediately before a step that lets PostgreSQL accept writes. In a paused cluster a primary may restart without the
     * lease; a promotion always needs it.
     */
    private Outcome underTheLease(Supplier<Outcome> step) {
        return settings.cluster().paused() || isLeaseLongEnough() ? step.get() : leaseTooShort();
    }

    /**
     * Starts PostgreSQL as a primary. Preparing a start can block on disk I/O for longer than the lease lasts. So the
     * lease is checked again once the new process exists, is waiting, and is registered with the supervisor. That
     * process is then either fenced in time or never becomes a postmaster.
     */
    private Outcome startAsPrimary() {
        Outcome started = postgres.start(new StartAs.Primary(), () -> {
            leadership.onServerStarting();
            return underTheLease(() -> DONE);
        });
        return after(started, lockout::awaitAdmission);
    }

    /**
     * Runs {@code pre_promote}, which must succeed before the promotion. It has a timeout because the lease is renewed meanwhile: a
     * hanging script would block failover forever.
     */
    private Outcome prePromote() {
        return OperatorProgram.run(
                programs,
                "pre_promote",
                settings.cluster().server().scripts().prePromote(),
                settings.cluster().scriptTimeout());
    }

    private static Outcome after(Outcome first, Supplier<Outcome> next) {
        return first instanceof Outcome.Done ? next.get() : first;
    }

    private boolean isLeaseLongEnough() {
        return leadership.isHeldFor(settings.forDecision().fenceMargin());
    }

    private static Outcome leaseTooShort() {
        return new Outcome.Failed("the leader lease expires too soon to run PostgreSQL as a primary");
    }

    /** Writes the current configuration first, so that PostgreSQL starts with the latest settings. */
    private Outcome withConfig(Supplier<Outcome> start) {
        return reload.run() instanceof Outcome.Cancelled cancelled ? cancelled : start.get();
    }

    private BackgroundTaskRunner.Work taskWithSource(
            View view, DataSource dataSource, Function<Upstream, Outcome> work) {
        Optional<Upstream> upstream = UpstreamChoice.of(dataSource, view);
        return progress -> upstream.map(found -> withConfig(() -> work.apply(found)))
                .orElseGet(() -> new Outcome.Failed("the address of " + dataSource.displayName() + " is not known"));
    }
}
