package io.regent.agent.loop;

import io.regent.agent.callback.Callbacks;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.FailsafeVoter;
import io.regent.agent.cycle.Fence;
import io.regent.agent.cycle.HaCycle;
import io.regent.agent.cycle.ImmediateEffects;
import io.regent.agent.cycle.Journal;
import io.regent.agent.cycle.LeaseHolder;
import io.regent.agent.cycle.Observer;
import io.regent.agent.cycle.Performer;
import io.regent.agent.cycle.WatchdogGuard;
import io.regent.agent.execution.ActionExecutor;
import io.regent.agent.execution.AgentComponents;
import io.regent.agent.execution.BackgroundTaskRunner;
import io.regent.agent.execution.FailsafePoll;
import io.regent.agent.execution.Leadership;
import io.regent.agent.execution.MemberKey;
import io.regent.agent.execution.ObservationEffects;
import io.regent.agent.execution.PeerPoll;
import io.regent.agent.execution.ServerReload;
import io.regent.agent.feature.ActiveFeatures;
import io.regent.agent.fence.FenceTimer;
import io.regent.agent.fence.Supervision;
import io.regent.agent.member.LiveStatus;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.observation.ConnectionProbe;
import io.regent.agent.observation.DiskProbe;
import io.regent.agent.observation.GrantRepair;
import io.regent.agent.observation.LocalDamage;
import io.regent.agent.observation.LoginProbe;
import io.regent.agent.observation.PostmasterWatch;
import io.regent.agent.observation.PrimaryProbe;
import io.regent.agent.observation.RemovedWalProbe;
import io.regent.agent.observation.ReplacedDataProbe;
import io.regent.agent.observation.ServerProbes;
import io.regent.agent.observation.SpaceProbe;
import io.regent.agent.observation.StreamProbe;
import io.regent.agent.observation.TakeoverProbe;
import io.regent.agent.observation.ViewObserver;
import io.regent.agent.operation.ChangeSignal;
import io.regent.agent.operation.HostedOperations;
import io.regent.agent.operation.NodeOperations;
import io.regent.agent.startup.MemberNameCheck;
import io.regent.agent.successor.FitnessWatch;
import io.regent.agent.successor.ReplicationCheckAtShutdown;
import io.regent.agent.successor.ReverseReplicationCheck;
import io.regent.agent.successor.ScheduledPrewarming;
import io.regent.agent.view.Memory;
import io.regent.agent.waiting.CycleSchedule;
import io.regent.agent.waiting.CycleTimer;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedDcs;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Deadline;
import io.regent.postgres.Postgres;
import io.regent.postgres.ServerProcess;
import io.regent.restapi.LiveStatusSource;
import io.regent.restapi.Operations;
import io.regent.settings.LeaseTiming;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One agent: connects its components to the {@link Environment}, and runs the HA loop. The daemon and the simulation use the same class. */
public class Agent implements AutoCloseable {

    /** The REST API, through which operators and other members reach the agent. */
    @FunctionalInterface
    public interface ApiEndpoint {

        /** An endpoint that is serving requests. */
        interface Open extends AutoCloseable {

            /** Called on the HA loop's thread after each cycle, when its status is published. Must not block. */
            default void afterCycle() {}

            @Override
            void close();
        }

        /**
         * Opens the endpoint, once the agent can answer requests. The agent closes it before it shuts down the failsafe
         * voter and exits.
         *
         * @param reloader applies changed settings to PostgreSQL
         */
        Open open(LiveStatusSource liveStatus, Operations operations, Reloader reloader);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

    private final Environment environment;
    private final LiveSettings settings;
    private final MachineClock clock;
    private final TimeLimitedDcs dcs;
    private final CycleTimer cycleTimer;
    private final Postgres postgres;
    private final AgentComponents components;

    /** Creates an agent without starting it. It contacts neither the DCS nor PostgreSQL yet. */
    public Agent(LiveSettings settings, Environment environment) {
        this.environment = environment;
        this.settings = settings;
        this.clock = environment.clocks().monotonic();
        this.postgres = environment.postgres();
        LeaseTiming timing = settings.lease();
        this.dcs = new TimeLimitedDcs(
                environment.dcs(),
                clock,
                () -> settings.lease().loopWait().minus(settings.leaseChoice().failsafeHeadStart(settings.cluster())),
                timing.retryTimeout());
        this.cycleTimer = new CycleTimer(clock);
        this.components = new AgentComponents(
                settings,
                dcs,
                new FailsafeVoter(clock, settings.file().name()),
                postgres,
                new BackgroundTaskRunner(clock, cycleTimer::wake, cycleTimer::observeNow),
                new RequestInbox(),
                cycleTimer,
                new LeaseKeeper(clock),
                environment.programs(),
                environment.clocks(),
                environment.features().poolers(dcs, cycleTimer::wakeAt),
                environment.features().virtualIps());
    }

