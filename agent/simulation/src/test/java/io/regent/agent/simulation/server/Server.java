package io.regent.agent.simulation.server;

import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.Scheduler;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.server.Tempo.Slowness;
import io.regent.postgres.ControlData.State;
import io.regent.postgres.Lockout;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.LoginRole;
import io.regent.postgres.Role;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The processes of one PostgreSQL server and its data directory. It goes on by itself whoever asked for something: a start, a
 * stop and a promotion end without the agent.
 */
public final class Server {

    /** How far the postmaster is. */
    public enum Phase {
        DOWN,
        STARTING,
        UP
    }

    /** Told of what an operator would read in the server's log. */
    @FunctionalInterface
    public interface Listener {
        void wrote(String line);
    }

    /** How long a backend that outlived its postmaster goes on before it notices. */
    private static final Duration LAST_BREATH = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final SimulatedDisk simulatedDisk;
    private final SimulatedHost processes;
    private final SimulatedHost postmaster;
    private final Tempo tempo;
    private final Archive archive;
    private final Listener listener;
    private final ServerParts parts = new ServerParts();
    private final OldLog oldLog = new OldLog();
    private final StartParameters parameters = new StartParameters();

    private Directory directory = new Directory.Empty();
    private Optional<Data> held = Optional.empty();
    private Phase phase = Phase.DOWN;
    private Role role = Role.STANDBY;
    private boolean shuttingDown;
    private boolean clientsGone;
    private boolean hung;
    private boolean outdated;
    private boolean restartPending;
    private Optional<LoginFailure> loginFailure = Optional.empty();
    private Set<LoginRole> refusedRoles = Set.of();
    private Timeline rewindSource = Timeline.FIRST;
    private boolean streaming;
    private boolean promoting;
    private boolean atTheGate;
    private boolean inconsistent;
    private long postmasterFrozenUntil = -1;
    private long withoutProcesses = -1;
    private long backendFrozenUntil = -1;
    private long startsHangUntil = -1;
    private long survivorUntil = -1;
    private long synced;
    private Optional<Upstream> upstream = Optional.empty();
    private Optional<ShutdownCheckpoint> shutdownCheckpoint = Optional.empty();
    private final List<Runnable> awaitingEnd = new ArrayList<>();
    private final SimulatedSlots simulatedSlots = new SimulatedSlots();
    private final Acknowledgements commits = new Acknowledgements();
    private long incarnation;
    private OptionalLong exitedByItself = OptionalLong.empty();
    private long startedAt;
    private boolean crashed;
    private boolean reinitializing;
    private long primaryStops;
    private long stopped = -1;
    private long writingSince;

    public Server(
            Scheduler scheduler,
            SimulatedHost machine,
            SimulatedDisk simulatedDisk,
            Tempo tempo,
            Archive archive,
            Listener listener) {
        this.scheduler = scheduler;
        this.simulatedDisk = simulatedDisk;
        this.processes = () -> Math.max(machine.frozenUntil(), simulatedDisk.stalledUntil());
        this.postmaster = () -> Math.max(processes.frozenUntil(), postmasterFrozenUntil);
        this.tempo = tempo;
        this.archive = archive;
        this.listener = listener;
    }

    // What it is

    public Phase phase() {
        return phase;
    }

    public Role role() {
        return role;
    }

    public Directory directory() {
        return directory;
    }

    /** The data, when there is a whole data directory. */
    public Optional<Data> data() {
        return directory instanceof Directory.Whole(Data data) ? Optional.of(data) : Optional.empty();
    }

    public boolean runsAs(Role wanted) {
        return phase == Phase.UP && role == wanted;
    }

    /** Whether a client's commit would be acknowledged now, if the machine does not stand still. */
    public boolean canCommit() {
        return !simulatedDisk.isStalled()
                && !simulatedDisk.isFull()
                && parts.works(ServerParts.Part.COMMITS)
                && ((runsAs(Role.PRIMARY) && !clientsGone) || (hasSurvivor() && backendFrozenUntil <= scheduler.now()));
    }

    /** Whether the logins of clients are refused. */
    public boolean locksClientsOut() {
        return commits.lockout() == Lockout.IN_FORCE;
    }

