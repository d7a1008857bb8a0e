package io.regent.agent.simulation.world;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.engine.SimulatedProcess;
import io.regent.agent.simulation.server.Acknowledgements;
import io.regent.agent.simulation.server.Data;
import io.regent.agent.simulation.server.Directory;
import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Server.Phase;
import io.regent.agent.simulation.server.ServerObservation;
import io.regent.agent.simulation.server.ServerParts;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.view.DataSource;
import io.regent.dcs.MemberName;
import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.ClonePlan;
import io.regent.postgres.CommitQueue;
import io.regent.postgres.ConnectionResult;
import io.regent.postgres.ControlData;
import io.regent.postgres.ControlData.State;
import io.regent.postgres.Divergence;
import io.regent.postgres.HeldPrimary;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.Lockout;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.LoginRole;
import io.regent.postgres.OldData;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresState;
import io.regent.postgres.RemoteState;
import io.regent.postgres.ReplicationRepairs;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.Role;
import io.regent.postgres.RolePassword;
import io.regent.postgres.ScramVerifier;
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
import io.regent.postgres.SyncFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.Upstream;
import io.regent.postgres.WalArchive;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The server of one host as one run of its agent drives it: what {@code LocalPostgres} promises, on a server that is simulated. */
final class SimulatedPostgres implements Postgres {

