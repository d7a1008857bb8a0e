package io.regent.agent.execution;

import io.regent.agent.callback.Callbacks;
import io.regent.agent.citus.Citus;
import io.regent.agent.configuration.DynamicConfigFile;
import io.regent.agent.cycle.Performer;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.data.Replacement;
import io.regent.agent.decision.sync.SyncRelease;
import io.regent.agent.decision.turn.EndOfTurnTasks;
import io.regent.agent.member.MemberRecord;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.PublishedTags;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.OperatorRequest;
import io.regent.agent.view.View;
import io.regent.dcs.Deadline;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Tags;
import io.regent.dcs.WriteAnswer;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresState;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the decisions in the real world. */
public final class ActionExecutor implements Performer {

    private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

    private final AgentComponents agentComponents;
    private final Leadership leadership;
    private final PublishedStatus board;
    private final PeerPoll peers;
    private final FailsafePoll failsafe;
    private final ConditionalWrites conditionalWrites;
    private final ServerCommands server;
    private final PromotionCheckpoint checkpoint;
    private final EndOfTurnWrites endOfTurnWrites;
    private final DueRestart dueRestart;
    private final ServerAdoption serverAdoption;
    private final Callbacks callbacks;
    private final Citus citus;
    private final Supplier<Map<String, Object>> beside;
    private final StoreAlarm storeAlarm = new StoreAlarm();
    private boolean failsafeActive;
    private final SyncSteps sync;
    private final CommitWaitTimeout commitWaits;
    private final TakeoverCount takeovers;

    /**
     * @param reload brings changed settings to the server
     * @param dynamicFile where the dynamic document is kept
     * @param callbacks told of what becomes of the server
     * @param citus likewise
     * @param beside what the member's record has of work beside the loop: backups, and a restore
     */
    public ActionExecutor(
            AgentComponents agentComponents,
            Leadership leadership,
            PublishedStatus board,
            PeerPoll peers,
            FailsafePoll failsafe,
            ServerReload reload,
            DynamicConfigFile dynamicFile,
            Callbacks callbacks,
            Citus citus,
            Supplier<Map<String, Object>> beside) {
        this.agentComponents = agentComponents;
        this.leadership = leadership;
        this.board = board;
        this.peers = peers;
        this.failsafe = failsafe;
        this.conditionalWrites = new ConditionalWrites(agentComponents.store(), agentComponents.settings());
        var usableSlots = new UsableSlots(agentComponents);
        this.server = new ServerCommands(agentComponents, leadership, reload, usableSlots, citus);
        this.checkpoint = new PromotionCheckpoint(
                agentComponents.postgres(),
                agentComponents.slot(),
                agentComponents.turnTimer()::wake,
                agentComponents.turnTimer()::wakeAt);
        this.endOfTurnWrites = new EndOfTurnWrites(agentComponents, leadership, dynamicFile, usableSlots);
        this.dueRestart = new DueRestart(agentComponents, board);
        this.serverAdoption = new ServerAdoption(reload);
        this.callbacks = callbacks;
        this.citus = citus;
        this.beside = beside;
        this.sync = new SyncSteps(agentComponents);
        this.commitWaits = new CommitWaitTimeout(agentComponents);
        this.takeovers = new TakeoverCount(agentComponents.clocks().wall());
    }

    @Override
    public View ask(Action.Question question, View view) {
        return switch (question) {
            case Action.RenewLease _ -> {
                introduce(view);
                yield view.with(leadership.renew(view));
            }
            case Action.AcquireLease _ -> raced(view);
            case Action.ArmWatchdog _ -> view.with(leadership.armWatchdog(view));
            case Action.AskFailsafe(var voters) -> consented(voters, view);
            case Action.AskPeers(var members) -> view.with(peers.ask(members, view));
            case Action.ExamineDivergence(DataSource historian) -> view.with(server.examine(view, historian));
            case Action.ClaimBootstrap _ -> conditionalWrites.claimBootstrap(view);
            case Action.WriteInitialize(var system) -> conditionalWrites.writeInitialize(view, system);
            case Action.WriteConfig _ -> conditionalWrites.writeConfig(view);
            case Action.ClearFailover _ -> conditionalWrites.clearFailover(view);
            case Action.ReduceFailoverToCandidate _ -> conditionalWrites.reduceFailover(view);
            case Action.NameSuccessor(var successor) -> conditionalWrites.nameSuccessor(view, successor);
            case Action.TryWrite _ -> conditionalWrites.tryWrite(view);
            case Action.AnnounceReplacement _ -> replacementAnnounced(view);
            case Action.SetSyncNames(var names) -> sync.waitFor(view, names);
            case Action.WriteSync(var promise) -> sync.promise(view, promise);
        };
    }

