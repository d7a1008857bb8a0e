package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.Equipped;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.SynchronousMode;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;

/** A cluster from its birth through several operations in a row. */
record OperationHistory(long seed, int members, Wiring wiring, List<OperationPlan> plans) {

    private static final int ATTEMPTS = 5;

    private record Setup(SynchronousSettings synchronous, boolean failsafeMode) implements Equipped {}

    /** With the replication mode and failsafe mode that the seed chooses. */
    static OperationHistory of(long seed, int members, List<OperationPlan> plans) {
        var chance = new Chance(seed, "set-up");
        SynchronousSettings synchronous = chance.oneIn(2)
                ? SynchronousSettings.NONE
                : new SynchronousSettings(
                        chance.oneOf(List.of(SynchronousMode.ON, SynchronousMode.QUORUM)),
                        members > 1 && chance.oneIn(3),
                        1,
                        -1);
        return new OperationHistory(seed, members, new Setup(synchronous, chance.oneIn(4)), plans);
    }

    /** The stage when all is over. */
    Stage play() {
        Stage stage = once();
        for (int attempt = 1; attempt < ATTEMPTS && stage.verdict().disturbed(); attempt++) {
            stage = once();
        }
        return stage;
    }

    /** The same, and no oracle may have complained. */
    Stage assertSound() {
        Stage stage = play();
        assertThat(stage.complaint())
                .describedAs(() -> this + "\n" + stage.story())
                .isEmpty();
        return stage;
    }

    private Stage once() {
        try (var stage = new Stage(seed, members, wiring, Oracle.safety())) {
            stage.recovers(Duration.ZERO);
            for (OperationPlan plan : plans) {
                if (stage.complaint().isEmpty()) {
                    new OperationRun(stage, plan).run();
                }
            }
            return stage;
        }
    }
}