    /** Whether clients wait for a standby: in their commits, or locked out after those were terminated. */
    public boolean clientsAwaitStandby() {
        return commits.waitingSince().isPresent() || (runsAs(Role.PRIMARY) && locksClientsOut());
    }

    /** Whether it is meant to let new sessions in. */
    public boolean accepts() {
        return phase == Phase.UP && !shuttingDown;
    }

    /** Whether a new session gets in, however long it must wait for an answer then. */
    public boolean letsIn() {
        return phase == Phase.UP
                && postmasterFrozenUntil <= scheduler.now()
                && !failsToFork()
                && parts.works(ServerParts.Part.NEW_SESSIONS);
    }

    /** The same for a session from another host. */
    public boolean admitsOtherHosts() {
        return letsIn() && parts.works(ServerParts.Part.REMOTE_SESSIONS);
    }

    /** The running postmaster reaches a process limit. The next one does not have it. */
    public void exhaustProcesses() {
        withoutProcesses = incarnation();
    }

    public boolean failsToFork() {
        return phase == Phase.UP && withoutProcesses == incarnation();
    }

    public boolean isPostmasterFrozen() {
        return postmasterFrozenUntil > scheduler.now();
    }

    /** Whether a process was started that has neither the server's name, nor its directory, nor {@code postmaster.pid} yet. */
    public boolean isBeforePostmaster() {
        return phase == Phase.STARTING && startsHangUntil > scheduler.now();
    }

    /** Whether a backend has outlived its postmaster. */
    public boolean hasSurvivor() {
        return survivorUntil > scheduler.now();
    }

    /** Why the agent cannot log in, while clients and standbys can. */
    public Optional<LoginFailure> loginFailure() {
        return loginFailure;
    }

    public boolean isHung() {
        return hung;
    }

    /** Whether a minor update was installed under the running postmaster, which then cannot start another WAL receiver. */
    public boolean isOutdated() {
        return outdated;
    }

    public boolean isStreaming() {
        return streaming;
    }

    public boolean isShuttingDown() {
        return shuttingDown;
    }

    /** Whether a promotion, or a start as primary, is under way. */
    public boolean isBecomingPrimary() {
        return promoting || (phase == Phase.STARTING && role == Role.PRIMARY);
    }

    /** The name of the host that it should stream from. */
    public Optional<String> upstream() {
        return upstream.map(from -> from.addresses().getFirst().host());
    }

    /** Where it is told to stream from. */
    public Optional<Upstream> source() {
        return upstream;
    }

    /** Whether no client's session is left, and none gets in. */
    public boolean isWithoutClients() {
        return clientsGone || phase == Phase.DOWN;
    }

    /** The last record of a primary that was shut down, as soon as it is on the disk. */
    public Optional<ShutdownCheckpoint> shutdownCheckpoint() {
        return shutdownCheckpoint;
    }

    /** Called once, when the postmaster that runs now has ended. */
    public void whenDown(Runnable listener) {
        awaitingEnd.add(listener);
    }

    public SimulatedSlots slots() {
        return simulatedSlots;
    }

    /** When the postmaster began, in virtual nanoseconds. */
    public long startedAt() {
        return startedAt;
    }

    /** Changes with every start and every sudden end, so that who waits for a process sees that it is another one. */
    public long incarnation() {
        return incarnation;
    }

    /** Whether it has crashed, and has not accepted connections since. */
    public boolean hasCrashed() {
        return crashed;
    }

    /** How often it was told to stop while it was a primary that accepted writes. */
    public long primaryStops() {
        return primaryStops;
    }

    /** When it last began to accept writes, in virtual nanoseconds. */
    public long writingSince() {
        return writingSince;
    }

    public StartParameters parameters() {
        return parameters;
    }

    public OldLog oldLog() {
        return oldLog;
    }

    /** Whom commits wait for, and how far these have come. */
    public Acknowledgements commits() {
        return commits;
    }

    public ServerParts parts() {
        return parts;
    }

    public Tempo tempo() {
        return tempo;
    }

    // What happens to it

    public void failLogins(Optional<LoginFailure> failure) {
        loginFailure = failure;
    }

    /** New logins of these roles fail, and open sessions go on, as after a change of their passwords. */
    public void refuseNewLogins(Set<LoginRole> roles) {
        refusedRoles = Set.copyOf(roles);
    }

