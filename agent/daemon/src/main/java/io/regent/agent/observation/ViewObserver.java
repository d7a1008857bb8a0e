package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.Observer;
import io.regent.agent.cycle.ReleaseView;
import io.regent.agent.execution.AgentComponents;
import io.regent.agent.execution.Leadership;
import io.regent.agent.execution.StoreAdoption;
import io.regent.agent.view.Answers;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Memory;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.View;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.Deadline;
import io.regent.postgres.PostgresState;
import java.util.function.Function;

/**
 * The view with which a turn begins. {@link StoreWatcher}, {@link ServerWatcher} and the probes say what is; what follows from it before the
 * table is asked is in {@link StoreAdoption} and {@link Leadership#relax}.
 */
public final class ViewObserver implements Observer {

    private final AgentComponents agentComponents;
    private final Leadership leadership;
    private final StoreWatcher store;
    private final StoreAdoption adoption;
    private final ServerWatcher server;
    private final Function<PostgresState, ServerHealth> vitals;

    /**
     * @param vitals how the server and its disk are, given what was seen of it
     */
    public ViewObserver(
            AgentComponents agentComponents, Leadership leadership, Function<PostgresState, ServerHealth> vitals) {
        MachineClock clock = agentComponents.clocks().monotonic();
        this.agentComponents = agentComponents;
        this.leadership = leadership;
        this.vitals = vitals;
        this.store = new StoreWatcher(clock, agentComponents.store());
        this.adoption = new StoreAdoption(agentComponents, leadership);
        this.server = new ServerWatcher(clock, agentComponents.postgres());
    }

    /**
     * Asks the store and the server at the same time, so that both together take {@code retry_timeout} at most, but for the first
     * time. The work comes first: what it has done before it ended shows in what the server says afterwards, never the other way round.
     */
    @Override
    public View observe(Memory memory) {
        LiveSettings settings = agentComponents.settings();
        MachineClock clock = agentComponents.clocks().monotonic();
        long began = clock.nanos();
        Deadline limit = Deadline.after(began, server.limit(settings.lease().unhurried()));
        BackgroundWork work = agentComponents.slot().look();
        TimeLimitedCall<ServerWatcher.Sight> look = isShutDown(work) ? TimeLimitedCall.notAsked(clock) : server.look();
        ReleaseView known =
                ReleaseView.of(work, memory, settings.lease().ttl(), began).orElse(null);
        DcsView dcs;
        Lease lease;
        if (known == null) {
            StoreWatcher.Reading reading = store.read();
            dcs = reading.dcs();
            lease = StoreWatcher.lease(dcs, settings.file().name());
            adoption.adopt(dcs, lease, reading.asked());
        } else {
            dcs = known.dcs();
            lease = known.lease();
        }
        if (dcs instanceof DcsView.Silent
                && leadership.until().isPresent()
                && settings.lease().isShort()) {
            // nothing keeps the lease meanwhile
            limit = Deadline.after(began, settings.lease().retryTimeout());
        }
        PostgresState postgres =
                server.answer(look, agentComponents.keeper().waitFor(look, limit.leftAt(clock.nanos())));
        var view = new View(
                began,
                agentComponents.clocks().timeOfDay(),
                settings.file().name(),
                settings.forDecision(),
                dcs,
                lease,
                postgres,
                work,
                leadership.watchdog(),
                Answers.NONE,
                agentComponents.voter().notice(),
                vitals.apply(postgres),
                agentComponents.requests().waiting(),
                agentComponents.requests().isStopping(),
                memory);
        leadership.relax(view);
        return view;
    }

    /** A server that has written its last record has no more to say, and the hand-over does not wait for a look at it. */
    private static boolean isShutDown(BackgroundWork work) {
        return work instanceof BackgroundWork.Running running
                && running.shutDownAt().isPresent();
    }
}
