package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.Healthy;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.Equipped;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.ClusterKey;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Goal: whatever fails, no PgBouncer stays paused, all end at the primary, and the members take base backups one at a time. */
class PoolerAndBackupSimulationTest {

    private static final Duration LENGTH = Duration.ofMinutes(12);

    static final Wiring EQUIPPED = new Equipped() {};

    /** What pauses poolers, and what keeps an agent from resuming them. */
    static final Set<Kind> AROUND_A_PAUSE = EnumSet.of(
            Kind.SWITCHOVER,
            Kind.RESTART_SERVER,
            Kind.RESTART_AND_SWITCHOVER,
            Kind.STOP_AGENT,
            Kind.KILL_AGENT,
            Kind.CUT_NODES,
            Kind.SLOW_NODES,
            Kind.ISOLATE,
            Kind.FREEZE_MACHINE,
            Kind.POWER_CUT,
            Kind.STORE_DOWN,
            Kind.LOST_REPLIES);

    @Test
    void every_kind_of_fault_leaves_poolers_and_backups_in_order() {
        SimulationTest.assertSound(
                new Histories(3, LENGTH, Kind.random(), EQUIPPED).judgedForSafety(), SimulationTest.seeds(1, 15));
    }

    @Test
    @FullRun.Only
    void faults_around_a_pause_leave_no_pooler_paused() {
        SimulationTest.assertSound(
                new Histories(3, LENGTH, AROUND_A_PAUSE, EQUIPPED).judgedForSafety(), SimulationTest.seeds(1, 40));
    }

    @Test
    void a_pooler_that_missed_its_resume_gets_it_when_its_member_is_back() {
        try (Stage stage = healthy()) {
            SimulatedNode away = missResume(stage);

            away.startAgent();

            assertThat(Play.becomesHealthy(stage)).describedAs(stage::story).isTrue();
            assertThat(stage.runFor(Play.TTL)).isTrue();
            assertThat(stage.world().stored(ClusterKey.POOLERS)).isEmpty();
        }
    }

    @Test
    void the_oracle_notices_a_pooler_that_the_dcs_has_forgotten() {
        try (Stage stage = healthy()) {
            SimulatedNode away = missResume(stage);
            stage.world().forget(ClusterKey.POOLERS);

            away.startAgent();

            stage.runFor(Simulation.RECOVERY);
            assertThat(stage.complaint().orElse("")).startsWith("O15");
        }
    }

    @Test
    void the_oracle_notices_a_backup_that_outlasts_the_role() {
        Wiring deaf = new Equipped() {
            @Override
            public boolean backupsEnd() {
                return false;
            }
        };
        try (var stage = new Stage(4711, 3, deaf, Oracle.safety())) {
            stage.runFor(Play.MINUTES);
            SimulatedNode taker = stage.world().nodes().stream()
                    .filter(node -> node.agent().orElseThrow().isTakingBackup())
                    .findFirst()
                    .orElseThrow();

            stage.happen(Kind.CUT_FROM_STORE, taker.name(), Simulation.RECOVERY);

            stage.runFor(Simulation.RECOVERY);
            assertThat(stage.complaint().orElse("")).startsWith("O16");
        }
    }

    private static Stage healthy() {
        var stage = new Stage(4711, 3, EQUIPPED, Oracle.safety());
        assertThat(stage.runUntil(() -> new Healthy().complaint(stage.world()).isEmpty(), Simulation.RECOVERY))
                .isTrue();
        return stage;
    }

    /** A standby loses its agent and its network while its pooler is paused, and all other agents restart before the network is back. */
    private static SimulatedNode missResume(Stage stage) {
        SimulatedNode away = Play.standby(stage);
        stage.happen(Kind.RESTART_SERVER, Play.leader(stage).name(), Duration.ZERO);
        assertThat(stage.runUntil(() -> away.pooler().pausedAt().isPresent(), Play.TTL))
                .isTrue();
        away.loseAgent();
        stage.happen(Kind.ISOLATE, away.name(), Play.MINUTES);
        stage.runFor(Duration.ofMinutes(2));
        stage.world().nodes().forEach(SimulatedNode::killAgent);
        stage.runFor(Duration.ofMinutes(2));
        return away;
    }
}