    public boolean refusesNewLoginsOf(LoginRole role) {
        return refusedRoles.contains(role);
    }

    /** The marker of a rewind records its source's timeline. */
    public void beginRewind(Timeline source) {
        rewindSource = source;
    }

    public Timeline rewindSource() {
        return rewindSource;
    }

    /** A standby that starts on these data accepts no connection until it has received WAL, as after a rewind or a restore. */
    public void needWalToOpen() {
        inconsistent = true;
    }

    /** Whether it is a standby that asks its upstream for WAL, whether or not it is consistent. */
    public boolean asksForWal() {
        return runsAs(Role.STANDBY) || (inconsistent && phase == Phase.STARTING && role == Role.STANDBY);
    }

    public void hang(boolean hangs) {
        hung = hangs;
    }

    /** A setting has changed that the running postmaster cannot take over. */
    public void changeSetting() {
        restartPending = phase != Phase.DOWN;
    }

    public boolean isRestartPending() {
        return restartPending || !parameters.pending().isEmpty();
    }

    public void installUpdate() {
        outdated = phase != Phase.DOWN;
    }

    /** The postmaster stands still; its children go on. */
    public void freezePostmaster(Duration time) {
        postmasterFrozenUntil = Math.max(postmasterFrozenUntil, scheduler.now() + time.toNanos());
    }

    /** For a while a process that is started hangs before it is a postmaster, as when the program is on a disk that hangs. */
    public void hangStarts(Duration time) {
        startsHangUntil = scheduler.now() + time.toNanos();
    }

    /** One session stands still, whatever it is told meanwhile. */
    public void freezeBackend(Duration time) {
        backendFrozenUntil = Math.max(backendFrozenUntil, scheduler.now() + time.toNanos());
    }

    /** A client writes; it is told when that is safe. */
    public void commit(long bytes, Consumer<Wal> acknowledged) {
        Data grown = whole().with(whole().wal().grownBy(bytes));
        directory = new Directory.Whole(grown);
        commits.add(grown.wal().end(), scheduler.now(), () -> acknowledged.accept(grown.wal()));
    }

    /** What was received is on the disk by now. */
    public void flushed() {
        synced = whole().wal().end();
    }

    /** A standby received more of the log, or lost its sender. */
    public void received(Wal log, boolean stillStreaming) {
        synced = whole().wal().end();
        directory = new Directory.Whole(whole().with(log));
        streaming = stillStreaming && phase == Phase.UP;
        inconsistent = false;
    }

    public void streamingStopped() {
        streaming = false;
    }

    /** The power goes: every process ends, and what a standby received last was not on the disk yet. */
    public void losePower() {
        if (runsAs(Role.STANDBY)) {
            directory = new Directory.Whole(whole().with(whole().wal().upTo(synced)));
        }
        kill();
    }

    /** Ends every single process, also those that do not listen. */
    public void kill() {
        backendFrozenUntil = -1;
        survivorUntil = -1;
        end();
    }

    /** The postmaster crashes. */
    public void die() {
        crashed = crashed || phase != Phase.DOWN;
        end();
    }

    /** A backend is killed. The postmaster ends all other processes, and runs crash recovery by itself. After a stop request, or without {@code restart_after_crash}, it exits instead. */
    public void loseBackend() {
        boolean isStopping = shuttingDown || stopped == incarnation;
        boolean wasUp = phase == Phase.UP;
        long lost = incarnation;
        die();
        if (!isStopping && parameters.restartsAfterCrash()) {
            launch(role, upstream);
            reinitializing = true;
        } else if (!isStopping && wasUp) {
            exitedByItself = OptionalLong.of(lost);
        }
    }

    /** Whether that incarnation has exited after the loss of a backend, and was the last one. */
    public boolean hasExitedByItself(long watched) {
        return exitedByItself.equals(OptionalLong.of(watched));
    }

    /** Whether the postmaster's present start follows the loss of a backend. */
    public boolean isReinitializing() {
        return reinitializing;
    }