    /**
     * Runs until the agent is asked to stop, or cannot continue.
     *
     * @param schedule the times of the regular HA cycles
     * @param reload reloads the configuration for {@code POST /reload}; may block
     * @return the exit code
     * @throws CannotStart if a startup check fails; nothing was changed then
     */
    public int run(CycleSchedule schedule, Journal journal, ApiEndpoint endpoint, Runnable reload) {
        return switch (new MemberNameCheck(components, environment.isAlive()).await()) {
            case EXIT -> 0;
            case PROCEED -> runWithFencing(schedule, journal, endpoint, reload);
        };
    }

    /** Requests a shutdown. Any thread may call it at any time. */
    public void stop() {
        LOG.info("Shutdown requested");
        dcs.beginShutdown();
        components.requests().stop();
        cycleTimer.wake();
    }

    /** Prepares for {@code regent --replace} by switching to the ordinary lease. Any thread may call it at any time. */
    public void prepareForReplacement() {
        settings.leaseChoice().prepareForReplacement();
        cycleTimer.wake();
    }

    /** The operators' pending requests. */
    public RequestInbox requests() {
        return components.requests();
    }

    /** Starts the next HA cycle immediately. */
    public void wake() {
        cycleTimer.wake();
    }

    /** Interrupts background work, and closes the connections to PostgreSQL and the DCS. */
    @Override
    public void close() {
        components.taskRunner().close();
        postgres.close();
        dcs.close();
    }

    private int runWithFencing(CycleSchedule schedule, Journal journal, ApiEndpoint endpoint, Runnable reload) {
        var status = new PublishedStatus(settings, components.requests(), clock.nanos());
        try (var address = components.virtualIps().openLeaderAddress();
                var fence = new FenceTimer(
                        clock, postgres::process, () -> settings.lease().grace(), () -> {
                            status.notLeading();
                            cycleTimer.wake();
                        })) {
            fence.start();
            Supervision supervisor = environment.supervisor().get();
            components.virtualIps().supervisedBy(supervisor);
            var leadership = new Leadership(
                    new LeaseHolder(dcs, clock, settings.file().name()),
                    fence(fence),
                    supervisor,
                    watchdog(),
                    address,
                    status,
                    components.leaseKeeper(),
                    clock,
                    dcs);
            Memory memory = environment.cleanShutdown().consumeMarker();
            int code = runHaLoop(status, leadership, memory, schedule, journal, endpoint, reload);
            supervisor.shutDown();
            if (components.failsafeVoter().shutDown()) {
                environment.cleanShutdown().writeMarker();
            }
            return code;
        }
    }