    /** A promise that came in since the world was looked at forbids to ask for the lease. */
    private View raced(View view) {
        if (!agentComponents.voter().race()) {
            return agentComponents.voter().notice().map(view::with).orElse(view);
        }
        introduce(view);
        Lease answer = leadership.acquire(view);
        agentComponents.voter().raced(answer, view.settings().ttl());
        takeovers.raced(view, answer);
        return afterAcquiring(view, answer);
    }

    /**
     * After an outage the record of this member is gone as well. It has to be there before the leader key is: standbys that see a leader without an
     * address know nobody to stream from, and those of Patroni leave the server that they stream from.
     */
    private void introduce(View view) {
        if (view.cluster().member(view.me()).isEmpty()) {
            announce(view);
        }
    }

    private View consented(SortedMap<MemberName, String> voters, View view) {
        long asked = agentComponents.clocks().monotonic().nanos();
        FailsafeVotes votes = failsafe.ask(voters, view, leadership.until());
        if (votes instanceof FailsafeVotes.Accepted(Deadline until, var _)) {
            leadership.consented(until, view, asked);
        }
        return view.with(votes);
    }

    /**
     * What the decision was made on may be as old as this agent's last pause. Who was named by the last leader learns of that when it
     * clears the request, which fails if anybody has led since.
     */
    private View afterAcquiring(View view, Lease answer) {
        boolean proved = isSuccessorNamed(view);
        return (answer instanceof Lease.Mine && !proved ? conditionalWrites.readAgain(view) : view).afterRace(answer);
    }

    private static boolean isSuccessorNamed(View view) {
        return view.failover().flatMap(FailoverRequest::endOfLog).isPresent();
    }

    @Override
    public void carryOut(Action.Command command, View view) {
        switch (command) {
            case Action.Wait _, Action.Exit _ -> {}
            case Action.LookAgain(Duration within) -> wakeIn(within);
            case Action.StandBack(Duration atMost) -> wakeIn(atMost);
            case Action.Bootstrap _ -> server.bootstrap();
            case Action.AbandonBootstrap _ -> abandonBootstrap(view);
            case Action.Clone(DataSource source) -> copy(view, source);
            case Action.CloneWithoutLeader _ -> server.copyWithoutLeader(view);
            case Action.StartPrimary _ -> server.startPrimary(restartWanted(view));
            case Action.StartStandby(var upstream) -> server.startStandby(view, upstream, restartWanted(view));
            case Action.Follow(var upstream) -> server.follow(view, upstream);
            case Action.Promote _ -> server.promote(view);
            case Action.Demote(Demotion kind) -> {
                leadership.demotionBegins();
                server.demote(view, kind);
            }
            case Action.CancelWork _ -> agentComponents.slot().cancel();
            case Action.CopySlots copy -> server.copySlots(view, copy);
            case Action.Rewind(DataSource source) -> server.rewind(view, source);
            case Action.RecoverCrash _ -> server.recoverCrash();
            case Action.RestartStandby _ -> server.restartStandby(view);
            case Action.FinishStop _ -> server.finishStop();
            case Action.Restart(OperatorRequest.Restart request) ->
                agentComponents.requests().take(request).ifPresent(entry -> server.restart(view, entry));
            case Action.RefuseRequest(String reason) ->
                taken(view).ifPresent(entry -> entry.end().complete(new Outcome.Failed(reason)));
            case Action.ReleaseLease(var endOfLog, Duration _) -> release(view, endOfLog);
        }
    }

