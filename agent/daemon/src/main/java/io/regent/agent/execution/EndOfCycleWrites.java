package io.regent.agent.execution;

import io.regent.agent.configuration.DynamicConfigFile;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.slots.FailoverSlots;
import io.regent.agent.decision.slots.IncompleteSlots;
import io.regent.agent.decision.sync.Subscriptions;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.Member;
import io.regent.dcs.MemberData;
import io.regent.dcs.Precondition;
import io.regent.dcs.SlotRegistry;
import io.regent.dcs.Status;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotChange;
import io.regent.postgres.SlotPattern;
import io.regent.postgres.SlotPlan;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes that end an HA cycle: to the DCS, the replication slots and the data directory. Those that touch the disk
 * or PostgreSQL run as background maintenance jobs, and are queued again in each cycle until they are done.
 */
final class EndOfCycleWrites {

    private static final Logger LOG = LoggerFactory.getLogger(EndOfCycleWrites.class);

    private final AgentComponents agentComponents;
    private final Dcs dcs;
    private final Postgres postgres;
    private final BackgroundTaskRunner taskRunner;
    private final Leadership leadership;
    private final DynamicConfigFile dynamicFile;
    private final UsableSlots usableSlots;
    private final SlotProofs slotProofs;
    private final CloneKey cloneKey;
    private final DefaultsWriter defaults;
    private final SlotAlarm slotAlarm = new SlotAlarm();

    EndOfCycleWrites(
            AgentComponents agentComponents,
            Leadership leadership,
            DynamicConfigFile dynamicFile,
            UsableSlots usableSlots,
            SlotProofs slotProofs) {
        this.agentComponents = agentComponents;
        this.dcs = agentComponents.dcs();
        this.postgres = agentComponents.postgres();
        this.taskRunner = agentComponents.taskRunner();
        this.leadership = leadership;
        this.dynamicFile = dynamicFile;
        this.usableSlots = usableSlots;
        this.slotProofs = slotProofs;
        this.cloneKey = new CloneKey(agentComponents);
        this.defaults = new DefaultsWriter(agentComponents);
    }

    /**
     * Performs the writes that are due. The lease is checked again before each write of a key that only the leader owns: this host may have been suspended
     * since the decision, and a new leader may have written the key meanwhile.
     *
     * @return the last response of the DCS. If the status write finds the DCS unreachable, the member key is not written
     */
    WriteAnswer writeDue(View view, EndOfCycleTasks endOfCycleTasks, MemberData key) {
        maintainSlots(view, endOfCycleTasks);
        endOfCycleTasks
                .registry()
                .filter(_ -> leadership.isHeld())
                .or(() -> slotProofs.withoutDisproven(view))
                .ifPresent(registry -> publish(view, registry));
        endOfCycleTasks
                .failsafe()
                .filter(topology -> leadership.isHeld())
                .ifPresent(topology ->
                        dcs.write(ClusterKey.FAILSAFE, DcsValueFormat.failsafe(topology), new Precondition.Anything()));
        endOfCycleTasks
                .historyOf()
                .ifPresent(timeline -> taskRunner.queueMaintenance("history", () -> publishHistory(view, timeline)));
        if (endOfCycleTasks.resumesReplay()) {
            taskRunner.queueMaintenance("replay", this::resumeReplay);
        }
        updateDynamicFile(view);
        cloneKey.reconcile(view);
        defaults.reconcile(view);
        WriteAnswer status = endOfCycleTasks
                .status()
                .filter(wanted -> !wanted.equals(view.cluster().status()) && leadership.isHeld())
                .map(wanted -> publish(view, wanted))
                .orElseGet(() -> new WriteAnswer.Done(view.cluster().revision()));
        WriteAnswer last =
                status instanceof WriteAnswer.Unreachable ? status : writeMemberKey(view, DcsValueFormat.member(key));
        if (last instanceof WriteAnswer.Unreachable(String cause)) {
            LOG.warn("Cannot update the member key in the DCS: {}. Retrying in the next HA cycle", cause);
        }
        return last;
    }

    /** Writes only the member key. */
    WriteAnswer publishMemberKey(View view, MemberData key) {
        return writeMemberKey(view, DcsValueFormat.member(key));
    }

