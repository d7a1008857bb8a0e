package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.TTL;
import static io.regent.agent.simulation.Play.becomesHealthy;
import static io.regent.agent.simulation.Play.leader;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.AcknowledgedIsDurable;
import io.regent.agent.simulation.oracle.OneWriter;
import io.regent.agent.simulation.server.Directory;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.agent.view.OperatorRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Tags;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: a synchronous standby does not replace its data with a copy that lacks commits which it has acknowledged. */
class CloneScenariosTest {

    enum Cause {
        REINIT,
        EMPTY_DISK
    }

    @ParameterizedTest
    @EnumSource(Cause.class)
    void a_lagging_clonefrom_standby_is_not_cloned_while_the_primary_dies(Cause cause) {
        try (var stage = new Stage(4711, 3, new AllTagged(), List.of(new OneWriter(), new AcknowledgedIsDurable()))) {
            assertThat(becomesHealthy(stage)).isTrue();
            stage.runFor(TTL);
            SimulatedNode primary = leader(stage);
            List<SimulatedNode> standbys = stage.world().nodes().stream()
                    .filter(node -> !node.equals(primary))
                    .toList();
            SimulatedNode current = standbys.getFirst();

            stage.happen(Kind.HANG_NODES, primary.name(), standbys.getLast().name(), TTL);
            stage.runFor(Duration.ofSeconds(2));
            stage.happen(Kind.POWER_CUT, primary.name(), MINUTES.multipliedBy(2));
            switch (cause) {
                case REINIT -> current.agent().orElseThrow().ask(new OperatorRequest.Reinitialize(false, true));
                case EMPTY_DISK -> {
                    current.server().die();
                    current.server().replace(new Directory.Empty());
                }
            }
            stage.runFor(MINUTES);

            assertThat(stage.complaint()).as(stage::story).isEmpty();
            stage.runFor(MINUTES);
            assertThat(becomesHealthy(stage)).as(stage::story).isTrue();
            assertThat(stage.complaint()).as(stage::story).isEmpty();
        }
    }

    /** Quorum commit, and the tag {@code clonefrom} on every member. */
    private record AllTagged() implements Wiring {

        @Override
        public SynchronousSettings synchronous() {
            return new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1);
        }

        @Override
        public Tags tags(MemberName member) {
            return new Tags(Map.of("clonefrom", true));
        }
    }
}
