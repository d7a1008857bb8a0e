package io.regent.agent.execution;

import io.regent.agent.citus.Citus;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.members.UpstreamChoice;
import io.regent.agent.decision.slots.LogicalSlots;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.pooler.Poolers;
import io.regent.agent.program.OperatorPrograms;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.Initialization;
import io.regent.dcs.MemberName;
import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.ClonePlan;
import io.regent.postgres.Divergence;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotCopies;
import io.regent.postgres.StartAs;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.settings.BootstrapSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commands to the local server. Each is work for the background slot. */
final class ServerCommands {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommands.class);

    /** A promotion ends when the server has left recovery, or when the lease is lost and a demotion takes its place. */
    private static final Duration UNLIMITED = Duration.ofDays(1);
    /** How long the clearing up after a failed bootstrap may hold the end of the agent up. */
    private static final Duration CLEARING_UP = Duration.ofSeconds(30);

    private static final Outcome DONE = new Outcome.Done();

    private final LeaseKeeper keeper;
    private final MachineClock clock;
    private final Postgres postgres;
    private final BackgroundSlot slot;
    private final LiveSettings settings;
    private final OperatorPrograms programs;
    private final Leadership leadership;
    private final ServerReload reload;
    private final UsableSlots usableSlots;
    private final ServerStop stop;
    private final BeforeStopProgram beforeStopProgram;
    private final Citus citus;
    private final Poolers poolers;
    private Optional<Demotion> demotion = Optional.empty();

    ServerCommands(
            AgentComponents agentComponents,
            Leadership leadership,
            ServerReload reload,
            UsableSlots usableSlots,
            Citus citus) {
        this.keeper = agentComponents.keeper();
        this.clock = agentComponents.clocks().monotonic();
        this.postgres = agentComponents.postgres();
        this.slot = agentComponents.slot();
        this.settings = agentComponents.settings();
        this.programs = agentComponents.programs();
        this.leadership = leadership;
        this.reload = reload;
        this.usableSlots = usableSlots;
        this.stop = new ServerStop(agentComponents, leadership, citus);
        this.beforeStopProgram = new BeforeStopProgram(agentComponents, leadership);
        this.citus = citus;
        this.poolers = agentComponents.poolers();
    }

    void bootstrap() {
        BootstrapSettings wanted = settings.file().bootstrap();
        BootstrapPlan.Method method = wanted.custom()
                .<BootstrapPlan.Method>map(custom -> new BootstrapPlan.Custom(
                        custom.name(),
                        custom.commandFor(
                                settings.file().path().scope(),
                                settings.file().postgresql().dataDir()),
                        custom.keepsRecovery(),
                        custom.recoveryConf()))
                .orElseGet(() -> new BootstrapPlan.Initdb(ProgramOptions.of(wanted.initdbOptions())));
        var plan = new BootstrapPlan(method, wanted.pgHba(), wanted.postBootstrap());
        slot.start(
                wanted.custom().isPresent() ? Task.CUSTOM_BOOTSTRAP : Task.BOOTSTRAP,
                progress -> upToDate(() -> postgres.bootstrap(plan)));
    }

    /** @param asker who is told how it ended */
    void startPrimary(Optional<RequestInbox.Entry> asker) {
        slot.start(
                Task.START_PRIMARY,
                progress -> underTheLease(() -> upToDate(this::startedAsPrimary)),
                outcome -> tell(asker, outcome));
    }

    /** @param asker who is told how it ended */
    void startStandby(View view, Optional<DataSource> origin, Optional<RequestInbox.Entry> asker) {
        Optional<Upstream> upstream = origin.flatMap(from -> UpstreamChoice.of(from, view));
        slot.start(
                Task.START_STANDBY,
                progress -> upToDate(() -> postgres.start(new StartAs.Standby(upstream))),
                outcome -> tell(asker, outcome));
    }

    private static void tell(Optional<RequestInbox.Entry> asker, Outcome outcome) {
        asker.ifPresent(entry -> entry.end().complete(outcome));
    }

    void follow(View view, Optional<DataSource> origin) {
        Function<Optional<Upstream>, Outcome> follow =
                upstream -> after(beforeStopProgram.ofAnOldStandby(view), () -> followed(view, upstream));
        slot.start(
                Task.FOLLOW,
                origin.map(from -> from(view, from, upstream -> follow.apply(Optional.of(upstream))))
                        .orElse(progress -> upToDate(() -> follow.apply(Optional.empty()))));
    }

    /** Only an old upstream can have outdated the comparison of this HA cycle. */
    private Outcome followed(View view, Optional<Upstream> upstream) {
        return upstream.isPresent()
                        && view.divergence().orElse(null) instanceof Divergence.Follows
                        && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                        && facts.upstream().isPresent()
                ? postgres.followAfterComparison(upstream.orElseThrow(), facts.timeline())
                : postgres.follow(upstream);
    }

    /**
     * Copies the origin, in place of the data that are there. A standby cluster without a host gets its data from somewhere else.
     *
     * @param fromLeader the operator wants a copy of that very server, so that no other method will do
     */
    void copy(View view, DataSource source, boolean fromLeader) {
        boolean nowhere = source instanceof DataSource.Remote
                && view.settings()
                        .standbyCluster()
                        .filter(remote -> remote.hosts().isEmpty())
                        .isPresent();
        // In a clone cluster, other methods would fetch its source's base backups, which lack the clone marker.
        ClonePlan plan =
                ClonePlans.of(settings.cluster(), source, fromLeader || settings.isCloneInDcs(), replaces(view));
        slot.start(
                Task.CLONE,
                nowhere
                        ? progress -> upToDate(() -> copied(view, Optional.empty(), plan))
                        : from(view, source, upstream -> copied(view, Optional.of(upstream), plan)));
    }

    /** Gets the data by a method that needs no other server. */
    void copyWithoutLeader(View view) {
        ClonePlan plan = ClonePlans.of(settings.cluster(), replaces(view));
        slot.start(Task.CLONE, progress -> upToDate(() -> copied(view, Optional.empty(), plan)));
    }

    private Outcome copied(View view, Optional<Upstream> source, ClonePlan plan) {
        Outcome ready = source.filter(server -> hasData(view))
                .map(server -> postgres.canBeCopied(server, system(view)))
                .orElse(DONE);
        return after(ready, () -> after(stopOldServer(view), () -> postgres.cloneFrom(source, plan)));
    }

    private static Optional<SystemIdentifier> system(View view) {
        return view.cluster().initialization() instanceof Initialization.Done(SystemIdentifier known)
                ? Optional.of(known)
                : Optional.empty();
    }

    /** What is left of a copy that was not finished is nothing that could be lost. */
    private static boolean hasData(View view) {
        boolean halfCopied = view.postgres() instanceof PostgresState.HalfDone(PostgresState.HalfDone.Work work)
                && work == PostgresState.HalfDone.Work.CLONE;
        return replaces(view) && !halfCopied;
    }

    private static boolean replaces(View view) {
        return !(view.postgres() instanceof PostgresState.NoData);
    }

    void rewind(View view, DataSource source) {
        boolean runs = view.postgres() instanceof PostgresState.Running;
        slot.start(
                Task.REWIND,
                from(
                        view,
                        source,
                        upstream -> after(
                                postgres.canBeRewoundTo(upstream),
                                () -> after(
                                        runs ? beforeStopProgram.patiently() : DONE,
                                        () -> postgres.rewind(
                                                upstream,
                                                settings.cluster()
                                                        .server()
                                                        .rewind()
                                                        .options())))));
    }

    /** The server goes on as it is unless there is something to copy. What has to wait is looked at again in the next turn. */
    void copySlots(View view, Action.CopySlots copy) {
        Optional<Upstream> follows = upstream(view);
        slot.start(Task.COPY_SLOTS, from(view, new DataSource.Peer(copy.leader()), leader -> {
            SlotCopies copies = postgres.slots().fetch(leader, LogicalSlots.decoders(view, copy.slots()));
            boolean complete = copies.delays().isEmpty();
            Outcome rest = complete ? DONE : new Outcome.NotReady(String.join("; ", copies.delays()));
            if (copies.states().isEmpty()) {
                return complete ? new Outcome.Failed(String.join("; ", copies.refusals())) : rest;
            }
            copies.refusals().forEach(refusal -> LOG.warn("Not copied: {}", refusal));
            usableSlots.forget(copies.states().keySet());
            return after(
                    beforeStopProgram.patiently(), () -> after(postgres.installSlots(copies, follows), () -> rest));
        }));
    }

    void recoverCrash() {
        slot.start(Task.RECOVER, progress -> postgres.recoverInSingleUserMode());
    }

    void promote(View view) {
        slot.start(Task.PROMOTE, progress -> {
            Outcome allowed = prePromote();
            if (!(allowed instanceof Outcome.Done)) {
                return allowed;
            }
            if (!isLeaseLongEnough()) {
                return tooLate();
            }
            usableSlots.warnBeforePromotion();
            return progress.commits() ? promoted(view) : new Outcome.Cancelled();
        });
    }

    private Outcome promoted(View view) {
        citus.beforePromotion();
        poolers.beforePromotion(view);
        return writable(postgres.promote(UNLIMITED));
    }

    private Outcome writable(Outcome started) {
        if (started instanceof Outcome.Done) {
            poolers.afterPromotion();
            leadership.serverIsWritable();
            citus.afterPromotion();
        }
        return started;
    }

    void restart(View view, RequestInbox.Entry entry) {
        StartAs role =
                view.postgres() instanceof PostgresState.Running(ServerFacts facts) && facts.role() == Role.STANDBY
                        ? new StartAs.Standby(facts.upstream())
                        : new StartAs.Primary();
        slot.start(
                Task.RESTART,
                progress -> after(beforeStopProgram.patiently(), () -> restarted(role)),
                outcome -> entry.end().complete(outcome));
    }

    void restartStandby(View view) {
        var role = new StartAs.Standby(upstream(view));
        slot.start(Task.RESTART, progress -> after(beforeStopProgram.patiently(), () -> restarted(role)));
    }

    private static Optional<Upstream> upstream(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                ? facts.upstream()
                : Optional.empty();
    }

    private Outcome restarted(StartAs role) {
        return role instanceof StartAs.Primary
                ? after(
                        citus.beforeDemotion(),
                        () -> after(poolers.beforeStop(), () -> upToDate(this::restartedUnderTheLease)))
                : upToDate(() -> postgres.restart(role));
    }

    /** The stop may take as long as it likes, and outlast the lease. */
    private Outcome restartedUnderTheLease() {
        return after(stop.beforeRestart(), () -> writable(underTheLease(this::startedAsPrimary)));
    }

    /** The stop that somebody else began; the server is started again by the next turn, in the role that it may have then. */
    void finishStop() {
        slot.start(Task.RESTART, progress -> stop.beforeRestart());
    }

    /** One demotion at a time: a later trigger joins it, unless it cannot wait for a graceful stop. */
    void demote(View view, Demotion kind) {
        boolean underWay = slot.running().filter(Task.DEMOTE::equals).isPresent();
        boolean stronger =
                !kind.isGentle() && demotion.filter(Demotion::isGentle).isPresent();
        if (underWay && !stronger) {
            return;
        }
        demotion = Optional.of(kind);
        boolean primary = view.isPrimary();
        boolean hangs = view.vitals().postmasterHungFor().isPresent();
        slot.start(Task.DEMOTE, progress -> switch (kind) {
            case GRACEFUL ->
                after(
                        beforeStopProgram.patiently(),
                        () -> resting(stop.gracefully(primary, view.vitals().isDiskFull(), progress)));
            case IMMEDIATE, IMMEDIATE_NOLOCK ->
                after(beforeStopProgram.withinTheLease(), () -> resting(hangs ? stop.kill() : stop.atOnce()));
            case TO_STANDBY_CLUSTER ->
                after(beforeStopProgram.patiently(), () -> resting(stop.withTheEndArchived(progress, reload)));
            case TO_WRITE_HOLD -> after(beforeStopProgram.patiently(), () -> resting(stop.beforeWriteHold()));
            case OFFLINE -> {
                Outcome stopped = after(beforeStopProgram.withinTheLease(), stop::withinTheLease);
                yield stopped instanceof Outcome.Done ? readOnly() : stopped;
            }
        });
    }

    /** Stops everything and deletes nothing; what a failed bootstrap left is put aside. Waits for it, because the agent ends. */
    Outcome abandonBootstrap() {
        var end = new CompletableFuture<Outcome>();
        slot.start(
                Task.DEMOTE,
                progress -> {
                    Outcome stopped = stop.atOnce();
                    return stopped instanceof Outcome.Done ? postgres.putDataAside() : stopped;
                },
                end::complete);
        return clock.limited(end, CLEARING_UP, new Outcome.StillUnderWay()).join();
    }

    /**
     * Compares the local history with the leader's, for no longer than a cycle may take. A standby need not wait for the checkpoint after the
     * leader's promotion to follow it; a difference is believed only afterwards, when something can be done about it.
     */
    Divergence examine(View view, DataSource historian) {
        Divergence silent = new Divergence.NotKnown("the comparison with " + historian.words() + " took too long");
        boolean settled = switch (historian) {
            case DataSource.Peer(MemberName leader) ->
                view.cluster()
                        .member(leader)
                        .filter(member -> !member.owesCheckpoint())
                        .isPresent();
            case DataSource.Remote _ -> true;
        };
        return UpstreamChoice.of(historian, view)
                .filter(upstream -> settled || view.postgres() instanceof PostgresState.Running)
                .map(upstream -> keeper.await(
                        TimeLimitedCall.ask(clock, () -> postgres.examineDivergence(upstream)),
                        view.settings().unhurried().retryTimeout(),
                        silent))
                .filter(found -> settled || found instanceof Divergence.Follows)
                .orElseGet(() -> new Divergence.NotKnown(historian.words() + " is not ready to be compared with"));
    }

    private Outcome stopOldServer(View view) {
        return switch (view.postgres()) {
            case PostgresState.NoData _, PostgresState.HalfDone _, PostgresState.Stopped _ -> DONE;
            case PostgresState.Running _,
                    PostgresState.Starting _,
                    PostgresState.Unresponsive _,
                    PostgresState.UnreadableData _ -> {
                Outcome waited = view.isPrimary() ? beforeStopProgram.withinTheLease() : beforeStopProgram.patiently();
                yield after(waited, stop::atOnce);
            }
        };
    }

    /** The watchdog stays awake when the server did not stop. */
    private Outcome resting(Outcome stopped) {
        if (stopped instanceof Outcome.Done) {
            leadership.nothingCanCommit();
        }
        return stopped;
    }

    /** Needs no store, and must not be taken for the primary that it was until a moment ago. */
    private Outcome readOnly() {
        leadership.serverIsStopped();
        return upToDate(() -> postgres.start(new StartAs.Standby(Optional.empty())));
    }

    /**
     * The lease is looked at once more, right before a step after which the server may accept writes. In pause a
     * primary may come back without it, but nobody becomes one.
     */
    private Outcome underTheLease(Supplier<Outcome> step) {
        return settings.cluster().paused() || isLeaseLongEnough() ? step.get() : tooLate();
    }

    /**
     * The preparations of a start may hang in the disk for longer than the lease lasts. So the lease is checked again when the new process
     * exists and waits, and the supervisor knows of it: that process is then either fenced in time, or never becomes a postmaster.
     */
    private Outcome startedAsPrimary() {
        return postgres.start(new StartAs.Primary(), () -> {
            leadership.serverStarts();
            return underTheLease(() -> DONE);
        });
    }

    /**
     * The operator's program that has to end well before this member becomes the primary. The lease is ours while it
     * runs and is renewed, so one that never ends would keep it from everybody.
     */
    private Outcome prePromote() {
        return OperatorProgram.run(
                programs,
                "pre_promote",
                settings.cluster().server().scripts().prePromote(),
                settings.cluster().scriptLimit());
    }

    private static Outcome after(Outcome first, Supplier<Outcome> next) {
        return first instanceof Outcome.Done ? next.get() : first;
    }

    private boolean isLeaseLongEnough() {
        return leadership.isHeldFor(settings.forDecision().fenceMargin());
    }

    private static Outcome tooLate() {
        return new Outcome.Failed("the lease ends before the server could be a primary");
    }

    /** A server begins with the settings in force, also with those that came a moment ago. */
    private Outcome upToDate(Supplier<Outcome> start) {
        return reload.run() instanceof Outcome.Cancelled cancelled ? cancelled : start.get();
    }

    private BackgroundSlot.Work from(View view, DataSource dataSource, Function<Upstream, Outcome> work) {
        Optional<Upstream> upstream = UpstreamChoice.of(dataSource, view);
        return progress -> upstream.map(found -> upToDate(() -> work.apply(found)))
                .orElseGet(() -> new Outcome.Failed("the address of " + dataSource.words() + " is not known"));
    }
}