    private WriteAnswer writeMemberKey(View view, String value) {
        Supplier<WriteAnswer> announcement =
                () -> dcs.writeMemberKey(view.me(), value, view.settings().ttl());
        agentComponents
                .leaseKeeper()
                .scheduleRenewals(
                        LeaseKeeper.RenewedKey.MEMBER_KEY,
                        agentComponents.clocks().monotonic().nanos(),
                        view.settings().timing(),
                        () -> announcement.get() instanceof WriteAnswer.Done);
        return announcement.get();
    }

    /** Maintains the replication slots. This does not need the DCS. */
    void maintainSlots(View view, EndOfCycleTasks endOfCycleTasks) {
        postgres.slots().guardDatabases(IncompleteSlots.databases(view));
        postgres.slots().keepSubscriptionsSynchronous(Subscriptions.areKeptSynchronous(view));
        // Complete the copied logical slots before any slot is advanced: advancing a copy that lacks its snapshot would
        // wait for the primary's open transactions.
        List<String> lostCopies = usableSlots.completeCopies(view);
        endOfCycleTasks
                .slots()
                .map(wanted -> wanted.discarding(lostCopies))
                .filter(wanted -> slotsDiffer(view, wanted, ignoredSlots()))
                .ifPresent(wanted -> maintainSlots(wanted, usableSlots.snapshotSource(view)));
        if (endOfCycleTasks.slots().isPresent()
                && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && FailoverSlots.needSyncSpeedup(view, facts)) {
            taskRunner.queueMaintenance(
                    "slot synchronization", () -> postgres.slots().triggerSynchronization());
        }
        usableSlots.onCycleEnd(view);
        slotProofs.onCycleEnd(view);
        slotAlarm.logChanges(view);
    }

    SlotAlarm slotAlarm() {
        return slotAlarm;
    }

    /** Publishes the final LSN of a demoted leader in {@code /status}, and leaves the slot positions unchanged. */
    WriteAnswer publishFinalLsn(View view, Lsn finalLsn) {
        return publish(view, view.cluster().status().withOptime(finalLsn));
    }

    /**
     * Publishes the timeline of a primary that is shut down right after its promotion. Otherwise a member that starts first would be promoted without this
     * primary's commits, and possibly to the same timeline ID, which {@code pg_rewind} cannot repair.
     */
    void publishHistoryBeforeExit(View view) {
        EndOfCycleTasks.historyAtShutdown(view).ifPresent(timeline -> {
            Duration limit = view.settings().atLeastNormalLease().retryTimeout();
            var publishing =
                    TimeLimitedCall.start(agentComponents.clocks().monotonic(), () -> publishHistory(view, timeline));
            var timeout = new Outcome.Failed("timed out after %d s".formatted(limit.toSeconds()));
            if (publishing.resultWithin(limit, timeout) instanceof Outcome.Failed(String reason)) {
                LOG.warn(
                        "Could not record timeline {} in the DCS: {}. If the whole cluster is stopped, start this member first",
                        timeline,
                        reason);
            }
        });
    }

    /** Writes the registry of logical slots. If the write fails, for example because an operator has changed the key, the next HA cycle repeats it. */
    private void publish(View view, SlotRegistry registry) {
        if (dcs.write(ClusterKey.LOGICAL_SLOTS, registry.text(), SlotRegistry.unchanged(view.cluster()))
                instanceof WriteAnswer.Done) {
            SlotRegistry before = SlotRegistry.in(view.cluster());
            before.gaps().keySet().stream()
                    .filter(name -> !registry.gaps().containsKey(name))
                    .forEach(name -> LOG.info(
                            "Logical slot {} has no gap: its consumer was not ahead of the new primary", name));
            registry.gaps().forEach((name, gap) -> {
                if (!gap.equals(before.gaps().get(name))) {
                    LOG.error(
                            "Logical slot {} has a gap: its consumer may differ from this cluster. Run regentctl doctor for the cause and the remedy",
                            name);
                }
            });
        }
    }

    private WriteAnswer publish(View view, Status status) {
        if (view.cluster().members().stream().anyMatch(Member::readsLegacyOptime)) {
            dcs.write(ClusterKey.LEGACY_OPTIME, Long.toString(status.optime().position()), new Precondition.Anything());
        }
        return dcs.write(ClusterKey.STATUS, DcsValueFormat.status(status), new Precondition.Anything());
    }

    private void updateDynamicFile(View view) {
        if (view.work() instanceof BackgroundWork.Succeeded(Task task) && replacesData(task)) {
            dynamicFile.forget();
        }
        if (isDynamicFileDue(view)) {
            taskRunner.queueMaintenance("dynamic configuration", this::saveDynamicFile);
        }
    }

