package io.regent.agent.execution;

import io.regent.agent.callback.Callbacks;
import io.regent.agent.configuration.DynamicConfigFile;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.Performer;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.data.CloneSource;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.execution.MemberKey.Announcement;
import io.regent.agent.hook.Citus;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.InitializeClaim;
import io.regent.agent.view.Lease;
import io.regent.agent.view.OperatorRequest;
import io.regent.agent.view.View;
import io.regent.dcs.Deadline;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.WriteAnswer;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresState;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the decisions of the HA cycle against the DCS, PostgreSQL and the other members. */
public final class ActionExecutor implements Performer {

    private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

    private final AgentComponents agentComponents;
    private final Leadership leadership;
    private final PeerPoll peers;
    private final Supplier<Optional<InitializeClaim>> bootstrapObstacle;
    private final FailsafePoll failsafe;
    private final ConditionalWrites conditionalWrites;
    private final ServerCommands server;
    private final RepairCommands repair;
    private final DataReplacement replacement;
    private final EndOfCycleWrites endOfCycleWrites;
    private final SyncSteps sync;
    private final PromotionCounter promotions;
    private final MemberKey memberKey;
    private final EndOfCycle endOfCycle;

    /**
     * @param reload applies changed settings to PostgreSQL
     * @param dynamicFile the local copy of the dynamic configuration
     * @param callbacks notified of changes in PostgreSQL's state and role
     * @param citus notified of the same changes
     * @param repository the backup repository, for {@code self_repair}
     * @param background what the work outside the HA loop publishes in the member key
     */
    public ActionExecutor(
            AgentComponents agentComponents,
            Leadership leadership,
            PublishedStatus status,
            PeerPoll peers,
            FailsafePoll failsafe,
            ServerReload reload,
            DynamicConfigFile dynamicFile,
            Callbacks callbacks,
            Citus citus,
            Supplier<Optional<InitializeClaim>> bootstrapObstacle,
            Supplier<Optional<RepositoryReader>> repository,
            Supplier<MemberKey.Background> background) {
        this.agentComponents = agentComponents;
        this.leadership = leadership;
        this.peers = peers;
        this.bootstrapObstacle = bootstrapObstacle;
        this.failsafe = failsafe;
        this.conditionalWrites = new ConditionalWrites(agentComponents.dcs(), agentComponents.settings());
        var usableSlots = new UsableSlots(agentComponents);
        var slotProofs = new SlotProofs(agentComponents.postgres());
        this.repair = new RepairCommands(agentComponents, repository);
        this.replacement = new DataReplacement(agentComponents);
        this.server = new ServerCommands(
                agentComponents, leadership, reload, usableSlots, slotProofs, citus, repair, replacement);
        var checkpoint = new PromotionCheckpoint(
                agentComponents.postgres(),
                agentComponents.taskRunner(),
                agentComponents.cycleTimer()::wake,
                agentComponents.cycleTimer()::wakeAt);
        this.endOfCycleWrites = new EndOfCycleWrites(agentComponents, leadership, dynamicFile, usableSlots, slotProofs);
        this.sync = new SyncSteps(agentComponents);
        this.promotions = new PromotionCounter(agentComponents.clocks().wall());
        this.memberKey = new MemberKey(
                agentComponents,
                checkpoint::isPending,
                background,
                endOfCycleWrites.slotAlarm(),
                replacement::discardedCommits,
                sync::recordedGeneration);
        this.endOfCycle = new EndOfCycle(
                agentComponents,
                leadership,
                status,
                new EndOfCycle.CycleListeners(
                        new ServerAdoption(reload),
                        callbacks,
                        citus,
                        checkpoint,
                        sync,
                        new CommitWaitTimeout(agentComponents, leadership::until),
                        new RepairRunner(
                                agentComponents.postgres(),
                                agentComponents.clocks().monotonic(),
                                agentComponents.cycleTimer()::wake)),
                endOfCycleWrites,
                memberKey,
                promotions);
    }

