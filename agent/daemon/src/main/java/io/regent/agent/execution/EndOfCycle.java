package io.regent.agent.execution;

import io.regent.agent.callback.Callbacks;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.sync.SyncStandbyRemoval;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.hook.Citus;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.PublishedTags;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Deadline;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberData;
import io.regent.dcs.Tags;
import io.regent.postgres.WorkProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that end every HA cycle, after its command was carried out or started. Their order matters:
 *
 * <ol>
 *   <li><b>The components that react to PostgreSQL's state</b> come first, because the member key and the status report
 *       their results. Above all, the first member key of a new primary must say that its checkpoint is pending, or a
 *       former primary would rewind from the old timeline.
 *   <li><b>The view gets the work that this cycle started</b>, so that a server that is being stopped is not published
 *       as running.
 *   <li><b>The writes to the DCS</b> are the step that can take long.
 *   <li><b>The leader lease is checked</b> after them, against the clock: it may have expired meanwhile, and then the
 *       VIP is dropped in this cycle.
 *   <li><b>The status is published</b> after that, because it keeps the end of the lease that was published before: a
 *       member that does not lead must have cleared it.
 *   <li><b>What reads the status</b> comes last: the failsafe log message, and the conditions of a scheduled restart.
 * </ol>
 *
 * <p>Unless the agent exits, the loop then reloads PostgreSQL, which step 1 may have requested, and notifies systemd,
 * the journal, the replicas' VIP and the backups, which read the status of step 5.
 */
final class EndOfCycle {

    private static final Logger LOG = LoggerFactory.getLogger(EndOfCycle.class);

    /** The components that react to the state of PostgreSQL at the end of each HA cycle. */
    record CycleListeners(
            ServerAdoption adoption,
            Callbacks callbacks,
            Citus citus,
            PromotionCheckpoint checkpoint,
            SyncSteps sync,
            CommitWaitTimeout commitWaits,
            RepairRunner repairs) {}

    private final AgentComponents agentComponents;
    private final Leadership leadership;
    private final PublishedStatus status;
    private final CycleListeners listeners;
    private final EndOfCycleWrites writes;
    private final MemberKey memberKey;
    private final PromotionCounter promotions;
    private final ScheduledRestartTrigger dueRestart;
    private final DcsOutageLog dcsOutageLog = new DcsOutageLog();
    private boolean failsafeActive;

    EndOfCycle(
            AgentComponents agentComponents,
            Leadership leadership,
            PublishedStatus status,
            CycleListeners listeners,
            EndOfCycleWrites writes,
            MemberKey memberKey,
            PromotionCounter promotions) {
        this.agentComponents = agentComponents;
        this.leadership = leadership;
        this.status = status;
        this.listeners = listeners;
        this.writes = writes;
        this.memberKey = memberKey;
        this.promotions = promotions;
        this.dueRestart = new ScheduledRestartTrigger(agentComponents, status);
    }

    /**
     * @param observed the view on which the decision was made
     */
    void run(View observed, Decision decision, EndOfCycleTasks tasks) {
        notifyListeners(observed, decision);

        View view = withStartedTask(observed);
        Tags tags =
                PublishedTags.of(agentComponents.settings().tags(), SyncStandbyRemoval.isRequested(observed, decision));
        Optional<WorkProgress> progress = memberKey.progress(view);

        writeToDcs(view, decision, tasks, tags, progress);

        checkLease(view, decision);

        publishStatus(view, tags, progress);

        logFailsafeChange();
        dueRestart.onCycleEnd(view);
        wakeForSwitchover(view);
        LeaderOutage.recheckWithin(view)
                .ifPresent(time -> agentComponents.cycleTimer().wakeAt(Deadline.after(view.now(), time)));
    }

    private void notifyListeners(View observed, Decision decision) {
        listeners.adoption().onCycleEnd(observed);
        agentComponents
                .settings()
                .recordRefusedParameters(agentComponents.postgres().refusedParameters());
        agentComponents.settings().linkInquiry().onCycleEnd(observed);
        listeners.callbacks().onCycleEnd(observed, decision);
        listeners.citus().onCycleEnd(observed);
        agentComponents.poolers().onCycleEnd(observed);
        listeners.checkpoint().onCycleEnd(observed);
        listeners.sync().onCycleEnd(observed, decision);
        listeners.commitWaits().onCycleEnd(observed);
        listeners.repairs().onCycleEnd(observed);
    }

    /** Adds the task that this cycle started, so that the member key shows "stopping" before the lease can be released. */
    private View withStartedTask(View view) {
        return agentComponents
                .taskRunner()
                .running()
                .map(task -> view.with(new BackgroundWork.Running(
                        task,
                        Duration.ZERO,
                        false,
                        view.work() instanceof BackgroundWork.Running observed && observed.task() == task
                                ? observed.shutDownAt()
                                : Optional.empty())))
                .orElse(view);
    }

    /**
     * Performs the writes that end the cycle. If the DCS was unreachable in this cycle, only the replication slots are
     * maintained. A primary that the failsafe check has confirmed also writes its member key if the DCS has served a read.
     */
    private void writeToDcs(
            View view, Decision decision, EndOfCycleTasks tasks, Tags tags, Optional<WorkProgress> progress) {
        dcsOutageLog.logChanges(view);
        Supplier<MemberData> key =
                () -> memberKey.of(view, tags, progress, MemberKey.Announcement.after(view, decision));
        boolean wasRead = view.dcs() instanceof DcsView.Seen;
        if (wasRead && !(view.lease() instanceof Lease.Unknown)) {
            writes.writeDue(view, tasks, key.get());
            return;
        }
        writes.maintainSlots(view, tasks);
        if (wasRead && view.answers().votes() instanceof FailsafeVotes.Accepted) {
            writes.publishMemberKey(view, key.get());
        }
    }

    private void checkLease(View view, Decision decision) {
        agentComponents.failsafeVoter().onCycleEnd(view);
        if (!view.isConfirmedLeader()) {
            leadership.failLeaderChecks();
        }
        leadership.onCycleEnd(view, decision);
    }

    private void publishStatus(View view, Tags tags, Optional<WorkProgress> progress) {
        status.quorum(agentComponents.dcs().quorum());
        status.recordPromotions(promotions.after(view));
        status.publish(
                view,
                tags,
                view.dcs() instanceof DcsView.Seen
                        ? Optional.of(agentComponents.clocks().wall().hostTime())
                        : Optional.empty(),
                progress,
                Deadline.after(view.now(), view.settings().loopWait()));
    }

    /** Every member logs when failsafe mode becomes active or inactive. */
    private void logFailsafeChange() {
        long now = agentComponents.clocks().monotonic().nanos();
        boolean active = status.snapshot().safeguards().failsafeActiveAt(now);
        if (active != failsafeActive) {
            LOG.info(active ? "Failsafe mode is active" : "Failsafe mode is no longer active");
        }
        failsafeActive = active;
    }

    /** Runs an HA cycle exactly at the time of a scheduled switchover, rather than up to {@code loop_wait} later. */
    private void wakeForSwitchover(View view) {
        view.failoverRequest()
                .flatMap(FailoverRequest::scheduledAt)
                .filter(at -> view.lease() instanceof Lease.Held && at.isAfter(view.wallClock()))
                .ifPresent(at -> agentComponents
                        .cycleTimer()
                        .wakeAt(agentComponents.clocks().at(at)));
    }
}
