package io.regent.agent.fake;

import io.regent.Await;
import io.regent.agent.clock.Clocks;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.FailsafeVoter;
import io.regent.agent.cycle.LeaseHolder;
import io.regent.agent.cycle.Observer;
import io.regent.agent.cycle.WatchdogGuard;
import io.regent.agent.execution.AgentComponents;
import io.regent.agent.execution.BackgroundTaskRunner;
import io.regent.agent.execution.Leadership;
import io.regent.agent.execution.ObservationEffects;
import io.regent.agent.hook.Poolers;
import io.regent.agent.hook.VirtualIps;
import io.regent.agent.member.PublishedStatus;
import io.regent.agent.member.PublishedTags;
import io.regent.agent.member.RequestInbox;
import io.regent.agent.observation.ViewObserver;
import io.regent.agent.program.LocalPrograms;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Memory;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.View;
import io.regent.agent.waiting.CycleTimer;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.agent.waiting.TimeLimitedDcs;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.Dcs;
import io.regent.dcs.Deadline;
import io.regent.dcs.memory.MemoryDcs;
import io.regent.postgres.PostgresState;
import io.regent.settings.LeaseTiming;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A node with everything real but the server, the store, the fence and the clock. */
public final class FakeNode implements AutoCloseable {

    public static final String PREFIX = "/service/demo/";

    private static final ServerHealth HEALTHY = new ServerHealth(
            Duration.ZERO,
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true,
            true);

    public final ManualClock clock = new ManualClock();
    public final MemoryDcs dcs = new MemoryDcs(clock);
    public final Dcs store = dcs.connect(new ClusterPath("/service", "demo"));
    public final FakePostgres postgres = new FakePostgres();
    public final FakeFence fence = new FakeFence();
    public final FakeWatchdog watchdog = new FakeWatchdog();
    public final FakeSupervision supervisor = new FakeSupervision();
    public final CycleTimer cycleTimer = new CycleTimer(clock);
    public final RequestInbox requests = new RequestInbox();
    public final BackgroundTaskRunner slot = new BackgroundTaskRunner(clock, cycleTimer::wake, cycleTimer::observeNow);
    public final LiveSettings settings;
    public final FailsafeVoter voter;
    public final LeaseHolder lease;
    public final AgentComponents agentComponents;
    public final PublishedStatus status;
    public final Leadership leadership;
    public final ViewObserver observer;
    public final ObservationEffects effects;

    public FakeNode(Path dataDir) {
        this(Samples.settings(Samples.yaml(dataDir)));
    }

    public FakeNode(LiveSettings settings) {
        this(settings, _ -> new NoVirtualIps());
    }

    public FakeNode(LiveSettings settings, Function<MachineClock, VirtualIps> virtualIps) {
        this.settings = settings;
        this.voter = new FailsafeVoter(clock, settings.file().name());
        this.agentComponents = new AgentComponents(
                settings,
                store,
                voter,
                postgres,
                slot,
                requests,
                cycleTimer,
                new LeaseKeeper(clock),
                new LocalPrograms(),
                new Clocks(clock, clock),
                Poolers.NONE,
                virtualIps.apply(clock));
        this.status = new PublishedStatus(settings, requests, clock.nanos());
        this.lease = new LeaseHolder(store, clock, settings.file().name());
        var guard = new WatchdogGuard(
                watchdog,
                settings::watchdog,
                () -> !postgres.process().isAlive() && postgres.process().backendsAlive(),
                clock);
        this.leadership = new Leadership(
                lease,
                fence,
                supervisor,
                guard,
                agentComponents.virtualIps().openLeaderAddress(),
                status,
                agentComponents.leaseKeeper(),
                clock,
                new TimeLimitedDcs(
                        store,
                        clock,
                        () -> settings.lease().loopWait(),
                        settings.lease().retryTimeout()));
        this.observer = new ViewObserver(agentComponents, leadership, _ -> HEALTHY);
        this.effects = new ObservationEffects(agentComponents, leadership, status, _ -> {});
    }

    /** What the node sees, as if it had just started. */
    public View view() {
        return view(Memory.NEW);
    }

    /** The view on which an HA cycle would decide, with the immediate effects applied. */
    public View view(Memory memory) {
        Observer.Observation observation = observer.observe(memory);
        observation.reading().ifPresent(effects::applyDcsReading);
        View view = observation.view().get();
        effects.disarmFenceIfSafe(view);
        return view;
    }

    /** Ends a cycle that sees this server and would be followed by the next after the default {@code loop_wait}. */
    public void publishes(PostgresState server) {
        postgres.is(server);
        View view = view();
        status.publish(
                view,
                PublishedTags.of(settings.file().tags(), false),
                view.dcs() instanceof DcsView.Seen ? Optional.of(clock.instant()) : Optional.empty(),
                server instanceof PostgresState.Running ? Optional.empty() : postgres.progress(),
                Deadline.after(view.now(), LeaseTiming.DEFAULT.loopWait()));
    }

    /** A cluster that exists, with this node's data. */
    public FakeNode initialized() {
        dcs.put(PREFIX + "initialize", Samples.SYSTEM.digits());
        dcs.put(
                PREFIX + "config",
                "{\"ttl\":30,\"loop_wait\":10,\"retry_timeout\":10,\"postgresql\":{\"use_pg_rewind\":true}}");
        return this;
    }

    /** The record of another member. */
    public FakeNode member(String name, String fields) {
        dcs.put(PREFIX + "members/" + name, fields);
        return this;
    }

    /** The value of a key of the cluster. */
    public Optional<String> key(String path) {
        return dcs.get(PREFIX + path);
    }

    /** Waits until no work runs. */
    public void idle() {
        Await.until(() -> slot.running().isEmpty());
    }

    @Override
    public void close() {
        slot.close();
    }
}
