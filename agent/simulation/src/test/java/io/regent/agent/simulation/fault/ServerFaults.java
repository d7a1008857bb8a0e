package io.regent.agent.simulation.fault;

import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Tempo.Slowness;
import io.regent.postgres.Role;
import java.util.Optional;

/** What happens to a PostgreSQL server. */
final class ServerFaults {

    private ServerFaults() {}

    static Optional<Runnable> kill(SimulatedScene simulatedScene) {
        return SimulatedScene.once(simulatedScene.node().server()::die);
    }

    static Optional<Runnable> killBackend(SimulatedScene simulatedScene) {
        Server server = simulatedScene.node().server();
        return SimulatedScene.once(() -> {
            if (server.runsAs(Role.PRIMARY)) {
                server.tempo().nextRecoveryTakes(simulatedScene.lasting());
                server.loseBackend();
            }
        });
    }

    static Optional<Runnable> hang(SimulatedScene simulatedScene) {
        Server server = simulatedScene.node().server();
        return SimulatedScene.until(() -> server.hang(true), () -> server.hang(false));
    }

    static Optional<Runnable> freezeBackend(SimulatedScene simulatedScene) {
        return SimulatedScene.once(() -> simulatedScene.node().server().freezeBackend(simulatedScene.lasting()));
    }

    static Optional<Runnable> freezePostmaster(SimulatedScene simulatedScene) {
        return SimulatedScene.once(() -> simulatedScene.node().server().freezePostmaster(simulatedScene.lasting()));
    }

    static Optional<Runnable> busyCheckpointer(SimulatedScene simulatedScene) {
        var commits = simulatedScene.node().server().commits();
        return SimulatedScene.until(commits::beginSlowCheckpoint, commits::endSlowCheckpoint);
    }

    static Optional<Runnable> slowStop(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.ARCHIVER_AT_STOP);
    }

    static Optional<Runnable> slowStopWalsender(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.WALSENDER_AT_STOP);
    }

    static Optional<Runnable> slowStopWorker(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.WORKER_AT_STOP);
    }

    static Optional<Runnable> slowStart(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.START);
    }

    static Optional<Runnable> slowPromotion(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.PROMOTION);
    }

    static Optional<Runnable> hangPromotion(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.HUNG_PROMOTION);
    }

    static Optional<Runnable> slowHook(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.HOOK);
    }

    static Optional<Runnable> slowReplication(SimulatedScene simulatedScene) {
        return slow(simulatedScene, Slowness.REPLICATION);
    }

    static Optional<Runnable> delayedReplay(SimulatedScene simulatedScene) {
        Server server = simulatedScene.node().server();
        if (server.runsAs(Role.STANDBY)) {
            server.die();
        }
        return slow(simulatedScene, Slowness.REPLAY);
    }

    static Optional<Runnable> walGone(SimulatedScene simulatedScene) {
        Server server = simulatedScene.node().server();
        long end = server.data().map(data -> data.wal().end()).orElse(0L);
        return SimulatedScene.until(() -> server.oldLog().loseUpTo(end), server.oldLog()::find);
    }

    private static Optional<Runnable> slow(SimulatedScene simulatedScene, Slowness what) {
        var tempo = simulatedScene.node().server().tempo();
        return SimulatedScene.until(() -> tempo.slow(what), () -> tempo.normal(what));
    }
}
