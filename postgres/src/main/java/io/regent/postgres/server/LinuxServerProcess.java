package io.regent.postgres.server;

import io.regent.postgres.ServerProcess;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.PostmasterFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the server's processes in {@code /proc}. They all have the data directory as their working directory, and the name of the server binary. The
 * postmaster is the process that was seen in {@code postmaster.pid}, or else one that has children. So the orphans of a killed postmaster are found, and a
 * reused PID is not mistaken for the postmaster.
 *
 * <p>If the kernel hides working directories, the postmaster last seen by {@link #adopt} and its children are used instead.
 *
 * <p>A server that is being started has neither the name nor the working directory at first, so it is tracked by PID and start time.
 */
public final class LinuxServerProcess implements ServerProcess {

    /**
     * The process names that a server can have besides the configured program's. If that program is a wrapper script,
     * it executes {@code postgres}. The systemd units of the RPM packages before version 16 start {@code postmaster}.
     */
    private static final Set<String> STANDARD_NAMES = Set.of("postgres", "postmaster");

    private static final String TITLE_PREFIX = "postgres: ";
    private static final long START_TOLERANCE_SECONDS = 5;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final AtomicReference<Optional<Identity>> starting = new AtomicReference<>(Optional.empty());
    private final AtomicReference<Optional<ShutdownGuard>> shutdownGuard = new AtomicReference<>(Optional.empty());
    private final Set<String> names = new CopyOnWriteArraySet<>(STANDARD_NAMES);
    private volatile String directory;
    private volatile Optional<Identity> adoptedPostmaster = Optional.empty();

    /**
     * Tracks the server of one data directory, including a start that an earlier agent has begun.
     *
     * @param dataDir the data directory
     * @param program the name or path of the server program, or of a wrapper
     */
    public LinuxServerProcess(Path dataDir, String program) {
        this.directory = realPath(dataDir);
        names.add(ServerProcess.nameOf(program));
        if (liveProcesses().isEmpty()) {
            starting.set(findEarlierStart(dataDir, program));
        }
    }

    /** Finds a starting server that an earlier agent has launched. Processes of other users are skipped; the kernel hides their working directory. */
    private static Optional<Identity> findEarlierStart(Path dataDir, String program) {
        return ProcessTable.all(entry ->
                        entry.directory().isPresent() && PostmasterStart.isStart(entry.pid(), program, dataDir))
                .stream()
                .min(Comparator.comparingLong(ProcessTable.Entry::startTicks))
                .map(ProcessTable.Entry::identity);
    }

    /** Records that this process is about to become the postmaster. */
    void recordStarting(long pid) {
        shutdownGuard.set(Optional.empty());
        starting.set(ProcessTable.find(pid).map(ProcessTable.Entry::identity));
    }

    @Override
    public Optional<Identity> starting() {
        return startingEntry().map(ProcessTable.Entry::identity);
    }

    private Optional<ProcessTable.Entry> startingEntry() {
        return starting.get()
                .flatMap(known -> ProcessTable.find(known.pid())
                        .filter(entry -> entry.identity().equals(known)));
    }

    /**
     * Reads {@code postmaster.pid}, and remembers the process that it names if that really is the postmaster. This accesses the disk. Returns empty if the
     * file is stale, or its PID now belongs to another process.
     */
    public Optional<PostmasterFile> adopt(DataDirectory data) {
        directory = realPath(data.path());
        Optional<PostmasterFile> file = data.postmasterFile();
        Optional<ProcessTable.Entry> found =
                file.flatMap(pidFile -> ProcessTable.find(pidFile.pid()).filter(entry -> isPostmaster(entry, pidFile)));
        found.ifPresent(entry -> names.add(entry.command()));
        Optional<Identity> postmaster = found.map(ProcessTable.Entry::identity);
        adoptedPostmaster = postmaster;
        starting.updateAndGet(start -> start.equals(postmaster) ? Optional.empty() : start);
        return found.flatMap(entry -> file);
    }

    @Override
    public void signal(Signal signal) {
        int number = switch (signal) {
            case QUIT -> Kernel.QUIT;
            case KILL -> Kernel.KILL;
        };
        var processes = new ArrayList<>(liveProcesses());
        if (signal == Signal.KILL) {
            // The postmaster is last: an apply worker that outlives it stops waiting for a standby, and confirms its
            // commit.
            processes.sort(Comparator.comparing(this::isAdopted));
        }
        for (ProcessTable.Entry entry : processes) {
            if (signal == Signal.KILL && !isAdopted(entry)) {
                killWithCommands(entry);
            } else {
                Kernel.signal(entry.pid(), number);
            }
        }
    }

    /** Each child of a postmaster leads a process group, which has its {@code archive_command} or {@code restore_command}. */
    private static void killWithCommands(ProcessTable.Entry child) {
        Kernel.signal(child.pid(), Kernel.KILL);
        Kernel.killGroup(child.pid());
    }

    @Override
    public OptionalLong pid() {
        Optional<Identity> known = postmaster();
        return known.isPresent() ? OptionalLong.of(known.get().pid()) : postmasterAmong(liveProcesses());
    }

    /** The process that was seen in {@code postmaster.pid}, or else one that has children. */
    private OptionalLong postmasterAmong(List<ProcessTable.Entry> liveProcesses) {
        Set<Long> parents =
                liveProcesses.stream().map(ProcessTable.Entry::parent).collect(Collectors.toSet());
        return liveProcesses.stream()
                .filter(entry -> isAdopted(entry) || parents.contains(entry.pid()))
                .sorted(Comparator.comparing(entry -> !isAdopted(entry)))
                .mapToLong(ProcessTable.Entry::pid)
                .findFirst();
    }

    @Override
    public Optional<Identity> postmaster() {
        return adoptedPostmaster.filter(identity ->
                ProcessTable.find(identity.pid()).filter(this::isAdopted).isPresent());
    }

    @Override
    public OptionalInt deathPipe(Identity postmaster) {
        return DeathPipe.writeEnd(postmaster.pid());
    }

    @Override
    public Optional<Activity> activity() {
        return postmaster().flatMap(ProcessTable::activity);
    }

    @Override
    public boolean hasStoppedChild() {
        return backends(liveProcesses()).stream()
                .flatMap(entry -> ProcessTable.activity(entry.identity()).stream())
                .anyMatch(Activity::isStopped);
    }

    /** Whether the postmaster has no file descriptor left for a new connection. */
    public boolean isOutOfFiles() {
        return postmaster()
                .filter(known -> ProcessTable.isOutOfFiles(known.pid()))
                .isPresent();
    }

    /** Whether that child of the postmaster is in interruptible sleep, from which a signal wakes it at once. */
    public boolean isIdle(long child) {
        return child(child)
                .flatMap(entry -> ProcessTable.activity(entry.identity()))
                .filter(activity -> activity.state() == Activity.State.ASLEEP)
                .isPresent();
    }

    /** Whether the process title of that backend shows that its commit waits for a synchronous standby. */
    public boolean waitsForStandby(long backend) {
        return ProcessTitle.waitsForStandby(ProcessTable.title(backend));
    }

    /** Sends SIGHUP to only that child of the postmaster, so that it reloads the configuration. */
    public void reloadChild(long child) {
        child(child).ifPresent(entry -> Kernel.signal(entry.pid(), Kernel.HUP));
    }

    /** Does what {@code pg_cancel_backend} does, without a session. */
    public void cancelChild(long child) {
        child(child).ifPresent(entry -> Kernel.signal(entry.pid(), Kernel.INT));
    }

    /** Does what {@code pg_terminate_backend} does, also to a backend that is still logging in. */
    public void terminateChild(long child) {
        child(child).ifPresent(entry -> Kernel.signal(entry.pid(), Kernel.TERM));
    }

    /** Sends SIGHUP to the postmaster, which reloads the configuration and passes the signal on. */
    public void reloadAll() {
        postmaster().ifPresent(known -> Kernel.signal(known.pid(), Kernel.HUP));
    }

    /** The PIDs of the postmaster's children that are not auxiliary processes. */
    public List<Long> sessionBackends() {
        return backends(liveProcesses()).stream()
                .map(ProcessTable.Entry::pid)
                .filter(pid -> !ProcessTitle.isAuxiliary(ProcessTable.title(pid)))
                .toList();
    }

    private Optional<ProcessTable.Entry> child(long pid) {
        return ProcessTable.find(pid)
                .filter(entry -> postmaster().map(Identity::pid).equals(Optional.of(entry.parent())));
    }

    @Override
    public void awaitExit(Duration limit) throws InterruptedException {
        Optional<Identity> known = postmaster();
        if (known.isEmpty() || !Kernel.awaitExit(known.get().pid(), limit)) {
            Thread.sleep(limit.compareTo(POLL_INTERVAL) < 0 ? limit : POLL_INTERVAL);
        }
    }

    @Override
    public boolean isAlive() {
        return postmaster().isPresent()
                || matchesOrScanIncomplete(
                        liveProcesses -> postmasterAmong(liveProcesses).isPresent());
    }

    @Override
    public boolean backendsAlive() {
        return matchesOrScanIncomplete(liveProcesses -> !backends(liveProcesses).isEmpty());
    }

    @Override
    public boolean sessionsAlive() {
        return matchesOrScanIncomplete(liveProcesses -> backends(liveProcesses).stream()
                .anyMatch(entry -> !ProcessTitle.isAuxiliary(ProcessTable.title(entry.pid()))));
    }

    /** Whether no process of the server is alive, according to one complete scan of the process table. */
    public boolean isGone() {
        return !matchesOrScanIncomplete(liveProcesses -> !liveProcesses.isEmpty());
    }

    boolean canReadProcessTable() {
        return scan().complete();
    }

    /**
     * True if the predicate holds or the scan is incomplete. Only a complete scan proves that a process has exited, and the agent releases the leader lease
     * and disarms fencing on that proof.
     */
    private boolean matchesOrScanIncomplete(Predicate<List<ProcessTable.Entry>> wanted) {
        ProcessTable.Scan scan = scan();
        return !scan.complete() || wanted.test(scan.entries());
    }

    /**
     * Whether a postmaster is starting, even if it has no children yet. Unlike its children, it sets no process title. A process with an empty command line
     * is exiting, and does not count.
     */
    public boolean isPostmasterStarting() {
        return starting().isPresent()
                || liveProcesses().stream()
                        .map(entry -> ProcessTable.title(entry.pid()))
                        .anyMatch(title -> !title.isEmpty() && !title.startsWith(TITLE_PREFIX));
    }

    /** All server processes except the postmaster. */
    private List<ProcessTable.Entry> backends(List<ProcessTable.Entry> liveProcesses) {
        OptionalLong postmaster = postmasterAmong(liveProcesses);
        return liveProcesses.stream()
                .filter(entry -> postmaster.isEmpty() || entry.pid() != postmaster.getAsLong())
                .toList();
    }

    /** Wakes the slot synchronization worker, if there is one, with SIGHUP. No other process is signaled, so none reloads its configuration. */
    public void wakeSlotSyncWorker() {
        pidsWithTitle(ProcessTitle::isSlotSyncWorker).forEach(worker -> Kernel.signal(worker, Kernel.HUP));
    }

    /**
     * Sends SIGTERM to the slot synchronization worker, which drops its temporary slots and exits. The postmaster of a standby starts a new one.
     *
     * @return the PID of the worker; empty if none runs
     */
    public List<Long> terminateSlotSyncWorker() {
        List<Long> workers = pidsWithTitle(ProcessTitle::isSlotSyncWorker);
        workers.forEach(worker -> Kernel.signal(worker, Kernel.TERM));
        return workers;
    }

    @Override
    public List<String> titles() {
        return liveProcesses().stream()
                .map(entry -> ProcessTable.title(entry.pid()))
                .filter(title -> title.startsWith(TITLE_PREFIX))
                .map(title -> title.substring(TITLE_PREFIX.length()))
                .toList();
    }

    /** The titles of the postmaster's children by PID. A process that is exiting has none, and is left out. */
    Map<Long, String> childTitles() {
        return liveProcesses().stream()
                .map(entry -> Map.entry(entry.pid(), ProcessTable.title(entry.pid())))
                .filter(child -> child.getValue().startsWith(TITLE_PREFIX))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, child -> child.getValue().substring(TITLE_PREFIX.length())));
    }

    /** The guard for the current postmaster's fast shutdown. It is kept here because callers may wait for the same shutdown in several calls. */
    Optional<ShutdownGuard> shutdownGuard(Duration pgCtlTimeout) {
        return postmaster()
                .flatMap(running -> shutdownGuard.updateAndGet(known -> known.filter(guard -> guard.guards(running))
                        .or(() -> Optional.of(new ShutdownGuard(this, running, pgCtlTimeout)))));
    }

    /** Whether the last fast shutdown was blocked, and was changed to an immediate one. */
    public boolean wasShutdownEscalated() {
        return shutdownGuard.get().filter(ShutdownGuard::hasEscalated).isPresent();
    }

    /** Whether a WAL receiver runs, connected or not. */
    public boolean hasReceiver() {
        return !pidsWithTitle(ProcessTitle::isReceiver).isEmpty();
    }

    /** Whether the title of the startup process shows that it waits for a recovery conflict. */
    public boolean showsRecoveryConflict() {
        return !childrenWithTitle(ProcessTitle::isInConflict).isEmpty();
    }

    /** The PIDs of the server's processes whose titles match the predicate. */
    List<Long> pidsWithTitle(Predicate<String> kind) {
        return liveProcesses().stream()
                .map(ProcessTable.Entry::pid)
                .filter(pid -> kind.test(ProcessTable.title(pid)))
                .toList();
    }

    /**
     * Like {@link #pidsWithTitle} for a running postmaster, without a scan of the host's processes. The kernel can omit a child while another one exits
     * (proc_tid_children(5)), so this is for polling, and proves no exit.
     */
    List<Long> childrenWithTitle(Predicate<String> kind) {
        return postmaster().stream()
                .flatMap(known -> ProcessTable.children(known.pid()).orElseGet(() -> pidsWithTitle(kind)).stream())
                .filter(pid -> kind.test(ProcessTable.title(pid)))
                .toList();
    }

    /**
     * Kills the children of a dead postmaster, which normally exit by themselves. An orphan is recognized by its process title, and by a parent that is not a
     * server process.
     *
     * @return the number of killed processes
     */
    public int killOrphans() {
        ProcessTable.Scan scan = scan();
        if (!scan.complete()) {
            // The children of a postmaster that the scan has missed would pass for orphans.
            return 0;
        }
        List<ProcessTable.Entry> liveProcesses = scan.entries();
        Set<Long> present = liveProcesses.stream().map(ProcessTable.Entry::pid).collect(Collectors.toSet());
        List<ProcessTable.Entry> orphans = liveProcesses.stream()
                .filter(entry -> !present.contains(entry.parent()))
                .filter(entry -> ProcessTable.title(entry.pid()).startsWith(TITLE_PREFIX))
                .toList();
        orphans.forEach(LinuxServerProcess::killWithCommands);
        return orphans.size();
    }

    private List<ProcessTable.Entry> liveProcesses() {
        return scan().entries();
    }

    private ProcessTable.Scan scan() {
        Optional<ProcessTable.Entry> start = startingEntry();
        ProcessTable.Scan named = ProcessTable.scanByName(names);
        Stream<ProcessTable.Entry> others = named.entries().stream()
                .filter(entry -> start.isEmpty() || start.get().pid() != entry.pid())
                .filter(entry -> entry.worksIn(directory) || isAdopted(entry) || isChildOfAdopted(entry));
        return new ProcessTable.Scan(Stream.concat(start.stream(), others).toList(), named.complete());
    }

    private boolean isAdopted(ProcessTable.Entry entry) {
        return adoptedPostmaster
                .filter(identity -> entry.pid() == identity.pid() && entry.startTicks() == identity.startTicks())
                .isPresent();
    }

    private boolean isChildOfAdopted(ProcessTable.Entry entry) {
        return adoptedPostmaster
                        .filter(identity -> entry.parent() == identity.pid())
                        .isPresent()
                && postmaster().isPresent();
    }

    private boolean isPostmaster(ProcessTable.Entry entry, PostmasterFile pidFile) {
        if (entry.directory().isPresent()) {
            return names.contains(entry.command()) && entry.worksIn(directory);
        }
        OptionalLong started = ProcessTable.startedAt(entry.pid());
        return started.isPresent() && Math.abs(started.getAsLong() - pidFile.startedAt()) <= START_TOLERANCE_SECONDS;
    }

    /** The path with symbolic links resolved, as {@code /proc} shows it. For a directory that does not exist yet, only the parent is resolved. */
    private static String realPath(Path dataDir) {
        Path path = dataDir.toAbsolutePath().normalize();
        try {
            return path.toRealPath().toString();
        } catch (IOException e) {
            return realParent(path);
        }
    }

    private static String realParent(Path path) {
        try {
            return path.resolveSibling(".")
                    .toRealPath()
                    .resolve(path.getFileName())
                    .toString();
        } catch (IOException e) {
            return path.toString();
        }
    }
}