    /** The postmaster ends, and every process that notices: a crash, or an immediate stop. */
    private void end() {
        if (phase != Phase.DOWN) {
            State left = runsAs(Role.PRIMARY) || wasPrimary() ? whole().state() : State.IN_ARCHIVE_RECOVERY;
            directory = new Directory.Whole(whole().in(left));
            if (backendFrozenUntil > scheduler.now() && runsAs(Role.PRIMARY)) {
                survivorUntil = backendFrozenUntil + LAST_BREATH.toNanos();
                listener.wrote("a backend outlives the postmaster");
            }
            down();
        }
    }

    /** Asks for an immediate stop, which is over a moment later. */
    public void dieSoon() {
        countStop();
        later(postmaster, tempo.dying(), this::end);
    }

    /** Has every single process killed, which is over a moment later. */
    public void killSoon() {
        countStop();
        later(processes, tempo.dying(), this::kill);
    }

    /** The fence repeats its signal for as long as a hung disk keeps the processes alive, which is still one stop. */
    private void countStop() {
        if (runsAs(Role.PRIMARY) && !shuttingDown && stopped != incarnation) {
            stopped = incarnation;
            primaryStops++;
        }
    }

    /** Puts something else into the data directory of a server that does not run. */
    public void replace(Directory other) {
        if (phase != Phase.DOWN) {
            throw new IllegalStateException("the data directory of a running server was replaced");
        }
        Optional<Wal> before = data().map(Data::wal);
        directory = other;
        if (before.flatMap(wal -> data().filter(data -> wal.isPrefixOf(data.wal())))
                .isEmpty()) {
            commits.lockout(Lockout.NONE);
        }
        simulatedSlots.logical().clear();
    }

    /** The data of the stopped primary from before a write hold. They are outdated once the WAL has moved. */
    public Optional<Data> held() {
        return held;
    }

    public void hold(Optional<Data> data) {
        held = data;
    }

    public void putHeldBack() {
        directory = new Directory.Whole(held.orElseThrow());
    }

    /** Asks something while the process of the next start exists and waits for the answer. */
    public <T> T atTheGate(Supplier<T> question) {
        atTheGate = true;
        try {
            return question.get();
        } finally {
            atTheGate = false;
        }
    }

    /** The incarnation of the process that waits at the gate or hangs behind it. */
    public OptionalLong starting() {
        if (atTheGate) {
            return OptionalLong.of(incarnation + 1);
        }
        return isBeforePostmaster() ? OptionalLong.of(incarnation) : OptionalLong.empty();
    }

    /** Starts the postmaster, which recovers and then accepts connections. */
    public void launch(Role as, Optional<Upstream> from) {
        if (as == Role.STANDBY) {
            simulatedSlots.beforeStandbyStart();
        }
        if (phase != Phase.DOWN || hasSurvivor()) {
            return;
        }
        parameters.start(as);
        if (!parameters.fitIntoMemory()) {
            listener.wrote("FATAL: could not map anonymous shared memory");
            return;
        }
        phase = Phase.STARTING;
        reinitializing = false;
        exitedByItself = OptionalLong.empty();
        commits.begin();
        role = as;
        useUpstream(from);
        startedAt = scheduler.now();
        shutdownCheckpoint = Optional.empty();
        incarnation++;
        State recovering = whole().state() == State.IN_PRODUCTION || whole().state() == State.SHUTTING_DOWN
                ? State.IN_CRASH_RECOVERY
                : whole().state();
        directory = new Directory.Whole(whole().in(as == Role.PRIMARY ? recovering : State.IN_ARCHIVE_RECOVERY));
        listener.wrote("PostgreSQL starts as " + as);
        later(() -> Math.max(processes.frozenUntil(), startsHangUntil), tempo.recovery(), this::ready);
    }

    /** Asks for a fast stop. */
    public void stopFast() {
        if (phase == Phase.DOWN || shuttingDown) {
            return;
        }
        countStop();
        shuttingDown = true;
        listener.wrote("PostgreSQL is stopped");
        if (phase == Phase.STARTING) {
            later(postmaster, tempo.disconnectingClients(), this::stoppedWhileStarting);
            return;
        }
        later(postmaster, tempo.disconnectingClients(), this::disconnected);
    }

