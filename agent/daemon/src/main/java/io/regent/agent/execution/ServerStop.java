package io.regent.agent.execution;

import io.regent.agent.citus.Citus;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.execution.BackgroundSlot.Progress;
import io.regent.agent.pooler.Poolers;
import io.regent.dcs.Deadline;
import io.regent.dcs.SynchronousMode;
import io.regent.postgres.LogArchive;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.ServerProcess;
import io.regent.postgres.ServerProcess.Signal;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.StopListener;
import io.regent.postgres.StopMode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ways to stop the server (T9). A stop that was cancelled goes no further: its successor has taken over. */
final class ServerStop {

    private static final Logger LOG = LoggerFactory.getLogger(ServerStop.class);
    /** How long an immediate stop may take before the processes are killed. */
    private static final Duration IMMEDIATE_STOP = Duration.ofSeconds(3);
    /** Where {@code primary_stop_timeout} does not apply, a graceful stop has no limit of its own: the fence and the operator have. */
    private static final Duration UNLIMITED = Duration.ofDays(1);

    private static final Duration BETWEEN_ARCHIVINGS = Duration.ofSeconds(5);
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(1);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

    private final Postgres postgres;
    private final LiveSettings settings;
    private final Leadership leadership;
    private final MachineClock clock;
    private final Citus citus;
    private final Poolers poolers;

    ServerStop(AgentComponents agentComponents, Leadership leadership, Citus citus) {
        this.postgres = agentComponents.postgres();
        this.settings = agentComponents.settings();
        this.leadership = leadership;
        this.clock = agentComponents.clocks().monotonic();
        this.citus = citus;
        this.poolers = agentComponents.poolers();
    }

    /**
     * A primary writes a checkpoint first, so that the stop itself is short.
     *
     * @param diskFull then the checkpoint is left out: it would crash the server, which restarts and writes WAL that no standby receives
     * @param progress told as soon as the shutdown checkpoint is on disk
     */
    Outcome gracefully(boolean primary, boolean diskFull, Progress progress) {
        Outcome checkpoint = primary && !diskFull ? whileWritesGoOn() : new Outcome.Done();
        if (checkpoint instanceof Outcome.Cancelled) {
            return checkpoint;
        }
        if (checkpoint instanceof Outcome.Failed(String reason)) {
            LOG.warn("The checkpoint before the stop failed, the stop does it: {}", reason);
        }
        Outcome told = primary ? citus.beforeDemotion() : new Outcome.Done();
        if (told instanceof Outcome.Cancelled) {
            return told;
        }
        Outcome held = primary ? poolers.beforeStop() : new Outcome.Done();
        return held instanceof Outcome.Cancelled ? held : stopFast(progress);
    }

    /** What makes the stop of a primary shorter, and keeps no write waiting. */
    private Outcome whileWritesGoOn() {
        postgres.endSessions();
        return postgres.checkpoint();
    }

    /**
     * The server is to follow another cluster. Where the log is archived, what the other side needs is complete only when the segment
     * with the shutdown checkpoint is there as well; until then the lease stays, for as long as {@link ArchiveWait} allows.
     *
     * @param progress told of the shutdown checkpoint only where nothing is archived
     * @param reload brings a corrected {@code archive_command} to the configuration files
     */
    Outcome withTheEndArchived(Progress progress, ServerReload reload) {
        LogArchive archive = postgres.archive();
        if (!archive.isOn()) {
            return postgres.stop(StopMode.FAST, UNLIMITED, resting(progress::shutDownAt));
        }
        var wait = new ArchiveWait(archive, settings, clock);
        Outcome stopped = cutShort(whileArchiving(wait::beforeStandbyCluster), this::resting);
        if (!(stopped instanceof Outcome.Done) || postgres.shutdownCheckpoint().isEmpty()) {
            return stopped;
        }
        while (!wait.isCalledOff()) {
            Optional<String> objection = wait.beforeStandbyCluster();
            if (objection.isPresent()) {
                LOG.error(
                        "Starting as a standby although the archive lacks the last WAL: {}. Promote the other site only after it has"
                                + " streamed that WAL, or fix archive_command and run regentctl promote-cluster here",
                        objection.get());
                break;
            }
            Outcome taken = postgres.archive().takeShutdownCheckpoint(wait::beforeStandbyCluster);
            if (!(taken instanceof Outcome.Failed(String reason))) {
                return taken;
            }
            LOG.error("Cannot archive the last WAL: {}", reason);
            clock.park(BETWEEN_ARCHIVINGS);
            if (Thread.interrupted() || reload.run() instanceof Outcome.Cancelled) {
                return new Outcome.Cancelled();
            }
        }
        return stopped;
    }

    /** The fast stop of a primary that keeps the lease and starts again read-only. */
    Outcome beforeWriteHold() {
        return cutShort(
                whileArchiving(new ArchiveWait(postgres.archive(), settings, clock)::beforeWriteHold), this::resting);
    }

    /** The fast stop of a server that starts again in place. */
    Outcome beforeRestart() {
        return cutShort(new ArchiveWait(postgres.archive(), settings, clock)::beforeRestart, told -> told::accept);
    }