    @Override
    public View ask(Action.Question question, View view) {
        return switch (question) {
            case Action.RenewLease _ -> {
                ensureMemberKey(view);
                yield view.with(leadership.renew(view));
            }
            case Action.AcquireLease _ -> acquireLease(view);
            case Action.ArmWatchdog _ -> view.with(leadership.armWatchdog(view));
            case Action.CheckFailsafe(var voters) -> runFailsafeRound(voters, view);
            case Action.QueryPeers(var members) -> view.with(peers.ask(members, view));
            case Action.CheckDivergence(DataSource source) -> view.with(server.checkDivergence(view, source));
            case Action.CheckReinitialize check -> view.with(replacement.preview(view, check));
            case Action.RecordAbandoned record -> conditionalWrites.recordAbandoned(view, record);
            case Action.FindWalEnd _ -> view.with(server.findWalEnd(view));
            case Action.ProbeServers(var servers) -> view.afterProbe(server.findsPrimary(servers));
            case Action.ClaimBootstrap _ ->
                bootstrapObstacle.get().map(view::with).orElseGet(() -> conditionalWrites.claimBootstrap(view));
            case Action.WriteInitialize(var system) -> conditionalWrites.writeInitialize(view, system);
            case Action.WriteConfig _ -> conditionalWrites.writeConfig(view);
            case Action.ClearFailover _ -> conditionalWrites.clearFailover(view);
            case Action.ReduceFailoverToCandidate _ -> conditionalWrites.reduceFailover(view);
            case Action.NameSuccessor(var successor) -> conditionalWrites.nameSuccessor(view, successor);
            case Action.CheckDcsWrite _ -> conditionalWrites.tryWrite(view);
            case Action.AnnounceReinitialize _ -> announceReinitialize(view);
            case Action.AnnounceRestart _ -> announceRestart(view);
            case Action.SetSyncNames(var names) -> sync.setStandbyNames(view, names);
            case Action.WriteSync(var state) -> sync.writeSyncKey(view, state);
        };
    }

    /** Tries to acquire the lease, unless this member has accepted a leader's failsafe request since the view was observed. */
    private View acquireLease(View view) {
        if (!agentComponents.failsafeVoter().tryEnterRace()) {
            return agentComponents
                    .failsafeVoter()
                    .activePromise()
                    .map(view::with)
                    .orElse(view);
        }
        ensureMemberKey(view);
        Lease answer = leadership.acquire(view);
        agentComponents.failsafeVoter().recordRaceResult(answer, view.settings().ttl());
        promotions.recordRaceResult(view, answer);
        return afterAcquiring(view, answer);
    }

    /**
     * Recreates the member key if it expired during a DCS outage. It must exist before the leader key: standbys cannot follow a leader
     * without an address, and Patroni standbys would disconnect from their current upstream.
     */
    private void ensureMemberKey(View view) {
        if (view.cluster().member(view.me()).isEmpty()) {
            endOfCycleWrites.publishMemberKey(view, memberKey.beforeEndOfCycle(view, Announcement.NONE));
        }
    }

    private View runFailsafeRound(SortedMap<MemberName, String> voters, View view) {
        long roundStart = agentComponents.clocks().monotonic().nanos();
        FailsafePoll.OpenRound round =
                failsafe.begin(voters, view, leadership.until()).orElse(null);
        if (round == null) {
            return view.with(new FailsafeVotes.Refused(new TreeMap<>()));
        }
        FailsafeVotes votes = round.votes();
        if (votes instanceof FailsafeVotes.Refused) {
            LiveSettings settings = agentComponents.settings();
            Duration reserve = settings.leaseChoice().failsafeReserve(settings.cluster());
            Deadline end = leadership.endOfReserve(reserve);
            Optional<Lease> renewed = leadership.renewAfterFailsafe(view, reserve);
            if (renewed.isPresent()) {
                return view.with(renewed.orElseThrow()).with(new FailsafeVotes.Superseded());
            }
            // Busy members get the rest of the reserve. They cannot revive a lease that the DCS has refused.
            votes = leadership.isHeld() ? round.lateVotes(end) : votes;
        }
        if (votes instanceof FailsafeVotes.Accepted(Deadline until, var _)) {
            leadership.extendByFailsafe(until, view, roundStart);
        }
        return view.with(votes);
    }

