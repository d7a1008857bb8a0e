package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.becomesHealthy;
import static io.regent.agent.simulation.Play.leader;
import static io.regent.agent.simulation.Play.play;
import static io.regent.agent.simulation.Play.writer;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.decision.Rule;
import io.regent.agent.forecast.AssumedFailure;
import io.regent.agent.forecast.Prediction;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.Configuration;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.WriteHold;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.postgres.Role;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: no client commits during a write hold, and its release brings back a primary that has lost nothing. */
class WriteHoldScenariosTest {

    private static final String SLOT = "app";

    @Test
    void the_leader_stays_the_same_from_the_hold_to_its_release() {
        play(stage -> {
            SimulatedNode first = leader(stage);

            hold(stage);
            nobodyWritesFor(stage, MINUTES);

            assertThat(leader(stage)).isSameAs(first);
            assertThat(stage.world().nodes()).allMatch(node -> node.server().runsAs(Role.STANDBY));
            assertThat(stage.world().rulesFired()).containsKey(Rule.HOLD).doesNotContainKey(Rule.STANDBY_LEADER);
            release(stage);
            assertThat(writer(stage)).containsSame(first);
        });
    }

    @Test
    void the_forecast_counts_the_earlier_commits_that_an_asynchronous_standby_lacks() {
        play(stage -> {
            SimulatedNode first = leader(stage);
            stage.world().nodes().stream()
                    .filter(node -> node != first)
                    .forEach(standby -> stage.happen(Kind.HANG_NODES, first.name(), standby.name(), MINUTES));
            stage.runFor(Duration.ofSeconds(2));
            hold(stage);

            assertThat(ForecastTrial.predict(stage, new AssumedFailure(Set.of(first.name()), false)))
                    .isInstanceOfSatisfying(
                            Prediction.Failover.class,
                            failover ->
                                    assertThat(failover.lostBytes().orElse(0)).isPositive());
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "CUT_FROM_STORE", "STOP_AGENT", "SWITCHOVER"})
    @FullRun.Only
    void a_new_leader_is_promoted_only_after_the_release(Kind fault) {
        play(stage -> {
            hold(stage);
            SimulatedNode first = leader(stage);

            stage.happen(fault, first.name(), Duration.ofMinutes(2));
            nobodyWritesFor(stage, MINUTES);

            SimulatedNode second = leader(stage);
            assertThat(second).isNotSameAs(first);
            assertThat(second.server().upstream()).isEmpty();
            assertThat(first.server().upstream()).contains(second.name().value());
            release(stage);
            assertThat(writer(stage)).containsSame(second);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL_SERVER", "KILL_AGENT", "RESTART_SERVER", "STORE_WIPED"})
    @FullRun.Only
    void the_hold_outlasts(Kind fault) {
        play(stage -> {
            hold(stage);

            stage.happen(fault, leader(stage).name(), Duration.ofMinutes(1));
            nobodyWritesFor(stage, MINUTES);

            release(stage);
        });
    }

    @Test
    @FullRun.Only
    void the_hold_outlasts_a_dcs_outage() {
        play(stage -> {
            hold(stage);

            stage.world().storeDown(true);
            nobodyWritesFor(stage, Duration.ofMinutes(1));
            stage.world().storeDown(false);
            nobodyWritesFor(stage, Duration.ofMinutes(1));

            release(stage);
        });
    }

    @Test
    void a_release_while_the_primary_stops_brings_it_back() {
        play(stage -> {
            stage.happen(Kind.SLOW_STOP, leader(stage).name(), Play.TTL);
            configure(stage, WriteHold::on);
            assertThat(stage.runUntil(() -> writer(stage).isEmpty(), MINUTES)).isTrue();

            release(stage);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ON", "QUORUM"})
    void a_standby_that_lacks_acknowledged_commits_never_leads(SynchronousMode mode) {
        play(Wiring.synchronous(new SynchronousSettings(mode, false, 1, -1)), stage -> {
            SimulatedNode behind = Play.standby(stage);
            stage.happen(Kind.POWER_CUT, behind.name(), MINUTES);
            stage.runFor(Duration.ofMinutes(1));
            configure(stage, config -> DocumentPatch.apply(config, Map.of("maximum_lag_on_failover", 1L << 40)));
            hold(stage);

            stage.world().nodes().stream()
                    .filter(node -> node != behind)
                    .forEach(node -> stage.happen(Kind.POWER_CUT, node.name(), Duration.ofMinutes(5)));
            nobodyWritesFor(stage, Duration.ofMinutes(4));

            assertThat(behind.server().runsAs(Role.STANDBY)).isTrue();
            assertThat(stage.leader()).isEmpty();
            release(stage);
            assertThat(stage.world()
                            .ledger()
                            .missingFrom(
                                    leader(stage).server().data().orElseThrow().wal()))
                    .isZero();
        });
    }

    @Test
    @FullRun.Only
    void logical_slots_outlast_a_long_hold_and_a_failover_in_it() {
        play(stage -> {
            configure(
                    stage,
                    config -> Configuration.withLogicalSlot(new DynamicConfig(config), SLOT)
                            .document());
            stage.runFor(MINUTES);
            hold(stage);

            stage.happen(Kind.POWER_CUT, leader(stage).name(), MINUTES);
            nobodyWritesFor(stage, Duration.ofMinutes(35));
            release(stage);

            assertThat(leader(stage).server().slots().logical()).containsKey(SLOT);
            assertThat(leader(stage).server().slots().made()).isEmpty();
        });
    }

    private static void hold(Stage stage) {
        configure(stage, WriteHold::on);
        assertThat(stage.runUntil(
                        () -> WriteHold.findWritableMember(stage.world().cluster())
                                .isEmpty(),
                        MINUTES))
                .describedAs(stage.story())
                .isTrue();
        nobodyWritesFor(stage, Play.TTL);
    }

    private static void nobodyWritesFor(Stage stage, Duration time) {
        assertThat(stage.runUntil(() -> writer(stage).isPresent(), time))
                .describedAs(stage.story())
                .isFalse();
        assertThat(stage.complaint()).describedAs(stage.story()).isEmpty();
    }

    private static void release(Stage stage) {
        long commits = stage.world().ledger().commits();
        configure(stage, WriteHold::off);
        assertThat(stage.runUntil(() -> stage.world().ledger().commits() > commits, MINUTES) && becomesHealthy(stage))
                .describedAs(stage.story())
                .isTrue();
    }

    private static void configure(Stage stage, UnaryOperator<Map<String, Object>> change) {
        Map<String, Object> config =
                stage.world().cluster().config().orElseThrow().value().document();
        stage.world().store(ClusterKey.CONFIG, DcsValueFormat.config(new DynamicConfig(change.apply(config))));
    }
}