    private int runHaLoop(
            PublishedStatus status,
            Leadership leadership,
            Memory memory,
            CycleSchedule schedule,
            Journal journal,
            ApiEndpoint endpoint,
            Runnable reload) {
        var changes = new ChangeSignal(clock);
        var callbacks = new Callbacks(settings, environment.programs(), clock);
        var server = new ServerReload(settings, postgres, callbacks::reloaded);
        var peers = new PeerPoll(clock, components.leaseKeeper(), environment.members()::get);
        ActiveFeatures features = environment.features().start(components, status);
        var reloader = new Reloader(components, server, features.citus());
        var hosted = new HostedOperations(components, peers, status, features.operations());
        var operations = new NodeOperations(components, leadership, status, changes, peers, features, hosted, reload);
        var reverseReplicationCheck = new ReverseReplicationCheck(postgres, peers, clock);
        var damage = new LocalDamage(settings, postgres.contents(), cycleTimer::wake);
        var fitness = new FitnessWatch(settings, status, reverseReplicationCheck, damage, environment.clocks());
        var scheduledPrewarming = new ScheduledPrewarming(components, status, operations.prewarming());
        var liveStatus = new LiveStatus(
                clock,
                status,
                postgres::queryFacts,
                postgres::progress,
                components.virtualIps()::current,
                cycleTimer.delays()::longestDelay);
        try (callbacks;
                hosted;
                features;
                var _ = components.poolers();
                var serverProbes = probes(status, damage);
                var open = endpoint.open(liveStatus, operations, reloader)) {
            watchDcsChanges(changes, new WakeupFilter(leadership::isHeld));
            var cycle = cycle(
                    new ReplicationCheckAtShutdown(reverseReplicationCheck)
                            .wrapObserver(features.wrapObserver(
                                    new ViewObserver(components, leadership, serverProbes::health))),
                    new ObservationEffects(components, leadership, status, features::beforeDecision),
                    new ActionExecutor(
                            components,
                            leadership,
                            status,
                            peers,
                            new FailsafePoll(settings, postgres::listen, clock, environment.members()::get),
                            server,
                            environment.dynamicFile(),
                            callbacks,
                            features.citus(),
                            features::bootstrapObstacle,
                            features::repository,
                            () -> new MemberKey.Background(
                                    features.backupStatus(),
                                    fitness.report(),
                                    features.restoreProgress(),
                                    environment.largePacketLoss())),
                    journal,
                    memory);
            // These steps read the status that the cycle has published; see EndOfCycle.
            return new Loop(cycle, components, schedule).run(() -> {
                reloader.apply();
                open.afterCycle();
                features.afterCycle();
                fitness.afterCycle();
                serverProbes.takeover().afterCycle();
                scheduledPrewarming.afterCycle();
                hosted.adoptOrphans();
            });
        }
    }

    /** Creates the HA cycle. The simulation overrides this method. */
    protected HaCycle cycle(
            Observer observer, ImmediateEffects effects, Performer performer, Journal journal, Memory memory) {
        return new HaCycle(observer, effects, performer, journal, memory);
    }

    /** The fence that lease renewals arm. The simulation overrides this method. */
    protected Fence fence(Fence timer) {
        return timer;
    }

    private WatchdogGuard watchdog() {
        ServerProcess server = postgres.process();
        return new WatchdogGuard(
                environment.watchdog(), settings::watchdog, () -> !server.isAlive() && server.backendsAlive(), clock);
    }

    private ServerProbes probes(PublishedStatus status, LocalDamage damage) {
        return new ServerProbes(
                new DiskProbe(environment.disk(), clock),
                new ConnectionProbe(
                        clock,
                        new ConnectionProbe.Server(
                                postgres::tryConnection,
                                () -> postgres.process().activity()),
                        () -> settings.lease().ttl(),
                        status::serverHangs,
                        cycleTimer::wake),
                new PostmasterWatch(
                        clock,
                        postgres.process(),
                        ended -> status.serverEnded(
                                ended, components.taskRunner().running()),
                        cycleTimer::observeNow),
                new StreamProbe(
                        clock, postgres::streamingRefusal, postgres::replayDelay, postgres::walReceiverLoadError),
                new RemovedWalProbe(
                        clock,
                        () -> postgres.standbyRepair().needsRemovedWal(),
                        () -> settings.forDecision().rejoining().selfRepair()),
                new SpaceProbe(
                        environment.disk(),
                        clock,
                        () -> settings.lease().loopWait(),
                        cycleTimer::wake,
                        damage::setMissingVolumes),
                new PrimaryProbe(clock, status, environment.members()::get, postgres::stateOf, cycleTimer::wake),
                new TakeoverProbe(
                        clock,
                        status,
                        settings::forDecision,
                        environment.members()::get,
                        postgres,
                        dcs,
                        environment.disk(),
                        cycleTimer::wake),
                new ReplacedDataProbe(clock, status, environment.members()::get, cycleTimer::wake),
                new LoginProbe(
                        clock,
                        postgres::loginRefusal,
                        () -> settings.forDecision().rewindAllowed(),
                        new GrantRepair(
                                status::snapshot,
                                clock::nanos,
                                () -> postgres.repairs().restoreGrants())));
    }

    private void watchDcsChanges(ChangeSignal leaderChanges, WakeupFilter wakeupFilter) {
        dcs.onChange(key -> {
            if (ClusterKey.LEADER.equals(key) || ClusterKey.FAILOVER.equals(key) || key.isMember()) {
                leaderChanges.signal();
            }
            wakeupFilter.wakeupDelay(key).ifPresent(time -> cycleTimer.observeAt(Deadline.after(clock.nanos(), time)));
        });
    }
}
