package io.regent.agent.fence;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.error.ErrorText;
import io.regent.settings.VipSettings;
import io.regent.settings.values.HostAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fencing layer for an agent that dies or freezes: a small separate process that stops PostgreSQL unless it is notified of a lease
 * renewal in time. It outlives the agent, and the next agent reconnects to it.
 *
 * <p>Calls write to a non-blocking pipe. A background thread restarts a supervisor that has died, and replaces one of another release.
 */
public final class Supervisor implements Supervision {

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final long NANOS_PER_TICK = 10_000_000;
    private static final ServerProcess.Identity ANY_SERVER = new ServerProcess.Identity(0, 0);

    private final MachineClock clock;
    private final Supplier<ServerProcess> server;
    private final Supplier<Duration> grace;
    private final SupervisorProcess process;
    private final Supplier<Optional<VipSettings.AddressSet>> address;
    private final long uptimeOffset;
    private Optional<Deadline> armedUntil = Optional.empty();
    private Optional<ServerProcess.Identity> heldPostmaster = Optional.empty();
    private String lastLine = "";
    private Duration graceSent = Duration.ZERO;
    private boolean mayHaveInheritedDeadline = true;
    private boolean connecting;
    private boolean outdated;
    private boolean shutDownRequested;
    private boolean failureLogged;
    private SupervisorProcess.@Nullable CommandPipe pipe;

    /**
     * Nothing is started before {@link #start}.
     *
     * @param clock must follow {@code CLOCK_BOOTTIME}
     * @param server the processes to stop
     * @param grace the time between SIGQUIT and SIGKILL
     * @param address the currently configured VIPs, which are removed on fencing
     * @param uptimeOffset the offset of the supervisor's clock from {@code clock}, in nanoseconds
     */
    public Supervisor(
            MachineClock clock,
            Supplier<ServerProcess> server,
            Supplier<Duration> grace,
            SupervisorProcess process,
            Supplier<Optional<VipSettings.AddressSet>> address,
            long uptimeOffset) {
        this.clock = clock;
        this.server = server;
        this.grace = grace;
        this.process = process;
        this.address = address;
        this.uptimeOffset = uptimeOffset;
    }

    /**
     * A supervisor for the server of a data directory. Nothing is started before {@link #start}.
     *
     * @param clock must follow {@code CLOCK_BOOTTIME}
     * @param server the processes to stop
     * @param grace the time between SIGQUIT and SIGKILL
     * @param program the file name of the postgres executable
     * @param runtimeDirectory the directory of the pipe; empty for the default
     * @param address the currently configured VIPs, which are removed on fencing
     * @throws IOException if the runtime directory or /proc/uptime is unavailable
     */
    public static Supervisor of(
            MachineClock clock,
            Supplier<ServerProcess> server,
            Supplier<Duration> grace,
            Path dataDirectory,
            String program,
            Optional<Path> runtimeDirectory,
            Supplier<Optional<VipSettings.AddressSet>> address)
            throws IOException {
        RuntimeDirectory directory = RuntimeDirectory.of(runtimeDirectory);
        Path data = dataDirectory.toAbsolutePath().normalize();
        return new Supervisor(
                clock, server, grace, new SupervisorScript(directory, data, program), address, uptimeOffset(clock));
    }

    /** Finds the supervisor that an earlier agent has left, or starts one, in the background. */
    public synchronized void start() {
        connect();
    }

    @Override
    public synchronized void arm(Deadline until) {
        armedUntil = Optional.of(until);
        mayHaveInheritedDeadline = false;
        sendGrace();
        ServerProcess watched = server.get();
        send(armCommand(until, watched.starting().or(watched::postmaster).orElse(ANY_SERVER)));
        holdDeathPipe();
    }

    private void holdDeathPipe() {
        ServerProcess watched = server.get();
        watched.postmaster().ifPresent(postmaster -> holdDeathPipe(watched, postmaster));
    }

    /**
     * Has the supervisor hide the death of this postmaster from its children, until the agent or the supervisor kills them. A child that learns of it stops
     * waiting for a standby: an apply worker then confirms rows to its publisher that a failover may lose.
     */
    private void holdDeathPipe(ServerProcess watched, ServerProcess.Identity postmaster) {
        if (pipe == null || heldPostmaster.equals(Optional.of(postmaster))) {
            return;
        }
        OptionalInt descriptor = watched.deathPipe(postmaster);
        if (descriptor.isPresent()
                && pipe.send("hold %d %d %d"
                                .formatted(postmaster.pid(), postmaster.startTicks(), descriptor.getAsInt()))
                        == SupervisorProcess.SendResult.SENT) {
            heldPostmaster = Optional.of(postmaster);
        }
    }

    @Override
    public synchronized void registerStartingServer() {
        armedUntil.ifPresent(
                until -> send(armCommand(until, server.get().starting().orElse(ANY_SERVER))));
    }

    @Override
    public synchronized void disarm() {
        boolean needed = armedUntil.isPresent() || mayHaveInheritedDeadline;
        armedUntil = Optional.empty();
        heldPostmaster = Optional.empty();
        mayHaveInheritedDeadline = false;
        if (needed) {
            send("disarm");
        }
    }

    @Override
    public synchronized void disarmForStandby() {
        if (!mayHaveInheritedDeadline) {
            disarm();
        }
    }