    /**
     * A fast stop. After its shutdown checkpoint a primary waits for its archiver and its WAL senders, however long they hang. An immediate
     * shutdown at that point loses nothing: the control file says "shut down", and the segments stay marked for archiving.
     *
     * @param objection asked from the checkpoint on; names why the wait ends
     */
    private Outcome cutShort(
            Supplier<Optional<String>> objection, Function<Consumer<ShutdownCheckpoint>, StopListener> listener) {
        var shutDown = new AtomicBoolean();
        Deadline end = Deadline.after(clock.nanos(), UNLIMITED);
        Deadline nextReport =
                Deadline.after(clock.nanos(), settings.cluster().server().pgCtlTimeout());
        while (true) {
            Outcome stopped = postgres.stop(StopMode.FAST, BETWEEN_CHECKS, listener.apply(_ -> shutDown.set(true)));
            if (!(stopped instanceof Outcome.StillUnderWay) || end.passedAt(clock.nanos())) {
                return stopped;
            }
            Optional<String> reason = shutDown.get() ? objection.get() : Optional.empty();
            if (reason.isPresent()) {
                LOG.warn(
                        "PostgreSQL has written its shutdown checkpoint, and is stopped without waiting for {}: {}",
                        SlowStopReport.blockers(postgres.process()),
                        reason.get());
                return atOnce();
            }
            if (nextReport.passedAt(clock.nanos())) {
                LOG.warn("PostgreSQL is still stopping, it waits for: {}", SlowStopReport.blockers(postgres.process()));
                nextReport = Deadline.after(
                        clock.nanos(), settings.cluster().server().pgCtlTimeout());
            }
        }
    }

    /** Before a demotion the WAL senders are never cut short: a successor needs what they send. */
    private Supplier<Optional<String>> whileArchiving(Supplier<Optional<String>> objection) {
        return () -> postgres.archive().backlog() > 0 ? objection.get() : Optional.empty();
    }

    /** Where every commit that counts is on another member as well, a stop need not wait for ever. */
    private Outcome stopFast(Progress progress) {
        Optional<Duration> limit = stopTimeout();
        Duration patience = settings.cluster().server().pgCtlTimeout();
        SlowStopReport watch = SlowStopReport.over(clock, postgres.process());
        Outcome stopped;
        try {
            stopped = postgres.stop(StopMode.FAST, limit.orElse(patience), resting(progress::shutDownAt));
        } finally {
            watch.close();
        }
        if (!(stopped instanceof Outcome.StillUnderWay)) {
            return stopped;
        }
        if (limit.isEmpty()) {
            // Once a successor has the lease, no client waits for this server, and its archiver may take its time.
            return cutShort(
                    whileArchiving(
                            () -> Optional.of("pg_ctl_timeout of %d s is over, and no member has taken the leader lease"
                                            .formatted(patience.toSeconds()))
                                    .filter(_ -> leadership.isHeld())),
                    told -> resting(told.andThen(progress::shutDownAt)));
        }
        LOG.warn(
                "primary_stop_timeout of {} s is over, PostgreSQL is stopped at once; it waited for: {}",
                limit.orElseThrow().toSeconds(),
                SlowStopReport.blockers(postgres.process()));
        return atOnce();
    }

    private Optional<Duration> stopTimeout() {
        return settings.cluster()
                .primaryStopTimeout()
                .filter(limit -> settings.cluster().synchronous().mode() != SynchronousMode.OFF);
    }

    /** Without a checkpoint; what does not obey is killed. */
    Outcome atOnce() {
        Outcome stopped = postgres.stop(StopMode.IMMEDIATE, IMMEDIATE_STOP, end -> {});
        return switch (stopped) {
            case Outcome.Done _, Outcome.Cancelled _ -> stopped;
            case Outcome.Failed _, Outcome.Impossible _, Outcome.NotReady _, Outcome.StillUnderWay _ -> kill();
        };
    }

    /** Fast while there is time for it, and at once well before the fence timer would do the same. */
    Outcome withinTheLease() {
        Duration left = leadership
                .until()
                .map(end -> end.leftAt(clock.nanos()))
                .orElse(Duration.ZERO)
                .minus(settings.forDecision().fenceMargin().multipliedBy(2));
        Outcome stopped = left.isPositive()
                ? postgres.stop(StopMode.FAST, left, resting(end -> {}))
                : new Outcome.StillUnderWay();
        return switch (stopped) {
            case Outcome.Done _, Outcome.Cancelled _ -> stopped;
            case Outcome.Failed _, Outcome.Impossible _, Outcome.NotReady _, Outcome.StillUnderWay _ -> atOnce();
        };
    }

    /** A long checkpoint need not be interrupted by the watchdog once nobody is left who could commit. */
    private StopListener resting(Consumer<ShutdownCheckpoint> whenShutDown) {
        return new StopListener() {
            @Override
            public void shutDownAt(ShutdownCheckpoint checkpoint) {
                leadership.nothingCanCommit();
                whenShutDown.accept(checkpoint);
            }

            @Override
            public void sessionsGone() {
                leadership.nothingCanCommit();
            }
        };
    }

    /** For a server that does not obey, or whose postmaster hangs and would not. */
    Outcome kill() {
        ServerProcess process = postgres.process();
        Deadline limit = Deadline.after(clock.nanos(), IMMEDIATE_STOP);
        while (process.isAlive() || process.backendsAlive()) {
            if (Thread.interrupted()) {
                return new Outcome.Cancelled();
            }
            if (limit.passedAt(clock.nanos())) {
                return new Outcome.Failed("processes of the server are still alive after SIGKILL");
            }
            process.signal(Signal.KILL);
            clock.park(BETWEEN_LOOKS);
        }
        return new Outcome.Done();
    }
}
