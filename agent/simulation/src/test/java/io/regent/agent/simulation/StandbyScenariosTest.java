package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.TTL;
import static io.regent.agent.simulation.Play.leader;
import static io.regent.agent.simulation.Play.play;
import static io.regent.agent.simulation.Play.standby;
import static io.regent.agent.simulation.Play.writer;
import static io.regent.agent.simulation.fault.Kind.FREEZE_POSTMASTER;
import static io.regent.agent.simulation.fault.Kind.POWER_CUT;
import static io.regent.agent.simulation.fault.Kind.SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.decision.Rule;
import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.MemberName;
import io.regent.dcs.Tags;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Goal: a standby that cannot be promoted keeps no writes away, and one that cannot stream is brought back. */
class StandbyScenariosTest {

    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    @Spec("LES-047")
    void a_leader_whose_postmaster_hangs_during_the_promotion_releases_the_lease_within_ttl() {
        play(stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode second = winnerAfterLossOf(stage, first);
            stage.happen(FREEZE_POSTMASTER, second.name(), HOUR);

            boolean released = stage.runUntil(() -> !stage.leader().equals(Optional.of(second)), TTL);

            assertThat(released).describedAs(stage.story()).isTrue();
            assertThat(stage.runUntil(() -> writer(stage).isPresent(), TTL))
                    .describedAs(stage.story())
                    .isTrue();
            assertThat(stage.world().rulesFired()).containsKey(Rule.HUNG_BEFORE_PROMOTION);
        });
    }

    @Test
    @Spec("LES-047")
    void a_standby_whose_postmaster_was_stopped_a_moment_ago_does_not_win_the_race() {
        play(Wiring.tagging("pg-3", new Tags(Map.of("failover_priority", 2))), stage -> {
            SimulatedNode preferred = stage.world().node(new MemberName("pg-3"));
            SimulatedNode first = leader(stage);
            assertThat(first).isNotSameAs(preferred);
            stage.happen(POWER_CUT, first.name(), HOUR);
            stage.runUntil(() -> stage.leader().isEmpty(), MINUTES);
            stage.happen(FREEZE_POSTMASTER, preferred.name(), HOUR);

            stage.runUntil(() -> stage.leader().isPresent(), TTL);

            assertThat(leader(stage)).describedAs(stage.story()).isNotSameAs(preferred);
        });
    }

    @Test
    @Spec("LES-047")
    void a_primary_whose_postmaster_hangs_during_a_switchover_is_replaced_within_ttl() {
        play(stage -> {
            SimulatedNode first = leader(stage);
            stage.happen(FREEZE_POSTMASTER, first.name(), HOUR);
            stage.happen(SWITCHOVER, first.name(), TTL);

            boolean released = stage.runUntil(() -> !stage.leader().equals(Optional.of(first)), TTL);

            assertThat(released).describedAs(stage.story()).isTrue();
            assertThat(stage.world().rulesFired()).containsKeys(Rule.STEP_DOWN, Rule.SERVER_HUNG);
        });
    }

    @Test
    @Spec("LES-074")
    void an_updated_standby_is_restarted_only_when_it_cannot_stream_any_more() {
        play(stage -> {
            Server standby = standby(stage).server();
            long postmaster = standby.incarnation();
            standby.installUpdate();
            stage.runFor(MINUTES);
            assertThat(standby.incarnation()).isEqualTo(postmaster);

            standby.streamingStopped();

            assertThat(stage.runUntil(standby::isStreaming, Duration.ofMinutes(1)))
                    .describedAs(stage.story())
                    .isTrue();
            stage.runFor(MINUTES);
            assertThat(stage.world().rulesFired()).containsEntry(Rule.RESTART_UPDATED_STANDBY, 1);
        });
    }

    /** The member that has just been told to promote. */
    private static SimulatedNode winnerAfterLossOf(Stage stage, SimulatedNode leader) {
        stage.happen(POWER_CUT, leader.name(), HOUR);
        stage.runUntil(
                () -> stage.leader()
                        .filter(node -> node.server().isBecomingPrimary())
                        .isPresent(),
                MINUTES);
        return leader(stage);
    }
}
