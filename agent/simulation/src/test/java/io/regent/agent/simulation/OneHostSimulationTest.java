package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.decision.Rule;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.server.ServerParts;
import io.regent.agent.simulation.world.SimulatedNetwork;
import io.regent.agent.simulation.world.SimulatedNetwork.Port;
import io.regent.agent.simulation.world.SimulatedNetwork.Trouble;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: on the default cluster, any fault of one host or its links stops writes for at most 15 s, and a hung or full disk for 30 s. Method: faults from
 * a space, so that no list decides which are tried. {@code -Dregent.sim.seed} runs one history, and {@code -Dregent.sim.histories} sets their number.
 */
class OneHostSimulationTest {

    private static final List<DefaultCluster> CLUSTERS =
            List.of(DefaultCluster.THREE, DefaultCluster.WITH_WITNESS, DefaultCluster.THREE, DefaultCluster.IN_SITES);

    /** The time limit of a test applies to each batch. */
    static Stream<Named<List<Long>>> batchesOfSeeds() {
        long first = Long.getLong("regent.sim.seed", 1);
        int count = Integer.getInteger("regent.sim.histories", first == 1 ? FullRun.count(12, 2_000) : 1);
        return LongStream.range(first, first + count)
                .boxed()
                .gather(Gatherers.windowFixed(100))
                .map(seeds -> Named.of("from seed " + seeds.getFirst(), seeds));
    }

    @ParameterizedTest
    @MethodSource("batchesOfSeeds")
    void any_faults_of_one_host_keep_the_bound(List<Long> seeds) {
        List<OneHostHistory.Result> failed = seeds.stream()
                .map(OneHostSimulationTest::run)
                .filter(result -> !result.sound())
                .toList();

        assertThat(failed.size())
                .as(() -> failed.stream()
                                .map(OneHostHistory.Result::summary)
                                .collect(Collectors.joining("\n", "", "\n\n"))
                        + failed.getFirst().story())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {217, 337, 485, 620, 777, 1127, 92321, 92601, 121557, 200293, 200428, 200641})
    void a_history_that_once_exceeded_the_bound_keeps_it(long seed) {
        OneHostHistory.Result result = run(seed);

        assertThat(result.sound()).as(result.summary() + result.story()).isTrue();
    }

