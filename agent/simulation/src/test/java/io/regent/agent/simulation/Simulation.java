package io.regent.agent.simulation;

import io.regent.agent.simulation.fault.SimulatedPlan;
import io.regent.agent.simulation.oracle.Idle;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.Wiring;
import java.time.Duration;
import java.util.List;

/** One cluster from its birth through its faults to its recovery. */
final class Simulation {

    /** Within this time after everything is healed the cluster is whole again. */
    static final Duration RECOVERY = Duration.ofMinutes(5);

    private static final Duration CALM = Duration.ofSeconds(60);
    private static final Duration IDLE = Duration.ofSeconds(40);

    private final Stage stage;
    private final SimulatedPlan simulatedPlan;

    Simulation(long seed, int members, SimulatedPlan simulatedPlan, Wiring wiring, List<Oracle> oracles) {
        this.stage = new Stage(seed, members, wiring, oracles);
        this.simulatedPlan = simulatedPlan;
    }

    /** Runs until something is wrong or the end is reached. */
    SimulationVerdict run() {
        try (stage) {
            stage.plan(simulatedPlan);
            if (stage.runFor(simulatedPlan.length())) {
                stage.heal();
                // a cluster that takes base backups every few minutes is never idle
                if (stage.recovers(CALM) && !stage.world().wiring().backups()) {
                    beIdle();
                }
            }
            return stage.verdict();
        }
    }

    /** What happened. */
    String story() {
        return stage.story();
    }

    private void beIdle() {
        stage.stopClients();
        if (stage.runFor(CALM)) {
            var idle = new Idle(stage.world());
            if (stage.runFor(IDLE)) {
                idle.complaint(stage.world()).ifPresent(stage::complain);
            }
        }
    }
}