    /**
     * Saves {@code patroni.dynamic.json} now, because queued maintenance jobs are dropped when the agent exits. If the
     * DCS is empty at the next start, only this file records that the cluster is paused.
     */
    void saveDynamicFileBeforeExit(View view) {
        if (!view.stopping()
                || !isDynamicFileDue(view)
                || taskRunner.running().filter(EndOfCycleWrites::replacesData).isPresent()) {
            return;
        }
        Duration limit = view.settings().atLeastNormalLease().retryTimeout();
        var saving = TimeLimitedCall.start(agentComponents.clocks().monotonic(), () -> {
            saveDynamicFile();
            return true;
        });
        if (!saving.resultWithin(limit, false)) {
            LOG.warn(
                    "The dynamic configuration was not saved in the data directory within {} s."
                            + " The agent stops anyway, so patroni.dynamic.json may be out of date. Check the disk",
                    limit.toSeconds());
        }
    }

    private void saveDynamicFile() {
        dynamicFile.save(agentComponents.settings().dynamic());
    }

    private boolean isDynamicFileDue(View view) {
        boolean hasData = switch (view.postgres()) {
            case PostgresState.Running _, PostgresState.Stopped _, PostgresState.Unresponsive _ -> true;
            case PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _,
                    PostgresState.Starting _ -> false;
        };
        LiveSettings settings = agentComponents.settings();
        return hasData && view.cluster().config().isPresent() && dynamicFile.isOutdated(settings.dynamic());
    }

    private static boolean replacesData(Task task) {
        return switch (task) {
            case BOOTSTRAP, CUSTOM_BOOTSTRAP, CLONE, REWIND -> true;
            case START_PRIMARY, START_STANDBY, FOLLOW, COPY_SLOTS, FETCH_WAL, PROMOTE, DEMOTE, RECOVER, RESTART ->
                false;
        };
    }

    /**
     * Whether the server's slots differ from the plan. Otherwise no maintenance job is queued, so an idle cluster runs
     * no extra SQL.
     */
    private static boolean slotsDiffer(View view, SlotPlan wanted, List<SlotPattern> ignoredSlots) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && !SlotChange.between(facts.slots(), wanted, ignoredSlots).isEmpty();
    }

    private List<SlotPattern> ignoredSlots() {
        return agentComponents.settings().cluster().ignoredSlots();
    }

    private void maintainSlots(SlotPlan wanted, Optional<Upstream> snapshotSource) {
        taskRunner.queueMaintenance("slots", () -> {
            snapshotSource.ifPresent(postgres.slots()::fetchSnapshots);
            if (postgres.slots().reconcile(wanted, ignoredSlots()) instanceof Outcome.Failed(String reason)) {
                LOG.warn("Cannot update the replication slots: {}. Retrying in the next HA cycle", reason);
            }
        });
    }

    private void resumeReplay() {
        if (postgres.resumeReplay() instanceof Outcome.Failed(String reason)) {
            LOG.warn("Cannot resume WAL replay: {}. Retrying in the next HA cycle", reason);
        }
    }

    /**
     * Writes the local timeline history to the history key. The lease is checked again before the write, because
     * reading the history file can take long.
     */
    private Outcome publishHistory(View view, Timeline timeline) {
        var local = postgres.history().filter(read -> read.current().equals(timeline));
        if (local.isEmpty()) {
            return new Outcome.Failed("its history file cannot be read");
        }
        if (!leadership.isHeld()) {
            return new Outcome.Failed("this member has lost the leader lease");
        }
        var history = PublishedHistory.of(
                local.get(),
                view.cluster().history(),
                view.me(),
                agentComponents.clocks().timeOfDay(),
                view.settings().maximumTimelinesHistory());
        if (history.equals(view.cluster().history())) {
            return new Outcome.Done();
        }
        return switch (dcs.write(ClusterKey.HISTORY, DcsValueFormat.history(history), new Precondition.Anything())) {
            case WriteAnswer.Done _ -> new Outcome.Done();
            case WriteAnswer.Conflict _ -> new Outcome.Failed("the history key was changed concurrently");
            case WriteAnswer.Rejected(String cause) -> new Outcome.Failed("the write was rejected: " + cause);
            case WriteAnswer.Unreachable(String cause) -> new Outcome.Failed("the DCS is unreachable: " + cause);
        };
    }
}