    /**
     * Reads the DCS again after acquiring the lease, because the view is stale if this process was suspended. If the failover key has the previous leader's
     * final LSN, the read is skipped: the successor clears that key with a conditional write, which fails if another member has been leader since.
     */
    private View afterAcquiring(View view, Lease answer) {
        boolean successorNamed = isSuccessorNamed(view);
        return (answer instanceof Lease.Held && !successorNamed ? conditionalWrites.readAgain(view) : view)
                .afterRace(answer);
    }

    private static boolean isSuccessorNamed(View view) {
        return view.failoverRequest()
                .filter(FailoverRequest::isSwitchover)
                .flatMap(FailoverRequest::finalLsn)
                .isPresent();
    }

    @Override
    public void execute(Action.Command command, View view) {
        switch (command) {
            case Action.Wait _ -> {}
            case Action.Exit _ -> {
                leadership.onAgentExit(view);
                endOfCycleWrites.saveDynamicFileBeforeExit(view);
            }
            case Action.Recheck(Duration within) -> wakeIn(within);
            case Action.SuspendWatch(Duration atMost) -> wakeIn(atMost);
            case Action.Bootstrap _ -> server.bootstrap();
            case Action.AbortBootstrap _ -> abandonBootstrap(view);
            case Action.Clone(DataSource source) -> cloneFrom(view, source);
            case Action.Reinitialize replace -> replace(view, replace);
            case Action.CloneWithoutLeader _ -> server.cloneWithoutLeader(view);
            case Action.StartPrimary _ -> server.startPrimary(view, takeRestartRequest(view));
            case Action.StartStandby(var upstream) -> server.startStandby(view, upstream, takeRestartRequest(view));
            case Action.Follow(var upstream) -> server.follow(view, upstream);
            case Action.Promote _ -> server.promote(view);
            case Action.Demote(Demotion kind) -> {
                leadership.onDemotionStart();
                server.demote(view, kind);
            }
            case Action.CancelTask _ -> agentComponents.taskRunner().cancel();
            case Action.CopySlots copySlots -> server.copySlots(view, copySlots);
            case Action.FetchWal _ -> repair.fetchWal(view);
            case Action.Rewind(DataSource source) -> server.rewind(view, source);
            case Action.RecoverCrash _ -> server.recoverCrash(view);
            case Action.RestartStandby _ -> server.restartStandby(view);
            case Action.FinishStop _ -> server.finishStop();
            case Action.StopStandby _ -> server.stopStandby();
            case Action.Restart(OperatorRequest.Restart request) ->
                agentComponents.requests().take(request).ifPresent(entry -> server.restart(view, entry));
            case Action.RefuseRequest(String reason) ->
                takeRequest(view).ifPresent(entry -> entry.outcome().complete(new Outcome.Failed(reason)));
            case Action.ReleaseLease(var finalLsn, Duration _) -> release(view, finalLsn);
        }
    }

    /**
     * Publishes the final LSN, then releases the lease. A DCS that rejects that write would not grant the successor a lease either, so the switchover is
     * cancelled: this member keeps the lease, and a later HA cycle restarts its primary.
     */
    private void release(View view, Optional<Lsn> finalLsn) {
        leadership.failLeaderChecks();
        publishServerStopped(view);
        endOfCycleWrites.publishHistoryBeforeExit(view);
        Optional<WriteAnswer> published = finalLsn.map(end -> endOfCycleWrites.publishFinalLsn(view, end));
        if (published.orElse(null) instanceof WriteAnswer.Rejected(String cause)
                && isSuccessorNamed(view)
                && !view.stopping()
                && !view.paused()) {
            LOG.warn("Switchover cancelled, keeping the leader lease: the DCS accepts no writes: {}", cause);
            conditionalWrites.clearFailover(view);
            return;
        }
        if (!view.paused()) {
            agentComponents.failsafeVoter().beforeRelease();
        }
        leadership.release();
    }

