package io.regent.agent.simulation.fault;

import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.server.ServerObservation;
import io.regent.agent.simulation.world.SimulatedAgent;
import io.regent.agent.view.OperatorRequest;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What people and service managers ask for, at the worst of moments. */
final class OperatorFaults {

    /** What operators change the settings of synchronous replication to. */
    private static final List<SynchronousSettings> SYNCHRONOUS = List.of(
            new SynchronousSettings(SynchronousMode.ON, false, 1, -1),
            new SynchronousSettings(SynchronousMode.ON, false, 2, -1),
            new SynchronousSettings(SynchronousMode.ON, true, 1, -1),
            new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1),
            new SynchronousSettings(SynchronousMode.QUORUM, true, 2, -1),
            new SynchronousSettings(SynchronousMode.QUORUM, true, 1, -1),
            new SynchronousSettings(SynchronousMode.OFF, false, 2, -1));

    private OperatorFaults() {}

    static Optional<Runnable> switchover(SimulatedScene simulatedScene) {
        return SimulatedScene.once(() -> simulatedScene
                .world()
                .leader()
                .ifPresent(leader -> simulatedScene
                        .operator()
                        .request(Optional.of(leader), candidate(simulatedScene, leader), Optional.empty())));
    }

    /** What has not been done by then is cancelled. */
    static Optional<Runnable> scheduledSwitchover(SimulatedScene simulatedScene) {
        var at = ServerObservation.EPOCH.plusNanos(simulatedScene.world().now()
                + simulatedScene.lasting().dividedBy(2).toNanos());
        return SimulatedScene.until(
                () -> simulatedScene
                        .world()
                        .leader()
                        .ifPresent(leader -> simulatedScene
                                .operator()
                                .request(Optional.of(leader), candidate(simulatedScene, leader), Optional.of(at))),
                () -> simulatedScene.world().forget(ClusterKey.FAILOVER));
    }

    static Optional<Runnable> failover(SimulatedScene simulatedScene) {
        return SimulatedScene.once(() -> simulatedScene
                .operator()
                .request(Optional.empty(), Optional.of(simulatedScene.other().name()), Optional.empty()));
    }

    static Optional<Runnable> pause(SimulatedScene simulatedScene) {
        return SimulatedScene.until(simulatedScene.operator()::pause, simulatedScene.operator()::resume);
    }

    static Optional<Runnable> changeTtl(SimulatedScene simulatedScene) {
        return SimulatedScene.until(
                () -> simulatedScene.operator().ttl(simulatedScene.half() ? 20 : 60),
                () -> simulatedScene
                        .operator()
                        .ttl(simulatedScene.world().wiring().ttl()));
    }

    static Optional<Runnable> changeSync(SimulatedScene simulatedScene) {
        int any = (int) (simulatedScene.lasting().toMillis() % SYNCHRONOUS.size());
        return SimulatedScene.once(() -> simulatedScene.operator().synchronous(SYNCHRONOUS.get(any)));
    }

    static Optional<Runnable> stopAgent(SimulatedScene simulatedScene) {
        return SimulatedScene.once(() -> simulatedScene.node().agent().ifPresent(SimulatedAgent::tellToStop));
    }

    static Optional<Runnable> restartServer(SimulatedScene simulatedScene) {
        return ask(simulatedScene, new OperatorRequest.Restart(Optional.empty()));
    }

    /** After one to eight seconds; a restart takes up to three, and a standby looks for its primary every five. */
    static Optional<Runnable> restartAndSwitchover(SimulatedScene simulatedScene) {
        Duration wait = Duration.ofMillis(1_000 + simulatedScene.variant() % 7_000);
        return SimulatedScene.once(() -> simulatedScene
                .world()
                .leader()
                .map(simulatedScene.world()::node)
                .ifPresent(primary -> {
                    primary.agent().ifPresent(agent -> agent.ask(new OperatorRequest.Restart(Optional.empty())));
                    simulatedScene
                            .world()
                            .scheduler()
                            .after(wait, Order.WORLD, SimulatedHost.ALWAYS_RUNNING, () -> switchover(simulatedScene));
                }));
    }

    static Optional<Runnable> reinitialize(SimulatedScene simulatedScene) {
        return ask(simulatedScene, new OperatorRequest.Reinitialize(simulatedScene.half(), false));
    }

    private static Optional<Runnable> ask(SimulatedScene simulatedScene, OperatorRequest request) {
        return SimulatedScene.once(() -> simulatedScene.node().agent().ifPresent(agent -> agent.ask(request)));
    }

    private static Optional<MemberName> candidate(SimulatedScene simulatedScene, MemberName leader) {
        return Optional.of(simulatedScene.other().name())
                .filter(other -> simulatedScene.half() && !other.equals(leader));
    }
}