    /**
     * The final LSN is the last write before the release. A DCS that rejects it would grant the successor no lease either, so the switchover is
     * called off, and the next HA cycles find a stopped primary that holds the lease, and start it.
     */
    private void release(View view, Optional<Lsn> endOfLog) {
        leadership.stepDown();
        sayThatTheServerIsGone(view);
        Optional<WriteAnswer> published = endOfLog.map(end -> endOfTurnWrites.publishEnd(view, end));
        if (published.orElse(null) instanceof WriteAnswer.Rejected(String cause)
                && isSuccessorNamed(view)
                && !view.stopping()
                && !view.paused()) {
            LOG.warn("Switchover cancelled, keeping the leader lease: the DCS accepts no writes: {}", cause);
            conditionalWrites.clearFailover(view);
            return;
        }
        if (!view.paused()) {
            agentComponents.voter().releases();
        }
        leadership.release();
    }

    private void wakeIn(Duration time) {
        agentComponents
                .turnTimer()
                .wakeAt(Deadline.after(agentComponents.clocks().monotonic().nanos(), time));
    }

    /**
     * What ends every turn, in an order that matters: first what may begin work on the server, because the member's record tells of it; then
     * the store; then the lease, which a leader that has stepped down in this turn no longer has; and last what the API answers from, when all of
     * that is settled.
     */
    @Override
    public void finish(View seen, Decision decision, EndOfTurnTasks endOfTurnTasks) {
        settleServer(seen, decision);
        View view = withWorkThatBegan(seen);
        Tags tags = PublishedTags.of(agentComponents.settings().file().tags(), SyncRelease.isAsked(seen, decision));
        Optional<WorkProgress> progress = progress(view);
        tellStore(view, decision, endOfTurnTasks, tags, progress);
        settleLease(view, decision);
        board.quorum(agentComponents.store().quorum());
        board.takenOver(takeovers.after(view));
        board.publish(
                view,
                tags,
                view.dcs() instanceof DcsView.Seen
                        ? Optional.of(agentComponents.clocks().wall().instant())
                        : Optional.empty(),
                progress,
                Deadline.after(view.now(), view.settings().loopWait()));
        tellFailsafe();
        dueRestart.settle(view);
        wakeForSwitchover(view);
    }

    private void settleServer(View seen, Decision decision) {
        serverAdoption.settle(seen);
        agentComponents.settings().serverRefuses(agentComponents.postgres().refusedParameters());
        callbacks.settle(seen, decision);
        citus.settle(seen);
        agentComponents.poolers().settle(seen);
        checkpoint.settle(seen);
        sync.settle(seen, decision);
        commitWaits.settle(seen);
    }

    /** A store that was silent in this turn is not asked once more. */
    private void tellStore(
            View view, Decision decision, EndOfTurnTasks tasks, Tags tags, Optional<WorkProgress> progress) {
        storeAlarm.look(view);
        if (view.dcs() instanceof DcsView.Seen && !(view.lease() instanceof Lease.Unanswered)) {
            endOfTurnWrites.fulfil(view, tasks, record(view, tags, progress, Replacement.isAnnounced(view, decision)));
        } else {
            endOfTurnWrites.keepSlots(view, tasks);
        }
    }

    private void settleLease(View view, Decision decision) {
        agentComponents.voter().settle(view);
        if (!view.leads()) {
            leadership.stepDown();
        }
        leadership.settle(view, decision);
    }

    private Map<String, Object> record(View view, Tags tags, Optional<WorkProgress> progress, boolean replacesData) {
        var record = new LinkedHashMap<>(MemberRecord.of(
                view,
                agentComponents.settings(),
                tags,
                agentComponents.settings().file().restapi().apiUrl(),
                new MemberRecord.Besides(
                        checkpoint.isOwed(),
                        agentComponents.requests().scheduled(),
                        progress,
                        replacesData,
                        agentComponents.postgres().listen(),
                        agentComponents.addresses().now())));
        agentComponents.addresses().problem().ifPresent(problem -> record.put("vip_problem", problem));
        if (agentComponents.addresses().hasLeaderProblem()) {
            record.put("cannot_hold_vip", true);
        }
        record.putAll(beside.get());
        agentComponents.poolers().problem().ifPresent(problem -> record.put("pgbouncer_problem", problem));
        return record;
    }