    /** A restart does not repair the fault here, so a second one would be in vain. */
    @ParameterizedTest
    @CsvSource({"1, ERRORS, 1", "1, STOPPED, 0", "3, ERRORS, 0"})
    void a_standby_that_alone_rejects_sessions_is_restarted_once(
            int broken, ServerParts.Failure failure, int restarts) {
        try (var stage = new Stage(1, 3, DefaultCluster.THREE, Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL.multipliedBy(2)))
                    .as(stage::story)
                    .isTrue();
            SimulatedNode primary = Play.leader(stage);

            stage.world().nodes().stream()
                    .sorted(Comparator.comparing(node -> node == primary))
                    .limit(broken)
                    .forEach(node -> node.server().parts().fail(ServerParts.Part.NEW_SESSIONS, failure));

            for (Duration time : List.of(OneHostHistory.BOUND, Play.TTL.multipliedBy(3))) {
                stage.runFor(time);
                assertThat(stage.world().rulesFired().getOrDefault(Rule.RESTART_REJECTING, 0))
                        .as(stage::story)
                        .isEqualTo(restarts);
            }
            assertThat(stage.complaint()).as(stage::story).isEmpty();
        }
    }

    @Test
    void overload_causes_no_failover() {
        assertFailovers(0, stage -> {
            SimulatedNode primary = Play.leader(stage);
            primary.server().parts().overload(true);
            stage.world().nodes().forEach(node -> stage.happen(Kind.SLOW_REPLICATION, node.name(), Play.MINUTES));
            stage.runFor(Play.MINUTES);
        });
    }

    @Test
    void a_primary_that_is_too_busy_for_sessions_from_other_hosts_stays() {
        assertFailovers(0, stage -> {
            ServerParts parts = Play.leader(stage).server().parts();
            parts.keepBusy();
            parts.fail(ServerParts.Part.REMOTE_SESSIONS, ServerParts.Failure.STOPPED);
            stage.runFor(Play.TTL);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW_SESSIONS", "REMOTE_SESSIONS", "WAL_SENDERS"})
    void a_fault_that_all_members_share_causes_no_failover(ServerParts.Part part) {
        assertFailovers(0, stage -> {
            stage.world().nodes().forEach(node -> node.server().parts().fail(part, ServerParts.Failure.ERRORS));
            stage.runFor(Play.TTL);
        });
    }

    @ParameterizedTest
    @CsvSource({"3, STOPPED, false", "3, ERRORS, false", "2, STOPPED, false", "3, STOPPED, true"})
    void a_primary_that_only_serves_its_open_sessions_is_replaced(
            int members, ServerParts.Failure failure, boolean withoutDcs) {
        try (var stage = new Stage(1, members, new DefaultCluster(members, List.of()), Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();

            Play.leader(stage).server().parts().fail(ServerParts.Part.REMOTE_SESSIONS, failure);
            if (withoutDcs) {
                stage.happen(Kind.CUT_FROM_STORE, Play.leader(stage).name(), Play.MINUTES);
            }

            assertThat(OneHostHistory.longestOutage(stage, () -> {}))
                    .as(stage::story)
                    .isLessThan(OneHostHistory.BOUND);
            assertThat(stage.complaint()).as(stage::story).isEmpty();
        }
    }

    /** The two data members see the same in each case, so only the witness can tell whether a failover helps. */
    @ParameterizedTest
    @CsvSource({
        "primary, CUT, 1",
        "primary, HUNG, 1",
        "standby, CUT, 0",
        "standby, HUNG, 0",
        "neither, CUT, 0",
        "neither, HUNG, 0"
    })
    void a_witness_decides_which_of_two_members_is_cut_off(String cutOff, Trouble trouble, int failovers) {
        try (var stage = new Stage(1, 2, DefaultCluster.WITH_WITNESS, Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();
            SimulatedNode primary = Play.leader(stage);
            SimulatedNetwork network = stage.world().network();

            for (SimulatedNode node : stage.world().nodes()) {
                String port = Port.POSTGRES.of(node.name().value());
                stage.world().nodes().stream()
                        .filter(other -> other != node)
                        .forEach(other -> network.trouble(other.name().value(), port, trouble));
                if (cutOff.equals(node == primary ? "primary" : "standby")) {
                    network.trouble(SimulatedNetwork.WITNESS.value(), port, trouble);
                    stage.happen(Kind.CUT_FROM_CLIENTS, node.name(), Play.MINUTES);
                }
            }

            assertThat(OneHostHistory.longestOutage(stage, () -> {}))
                    .as(stage::story)
                    .isLessThan(OneHostHistory.BOUND);
            assertThat(stage.complaint()).as(stage::story).isEmpty();
            assertThat(primary.server().primaryStops()).as(stage::story).isEqualTo(failovers);
        }
    }

    /** The primary's open sessions still commit. In strict mode nothing would after a failover, because it could not follow its successor. */
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void a_primary_gives_way_to_a_standby_that_it_cannot_reach_only_if_that_may_continue_alone(
            boolean strict, int failovers) {
        try (var stage = new Stage(1, 2, DefaultCluster.WITH_WITNESS, Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();
            World world = stage.world();
            var sync = new SynchronousSettings(SynchronousMode.QUORUM, strict, 1, -1);
            world.store(ClusterKey.CONFIG, DcsValueFormat.config(world.document(LikeInit.DEFAULT.ttl(), sync, false)));
            stage.runFor(OneHostHistory.BOUND);
            SimulatedNode primary = Play.leader(stage);

            primary.server().parts().fail(ServerParts.Part.REMOTE_SESSIONS, ServerParts.Failure.ERRORS);
            world.nodes().stream()
                    .filter(node -> node != primary)
                    .forEach(standby -> world.network()
                            .trouble(
                                    primary.name().value(),
                                    Port.POSTGRES.of(standby.name().value()),
                                    Trouble.CUT));
            stage.runFor(OneHostHistory.BOUND);

            assertThat(stage.complaint()).as(stage::story).isEmpty();
            assertThat(primary.server().primaryStops()).as(stage::story).isEqualTo(failovers);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW_SESSIONS", "REMOTE_SESSIONS"})
    void a_fault_that_follows_the_load_causes_one_failover(ServerParts.Part part) {
        assertFailovers(1, stage -> {
            for (int round = 0; round < 3; round++) {
                ServerParts parts = Play.leader(stage).server().parts();
                parts.fail(part, ServerParts.Failure.ERRORS);
                stage.runFor(Play.TTL);
                parts.repair(part);
                assertThat(Play.becomesHealthy(stage)).as(stage::story).isTrue();
            }
        });
    }

    @Test
    void a_query_that_crashes_every_primary_causes_one_failover() {
        try (var stage = new Stage(1, 3, DefaultCluster.THREE, Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();
            stage.stopClients();
            int failovers = 0;

            for (int crash = 0; crash < 14; crash++) {
                SimulatedNode primary = Play.leader(stage);
                primary.server().tempo().nextRecoveryTakes(Duration.ofMillis(500));
                primary.server().loseBackend();
                stage.runFor(Duration.ofSeconds(20));
                failovers += Play.leader(stage) == primary ? 0 : 1;
            }

            assertThat(stage.complaint()).as(stage::story).isEmpty();
            assertThat(failovers).isOne();
        }
    }

    private static OneHostHistory.Result run(long seed) {
        return new OneHostHistory(CLUSTERS.get((int) (seed % CLUSTERS.size())), seed).run();
    }

    private static void assertFailovers(long expected, Consumer<Stage> story) {
        try (var stage = new Stage(1, 3, DefaultCluster.THREE, Oracle.safety())) {
            assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();

            story.accept(stage);

            assertThat(stage.complaint()).as(stage::story).isEmpty();
            assertThat(stage.world().nodes().stream()
                            .mapToLong(node -> node.server().primaryStops())
                            .sum())
                    .as(stage::story)
                    .isEqualTo(expected);
        }
    }
}