    /** How long a server may take to start before the agent looks after it again. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    /** After so long a program is ended that waits for a source that is gone. */
    private static final Duration SOURCE_SILENCE = Duration.ofSeconds(60);

    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    static final Duration PORT_TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);
    private static final Outcome DONE = new Outcome.Done();

    private final World world;
    private final SimulatedNode node;
    private final SimulatedProcess process;
    private final Server server;
    private final HostDisk disk;
    private final Chance chance;
    private final SimulatedServerSlots slots;
    private Optional<Role> lastKnown = Optional.empty();

    /** The incarnation whose {@code postmaster.pid} this agent has opened last. */
    private long watched = -1;

    private boolean synchronousMode;
    private long confirmedPeriod = -1;

    private interface Work {
        Outcome run() throws InterruptedException;
    }

    SimulatedPostgres(World world, SimulatedNode node, SimulatedProcess process, PostgresSettings settings) {
        this.synchronousMode = settings.synchronousMode();
        this.world = world;
        this.node = node;
        this.process = process;
        this.server = node.server();
        this.disk = new HostDisk(node, process);
        this.chance = world.chance(process.name() + " server");
        this.slots = new SimulatedServerSlots(world, node);
    }

    // What it is

    @Override
    public PostgresState observe() {
        if (server.phase() != Phase.UP) {
            disk.await();
        }
        process.sleep(server.isHung() ? STATEMENT_TIMEOUT : chance.millis(1, 30));
        PostgresState seen = node.disk().isUnmounted()
                ? new PostgresState.NoData()
                : ServerObservation.of(server, node.replay(), lastKnown);
        if (server.phase() != Phase.DOWN) {
            watched = server.incarnation();
        }
        if (seen instanceof PostgresState.Running(var facts)) {
            lastKnown = Optional.of(facts.role());
            return new PostgresState.Running(withEvidence(facts));
        }
        if (seen instanceof PostgresState.Stopped && node.damage().lacksVolume()) {
            return new PostgresState.UnreadableData(
                    node.damage().missingVolume().orElseThrow());
        }
        return seen instanceof PostgresState.Stopped stopped
                ? new PostgresState.Stopped(stopped.control(), server.hasExitedByItself(watched))
                : seen;
    }

    /** A primary can be probed with a commit. On a standby only a checkpointer that is not busy shows that the names are in effect. */
    private ServerFacts withEvidence(ServerFacts facts) {
        Acknowledgements commits = server.commits();
        if (commits.areNamesInEffect() && (facts.role() == Role.PRIMARY || !commits.isCheckpointerBusy())) {
            confirmedPeriod = commits.period();
        }
        SyncFacts sync = facts.sync();
        boolean pending = commits.hasNames() && confirmedPeriod != commits.period();
        boolean bypassed = pending && facts.role() == Role.PRIMARY;
        return facts.with(new SyncFacts(
                sync.names(), sync.managed(), sync.level(), sync.queue(), pending, bypassed, server.locksClientsOut()));
    }

    private Optional<SyncNames> namesOfStandby() {
        return synchronousMode ? Optional.of(SyncNames.onStandby()) : Optional.empty();
    }

    @Override
    public Optional<ServerFacts> queryFacts() {
        boolean silent = server.isHung() || !server.letsIn() || node.disk().isStalled();
        process.sleep(silent && server.phase() != Phase.DOWN ? SESSION_TIMEOUT : chance.millis(1, 30));
        return ServerObservation.of(server, node.replay(), Optional.empty()) instanceof PostgresState.Running(var facts)
                ? Optional.of(facts)
                : Optional.empty();
    }

    @Override
    public Optional<WorkProgress> progress() {
        return Optional.empty();
    }

    @Override
    public ServerProcess process() {
        return new ServerProcesses(server, process, world::now);
    }

    @Override
    public ConnectionResult tryConnection() {
        if (server.failsToFork()) {
            process.sleep(chance.millis(1, 30));
            return new ConnectionResult.ForkFailed("could not fork new process for connection");
        }
        ServerParts parts = server.parts();
        boolean fails = !parts.works(ServerParts.Part.NEW_SESSIONS)
                || (!parts.works(ServerParts.Part.COMMITS) && server.role() == Role.PRIMARY);
        if (fails && server.accepts() && !server.isPostmasterFrozen()) {
            process.sleep(
                    parts.has(ServerParts.Part.NEW_SESSIONS, ServerParts.Failure.STOPPED)
                            ? LOGIN_TIMEOUT
                            : BETWEEN_LOOKS);
            return new ConnectionResult.Failed("a part of the server is broken");
        }
        boolean hangs = server.phase() == Phase.UP
                && (server.isPostmasterFrozen() || server.parts().isOverloaded());
        process.sleep(hangs ? SESSION_TIMEOUT : chance.millis(1, 30).plusSeconds(parts.isBusy() ? 1 : 0));
        return hangs ? new ConnectionResult.Unanswered() : new ConnectionResult.Answered();
    }

    @Override
    public Optional<ControlData> controlData() {
        disk.await();
        return server.data().map(Data::control);
    }

    @Override
    public Optional<Timeline> checkpointTimeline() {
        return controlData().map(ControlData::timeline);
    }

    @Override
    public Optional<TimelineHistory> history() {
        disk.await();
        return server.data().map(data -> data.wal().history());
    }

    @Override
    public Optional<ShutdownCheckpoint> shutdownCheckpoint() {
        return server.shutdownCheckpoint();
    }

    @Override
    public Optional<WalPosition> endOfWal() {
        disk.await();
        return server.data().map(data -> data.wal().position());
    }

    @Override
    public Optional<ListenAddresses> listen() {
        return server.phase() == Phase.UP
                ? Optional.of(new ListenAddresses(List.of("*"), ServerObservation.PORT))
                : Optional.empty();
    }

    @Override
    public Optional<String> streamingRefusal(Upstream upstream, WalPosition from) {
        return Optional.empty();
    }

    @Override
    public RemoteState stateOf(Upstream upstream) {
        DataSource source = origin(upstream);
        Server other = world.server(source);
        boolean answers = world.closesConnections(source, node.name())
                && world.network().isHealthy(upstream.name(), SimulatedNetwork.POSTGRES_PORT)
                && world.network().isOpen(node.name(), upstream.name(), SimulatedNetwork.Port.POSTGRES)
                && !other.isPostmasterFrozen();
        process.sleep(answers ? BETWEEN_LOOKS : SESSION_TIMEOUT);
        if (!answers) {
            return RemoteState.UNREACHABLE;
        }
        if (!other.accepts()) {
            return RemoteState.DOWN;
        }
        return other.runsAs(Role.STANDBY) ? RemoteState.IN_RECOVERY : RemoteState.UP;
    }

    @Override
    public boolean isListening(Upstream upstream) {
        var peer = new MemberName(upstream.name());
        boolean reached = world.closesConnections(origin(upstream), node.name())
                && world.network().connectsToPostgres(peer, node.name());
        process.sleep(reached ? BETWEEN_LOOKS : PORT_TIMEOUT);
        return reached && world.server(origin(upstream)).phase() != Phase.DOWN;
    }

    @Override
    public Optional<String> sessionFailure(Upstream upstream) {
        Server other = world.server(origin(upstream));
        boolean reached = other == server
                || (world.closesConnections(origin(upstream), node.name())
                        && world.network().connectsToPostgres(new MemberName(upstream.name()), node.name()));
        boolean hangs = !reached
                || other.isPostmasterFrozen()
                || (other.parts().isOverloaded() && other != server)
                || other.parts().has(ServerParts.Part.NEW_SESSIONS, ServerParts.Failure.STOPPED)
                || other.parts().has(ServerParts.Part.REMOTE_SESSIONS, ServerParts.Failure.STOPPED);
        process.sleep(hangs ? CONNECT_TIMEOUT : BETWEEN_LOOKS);
        boolean admitted = other.accepts() && (other == server ? other.letsIn() : other.admitsOtherHosts());
        return Optional.of("the session fails").filter(_ -> hangs || !admitted);
    }

    @Override
    public boolean canStreamFrom(Upstream standby) {
        Server other = world.server(origin(standby));
        return stateOf(standby) == RemoteState.IN_RECOVERY
                && other.admitsOtherHosts()
                && other.parts().works(ServerParts.Part.WAL_SENDERS)
                && !other.refusesNewLoginsOf(LoginRole.REPLICATION)
                && !world.network().largePackets().isBetween(new MemberName(standby.name()), node.name());
    }

    @Override
    public Optional<String> obstacleToFollowing(Upstream standby) {
        return switch (stateOf(standby)) {
            case DOWN, UNREACHABLE -> Optional.of("its PostgreSQL port is unreachable");
            case UP, IN_RECOVERY ->
                Optional.of(LoginFailure.REFUSED.message())
                        .filter(_ -> world.server(origin(standby)).refusesNewLoginsOf(LoginRole.REPLICATION));
        };
    }

    @Override
    public Optional<String> replicationLoginFailure(Upstream upstream) {
        return obstacleToFollowing(upstream);
    }

    @Override
    public ServerContents contents() {
        return new SimulatedContents(world.wiring(), node);
    }

    @Override
    public Optional<String> walReceiverLoadError() {
        return server.isOutdated() ? Optional.of("could not load library libpqwalreceiver.so") : Optional.empty();
    }

    @Override
    public Optional<String> replayDelay() {
        return node.replay().isUnderWay() ? Optional.of("a while") : Optional.empty();
    }

    // What is done with it

    @Override
    public Outcome start(StartAs role, Supplier<Outcome> permit) {
        return work(() -> started(role, permit));
    }

    @Override
    public Outcome stop(StopMode mode, Duration timeout, StopListener listener) {
        return work(() -> {
            if (mode == StopMode.FAST) {
                server.stopFast();
            } else if (server.phase() != Phase.DOWN) {
                server.dieSoon();
            }
            return stopped(timeout, listener);
        });
    }

    @Override
    public Outcome restart(StartAs role) {
        return work(() -> {
            server.stopFast();
            Outcome stopped = stopped(Duration.ofDays(1), end -> {});
            return stopped instanceof Outcome.Done ? started(role) : stopped;
        });
    }

    @Override
    public Outcome promote(Duration timeout) {
        return work(() -> {
            if (!server.runsAs(Role.STANDBY) || server.isShuttingDown()) {
                return new Outcome.Failed("there is no running standby to promote");
            }
            if (node.damage().lacksVolume()) {
                return new Outcome.Failed(node.damage().missingVolume().orElseThrow());
            }
            world.ledger()
                    .promoted(new SimulatedLedger.Promotion(
                            world.now(),
                            node.name(),
                            node.mandate(),
                            server.data().orElseThrow().wal().position(),
                            world.cluster()));
            server.promote();
            return until(() -> server.runsAs(Role.PRIMARY), timeout);
        });
    }

    @Override
    public boolean isPromotionPending() {
        return server.runsAs(Role.STANDBY) && server.isBecomingPrimary();
    }

    @Override
    public Outcome follow(Optional<Upstream> upstream) {
        return work(() -> {
            pause(chance.millis(10, 500));
            server.follow(upstream);
            return DONE;
        });
    }

    @Override
    public Outcome followAfterDivergenceCheck(Upstream upstream, Timeline compared) {
        return work(() -> {
            pause(chance.millis(10, 500));
            boolean outdated = server.data()
                    .filter(data -> compared.isBefore(data.wal().timeline()))
                    .isPresent();
            server.follow(outdated ? Optional.empty() : Optional.of(upstream));
            return DONE;
        });
    }

    @Override
    public Outcome reload(PostgresSettings settings) {
        return work(() -> {
            disk.await();
            pause(chance.millis(1, 50));
            server.parameters().configure(settings.parameters());
            server.slots().configure(settings.slotSync());
            synchronousMode = settings.synchronousMode();
            Acknowledgements commits = server.commits();
            if (server.role() == Role.STANDBY
                    && (synchronousMode ? !commits.isGiven() : commits.names().equals(SyncNames.onStandby()))) {
                commits.waitFor(namesOfStandby());
            }
            return DONE;
        });
    }

    @Override
    public Outcome checkFiles() {
        return DONE;
    }

    @Override
    public List<String> refusedParameters() {
        return List.of();
    }

    @Override
    public Outcome setSynchronousStandbyNames(Optional<SyncNames> names) {
        return work(() -> {
            pause(chance.millis(5, 300));
            if (server.isHung() || server.phase() == Phase.STARTING) {
                pause(STATEMENT_TIMEOUT);
                return new Outcome.StillRunning();
            }
            server.commits().waitFor(names);
            return DONE;
        });
    }

    @Override
    public Optional<SyncNames> synchronousStandbyNames() {
        return Optional.of(server.commits().names())
                .filter(_ -> server.commits().isGiven());
    }

    @Override
    public Outcome resumeReplay() {
        return DONE;
    }

    @Override
    public Outcome checkpoint() {
        return work(() -> {
            disk.await();
            pause(chance.millis(50, 3_000));
            return server.phase() == Phase.UP ? DONE : new Outcome.Failed("PostgreSQL does not run");
        });
    }

    @Override
    public void closeSessions() {}

    @Override
    public HeldPrimary heldPrimary() {
        return new SimulatedHeldPrimary(
                server, world.wiring().inventory(node.name()).unloggedTables().count() > 0);
    }

    @Override
    public WalArchive archive() {
        return new WalArchive() {

            @Override
            public boolean isOn() {
                return false;
            }

            @Override
            public int backlog() {
                return 0;
            }

            @Override
            public Outcome archiveShutdownCheckpoint(Supplier<Optional<String>> objection) {
                return DONE;
            }
        };
    }

    @Override
    public ReplicationRepairs repairs() {
        return new SimulatedRepairs(world, node, this);
    }

    @Override
    public CommitQueue commitQueue() {
        return new SimulatedCommitQueue(server, disk);
    }

    @Override
    public Optional<String> loginRefusal(LoginRole role) {
        return Optional.of("%s (%s)".formatted(LoginFailure.REFUSED.message(), role.word()))
                .filter(_ -> server.refusesNewLoginsOf(role));
    }

    @Override
    public ServerPasswords passwords() {
        return new ServerPasswords() {
            @Override
            public List<RolePassword> compare(LoginRole role, ScramVerifier wanted) {
                return List.of();
            }

            @Override
            public Outcome change(LoginRole role, ScramVerifier wanted) {
                return new Outcome.Failed("no simulated server asks for a password");
            }

            @Override
            public boolean isPasswordFileOutdated() {
                return false;
            }
        };
    }

    @Override
    public ServerSlots slots() {
        return slots;
    }

    @Override
    public Outcome installSlots(SlotCopies copies, Optional<Upstream> upstream) {
        return work(() -> {
            server.stopFast();
            Outcome stopped = stopped(Duration.ofDays(1), end -> {});
            if (!(stopped instanceof Outcome.Done)) {
                return stopped;
            }
            server.slots().copy(SimulatedServerSlots.read(copies));
            return started(new StartAs.Standby(upstream));
        });
    }

    // What is done with its data

    @Override
    public Outcome bootstrap(BootstrapPlan plan) {
        return work(() -> {
            pause(chance.millis(1_000, 8_000));
            disk.await();
            if (node.disk().breaksTools()) {
                return new Outcome.Failed("initdb ended part way");
            }
            long id = world.nextIdentity();
            var system = new SystemIdentifier("7%018d".formatted(id));
            Wal log = Wal.first(id);
            replace(new Directory.Whole(new Data(system, log, State.SHUT_DOWN, log.end(), false)), Optional.empty());
            return started(new StartAs.Primary());
        });
    }

    @Override
    public Outcome canBeClonedFrom(Upstream source, Optional<SystemIdentifier> system) {
        return work(() -> {
            pause(isServing(source) ? chance.millis(5, 200) : CONNECT_TIMEOUT);
            return isServing(source) ? DONE : new Outcome.NotReady("the source does not answer");
        });
    }

    @Override
    public Outcome cloneFrom(Optional<Upstream> source, ClonePlan plan) {
        return work(() -> {
            if (server.phase() != Phase.DOWN || server.hasSurvivor()) {
                return new Outcome.Failed("a server runs on the data");
            }
            if (source.isEmpty()) {
                return new Outcome.Failed("nobody keeps a backup in this world");
            }
            disk.await();
            if (server.data().isPresent() && !plan.replaces()) {
                return new Outcome.Failed("the data directory is not empty");
            }
            DataSource origin = origin(source.orElseThrow());
            server.data().ifPresent(data -> node.removals().note(data, origin));
            replace(new Directory.Unfinished(PostgresState.Unfinished.Work.CLONE), Optional.empty());
            node.removals().syncKey("");
            node.damage().clear();
            boolean copied = false;
            try {
                copied = whileServing(origin) && !node.damage().lacksVolume();
            } finally {
                if (!copied && !process.hasEnded()) {
                    replace(new Directory.Empty(), Optional.empty());
                }
            }
            if (!copied) {
                return new Outcome.Failed("the source does not answer");
            }
            Server from = world.server(origin);
            Data theirs = from.data().orElseThrow();
            State state = from.role() == Role.PRIMARY ? State.IN_PRODUCTION : State.IN_ARCHIVE_RECOVERY;
            replace(
                    new Directory.Whole(new Data(theirs.system(), theirs.wal(), state, theirs.checkpoint(), true)),
                    world.dynamicFile(origin));
            copyDamage(origin);
            return DONE;
        });
    }

    /** By what the tools can see. */
    @Override
    public Divergence checkDivergence(Upstream leader) {
        return server.accepts() && server.loginFailure().isPresent()
                ? new Divergence.Inconclusive("the local server does not report its replay LSN")
                : checkDivergenceByControlFile(leader);
    }

    @Override
    public Divergence checkDivergenceByControlFile(Upstream leader) {
        DataSource origin = origin(leader);
        if (!process.sleep(chance.millis(5, 200))) {
            return new Divergence.Inconclusive("interrupted");
        }
        if (!world.isServing(origin, node.name()) || !world.server(origin).accepts() || isTooSlow(origin)) {
            process.sleep(CONNECT_TIMEOUT);
            return new Divergence.Inconclusive("the leader does not answer");
        }
        Server source = world.server(origin);
        Optional<Data> mine = server.data();
        if (mine.isEmpty()) {
            return new Divergence.Inconclusive("there is no data");
        }
        if (!world.wiring().timelinesAreTold() && server.runsAs(Role.STANDBY)) {
            return new Divergence.Inconclusive("the local server does not say on which timeline it is");
        }
        Divergence found = mine.orElseThrow().comparedWith(source.data().orElseThrow());
        return found instanceof Divergence.Diverged && source.role() != Role.PRIMARY
                ? new Divergence.Inconclusive("the leader is in recovery")
                : found;
    }

    @Override
    public Outcome canBeRewoundTo(Upstream leader) {
        return work(() -> {
            boolean ready = isReadyForRewind(origin(leader));
            pause(ready ? chance.millis(5, 200) : CONNECT_TIMEOUT);
            return ready ? DONE : sourceNotReady();
        });
    }

    @Override
    public OldData oldData() {
        return new SimulatedOldData(world, node, process);
    }

    @Override
    public StandbyRepair standbyRepair() {
        return new SimulatedStandbyRepair(world, node, process);
    }

    @Override
    public Outcome rewind(Upstream leader, List<String> arguments, Optional<RepositoryReader> repository) {
        return node.removals().rewound(work(() -> rewound(origin(leader))));
    }

    private Outcome rewound(DataSource source) throws InterruptedException {
        server.stopFast();
        Outcome stopped = stopped(Duration.ofDays(1), end -> {});
        if (!(stopped instanceof Outcome.Done)) {
            return stopped;
        }
        disk.await();
        boolean crashed =
                server.data().filter(data -> data.control().isUncleanPrimary()).isPresent();
        Outcome clean = crashed ? recovered() : DONE;
        if (!(clean instanceof Outcome.Done)) {
            return clean;
        }
        if (!isReadyForRewind(source)) {
            return sourceNotReady();
        }
        Optional<Data> mine = server.data();
        if (mine.isPresent() && needsNoRewind(mine.orElseThrow(), source)) {
            return DONE;
        }
        if (mine.filter(data -> !server.oldLog().reachesBackTo(data.wal().end()))
                .isPresent()) {
            return new Outcome.Impossible("could not find the last common checkpoint in the log");
        }
        if (mine.isPresent() && node.disk().isFull()) {
            return new Outcome.Failed("there is no room for the marker");
        }
        Timeline timeline =
                world.server(source).data().orElseThrow().wal().history().current();
        if (mine.isEmpty() && !timeline.equals(server.rewindSource())) {
            return new Outcome.Impossible("the interrupted rewind has copied from another timeline");
        }
        mine.ifPresent(data -> node.removals().noteRewind(data, source));
        server.beginRewind(timeline);
        replace(new Directory.Unfinished(PostgresState.Unfinished.Work.REWIND), node.dynamicFile());
        if (!whileServing(source)) {
            return isReadyForRewind(source) ? new Outcome.Impossible("the tool broke") : sourceNotReady();
        }
        Data theirs = world.server(source).data().orElseThrow();
        replace(
                new Directory.Whole(
                        new Data(theirs.system(), theirs.wal(), State.IN_ARCHIVE_RECOVERY, theirs.checkpoint(), true)),
                world.dynamicFile(source));
        copyDamage(source);
        return DONE;
    }

    @Override
    public Outcome recoverInSingleUserMode() {
        return work(this::recovered);
    }

    private Outcome recovered() throws InterruptedException {
        disk.await();
        Optional<Data> mine = server.data();
        if (mine.isEmpty() || server.phase() != Phase.DOWN) {
            return new Outcome.Failed("there is nothing to recover, or a server runs");
        }
        if (mine.orElseThrow().backupLabel()) {
            return new Outcome.Impossible("the data is a copy that was not started yet");
        }
        pause(node.busyFor(server.tempo().singleUser()));
        if (node.disk().breaksTools() || server.hasSurvivor()) {
            return new Outcome.Failed("the recovery ended part way");
        }
        Wal log = mine.orElseThrow().wal().continuedBy(world.nextIdentity());
        long checkpoint = log.end() - Wal.CHECKPOINT_RECORD;
        replace(
                new Directory.Whole(new Data(mine.orElseThrow().system(), log, State.SHUT_DOWN, checkpoint, false)),
                node.dynamicFile());
        return DONE;
    }

    @Override
    public Outcome moveDataAside() {
        return work(() -> {
            if (server.phase() != Phase.DOWN) {
                return new Outcome.Failed("a server runs on the data");
            }
            replace(new Directory.Empty(), Optional.empty());
            return DONE;
        });
    }

    @Override
    public void close() {}

    private Outcome started(StartAs role) throws InterruptedException {
        return started(role, () -> DONE);
    }

    private Outcome started(StartAs role, Supplier<Outcome> permit) throws InterruptedException {
        disk.await();
        pause(chance.millis(10, 200));
        if (server.data().isEmpty()) {
            return new Outcome.Failed("there is no data");
        }
        if (server.phase() != Phase.DOWN || server.hasSurvivor()) {
            return new Outcome.Failed("a server runs on the data");
        }
        if (node.damage().lacksVolume()) {
            return new Outcome.Failed(node.damage().missingVolume().orElseThrow());
        }
        if (!role.equals(new StartAs.Standby(Optional.empty()))) {
            server.hold(Optional.empty());
        }
        Outcome permitted = server.atTheGate(permit);
        if (!(permitted instanceof Outcome.Done)) {
            return permitted;
        }
        if (server.commits().hasNames() || !synchronousMode) {
            server.commits().changeLockout(Lockout.AT_NEXT_START, Lockout.IN_FORCE);
        }
        switch (role) {
            case StartAs.Primary _ -> server.launch(Role.PRIMARY, Optional.empty());
            case StartAs.Standby(var upstream) -> {
                server.commits().waitFor(namesOfStandby());
                server.launch(Role.STANDBY, upstream);
            }
        }
        return until(() -> server.phase() == Phase.UP, START_TIMEOUT);
    }

    /** A stop is over when no process of the server is left. */
    private Outcome stopped(Duration timeout, StopListener listener) throws InterruptedException {
        long end = world.now() + timeout.toNanos();
        boolean toldOfSessions = false;
        boolean toldOfCheckpoint = false;
        while (true) {
            if (!toldOfSessions && server.isWithoutClients()) {
                toldOfSessions = true;
                listener.onSessionsEnded();
            }
            if (!toldOfCheckpoint && server.shutdownCheckpoint().isPresent()) {
                toldOfCheckpoint = true;
                listener.onShutdownCheckpoint(server.shutdownCheckpoint().orElseThrow());
            }
            if (server.phase() == Phase.DOWN && !server.hasSurvivor()) {
                return DONE;
            }
            if (world.now() >= end) {
                return new Outcome.StillRunning();
            }
            pause(BETWEEN_LOOKS);
        }
    }

    /** Waits for something that the server does by itself; it fails when the server ends meanwhile. */
    private Outcome until(BooleanSupplier reached, Duration atMost) throws InterruptedException {
        long end = world.now() + atMost.toNanos();
        long postmaster = server.incarnation();
        while (!reached.getAsBoolean()) {
            if (server.incarnation() != postmaster || server.phase() == Phase.DOWN) {
                return new Outcome.Failed("PostgreSQL ended");
            }
            if (world.now() > end) {
                return new Outcome.StillRunning();
            }
            pause(BETWEEN_LOOKS);
        }
        return DONE;
    }

    /**
     * Whether a program came to its end that copies from the source. It outlasts a short silence, and takes its time to notice that the source is
     * gone for good: a host without power closes no connection.
     */
    private boolean whileServing(DataSource source) throws InterruptedException {
        long postmaster = world.server(source).incarnation();
        long end = world.now() + server.tempo().tool().toNanos();
        long heard = world.now();
        while (world.now() < end || heard < world.now()) {
            boolean ended = world.server(source).incarnation() != postmaster;
            if ((ended && world.closesConnections(source, node.name()))
                    || world.now() - heard > SOURCE_SILENCE.toNanos()
                    || (node.disk().breaksTools() && chance.oneIn(3))) {
                return false;
            }
            pause(Duration.ofMillis(500));
            heard = world.isServing(source, node.name()) ? world.now() : heard;
        }
        return true;
    }

    private void copyDamage(DataSource source) {
        if (source instanceof DataSource.Peer(MemberName member)) {
            node.damage().copyFrom(world.node(member).damage());
        }
    }

    private void replace(Directory other, Optional<String> dynamicFile) {
        server.replace(other);
        server.commits().waitFor(Optional.empty());
        node.dynamicFile(dynamicFile);
    }

    private boolean isServing(Upstream source) {
        return world.isServing(origin(source), node.name());
    }

    private boolean isReadyForRewind(DataSource source) {
        return world.isServing(source, node.name()) && world.server(source).runsAs(Role.PRIMARY);
    }

    private static Outcome sourceNotReady() {
        return new Outcome.NotReady("the source is no primary that answers");
    }

    private boolean needsNoRewind(Data mine, DataSource source) {
        Data theirs = world.server(source).data().orElseThrow();
        return mine.wal().timeline().equals(theirs.wal().timeline()) || mine.seemsToFollow(theirs);
    }

    private boolean isTooSlow(DataSource source) {
        return source instanceof DataSource.Peer(MemberName member)
                && world.network().isSlow(node.name(), member)
                && chance.oneIn(2);
    }

    static DataSource origin(Upstream upstream) {
        return World.source(upstream.addresses().getFirst().host());
    }

    private void pause(Duration time) throws InterruptedException {
        if (!process.sleep(time)) {
            Thread.interrupted();
            throw new InterruptedException();
        }
    }

    /** Notes what came of it; whoever is interrupted leaves the server as it is. */
    private Outcome work(Work work) {
        try {
            return work.run();
        } catch (InterruptedException e) {
            return new Outcome.Cancelled();
        }
    }
}
