package io.regent.agent.member;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.explanation.BlockedWrites;
import io.regent.agent.decision.explanation.MemberProblem;
import io.regent.agent.decision.outage.OutageEvidence;
import io.regent.agent.decision.server.StuckStandby;
import io.regent.agent.logging.Logging;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.FailsafeNotice;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.Quorum;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.Tags;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.restapi.ActiveClusterSettings;
import io.regent.restapi.DcsStatus;
import io.regent.restapi.Heartbeat;
import io.regent.restapi.LogBacklog;
import io.regent.restapi.NodeIdentity;
import io.regent.restapi.PromotionCounts;
import io.regent.restapi.Safeguards;
import io.regent.restapi.Safeguards.Watchdog;
import io.regent.restapi.ServerStatus;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.StatusSource;
import io.regent.settings.WatchdogSettings;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The status snapshot from which the REST API answers. The HA loop publishes it. Any thread may read it, or mark this member as no longer the leader. No call
 * blocks.
 */
public final class PublishedStatus implements StatusSource {

    private static final Logger LOG = LoggerFactory.getLogger(PublishedStatus.class);

    private final LiveSettings settings;
    private final RequestInbox requests;
    private final AtomicReference<StatusSnapshot> published;
    private volatile Optional<MemberState> stateAfterExit = Optional.empty();
    private volatile boolean serverHangs;
    private Optional<Cluster> lastRead = Optional.empty();
    private Deadline dcsViewValidUntil;
    private Instant lastContact = Instant.EPOCH;
    private boolean dcsStable;
    private Timeline oldestValidTimeline = Timeline.FIRST;
    private Optional<Quorum> quorum = Optional.empty();
    private PromotionCounts promotions = PromotionCounts.NONE;
    private Optional<WritesBlocked> loggedFault = Optional.empty();

    /** Starts with the status of a stopped, uninitialized member. */
    public PublishedStatus(LiveSettings settings, RequestInbox requests, long now) {
        this.settings = settings;
        this.requests = requests;
        this.dcsViewValidUntil = new Deadline(now);
        this.published = new AtomicReference<>(new StatusSnapshot(
                identity(Optional.empty(), PublishedTags.of(settings.tags())),
                new ServerStatus(
                        Optional.of(MemberState.STOPPED), MemberRole.UNINITIALIZED, Optional.empty(), List.of()),
                dcs(),
                cluster(),
                new Heartbeat(Optional.empty(), Deadline.after(now, twiceTtl())),
                Safeguards.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                LogBacklog.NONE,
                PromotionCounts.NONE,
                Optional.empty(),
                List.of()));
    }

    @Override
    public StatusSnapshot snapshot() {
        return published.get().withServerFault();
    }

    /** Sets the expiry of a confirmed lease, so that the health checks know it before the HA cycle ends. */
    public void markLeader(Deadline until) {
        withLease(Optional.of(until));
    }

    /** Like {@link #markLeader}, but has no effect after {@link #notLeading}. */
    public void extendLeaderIfMarked(Deadline until) {
        published.updateAndGet(before -> before.with(new Heartbeat(
                before.heartbeat().leaderUntil().map(_ -> until),
                before.heartbeat().aliveUntil())));
    }

    /** Shortens the published lease to {@code until}, and never extends it. */
    public void shortenLease(Deadline until) {
        published.updateAndGet(before -> before.heartbeat()
                        .leaderUntil()
                        .filter(current -> current.compareTo(until) > 0)
                        .isPresent()
                ? before.with(
                        new Heartbeat(Optional.of(until), before.heartbeat().aliveUntil()))
                : before);
    }

    /** Fails the leader health checks immediately, because this member is no longer the leader or is being demoted. */
    public void notLeading() {
        withLease(Optional.empty());
    }

    /**
     * Clears the facts of a stopping server before the lease is released; it cannot commit any more. The candidate queries this member before the HA cycle
     * ends. The previous cycle's facts would show a live primary, and delay the leader race by a cycle.
     */
    public void clearStoppingServer() {
        published.updateAndGet(before -> before.server().isRunning() ? before : before.with(stopped(before.server())));
    }

    private static ServerStatus stopped(ServerStatus before) {
        return new ServerStatus(before.state(), before.lastKnownRole(), Optional.empty(), before.pendingRestart());
    }

