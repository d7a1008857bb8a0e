package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.forecast.AssumedFailure;
import io.regent.agent.forecast.Forecast;
import io.regent.agent.forecast.Prediction;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.World;
import io.regent.agent.trace.Cycle;
import io.regent.agent.trace.CycleRecording;
import io.regent.agent.trace.DecisionStep;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Asks what {@code regentctl what-if} would say, lets the loss happen, and compares with what the clients see. */
final class ForecastTrial {

    static final Duration LASTING = Duration.ofMinutes(5);

    /** For the HA cycle that notices the vacant lease, and the requests to unreachable members. */
    private static final Duration SLACK = Duration.ofSeconds(15);

    private ForecastTrial() {}

    static Prediction run(Stage stage, AssumedFailure loss) {
        return run(stage, loss, () -> {
            loss.members().stream().sorted().forEach(member -> stage.happen(Kind.POWER_CUT, member, LASTING));
            if (loss.dcs()) {
                stage.happen(Kind.STORE_DOWN, stage.world().nodes().getFirst().name(), LASTING);
            }
        });
    }

    static Prediction run(Stage stage, AssumedFailure loss, Runnable failure) {
        World world = stage.world();
        Prediction prediction = predict(stage, loss);
        Supplier<String> story = () -> "%s: %s%n%s".formatted(loss, prediction, stage.story());
        int promotions = world.ledger().promotions().size();

        failure.run();
        if (prediction instanceof Prediction.Failover failover) {
            stage.runFor(failover.within().plus(SLACK));
            assertThat(world.leader())
                    .as(story)
                    .get()
                    .matches(leader -> leader.equals(failover.leader())
                            || failover.alternatives().contains(leader));
        }
        stage.runFor(Duration.ofSeconds(100));
        long commits = world.ledger().commits();
        stage.runFor(Duration.ofSeconds(30));

        boolean writes = switch (prediction) {
            case Prediction.LeaderStays stays -> stays.commits() != Prediction.Commits.BLOCK;
            case Prediction.Failover failover ->
                !failover.blocked().contains(world.leader().orElseThrow());
            case Prediction.NoLeader _ -> false;
        };
        assertThat(stage.complaint()).as(story).isEmpty();
        assertThat(world.ledger().commits() > commits).as(story).isEqualTo(writes);
        assertThat(world.ledger().promotions())
                .as(story)
                .hasSize(promotions + (prediction instanceof Prediction.Failover ? 1 : 0));
        return prediction;
    }

    static Prediction predict(Stage stage, AssumedFailure loss) {
        return Forecast.of(
                        stage.world().nodes().stream()
                                .flatMap(node -> node.sightings().lastCycle().stream())
                                .map(ForecastTrial::overTheWire)
                                .toList(),
                        loss)
                .orElseThrow();
    }

    /** {@code regentctl} gets a view without the dynamic configuration. */
    private static DecisionStep overTheWire(DecisionStep step) {
        return CycleRecording.read(Json.compact(CycleRecording.of(
                        new Cycle(List.of(step), step.view().wallClock().toInstant()))))
                .getLast();
    }
}