    private void wakeIn(Duration time) {
        agentComponents
                .cycleTimer()
                .wakeAt(Deadline.after(agentComponents.clocks().monotonic().nanos(), time));
    }

    @Override
    public void finish(View view, Decision decision, EndOfCycleTasks endOfCycleTasks) {
        endOfCycle.run(view, decision, endOfCycleTasks);
        replacement.onCycleEnd(view);
    }

    /**
     * Publishes that PostgreSQL has stopped. If the member key says "running" and this member is unreachable, the others wait until its
     * lease would have expired. A named successor does not wait, so the write is skipped to speed up the switchover.
     */
    private void publishServerStopped(View view) {
        boolean publishedAsRunning =
                view.cluster().member(view.me()).filter(Member::isRunning).isPresent();
        boolean named = isSuccessorNamed(view);
        if (publishedAsRunning && !named && !(view.postgres() instanceof PostgresState.Running)) {
            endOfCycleWrites.publishMemberKey(view, memberKey.beforeEndOfCycle(view, Announcement.NONE));
        }
    }

    private View announceReinitialize(View view) {
        endOfCycleWrites.publishMemberKey(view, memberKey.beforeEndOfCycle(view, Announcement.REINITIALIZATION));
        return conditionalWrites.readAgain(view);
    }

    private View announceRestart(View view) {
        return switch (endOfCycleWrites.publishMemberKey(
                view, memberKey.beforeEndOfCycle(view, Announcement.RESTART))) {
            case WriteAnswer.Done _, WriteAnswer.Conflict _ -> conditionalWrites.readAgain(view);
            case WriteAnswer.Rejected(String cause) -> view.withRejectedWrite(cause);
            case WriteAnswer.Unreachable(String cause) -> view.withUnreachableDcs(cause);
        };
    }

    private void cloneFrom(View view, DataSource source) {
        takeReinitializeRequest(view).ifPresent(entry -> entry.outcome().complete(new Outcome.Done()));
        server.cloneFrom(view, source, clonesOnlyLeader(view));
    }

    private void replace(View view, Action.Reinitialize replace) {
        Optional<RequestInbox.Entry> requester = takeReinitializeRequest(view);
        server.replace(
                view,
                replace,
                clonesOnlyLeader(view),
                outcome -> requester.ifPresent(entry -> entry.outcome().complete(outcome)));
    }

    private static boolean clonesOnlyLeader(View view) {
        return (view.request().orElse(null) instanceof OperatorRequest.Reinitialize request && request.fromLeader())
                || CloneSource.isListedInSyncKey(view);
    }

    private Optional<RequestInbox.Entry> takeReinitializeRequest(View view) {
        return view.request()
                .filter(OperatorRequest.Reinitialize.class::isInstance)
                .flatMap(agentComponents.requests()::take);
    }

    private Optional<RequestInbox.Entry> takeRequest(View view) {
        return view.request().flatMap(agentComponents.requests()::take);
    }

    /** A restart request for a stopped server is completed by starting the server. */
    private Optional<RequestInbox.Entry> takeRestartRequest(View view) {
        return view.request()
                .filter(OperatorRequest.Restart.class::isInstance)
                .flatMap(agentComponents.requests()::take);
    }

    /** Releases the lease and the initialize key, but only after PostgreSQL has stopped. */
    private void abandonBootstrap(View view) {
        Outcome cleared = server.abandonBootstrap();
        if (!(cleared instanceof Outcome.Done)) {
            LOG.error(
                    "Cannot move the data directory aside after the failed bootstrap: {}. The agent exits."
                            + " Before starting it again, make sure that PostgreSQL is stopped and move the directory aside",
                    OutcomeText.of(cleared));
            return;
        }
        leadership.release();
        conditionalWrites.releaseInitializeKey(view);
    }
}
