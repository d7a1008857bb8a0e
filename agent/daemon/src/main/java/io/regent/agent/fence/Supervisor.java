package io.regent.agent.fence;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.postgres.ServerProcess;
import io.regent.settings.VipSettings;
import io.regent.settings.values.HostAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The line of fencing that holds when this process dies or stands still: a small process that knows until when the lease is ours,
 * and ends the server when it is not told of a renewal. It outlives the agent, and the next agent finds it.
 *
 * <p>Calls do not block: they write into a pipe that never makes its writer wait. A supervisor that is gone is started again by a
 * thread of its own.
 */
public final class Supervisor implements Supervision {

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final long NANOS_PER_TICK = 10_000_000;
    private static final ServerProcess.Identity WHATEVER_RUNS = new ServerProcess.Identity(0, 0);

    private final MachineClock clock;
    private final Supplier<ServerProcess> server;
    private final Supplier<Duration> grace;
    private final SupervisorProcess process;
    private final Supplier<Optional<VipSettings.AddressSet>> address;
    private final long uptimeAhead;
    private Optional<Deadline> armed = Optional.empty();
    private String lastLine = "";
    private Duration graceTold = Duration.ZERO;
    private boolean inherited = true;
    private boolean connecting;
    private boolean dismissed;
    private boolean told;
    private SupervisorProcess.@Nullable Line pipe;

    /**
     * A supervisor that is told of a server. Nothing is started before {@link #start}.
     *
     * @param clock counts as {@code CLOCK_BOOTTIME} does
     * @param server whose processes it is about
     * @param grace how long they have to obey SIGQUIT before SIGKILL
     * @param address that clients know, with the settings of the moment; goes with the server
     * @param uptimeAhead what the supervisor's clock is ahead of ours, in nanoseconds
     */
    public Supervisor(
            MachineClock clock,
            Supplier<ServerProcess> server,
            Supplier<Duration> grace,
            SupervisorProcess process,
            Supplier<Optional<VipSettings.AddressSet>> address,
            long uptimeAhead) {
        this.clock = clock;
        this.server = server;
        this.grace = grace;
        this.process = process;
        this.address = address;
        this.uptimeAhead = uptimeAhead;
    }

    /**
     * A supervisor for the server of a data directory. Nothing is started before {@link #start}.
     *
     * @param clock counts as {@code CLOCK_BOOTTIME} does
     * @param server whose processes it is about
     * @param grace how long they have to obey SIGQUIT before SIGKILL
     * @param program the name of the server program's file
     * @param runtimeDirectory where agent and supervisor meet; empty for the usual place
     * @param address that clients know, with the settings of the moment; goes with the server
     * @throws IOException when this machine does not allow one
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
                clock, server, grace, new SupervisorScript(directory, data, program), address, uptimeAhead(clock));
    }

    /** Finds the supervisor that an earlier agent has left, or starts one, in the background. */
    public synchronized void start() {
        connect();
    }

    @Override
    public synchronized void arm(Deadline until) {
        armed = Optional.of(until);
        inherited = false;
        tellGrace();
        ServerProcess watched = server.get();
        say(line(until, watched.starting().or(watched::postmaster).orElse(WHATEVER_RUNS)));
    }

    @Override
    public synchronized void serverStarts() {
        armed.ifPresent(until -> say(line(until, server.get().starting().orElse(WHATEVER_RUNS))));
    }

    @Override
    public synchronized void disarm() {
        boolean needed = armed.isPresent() || inherited;
        armed = Optional.empty();
        inherited = false;
        if (needed) {
            say("disarm");
        }
    }

    @Override
    public synchronized void standbySeen() {
        if (!inherited) {
            disarm();
        }
    }

    /** The supervisor of an earlier version passes the line over. One that is lost is made up for by the next renewal. */
    @Override
    public synchronized void addressEnds(String networkInterface, HostAddress virtualIp, Optional<Deadline> end) {
        String line = "address %d %s %s"
                .formatted(
                        end.map(this::uptime).orElse(0L),
                        networkInterface,
                        virtualIp.address().getHostAddress());
        if (pipe != null && pipe.send(line) == SupervisorProcess.Sent.NO_READER) {
            pipe.close();
            pipe = null;
            connect();
        }
    }

    @Override
    public synchronized void dismiss() {
        dismissed = true;
        say("exit");
    }

    /** On a line of its own, which the supervisor of an earlier version passes over. */
    private void tellGrace() {
        Duration wanted = grace.get();
        if (pipe != null
                && !wanted.equals(graceTold)
                && pipe.send("grace " + wanted.toNanos() / NANOS_PER_TICK) == SupervisorProcess.Sent.YES) {
            graceTold = wanted;
        }
    }

    private String line(Deadline until, ServerProcess.Identity postmaster) {
        String goesToo = address.get()
                .map(shared -> " " + shared.networkInterface() + " "
                        + shared.addresses().stream()
                                .map(each -> each.address().getHostAddress())
                                .collect(Collectors.joining(" ")))
                .orElse("");
        return "arm %d %d %d%s".formatted(uptime(until), postmaster.pid(), postmaster.startTicks(), goesToo);
    }

    private long uptime(Deadline point) {
        return Math.floorDiv(point.nanos() + uptimeAhead, NANOS_PER_TICK);
    }

    private void say(String line) {
        lastLine = line;
        if (pipe == null) {
            connect();
            return;
        }
        SupervisorProcess.Sent sent = pipe.send(line);
        switch (sent) {
            case YES -> {}
            case NO_ROOM -> LOG.warn("The supervisor does not read what it is told");
            case NO_READER -> {
                pipe.close();
                pipe = null;
                connect();
            }
        }
    }

    private void connect() {
        if (!connecting && !dismissed) {
            connecting = true;
            clock.thread("supervisor", this::findOrStart).start();
        }
    }

    private void findOrStart() {
        try {
            process.lastWord().ifPresent(word -> LOG.error("The supervisor has acted. {}", word));
            connected(process.connect(), process.pid());
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
    }

    /** The process table is read before, without the lock: the loop would wait for whoever hangs in there. */
    private synchronized void connected(SupervisorProcess.Line found, OptionalLong pid) {
        connecting = false;
        told = false;
        pipe = found;
        ServerProcess.Identity self = process.agent();
        LOG.info(
                "The supervisor, process {}, ends PostgreSQL when this agent does not renew the lease in time",
                pid.stream().mapToObj(Long::toString).findFirst().orElse("unknown"));
        found.send("agent %d %d".formatted(self.pid(), self.startTicks()));
        graceTold = Duration.ZERO;
        tellGrace();
        if (!lastLine.isEmpty()) {
            say(lastLine);
        }
    }

    private synchronized void failed(Exception cause) {
        connecting = false;
        if (!told) {
            LOG.warn(unavailable(cause));
        }
        told = true;
    }

    /** What an operator has to know when there is no supervisor. */
    public static String unavailable(Exception cause) {
        return "There is no supervisor, PostgreSQL would go on as a primary if this agent died or stood still (regent.supervisor,"
                + " needs bash and setsid): " + cause.getMessage();
    }

    /** What the supervisor's clock is ahead of ours; not zero where a container has an uptime of its own. */
    private static long uptimeAhead(MachineClock clock) throws IOException {
        String uptime = Files.readString(Path.of("/proc/uptime"), StandardCharsets.US_ASCII);
        long ticks = Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
        long ahead = ticks * NANOS_PER_TICK - clock.nanos();
        return Math.abs(ahead) < 2 * NANOS_PER_TICK ? 0 : ahead;
    }
}
