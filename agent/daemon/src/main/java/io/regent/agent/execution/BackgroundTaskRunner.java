package io.regent.agent.execution;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataRefusal;
import io.regent.agent.view.Task;
import io.regent.dcs.Deadline;
import io.regent.postgres.Outcome;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.error.ErrorText;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one long task on PostgreSQL at a time, like Patroni's async executor. A new task interrupts and replaces the
 * current one.
 *
 * <p>A <em>maintenance job</em> is short work, such as updating replication slots. Such jobs run in sequence while no
 * task runs. Starting a task interrupts the running maintenance job and discards the queued ones; each HA cycle queues
 * again what is still needed.
 *
 * <p>The HA loop and the task's thread both synchronize on this object. No callback runs while the lock is held.
 */
public final class BackgroundTaskRunner implements AutoCloseable {

    /** The body of a task. Returns early when its thread is interrupted. */
    @FunctionalInterface
    public interface Work {
        Outcome run(Progress progress);
    }

    /** How a running task reports its progress. */
    public interface Progress {

        /**
         * Requests permission for an irreversible step, such as a promotion.
         *
         * @return false if the task was cancelled or replaced. After true, {@link #cancel} no longer interrupts the task
         */
        boolean tryPassPointOfNoReturn();

        /** The shutdown checkpoint is on disk; wakes the loop. */
        void shutDownAt(ShutdownCheckpoint checkpoint);