    /** Asks a standby to become a primary. The history file is in the archive before recovery ends, and stays there if it does not. */
    public void promote() {
        if (runsAs(Role.STANDBY) && !shuttingDown && !promoting) {
            promoting = true;
            int timeline = archive.timelineAfter(whole().wal().timeline().number());
            later(postmaster, tempo.promotion(), () -> endRecovery(timeline));
        }
    }

    /** Not before whatever holds it up is over: a restore command, or the replay of a long log. */
    private void endRecovery(int timeline) {
        if (tempo.isSlow(Slowness.HUNG_PROMOTION) && !shuttingDown) {
            later(postmaster, LAST_BREATH, () -> endRecovery(timeline));
            return;
        }
        promoting = false;
        if (!shuttingDown) {
            beginWriting(timeline);
        }
    }

    /** Points a standby to another server. */
    public void follow(Optional<Upstream> from) {
        useUpstream(from);
        streaming = false;
    }

    private void useUpstream(Optional<Upstream> from) {
        upstream = from;
        from.ifPresent(_ -> commits.changeLockout(Lockout.IN_FORCE, Lockout.AT_NEXT_START));
    }

    /** A session that stands still does not let the shutdown go on. */
    private void disconnected() {
        if (backendFrozenUntil > scheduler.now()) {
            later(
                    processes,
                    Duration.ofNanos(backendFrozenUntil - scheduler.now()).plus(LAST_BREATH),
                    this::disconnected);
            return;
        }
        clientsGone = true;
        later(processes, tempo.shutdownCheckpoint(), this::shutDown);
    }

    private void ready() {
        if (simulatedDisk.isFull()) {
            listener.wrote("PANIC: no space left on device");
            die();
            return;
        }
        if (inconsistent && role == Role.STANDBY) {
            later(processes, LAST_BREATH, this::ready);
            return;
        }
        phase = Phase.UP;
        crashed = false;
        if (role == Role.PRIMARY) {
            beginWriting(whole().wal().timeline().number());
        } else {
            directory = new Directory.Whole(whole().opened(State.IN_ARCHIVE_RECOVERY));
            synced = whole().wal().end();
            listener.wrote("PostgreSQL accepts read-only connections at "
                    + whole().wal().position());
        }
    }

    private void beginWriting(int timeline) {
        writingSince = scheduler.now();
        parameters.beginWriting();
        role = Role.PRIMARY;
        follow(Optional.empty());
        Wal log = whole().wal().promotedBy(archive.nextIdentity(), timeline);
        directory = new Directory.Whole(new Data(whole().system(), log, State.IN_PRODUCTION, log.end(), false));
        listener.wrote("PostgreSQL accepts writes at " + log.position());
    }

    private void shutDown() {
        long begin = whole().wal().end();
        if (role == Role.PRIMARY) {
            directory = new Directory.Whole(whole().checkpointed(State.SHUT_DOWN));
            shutdownCheckpoint = Optional.of(new ShutdownCheckpoint(
                    whole().wal().timeline(),
                    new Lsn(begin),
                    new Lsn(whole().wal().end())));
            later(processes, tempo.windingUp(), this::down);
        } else {
            directory = new Directory.Whole(whole().in(State.SHUT_DOWN_IN_RECOVERY));
            down();
        }
    }

    private void stoppedWhileStarting() {
        directory = new Directory.Whole(whole().in(wasPrimary() ? whole().state() : State.SHUT_DOWN_IN_RECOVERY));
        down();
    }

    private boolean wasPrimary() {
        return whole().control().isFromPrimary();
    }

    private void down() {
        phase = Phase.DOWN;
        incarnation++;
        shuttingDown = false;
        clientsGone = false;
        streaming = false;
        promoting = false;
        hung = false;
        outdated = false;
        restartPending = false;
        commits.end();
        listener.wrote("PostgreSQL is down at " + whole().wal().position() + ", "
                + whole().state().text());
        List<Runnable> told = List.copyOf(awaitingEnd);
        awaitingEnd.clear();
        told.forEach(Runnable::run);
    }

    private Data whole() {
        return data().orElseThrow(() -> new IllegalStateException("a server runs without data"));
    }

    private void later(SimulatedHost simulatedHost, Duration wait, Runnable action) {
        long present = incarnation;
        scheduler.after(wait, Order.SERVER, simulatedHost, () -> {
            if (incarnation == present) {
                action.run();
            }
        });
    }
}