    /**
     * Publishes immediately that the postmaster has exited, or that a new one runs, because the HA cycle may be waiting for the DCS.
     *
     * @param task the running background task. A slot copy is the only task that stops a server which is published as running.
     */
    public void serverEnded(boolean ended, Optional<Task> task) {
        MemberState state = task.equals(Optional.of(Task.COPY_SLOTS)) ? MemberState.RESTARTING : MemberState.CRASHED;
        stateAfterExit = ended ? Optional.of(state) : Optional.empty();
        if (ended) {
            published.updateAndGet(before -> before.with(ended(before.server(), state)));
        }
    }

    /** Publishes whether the running server fails to respond to new connections. */
    public void serverHangs(boolean hangs) {
        serverHangs = hangs;
        published.updateAndGet(before -> before.with(before.server().hanging(hangs)));
    }

    private static ServerStatus ended(ServerStatus before, MemberState state) {
        return before.isRunning()
                ? new ServerStatus(
                        Optional.of(state), before.lastKnownRole(), Optional.empty(), before.pendingRestart())
                : before;
    }

    /** Overrides what the HA cycle has observed with a later exit or hang of the postmaster. */
    private ServerStatus withLatestProcessState(ServerStatus seen) {
        return stateAfterExit.map(state -> ended(seen, state)).orElse(seen).hanging(serverHangs);
    }

    /**
     * Applies a reading of the DCS. A standby that has missed a restore or a major upgrade fails its health checks immediately, because the rest of this HA
     * cycle may wait for an unreachable primary.
     */
    public void dcsRead(Cluster cluster) {
        ServerStatus server = snapshot().server();
        if (server.facts()
                .map(ServerFacts::system)
                .flatMap(UpgradeRecord.in(cluster)::findReplacing)
                .isPresent()) {
            published.updateAndGet(before -> before.with(new ServerStatus(
                    Optional.of(MemberState.STOPPING), server.lastKnownRole(), Optional.empty(), List.of())));
        }
        Timeline oldest = RestoreRecord.oldestValidTimeline(cluster);
        if (!oldest.equals(oldestValidTimeline)) {
            oldestValidTimeline = oldest;
            published.updateAndGet(before -> before.with(dcs()));
        }
    }

    /** Stores the state of the embedded DCS's voters; the next published status includes it. */
    public void quorum(Optional<Quorum> latest) {
        quorum = latest;
    }

    /** Stores the counts of this member's promotions; the next published status includes them. */
    public void recordPromotions(PromotionCounts sinceStart) {
        promotions = sinceStart;
    }

    /**
     * Publishes the view at the end of an HA cycle.
     *
     * @param tags the tags as they are in the member key
     * @param contact when the DCS responded; empty if it did not in this cycle
     * @param progress the progress of a clone, rewind or recovery
     * @param nextCycle the latest time for the next HA cycle
     */
    public void publish(
            View view, Tags tags, Optional<Instant> contact, Optional<WorkProgress> progress, Deadline nextCycle) {
        if (view.dcs() instanceof DcsView.Seen(Cluster cluster) && contact.isPresent()) {
            lastRead = Optional.of(cluster);
            lastContact = contact.orElseThrow();
            dcsViewValidUntil = Deadline.after(view.now(), ttl());
        }
        dcsStable = OutageEvidence.hasStableDcsLink(view);
        Optional<WritesBlocked> blocked = BlockedWrites.of(view, StateNames.state(view));
        logFault(view, blocked);
        Duration livenessTimeout = view.isPrimary() ? ttl() : twiceTtl();
        Deadline aliveUntil = new Deadline(nextCycle.nanos() + livenessTimeout.toNanos());
        published.updateAndGet(before -> new StatusSnapshot(
                identity(view.system().or(() -> before.node().system()), tags),
                withLatestProcessState(server(view)),
                dcs(),
                cluster(),
                new Heartbeat(before.heartbeat().leaderUntil(), aliveUntil),
                safeguards(view),
                requests.scheduled().map(RestartPlan::restart),
                progress,
                StuckStandby.of(view),
                problem(view, settings),
                Logging.backlog(),
                promotions,
                blocked,
                view.health().space().map(DiskSpace::volumes).orElse(List.of())));
    }