    /**
     * While the record tells of a running server, and nobody answers for it, the others wait for the end of its lease. A named successor
     * does not, and hears of the release sooner without it.
     */
    private void sayThatTheServerIsGone(View view) {
        boolean saidToRun =
                view.cluster().member(view.me()).filter(Member::isRunning).isPresent();
        boolean named = isSuccessorNamed(view);
        if (saidToRun && !named && !(view.postgres() instanceof PostgresState.Running)) {
            announce(view);
        }
    }

    private View replacementAnnounced(View view) {
        announce(view, true);
        return conditionalWrites.readAgain(view);
    }

    /** Tells the others about this member before the end of the cycle. */
    private void announce(View view) {
        announce(view, false);
    }

    private void announce(View view, boolean replacesData) {
        Tags tags = PublishedTags.of(agentComponents.settings().file().tags(), false);
        endOfTurnWrites.announce(view, record(view, tags, progress(view), replacesData));
    }

    /** A standby that runs replays all the time, whether or not it can be asked, and that is nothing to wait for. */
    private Optional<WorkProgress> progress(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running _, PostgresState.Unresponsive _, PostgresState.UnreadableData _ ->
                Optional.empty();
            case PostgresState.Starting _, PostgresState.Stopped _, PostgresState.NoData _, PostgresState.HalfDone _ ->
                agentComponents.postgres().progress();
        };
    }

    /** A server that is about to stop says so before its lease can be released, and any other work is told at once. */
    private View withWorkThatBegan(View view) {
        return agentComponents
                .slot()
                .running()
                .map(task -> view.with(new BackgroundWork.Running(task, Duration.ZERO, false, Optional.empty())))
                .orElse(view);
    }

    /** Its beginning and its end are told on every member. */
    private void tellFailsafe() {
        long now = agentComponents.clocks().monotonic().nanos();
        boolean active = board.snapshot().safeguards().failsafeActiveAt(now);
        if (active != failsafeActive) {
            LOG.info(active ? "Failsafe mode is active" : "Failsafe mode is over");
        }
        failsafeActive = active;
    }

    /** A scheduled switchover is looked at when its time has come, not up to a turn later. */
    private void wakeForSwitchover(View view) {
        view.failover()
                .flatMap(FailoverRequest::scheduledAt)
                .filter(at -> view.lease() instanceof Lease.Mine && at.isAfter(view.wallClock()))
                .ifPresent(at -> agentComponents
                        .turnTimer()
                        .wakeAt(agentComponents.clocks().at(at)));
    }

    private void copy(View view, DataSource source) {
        boolean fromLeader = false;
        if (view.request().orElse(null) instanceof OperatorRequest.Reinitialize reinitialize) {
            fromLeader = reinitialize.fromLeader();
            taken(view).ifPresent(entry -> entry.end().complete(new Outcome.Done()));
        }
        server.copy(view, source, fromLeader);
    }

    private Optional<RequestInbox.Entry> taken(View view) {
        return view.request().flatMap(agentComponents.requests()::take);
    }

    /** Who waits for a stopped server to be restarted waits for its start. */
    private Optional<RequestInbox.Entry> restartWanted(View view) {
        return view.request()
                .filter(OperatorRequest.Restart.class::isInstance)
                .flatMap(agentComponents.requests()::take);
    }

    /** The lease and the right to initialise are given back only once the server is stopped. */
    private void abandonBootstrap(View view) {
        Outcome cleared = server.abandonBootstrap();
        if (!(cleared instanceof Outcome.Done)) {
            LOG.error("What the failed bootstrap left could not be put aside: {}", cleared);
            return;
        }
        leadership.release();
        conditionalWrites.giveBootstrapBack(view);
    }
}