        /** The gate has refused the task. The HA cycle gets this instead of the outcome. */
        void refused(DataRefusal refusal);
    }

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTaskRunner.class);
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

    /** The reason for skipping a task after a restore or upgrade. This is no failure: the next HA cycle decides again, on the new data. */
    private static final String DATA_REPLACED = "a restore or an upgrade has replaced the data directory";

    private final MachineClock clock;
    private final Runnable wakeLoop;
    private final Runnable onTaskEnd;
    private final Duration cancelTimeout;
    private final Map<String, Runnable> maintenanceJobs = new LinkedHashMap<>();
    private final Set<Worker> interrupted = new HashSet<>();
    private @Nullable Job job;
    private BackgroundWork unreportedOutcome = new BackgroundWork.Idle();
    private @Nullable Worker maintenanceWorker;
    private String lastPostponeReason = "";

    /** The latest reservation of the data directory. The first HA cycle that begins after its release clears it. */
    private Optional<CompletableFuture<Boolean>> reservation = Optional.empty();

    /**
     * @param wakeLoop called when a running task reports progress
     * @param onTaskEnd called when a task has ended, except for a failure that can wait for the next HA cycle
     */
    public BackgroundTaskRunner(MachineClock clock, Runnable wakeLoop, Runnable onTaskEnd) {
        this(clock, wakeLoop, onTaskEnd, CANCEL_TIMEOUT);
    }

    /** @param cancelTimeout how long a new task waits for interrupted tasks to stop before it starts anyway */
    BackgroundTaskRunner(MachineClock clock, Runnable wakeLoop, Runnable onTaskEnd, Duration cancelTimeout) {
        this.clock = clock;
        this.wakeLoop = wakeLoop;
        this.onTaskEnd = onTaskEnd;
        this.cancelTimeout = cancelTimeout;
    }

    /** Starts a task. A running task is interrupted, and its outcome is not reported to the HA cycle. */
    public void start(Task task, Work work) {
        start(task, work, outcome -> {});
    }

    /**
     * Starts a task. A running task is interrupted, and its outcome is not reported to the HA cycle.
     *
     * @param whenEnded called once with the outcome, on the task's thread, even if the task was replaced before it began
     */
    public synchronized void start(Task task, Work work, Consumer<Outcome> whenEnded) {
        interruptAll();
        unreportedOutcome = new BackgroundWork.Idle();
        job = new Job(task, work, List.copyOf(interrupted), whenEnded);
        job.worker.thread.start();
    }

    /**
     * Reserves the data directory for a restore or a major upgrade. Tasks that start meanwhile wait.
     *
     * @return empty while a task runs or another reservation is held. The caller completes the future with whether the data may have
     *     changed; if so, tasks that were decided on an earlier observation are skipped
     */
    public synchronized Optional<CompletableFuture<Boolean>> reserve() {
        if (job != null || reservation.filter(last -> !last.isDone()).isPresent()) {
            return Optional.empty();
        }
        boolean changedBefore = reservation.map(CompletableFuture::resultNow).orElse(false);
        var end = new CompletableFuture<Boolean>();
        reservation = Optional.of(end.thenApply(changed -> changed || changedBefore));
        return Optional.of(end);
    }

    /** Interrupts the running task, which then counts as failed. After the task's irreversible step this only wakes the HA loop. */
    public void cancel() {
        if (!interruptUnlessCommitted()) {
            wakeLoop.run();
        }
    }

    private synchronized boolean interruptUnlessCommitted() {
        if (job == null || job.committed) {
            return false;
        }
        job.cancelled = true;
        job.worker.thread.interrupt();
        return true;
    }

    /** The state of the current task. The outcome of a finished task is returned only once. */
    public synchronized BackgroundWork takeState() {
        reservation = reservation.filter(last -> !last.isDone());
        if (job != null) {
            Duration past = Duration.ofNanos(clock.nanos() - job.startedAt);
            return new BackgroundWork.Running(job.task, past, job.committed, job.shutDownAt);
        }
        BackgroundWork result = unreportedOutcome;
        unreportedOutcome = new BackgroundWork.Idle();
        return result;
    }

    /** The task that runs. */
    public synchronized Optional<Task> running() {
        return Optional.ofNullable(job).map(present -> present.task);
    }

    /**
     * Queues a maintenance job unless a task is running or the data directory is reserved. Replaces a queued
     * maintenance job of the same name.
     */
    public synchronized void queueMaintenance(String name, Runnable maintenanceJob) {
        if (job != null || reservation.filter(last -> !last.isDone()).isPresent()) {
            return;
        }
        maintenanceJobs.put(name, maintenanceJob);
        if (maintenanceWorker == null) {
            maintenanceWorker = new Worker("maintenance", this::runMaintenanceJobs);
            maintenanceWorker.thread.start();
        }
    }

    /** Interrupts the running task and maintenance job. */
    @Override
    public synchronized void close() {
        interruptAll();
    }

    private void interruptAll() {
        interrupted.removeIf(worker -> worker.end.isDone());
        if (job != null) {
            interrupted.add(job.worker);
        }
        if (maintenanceWorker != null) {
            interrupted.add(maintenanceWorker);
        }
        maintenanceWorker = null;
        maintenanceJobs.clear();
        interrupted.forEach(worker -> worker.thread.interrupt());
    }

    private void runMaintenanceJobs() {
        Optional<Runnable> next = nextMaintenanceJob();
        while (next.isPresent()) {
            try {
                next.orElseThrow().run();
            } catch (RuntimeException e) {
                LOG.error("Internal error in a background task", e);
            }
            next = nextMaintenanceJob();
        }
    }

    private synchronized Optional<Runnable> nextMaintenanceJob() {
        if (maintenanceWorker == null || !Thread.currentThread().equals(maintenanceWorker.thread)) {
            return Optional.empty();
        }
        if (maintenanceJobs.isEmpty()) {
            maintenanceWorker = null;
            return Optional.empty();
        }
        String name = maintenanceJobs.keySet().iterator().next();
        return Optional.ofNullable(maintenanceJobs.remove(name));
    }

    private synchronized void end(Job finished, Outcome outcome) {
        if (job != finished) {
            return;
        }
        job = null;
        if (finished.refusal.isPresent()) {
            unreportedOutcome = new BackgroundWork.Refused(finished.task, finished.refusal.get());
            return;
        }
        unreportedOutcome = switch (outcome) {
            case Outcome.Done _ -> {
                lastPostponeReason = "";
                yield new BackgroundWork.Succeeded(finished.task);
            }
            case Outcome.Failed(String reason) -> failed(finished.task, reason);
            case Outcome.Impossible(String reason) -> impossible(finished.task, reason);
            case Outcome.NotReady(String reason) -> notReady(finished.task, reason);
            case Outcome.StillRunning _ -> new BackgroundWork.Succeeded(finished.task);
            case Outcome.Cancelled _ -> failed(finished.task, "cancelled");
        };
    }

    /** A postponed task is retried in every HA cycle, so the reason is logged only when it changes. */
    private BackgroundWork notReady(Task task, String reason) {
        if (!reason.equals(lastPostponeReason)) {
            LOG.atLevel(reason.equals(DATA_REPLACED) ? Level.INFO : Level.WARN)
                    .log("{} is postponed: {}", task.displayName(), reason);
        }
        lastPostponeReason = reason;
        return new BackgroundWork.NotReady(task, reason);
    }

    private static BackgroundWork impossible(Task task, String reason) {
        LOG.error("{} failed: {}", task.displayName(), reason);
        return new BackgroundWork.Impossible(task, reason);
    }

    private static BackgroundWork failed(Task task, String reason) {
        LOG.error("{} failed: {}", task.displayName(), reason);
        return new BackgroundWork.Failed(task, reason);
    }

    /** A thread whose end can be waited for. */
    private static final class Worker {

        private final Thread thread;
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        Worker(String name, Runnable body) {
            this.thread = Thread.ofVirtual().name(name).unstarted(() -> {
                try {
                    body.run();
                } finally {
                    end.complete(true);
                }
            });
        }
    }

    /** One task and its thread. Its fields are guarded by the lock of the {@link BackgroundTaskRunner}. */
    private final class Job implements Progress {

        private final Task task;
        private final long startedAt = clock.nanos();
        private final Optional<CompletableFuture<Boolean>> dataChanged = reservation;
        private final Worker worker;
        private boolean committed;
        private boolean cancelled;
        private Optional<DataRefusal> refusal = Optional.empty();
        private Optional<ShutdownCheckpoint> shutDownAt = Optional.empty();

        Job(Task task, Work work, List<Worker> previousWorkers, Consumer<Outcome> whenEnded) {
            this.task = task;
            this.worker = new Worker(task.displayName(), () -> {
                Outcome outcome = outcome(work, previousWorkers);
                end(this, outcome);
                whenEnded.accept(outcome);
                boolean tryAgain = switch (outcome) {
                    case Outcome.Failed _, Outcome.Impossible _, Outcome.NotReady _ -> true;
                    case Outcome.Done _, Outcome.StillRunning _, Outcome.Cancelled _ -> false;
                };
                if (!tryAgain || task.isUrgent()) {
                    onTaskEnd.run();
                }
            });
        }

        private Outcome outcome(Work work, List<Worker> previousWorkers) {
            try {
                awaitEnd(previousWorkers);
                if (dataChanged.isPresent() && dataChanged.get().get()) {
                    return new Outcome.NotReady(DATA_REPLACED);
                }
                return work.run(this);
            } catch (InterruptedException e) {
                return new Outcome.Cancelled();
            } catch (ExecutionException | RuntimeException | Error e) {
                LOG.error("{} failed with an internal error", task.displayName(), e);
                return new Outcome.Failed(ErrorText.of(e));
            }
        }

        private void awaitEnd(List<Worker> previousWorkers) throws InterruptedException, ExecutionException {
            Deadline limit = Deadline.after(clock.nanos(), cancelTimeout);
            for (Worker worker : previousWorkers) {
                if (!clock.withTimeout(worker.end.copy(), limit.leftAt(clock.nanos()), false)
                        .get()) {
                    LOG.warn(
                            "{} begins although the previous background task has not stopped. Check this host for hung processes or storage",
                            task.displayName());
                }
            }
        }

        @Override
        public boolean tryPassPointOfNoReturn() {
            synchronized (BackgroundTaskRunner.this) {
                committed = job == this && !cancelled;
                return committed;
            }
        }

        @Override
        public void refused(DataRefusal reason) {
            synchronized (BackgroundTaskRunner.this) {
                refusal = Optional.of(reason);
            }
        }

        @Override
        public void shutDownAt(ShutdownCheckpoint checkpoint) {
            synchronized (BackgroundTaskRunner.this) {
                shutDownAt = Optional.of(checkpoint);
            }
            wakeLoop.run();
        }
    }
}
