package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.TTL;
import static io.regent.agent.simulation.Play.TURN;
import static io.regent.agent.simulation.Play.becomesHealthy;
import static io.regent.agent.simulation.Play.leader;
import static io.regent.agent.simulation.Play.play;
import static io.regent.agent.simulation.Play.standby;
import static io.regent.agent.simulation.Play.writer;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.server.Tempo.Slowness;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.ClusterKey;
import io.regent.postgres.LoginFailure;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a promotion that outlives the agent that requested it ends under the leader lease, or not at all. */
class PendingPromotionScenariosTest {

    @Test
    void a_new_agent_that_cannot_log_in_does_not_release_the_lease_beside_the_promotion() {
        play(stage -> {
            SimulatedNode node = promotingWithoutAgent(stage);
            node.server().failLogins(Optional.of(LoginFailure.REFUSED));

            node.startAgent();

            assertNoSecondPrimary(stage, node);
        });
    }

    @Test
    void a_new_agent_that_finds_another_leader_stops_the_promotion() {
        play(stage -> {
            SimulatedNode node = promotingWithoutAgent(stage);
            stage.world().forget(ClusterKey.LEADER);
            assertThat(stage.runUntil(() -> stage.leader().isPresent(), TTL)).isTrue();

            node.startAgent();

            assertNoSecondPrimary(stage, node);
        });
    }

    @Test
    void a_new_agent_that_renews_the_lease_and_then_loses_the_dcs_stops_the_promotion() {
        play(stage -> {
            SimulatedNode node = promotingWithoutAgent(stage);
            long renewals = node.renewals();
            node.startAgent();
            assertThat(stage.runUntil(() -> node.renewals() > renewals, TTL)).isTrue();
            stage.runFor(Duration.ofMillis(100));

            stage.happen(Kind.ISOLATE, node.name(), Duration.ofHours(1));

            assertNoSecondPrimary(stage, node);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_new_agent_that_keeps_the_lease_completes_the_promotion(boolean withWatchdog) {
        play(withWatchdog ? Wiring.watchdogInsteadOfFence() : Wiring.whole(), stage -> {
            SimulatedNode node = promotingWithoutAgent(stage);
            long postmaster = node.server().incarnation();

            node.startAgent();
            stage.runFor(TTL.multipliedBy(2));
            node.server().tempo().normal(Slowness.HUNG_PROMOTION);

            assertThat(becomesHealthy(stage)).as(stage.story()).isTrue();
            assertThat(writer(stage)).contains(node);
            assertThat(node.server().incarnation()).isEqualTo(postmaster);
        });
    }

    @Test
    void a_new_agent_leaves_an_ordinary_standby_running() {
        play(stage -> {
            SimulatedNode node = standby(stage);
            long postmaster = node.server().incarnation();

            node.killAgent();
            stage.runFor(MINUTES);

            assertThat(becomesHealthy(stage)).as(stage.story()).isTrue();
            assertThat(node.server().incarnation()).isEqualTo(postmaster);
        });
    }

    /** A switchover whose promotion hangs. The candidate holds the lease, and its agent has just been killed. */
    private static SimulatedNode promotingWithoutAgent(Stage stage) {
        SimulatedNode node = standby(stage);
        node.server().tempo().slow(Slowness.HUNG_PROMOTION);
        stage.happen(Kind.FAILOVER, leader(stage).name(), node.name(), Duration.ZERO);
        assertThat(stage.runUntil(node.server()::isBecomingPrimary, MINUTES))
                .as(stage.story())
                .isTrue();
        stage.runFor(TURN);
        node.loseAgent();
        return node;
    }

    /** Lets the promotion go on as soon as another member accepts writes, which is when O1 would see two primaries. */
    private static void assertNoSecondPrimary(Stage stage, SimulatedNode node) {
        assertThat(stage.runUntil(() -> writer(stage).isPresent(), MINUTES.multipliedBy(3)))
                .as(stage.story())
                .isTrue();
        node.server().tempo().normal(Slowness.HUNG_PROMOTION);

        boolean commits = stage.runUntil(node::canCommit, TTL);
        assertThat(commits).as(stage.story()).isFalse();
    }
}
