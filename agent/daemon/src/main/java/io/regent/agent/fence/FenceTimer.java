package io.regent.agent.fence;

import io.regent.agent.clock.Alarm;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.cycle.Fence;
import io.regent.dcs.Deadline;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.ServerProcess.Signal;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second line of fencing. Shares no lock with anybody and touches no disk: it reads one atomic
 * reference, the clock, and the kernel's process table.
 *
 * <p>Fencing is over only when no process of the server lives: the timer goes on sending signals until then.
 */
public final class FenceTimer implements Fence, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FenceTimer.class);
    private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);
    /** How long a server that comes after its lease may be there before it is seen. Its recovery takes longer. */
    private static final Duration UNTIL_IT_COMES = Duration.ofMillis(100);

    private final MachineClock clock;
    private final Alarm alarm;
    private final Supplier<ServerProcess> server;
    private final Supplier<Duration> grace;
    private final Runnable whenFired;
    private final AtomicReference<@Nullable Deadline> point = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param server the processes to end
     * @param grace how long they have to obey SIGQUIT before SIGKILL
     * @param whenFired called once the server is ended, on the fence's thread; must not block
     */
    public FenceTimer(
            MachineClock clock, Supplier<ServerProcess> server, Supplier<Duration> grace, Runnable whenFired) {
        this.clock = clock;
        this.alarm = clock.alarm();
        this.server = server;
        this.grace = grace;
        this.whenFired = whenFired;
        this.thread = clock.thread("fence", this::watch);
    }

    /** Begins to watch. */
    public void start() {
        thread.start();
    }

    @Override
    public void arm(Deadline until) {
        Deadline before = point.getAndSet(until);
        if (before == null || until.compareTo(before) < 0) {
            alarm.ring();
        }
    }

    @Override
    public void disarm() {
        point.set(null);
    }

    /** Ends the watch. The server is left as it is. */
    @Override
    public void close() {
        closed = true;
        alarm.ring();
    }

    /** Nothing that fails may end the watch: the point stays, and the next round tries again. */
    private void watch() {
        while (!closed) {
            try {
                look();
            } catch (RuntimeException | Error e) {
                LOG.error("The fence timer failed and tries again", e);
                clock.park(BETWEEN_LOOKS);
            }
        }
    }

    private void look() {
        Deadline until = point.get();
        if (until == null) {
            alarm.sleepUntil(NEVER);
        } else if (!until.passedAt(clock.nanos())) {
            alarm.sleepUntil(until);
        } else if (until.equals(point.get())) {
            if (isAnythingAlive()) {
                fire();
                point.compareAndSet(until, null);
                whenFired.run();
            } else {
                alarm.sleepUntil(Deadline.after(clock.nanos(), UNTIL_IT_COMES));
            }
        }
    }

    /** Where nothing runs the fence stays on guard: a start that was allowed while the lease lasted may hang in a disk, and go on later. */
    private boolean isAnythingAlive() {
        ServerProcess process = server.get();
        return process.pid().isPresent() || process.backendsAlive();
    }

    private void fire() {
        ServerProcess process = server.get();
        OptionalLong postmaster = process.pid();
        Deadline obeyed = Deadline.after(clock.nanos(), grace.get());
        process.signal(Signal.QUIT);
        while (!closed && isAlive(process, postmaster)) {
            clock.park(BETWEEN_LOOKS);
            if (obeyed.passedAt(clock.nanos()) && isAlive(process, postmaster)) {
                process.signal(Signal.KILL);
            }
        }
        LOG.error("The lease was not renewed in time: PostgreSQL was ended by the fence timer");
    }

    /**
     * Whether anything of the server lives that had to be ended. A new postmaster is another server, which the agent has
     * started read-only meanwhile; PostgreSQL starts none while processes of the old one live.
     */
    private static boolean isAlive(ServerProcess process, OptionalLong postmaster) {
        OptionalLong now = process.pid();
        boolean another = now.isPresent() && postmaster.isPresent() && !now.equals(postmaster);
        return !another && (now.isPresent() || process.backendsAlive());
    }
}