    /** Logs when a fault blocks writes, and when that ends. */
    private void logFault(View view, Optional<WritesBlocked> blocked) {
        if (BlockedWrites.deserveWarning(view) && blocked.isPresent() && !blocked.equals(loggedFault)) {
            WritesBlocked fault = blocked.orElseThrow();
            LOG.warn(
                    "{}. See: regentctl list",
                    view.dcs() instanceof DcsView.Seen ? fault.message() : fault.messageWithoutDcs());
            loggedFault = blocked;
        } else if (blocked.isEmpty() && loggedFault.isPresent()) {
            LOG.info(
                    "Writes are no longer blocked ({})",
                    loggedFault.orElseThrow().cause().word());
            loggedFault = blocked;
        }
    }

    private Safeguards safeguards(View view) {
        return new Safeguards(
                switch (view.watchdog()) {
                    case WatchdogState.Off _, WatchdogState.Ready _, WatchdogState.Armed _ -> Watchdog.OK;
                    case WatchdogState.Unusable _ ->
                        isWatchdogOptional() ? Watchdog.OPTIONAL_AND_UNUSABLE : Watchdog.UNUSABLE;
                    case WatchdogState.Failed _ -> Watchdog.REQUIRED_BUT_UNUSABLE;
                },
                failsafeUntil(view),
                lastRead.map(Cluster::failsafe).orElseGet(Collections::emptySortedMap));
    }

    private boolean isWatchdogOptional() {
        return WatchdogSettings.isOptional(
                settings.file().watchdog().configured(),
                settings.file().regent().supervisor(),
                settings.cluster());
    }

    /**
     * Until when failsafe mode is active: on the leader, the end of the extension that the members accepted; on a standby, the end of its promise not to
     * promote.
     */
    private static Optional<Deadline> failsafeUntil(View view) {
        return switch (view.answers().votes()) {
            case FailsafeVotes.Accepted(Deadline until, var _) -> Optional.of(until);
            case FailsafeVotes.NotAsked _, FailsafeVotes.Refused _, FailsafeVotes.Superseded _ ->
                view.notice().filter(promise -> !view.isPrimary()).map(FailsafeNotice::until);
        };
    }

    private void withLease(Optional<Deadline> until) {
        published.updateAndGet(
                before -> before.with(new Heartbeat(until, before.heartbeat().aliveUntil())));
    }

    private NodeIdentity identity(Optional<SystemIdentifier> system, Tags tags) {
        return new NodeIdentity(
                settings.file().name(),
                settings.file().path().scope(),
                settings.file().site(),
                RegentVersion.COMPATIBLE,
                RegentVersion.current(),
                tags,
                system);
    }

    private static ServerStatus server(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) ->
                new ServerStatus(
                        Optional.of(StateNames.state(view)),
                        StateNames.role(view),
                        Optional.of(facts),
                        facts.pendingRestart());
            case PostgresState.Unresponsive _ ->
                new ServerStatus(Optional.empty(), StateNames.role(view), Optional.empty(), List.of());
            case PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _,
                    PostgresState.Stopped _,
                    PostgresState.Starting _ ->
                new ServerStatus(
                        Optional.of(StateNames.state(view)), StateNames.role(view), Optional.empty(), List.of());
        };
    }

    private DcsStatus dcs() {
        return new DcsStatus(lastRead, dcsViewValidUntil, lastContact, quorum, dcsStable, oldestValidTimeline);
    }

    private ActiveClusterSettings cluster() {
        io.regent.settings.ClusterSettings inForce = settings.cluster();
        return new ActiveClusterSettings(
                inForce.paused(),
                inForce.standbyCluster().isPresent(),
                settings.hasWriteHold(),
                inForce.synchronous().mode(),
                inForce.failsafe(),
                inForce.timing().loopWait(),
                inForce.maximumLagOnFailover(),
                inForce.regent().defaults());
    }

    private Duration ttl() {
        return settings.cluster().timing().ttl();
    }

    private Duration twiceTtl() {
        return ttl().multipliedBy(2);
    }

    /** What is wrong with the server, or else with the settings that it should have. */
    public static Optional<String> problem(View view, LiveSettings settings) {
        return MemberProblem.of(view).or(settings::rejectionReason);
    }
}
