package io.regent.it.torture;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Shell;
import io.regent.it.harness.UnprivilegedUser;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated machine: its own process, network, mount and IPC namespaces, its disks, and a link to the network. */
final class Host {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    /** In MB. A primary whose disk is full switches over only to a standby with 1 GB free. */
    private static final int DATA_SIZE = 2048;

    private static final int DCS_DISK_SIZE = 192;

    /**
     * The script of the host's process 1: a shell that waits, and so reaps orphaned processes. It mounts the project directory again, because the host's own
     * {@code /tmp} would hide a project that is in {@code /tmp}.
     */
    private static final String PROCESS_1 = """
            set -e
            cd "$1"
            mount -t tmpfs -o size=256m,mode=1777 tmpfs /dev/shm
            mount -t tmpfs -o size=32m,mode=1777 tmpfs /tmp
            mount -t tmpfs -o size=8m,mode=755 tmpfs /run
            mkdir -m 1777 /run/postgresql
            mkdir -p "$1"
            mount --no-canonicalize --rbind . "$1"
            hostname "$0"
            ip link set lo up
            echo up
            sleep infinity & wait""";

    private final int number;
    private final Network network;
    private final VipMonitor vipMonitor;
    private final Path folder;
    private final Path logs;
    private final Disk dataDisk;
    private final Disk dcsDisk;
    private final Disk walDisk;
    private final List<Service> services = new ArrayList<>();
    private final Set<NetworkCut> cuts = EnumSet.noneOf(NetworkCut.class);
    /** The {@code unshare} process, which waits for the host's process 1. */
    private @Nullable Process machine;

    /** @param walVolume whether {@code pg_wal} gets a disk of its own */
    Host(int number, boolean walVolume, Network network, VipMonitor vipMonitor, Path hosts, Path logs) {
        this.number = number;
        this.network = network;
        this.vipMonitor = vipMonitor;
        folder = hosts.resolve(toString());
        this.logs = logs.resolve(toString());
        Shell.run("mkdir", "-p", folder.toString(), this.logs.toString()).orFail();
        dataDisk = new Disk(folder.resolve("data"), DATA_SIZE);
        dcsDisk = new Disk(folder.resolve("store"), DCS_DISK_SIZE);
        walDisk = walVolume ? new Disk(folder.resolve("wal"), DATA_SIZE) : dataDisk;
        UnprivilegedUser.chown(folder);
        UnprivilegedUser.chown(this.logs);
    }

    /** The host's site in a cluster with sites; an empty string for the gateway host. */
    String site() {
        return Network.site(toString());
    }

    String address() {
        return Network.address(number);
    }

    String hardwareAddress() {
        return "02:77:00:00:00:%02x".formatted(number);
    }

    /** The ID of the host's process 1, which identifies its namespaces. */
    long pid() {
        return processOne().pid();
    }

    Path folder() {
        return folder;
    }

    Path logs() {
        return logs;
    }

    Path dataDirectory() {
        return dataDisk.path("pg");
    }

    /** The equivalent of {@code /var/lib/regent} on a real host. It shares a disk with the DCS. */
    Path stateDirectory() {
        return dcsDisk.path("");
    }

    Disk dataDisk() {
        return dataDisk;
    }

    Disk dcsDisk() {
        return dcsDisk;
    }

    /** The disk that commits are written to: the data disk, unless {@code pg_wal} has its own. */
    Disk walDisk() {
        return walDisk;
    }

    List<Disk> disks() {
        return Stream.of(dataDisk, dcsDisk, walDisk).distinct().toList();
    }

    /** Adds the services that start at boot, in this order. */
    void install(List<Service> bootServices) {
        services.addAll(bootServices);
    }

    /** The agent, or on a witness host the DCS voter. It is always the last service. */
    Service agent() {
        return services.getLast();
    }

    synchronized boolean isUp() {
        return machine != null;
    }

