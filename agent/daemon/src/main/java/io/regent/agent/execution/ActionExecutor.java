package io.regent.agent.execution;

import io.regent.agent.callback.Callbacks;
import io.regent.agent.citus.Citus;
import io.regent.agent.configuration.DynamicConfigFile;
import io.regent.agent.cycle.Performer;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.turn.EndOfTurnTasks;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailsafeVotes;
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
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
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
    private final PeerPoll peers;
    private final BootstrapGuard bootstrapGuard;
    private final FailsafePoll failsafe;
    private final ConditionalWrites conditionalWrites;
    private final ServerCommands server;
    private final EndOfTurnWrites endOfTurnWrites;
    private final SyncSteps sync;
    private final TakeoverCount takeovers;
    private final OwnRecord ownRecord;
    private final EndOfCycle endOfCycle;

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
            BootstrapGuard bootstrapGuard,
            Supplier<Map<String, Object>> beside) {
        this.agentComponents = agentComponents;
        this.leadership = leadership;
        this.peers = peers;
        this.bootstrapGuard = bootstrapGuard;
        this.failsafe = failsafe;
        this.conditionalWrites = new ConditionalWrites(agentComponents.store(), agentComponents.settings());
        var usableSlots = new UsableSlots(agentComponents);
        this.server = new ServerCommands(agentComponents, leadership, reload, usableSlots, citus);
        var checkpoint = new PromotionCheckpoint(
                agentComponents.postgres(),
                agentComponents.slot(),
                agentComponents.turnTimer()::wake,
                agentComponents.turnTimer()::wakeAt);
        this.endOfTurnWrites = new EndOfTurnWrites(agentComponents, leadership, dynamicFile, usableSlots);
        this.sync = new SyncSteps(agentComponents);
        this.takeovers = new TakeoverCount(agentComponents.clocks().wall());
        this.ownRecord = new OwnRecord(agentComponents, endOfTurnWrites, checkpoint, beside);
        this.endOfCycle = new EndOfCycle(
                agentComponents,
                leadership,
                board,
                new EndOfCycle.ServerDuties(
                        new ServerAdoption(reload),
                        callbacks,
                        citus,
                        checkpoint,
                        sync,
                        new CommitWaitTimeout(agentComponents)),
                endOfTurnWrites,
                ownRecord,
                takeovers);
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
            case Action.ClaimBootstrap _ ->
                bootstrapGuard.objection().map(view::with).orElseGet(() -> conditionalWrites.claimBootstrap(view));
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
            ownRecord.announce(view, false);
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
            case Action.Wait _ -> {}
            case Action.Exit _ -> endOfTurnWrites.saveDynamicFileBeforeExit(view);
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

    @Override
    public void finish(View view, Decision decision, EndOfTurnTasks endOfTurnTasks) {
        endOfCycle.run(view, decision, endOfTurnTasks);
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
            ownRecord.announce(view, false);
        }
    }

    private View replacementAnnounced(View view) {
        ownRecord.announce(view, true);
        return conditionalWrites.readAgain(view);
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
