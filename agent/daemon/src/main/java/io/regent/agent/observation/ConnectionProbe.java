package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.Deadline;
import io.regent.postgres.ConnectionResult;
import io.regent.postgres.ServerProcess.Activity;
import io.regent.settings.LeaseTiming;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Opens a new session periodically, on a thread of its own, because the HA cycle's session keeps working when the postmaster hangs. While it waits for a
 * response, it watches the postmaster's scheduler state to distinguish a hang from high load ({@link PostmasterStall}). For a postmaster that is only
 * slow, it counts the consecutive timeouts, at an interval that does not depend on the lease.
 *
 * <p>A hang, or a second consecutive timeout, fails the health checks without waiting for the HA loop.
 */
public final class ConnectionProbe extends RepeatedProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionProbe.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(10);

    /** The interval while sessions begin to fail. Later the usual one applies again, so that the errors do not fill the server log. */
    private static final Duration FAILURE_INTERVAL = Duration.ofSeconds(1);

    /** A connection that fails sooner than this was refused by the kernel, and has not woken the postmaster. */
    private static final Duration MAX_REFUSAL_TIME = Duration.ofSeconds(2);

    /** How many consecutive failures fail the health checks. A single one may come from a load peak. */
    private static final int FAILURES_FOR_HANG = 2;

    /** A quarter of the time that a session from another host may wait for one response. */
    private static final Duration PROMPT_SESSION = Duration.ofMillis(500);

    /** How many consecutive prompt sessions show spare capacity. They span the time in which other members report failed sessions. */
    private static final int PROMPT_SESSIONS = 4;

    /**
     * The server as the probe sees it.
     *
     * @param connection opens a new connection
     * @param activity reads the postmaster's scheduler state
     */
    public record Server(Supplier<ConnectionResult> connection, Supplier<Optional<Activity>> activity) {}

    private final Server server;
    private final Supplier<Duration> ttl;
    private final Consumer<Boolean> whenHanging;
    private final Runnable wakeLoop;
    private volatile Optional<FailedSessions> failedSessions = Optional.empty();
    private volatile boolean primary;
    private boolean hadShortLease;
    private long sessionsFailSince;
    private Duration lastCheckTook = Duration.ZERO;
    private volatile int failures;
    private volatile int promptSessions;
    private volatile boolean postmasterSlept;
    private volatile Optional<Duration> hungFor = Optional.empty();
    private volatile boolean serverRuns;

    private boolean hangReported;
    private volatile Optional<PostmasterStall> stall = Optional.empty();

    /**
     * @param ttl the current ttl of the lease
     * @param whenHanging called with true when the server begins to hang, and with false when it recovers
     * @param wakeLoop called when the postmaster is found to hang, and while sessions begin to fail
     */
    public ConnectionProbe(
            MachineClock clock,
            Server server,
            Supplier<Duration> ttl,
            Consumer<Boolean> whenHanging,
            Runnable wakeLoop) {
        super(clock, "connection probe", () -> STANDBY_INTERVAL);
        this.server = server;
        this.ttl = ttl;
        this.whenHanging = whenHanging;
        this.wakeLoop = wakeLoop;
    }

    /** Sets whether a server is running that should accept connections, and whether it is a primary. */
    void watch(boolean running, boolean isPrimary) {
        // The first HA cycle of an agent observes the server before it has read ttl from the DCS.
        boolean isShort = ttl.get().compareTo(LeaseTiming.MIN_TTL) < 0;
        boolean urgent =
                (isPrimary && !(primary && hadShortLease)) || (running && stall.isEmpty() && isPostmasterStopped());
        hadShortLease = isShort;
        serverRuns = running;
        primary = isPrimary;
        if (!running) {
            failedSessions = Optional.empty();
            promptSessions = 0;
            reset();
        } else if (urgent && isShort) {
            probeNow();
        }
    }

    /** How many consecutive connections have got no response. */
    int failures() {
        return failures;
    }

    /** The series of failed sessions. A single quick failure does not count, because a stop or a moment of high load can cause it. */
    Optional<FailedSessions> failedSessions() {
        return failedSessions.filter(series -> series.lasting().compareTo(FAILURE_INTERVAL) >= 0);
    }

    /** Whether the postmaster was last seen asleep. It sleeps only while its listen queue is empty. */
    boolean postmasterSlept() {
        return postmasterSlept;
    }

    /** Whether the server is not overloaded. */
    boolean hasSpareCapacity() {
        return postmasterSlept && promptSessions == PROMPT_SESSIONS;
    }

    /** For how long the postmaster has not run; empty unless that is long enough to count as a hang. */
    Optional<Duration> hungFor() {
        return hungFor;
    }

    /** Whether the postmaster is stopped by a signal or a debugger. Does not wait for a connection. */
    boolean isPostmasterStopped() {
        return server.activity().get().filter(Activity::isStopped).isPresent();
    }

    @Override
    public void close() {
        super.close();
        serverRuns = false;
    }

    /** The time until the next probe. There is none after a timeout, because the failed probe has already waited. */
    @Override
    Duration interval() {
        if (failures > 0) {
            return Duration.ZERO;
        }
        if (failedSessions
                .filter(series -> series.lasting().compareTo(STANDBY_INTERVAL) < 0)
                .isPresent()) {
            return Collections.max(List.of(FAILURE_INTERVAL.minus(lastCheckTook), Duration.ZERO));
        }
        return primary ? Collections.min(List.of(ttl.get().dividedBy(2), STANDBY_INTERVAL)) : super.interval();
    }

    @Override
    void check() {
        if (!serverRuns) {
            return;
        }
        long began = clock.nanos();
        recordBaseline(began);
        var session = TimeLimitedCall.start(clock, server.connection());
        while (!session.endsWithin(sampleInterval())) {
            sample();
            promptSessions = isPrompt(began) ? promptSessions : 0;
        }
        promptSessions = isPrompt(began) ? Math.min(promptSessions + 1, PROMPT_SESSIONS) : 0;
        ConnectionResult result = session.resultWithin(Duration.ZERO, new ConnectionResult.Unanswered());
        lastCheckTook = Duration.ofNanos(clock.nanos() - began);
        boolean refused = lastCheckTook.compareTo(MAX_REFUSAL_TIME) < 0;
        switch (result) {
            case ConnectionResult.ForkFailed(String reason) -> sessionFailed(true, reason, began);
            case ConnectionResult.Failed(String reason) -> sessionFailed(false, reason, began);
            case ConnectionResult.Unanswered _ when refused -> sessionFailed(false, "the connection is refused", began);
            case ConnectionResult.Answered _, ConnectionResult.Unanswered _ -> failedSessions = Optional.empty();
        }
        if (!(result instanceof ConnectionResult.Unanswered)) {
            reset();
        } else if (countFailure(refused)) {
            watchUntil(Deadline.after(clock.nanos(), RETRY_DELAY));
        }
    }

    private boolean isPrompt(long began) {
        return clock.nanos() - began < PROMPT_SESSION.toNanos();
    }

    private void sessionFailed(boolean forkFailed, String reason, long began) {
        boolean wasReported = failedSessions().isPresent();
        if (failedSessions.isEmpty()) {
            sessionsFailSince = began;
        }
        failedSessions = Optional.of(new FailedSessions(
                        forkFailed,
                        lastCheckTook.compareTo(MAX_REFUSAL_TIME) < 0,
                        reason,
                        Duration.ofNanos(clock.nanos() - sessionsFailSince)))
                .filter(_ -> serverRuns);
        if (failedSessions().isPresent() && !wasReported && failures == 0) {
            LOG.warn("PostgreSQL accepts no new connections: {}. Check the server log", reason);
        }
        if (failedSessions()
                .filter(series -> series.lasting().compareTo(STANDBY_INTERVAL) < 0)
                .isPresent()) {
            wakeLoop.run();
        }
    }

    /**
     * Keeps watching the postmaster until the next probe is due; the unanswered connection is still in its listen queue. Returns early when a hung postmaster
     * runs again, so that the next probe can clear the failure.
     */
    private void watchUntil(Deadline next) {
        boolean hung = false;
        while (serverRuns && !next.passedAt(clock.nanos()) && (!hung || hungFor.isPresent())) {
            hung = hungFor.isPresent();
            clock.park(sampleInterval());
            sample();
        }
    }

    private Duration sampleInterval() {
        return PostmasterStall.sampleInterval(ttl.get());
    }

    /** Records the postmaster's state right before a connection is opened. */
    private synchronized void recordBaseline(long now) {
        Optional<Activity> activity = server.activity().get();
        postmasterSlept = isAsleep(activity);
        stall = stall.flatMap(current -> current.extended(activity, now, ttl.get()))
                .or(() -> PostmasterStall.beginning(activity, now));
    }

    /**
     * Samples the postmaster's state. Once it has run, only a stopped state counts as a new stall: a sleeping postmaster may have accepted the connection
     * and be idle.
     */
    private synchronized void sample() {
        Optional<Activity> activity = serverRuns ? server.activity().get() : Optional.empty();
        long now = clock.nanos();
        postmasterSlept = isAsleep(activity);
        stall = stall.flatMap(current -> current.extended(activity, now, ttl.get()))
                .or(() -> PostmasterStall.beginning(activity, now).filter(PostmasterStall::isStopped));
        boolean hung = hungFor.isPresent();
        hungFor = stall.filter(current -> current.isHang(ttl.get())).map(PostmasterStall::time);
        reportHang();
        if (!hung && hungFor.isPresent()) {
            LOG.warn(
                    "The postmaster hangs: it has not run for {} ms while a new connection is waiting."
                            + " Check whether the process is stopped or blocked on storage, or a firewall drops local connections",
                    hungFor.orElseThrow().toMillis());
            wakeLoop.run();
        }
    }

    private static boolean isAsleep(Optional<Activity> activity) {
        return activity.map(Activity::state).equals(Optional.of(Activity.State.ASLEEP));
    }

    /** Counts a failed connection, and returns whether the server is running and should have responded. */
    private synchronized boolean countFailure(boolean refused) {
        if (refused) {
            stall = stall.filter(PostmasterStall::isStopped);
        }
        if (serverRuns) {
            failures = failures + 1;
            // a server that has just stopped refuses one session before the HA cycle notices
            LOG.atLevel(refused && failures < FAILURES_FOR_HANG ? Level.DEBUG : Level.WARN)
                    .log(
                            "PostgreSQL does not respond to new connections (consecutive failed checks: {})."
                                    + " Check the server log and the load on this host",
                            failures);
            reportHang();
        }
        return serverRuns;
    }

    private synchronized void reset() {
        failures = 0;
        stall = Optional.empty();
        hungFor = Optional.empty();
        reportHang();
    }

    private void reportHang() {
        boolean hangs = failures >= FAILURES_FOR_HANG || hungFor.isPresent();
        if (hangs != hangReported) {
            hangReported = hangs;
            whenHanging.accept(hangs);
        }
    }
}