    /** Starts the host. The main thread must call this: the host is killed when the thread that started it ends, so that no process is left behind. */
    void boot() {
        try {
            var started = new ProcessBuilder(
                            "setpriv",
                            "--pdeathsig=KILL",
                            "unshare",
                            "--pid",
                            "--net",
                            "--mount",
                            "--ipc",
                            "--uts",
                            "--fork",
                            "--kill-child",
                            "--mount-proc",
                            "--propagation=slave",
                            "sh",
                            "-c",
                            PROCESS_1,
                            toString(),
                            Distribution.top().toString())
                    .redirectError(Redirect.appendTo(logs.resolve("host.log").toFile()))
                    .start();
            String firstLine = started.inputReader().readLine();
            if (!"up".equals(firstLine)) {
                throw new IllegalStateException(this + " does not start, see " + logs.resolve("host.log"));
            }
            synchronized (this) {
                machine = started;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        vipMonitor.begin(this, processOne().pid());
        network.plugIn(this, processOne().pid());
        cuts.clear();
        startServices();
    }

    /** Stops the host immediately, and its disks lose the data that was not synced. They are mounted again for the next boot. */
    void cutPower() {
        stop();
        disks().forEach(Disk::mount);
    }

    /** Stops the host permanently. */
    void remove() {
        if (isUp()) {
            stop();
        } else {
            disks().forEach(Disk::unmount);
        }
    }

    /** Writes a file that belongs to the user who runs the servers. */
    Path write(String name, String text) {
        try {
            var file = Files.writeString(folder.resolve(name), text);
            UnprivilegedUser.chown(file);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void stop() {
        network.unplug(this);
        vipMonitor.end(this);
        disks().forEach(Disk::cutPower);
        services.forEach(Service::onPowerLoss);
        var unshare = Objects.requireNonNull(machine);
        processOne().destroyForcibly();
        WaitFor.until(this + " to be off", STOP_TIMEOUT, () -> !unshare.isAlive());
        synchronized (this) {
            machine = null;
        }
        disks().forEach(Disk::unmount);
    }

    /** Starts every service that does not run. */
    void startServices() {
        services.forEach(Service::start);
    }

    /** Replaces the host's network faults with {@code wanted}. */
    void cut(Set<NetworkCut> wanted, List<Host> all, TortureDcs dcsType) {
        if (!wanted.equals(cuts)) {
            cuts.clear();
            cuts.addAll(wanted);
            var others = all.stream().filter(host -> host != this).toList();
            var rules = write("cuts.nft", NetworkCut.rules(cuts, site(), others, dcsType));
            run("nft", "--file", rules.toString()).orFail();
        }
    }

    Set<NetworkCut> cuts() {
        return Set.copyOf(cuts);
    }

    /** Sends SIGSTOP to all processes of the host except process 1. */
    void freeze() {
        run("sh", "-c", "kill -STOP -1");
    }

    void thaw() {
        run("sh", "-c", "kill -CONT -1");
        services.forEach(Service::thaw);
    }

    /** Sends a signal to the postmaster, if one runs. */
    void signalPostmaster(String signal) {
        run(
                "sh",
                "-c",
                "read -r pid <\"$0\"/postmaster.pid && grep -q postgres /proc/$pid/comm && kill -%s $pid"
                        .formatted(signal),
                dataDirectory().toString());
    }

    /** Keeps {@code /run} and {@code /tmp} full, even if files are removed there. Returns the action that ends the fault. */
    Runnable fillRunAndTmp() {
        run("sh", "-c", """
                touch /dev/shm/keep-full
                {
                    while [ -e /dev/shm/keep-full ]; do cat /dev/zero >>/run/filler; cat /dev/zero >>/tmp/filler; sleep 0.1; done
                    rm /run/filler /tmp/filler
                } </dev/null >/dev/null 2>&1 &""");
        return () -> run("rm", "-f", "/dev/shm/keep-full");
    }

    /** Runs a shell script as the user who runs the servers, because root may lack the capability to inspect or limit that user's processes. */
    Shell.Result runAsOwner(String script) {
        return run(UnprivilegedUser.unprivilegedWithNetwork(List.of("sh", "-c", script))
                .toArray(String[]::new));
    }

    /** Runs a command on this host as root, and waits for it. Returns a failure if the host is off. */
    Shell.Result run(String... command) {
        return isUp() ? Shell.run(inNamespaces(List.of(command)), Map.of()) : new Shell.Result(1, this + " is off");
    }

    /** Starts a program on this host as the user who runs the servers. */
    Process launch(List<String> command, Path log) throws IOException {
        var session = new ArrayList<>(List.of("setsid"));
        session.addAll(command);
        var builder = new ProcessBuilder(inNamespaces(UnprivilegedUser.unprivilegedWithNetwork(session)))
                .redirectErrorStream(true)
                .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(Redirect.appendTo(log.toFile()));
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        folder.toString(),
                        "STATE_DIRECTORY",
                        stateDirectory().toString(),
                        "REGENT_JAVA_HOME",
                        System.getProperty("java.home"),
                        "PYTHONUNBUFFERED",
                        "1",
                        "LC_ALL",
                        "C.UTF-8",
                        "PATH",
                        PostgresBinaries.folder() + ":/usr/sbin:/usr/bin:/sbin:/bin"));
        return builder.start();
    }

    /** The command line that runs a program on this host as root. */
    List<String> inNamespaces(List<String> command) {
        var commandLine = new ArrayList<>(
                List.of("nsenter", "--target=" + processOne().pid(), "--pid", "--net", "--mount", "--ipc", "--uts"));
        commandLine.addAll(command);
        return commandLine;
    }

    private ProcessHandle processOne() {
        return Objects.requireNonNull(machine, "is off")
                .toHandle()
                .children()
                .findFirst()
                .orElseThrow();
    }

    @Override
    public String toString() {
        return "h" + number;
    }
}