    /**
     * Sends the supervisor the deadline for removing a virtual IP. If it is lost, the next renewal sends it again.
     */
    @Override
    public synchronized void setVipDeadline(String networkInterface, HostAddress virtualIp, Optional<Deadline> end) {
        String line = "address %d %s %s"
                .formatted(
                        end.map(this::uptime).orElse(0L),
                        networkInterface,
                        virtualIp.address().getHostAddress());
        if (pipe != null && pipe.send(line) == SupervisorProcess.SendResult.NO_READER) {
            pipe.close();
            pipe = null;
            connect();
        }
    }

    @Override
    public synchronized void shutDown() {
        shutDownRequested = true;
        send("exit");
    }

    /**
     * Sends the time between SIGQUIT and SIGKILL if it has changed.
     */
    private void sendGrace() {
        Duration wanted = grace.get();
        if (pipe != null
                && !wanted.equals(graceSent)
                && pipe.send("grace " + wanted.toNanos() / NANOS_PER_TICK) == SupervisorProcess.SendResult.SENT) {
            graceSent = wanted;
        }
    }

    private String armCommand(Deadline until, ServerProcess.Identity postmaster) {
        String vipArguments = address.get()
                .map(shared -> " " + shared.networkInterface() + " "
                        + shared.addresses().stream()
                                .map(each -> each.address().getHostAddress())
                                .collect(Collectors.joining(" ")))
                .orElse("");
        return "arm %d %d %d%s".formatted(uptime(until), postmaster.pid(), postmaster.startTicks(), vipArguments);
    }

    private long uptime(Deadline deadline) {
        return Math.floorDiv(deadline.nanos() + uptimeOffset, NANOS_PER_TICK);
    }

    private void send(String line) {
        lastLine = line;
        if (pipe == null) {
            connect();
            return;
        }
        SupervisorProcess.SendResult sent = pipe.send(line);
        switch (sent) {
            case SENT -> replaceIfOutdated();
            case PIPE_FULL ->
                LOG.warn(
                        "The supervisor process is not reading lease updates (its pipe is full). Check whether it is stopped or hung");
            case NO_READER -> {
                pipe.close();
                pipe = null;
                connect();
            }
        }
    }

    private void connect() {
        connectInBackground(this::findOrStart);
    }

    /** A deadline that an earlier agent has set is known only to the running supervisor, which therefore stays until this agent sets or cancels it. */
    private void replaceIfOutdated() {
        if (outdated && !mayHaveInheritedDeadline) {
            connectInBackground(this::replace);
        }
    }

    private void connectInBackground(Runnable task) {
        if (!connecting && !shutDownRequested) {
            connecting = true;
            clock.thread("supervisor", task).start();
        }
    }

    /** The outdated supervisor gets all commands until its replacement has the current deadline, so one of them can always fence. */
    private void replace() {
        try {
            process.replace(started -> onConnected(started, process.pid(), false));
        } catch (IOException | RuntimeException e) {
            onConnectFailure(e);
        }
    }

    private void findOrStart() {
        try {
            process.takeFencingReport()
                    .ifPresent(report -> LOG.error("PostgreSQL was fenced by the supervisor. {}", report));
            onConnected(process.connect(), process.pid(), process.isOutdated());
        } catch (IOException | RuntimeException e) {
            onConnectFailure(e);
        }
    }

    /**
     * Stores the new pipe, and sends the current state to the supervisor. The caller looks up the pid without the lock:
     * reading /proc can hang, and would then block the HA loop.
     */
    private synchronized void onConnected(SupervisorProcess.CommandPipe found, OptionalLong pid, boolean isOutdated) {
        connecting = false;
        failureLogged = false;
        outdated = isOutdated;
        if (pipe != null) {
            pipe.close();
        }
        pipe = found;
        ServerProcess.Identity self = process.agent();
        LOG.info(
                "The supervisor (pid {}) is running; it stops a primary whose leader lease is not renewed in time",
                pid.stream().mapToObj(Long::toString).findFirst().orElse("unknown"));
        found.send("agent %d %d".formatted(self.pid(), self.startTicks()));
        heldPostmaster = Optional.empty();
        graceSent = Duration.ZERO;
        sendGrace();
        if (!lastLine.isEmpty()) {
            send(lastLine);
        }
        if (armedUntil.isPresent()) {
            holdDeathPipe();
        }
    }

    private synchronized void onConnectFailure(Exception cause) {
        connecting = false;
        if (!failureLogged) {
            LOG.warn(unavailable(cause));
        }
        failureLogged = true;
    }

    /** The warning to log when the supervisor cannot be started. */
    public static String unavailable(Exception cause) {
        return "Cannot start the supervisor, which prevents split brain if this agent dies or hangs (regent.supervisor,"
                + " needs bash and setsid): " + ErrorText.of(cause);
    }

    /** The offset of /proc/uptime, the supervisor's clock, from the agent's clock. Non-zero in a container with a virtualized uptime. */
    private static long uptimeOffset(MachineClock clock) throws IOException {
        String uptime = Files.readString(Path.of("/proc/uptime"), StandardCharsets.US_ASCII);
        long ticks = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
        long ahead = ticks * NANOS_PER_TICK - clock.nanos();
        return Math.abs(ahead) < 2 * NANOS_PER_TICK ? 0 : ahead;
    }
}
