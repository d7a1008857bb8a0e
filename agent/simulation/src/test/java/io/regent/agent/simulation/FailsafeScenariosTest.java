package io.regent.agent.simulation;

import static io.regent.agent.simulation.fault.Kind.CUT_FROM_STORE;
import static io.regent.agent.simulation.fault.Kind.POWER_CUT;
import static io.regent.agent.simulation.fault.Kind.SLOW_STORE;
import static io.regent.agent.simulation.fault.Kind.STOP_AGENT;
import static io.regent.agent.simulation.fault.Kind.STORE_DOWN;
import static io.regent.agent.simulation.fault.Kind.STORE_ERRORS;
import static io.regent.agent.simulation.fault.Kind.SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.decision.Rule;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.Healthy;
import io.regent.agent.simulation.world.SimulatedNetwork;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.wire.DcsValueFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: the stories of the failsafe mode in the list of lessons. Each runs under all oracles, that of the one writer among them. */
class FailsafeScenariosTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration MINUTES = Duration.ofMinutes(3);
    private static final Duration OUTAGE = Duration.ofMinutes(10);
    /** A simulated server may take ten seconds for its last checkpoint. */
    private static final Duration RELEASE_DURING_DEMOTION = Duration.ofSeconds(12);

    @Test
    void a_leader_outlasts_a_dcs_outage_while_every_member_accepts_the_failsafe_check() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(STORE_DOWN, leader.name(), OUTAGE);

            boolean stopped = stage.runUntil(() -> !leader.canCommit(), OUTAGE.plus(MINUTES));

            assertThat(stopped).isFalse();
            assertThat(leader.saysPrimary()).isTrue();
            assertThat(stage.leader()).contains(leader);
        });
    }

    @Test
    @Spec("LES-003")
    void a_leader_outlasts_dcs_errors_while_every_member_accepts_the_failsafe_check() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.world().nodes().forEach(simulatedNode -> stage.happen(STORE_ERRORS, simulatedNode.name(), OUTAGE));

            boolean stopped = stage.runUntil(() -> !leader.canCommit(), OUTAGE);

            assertThat(stopped).describedAs(stage.story()).isFalse();
        });
    }

    @Test
    void a_leader_outlasts_a_dcs_that_fails_again_right_after_the_leader_key_was_taken_back() {
        Play.play(LikeInit.DEFAULT, stage -> {
            SimulatedNode leader = leader(stage);
            stage.runFor(MINUTES);
            for (int round = 0; round < 3; round++) {
                stage.happen(Kind.CUT_FROM_STORE, leader.name(), Duration.ofSeconds(10));
                assertThat(stage.runUntil(() -> stage.leader().isEmpty(), TTL)).isTrue();
                assertThat(stage.runUntil(() -> stage.leader().isPresent(), TTL))
                        .isTrue();
                stage.happen(Kind.CUT_WAY_TO_STORE, leader.name(), Duration.ofSeconds(3));

                assertThat(stage.runUntil(() -> !leader.canCommit(), TTL))
                        .describedAs(stage::story)
                        .isFalse();
            }
        });
    }

    /** The standby's host also ran the leader of the DCS. The outage begins at each point of the primary's HA cycle. */
    @Test
    void a_leader_outlasts_the_loss_of_a_standby_and_the_dcs_election_that_follows() {
        Play.play(LikeInit.DEFAULT, stage -> {
            SimulatedNode leader = leader(stage);
            for (int round = 0; round < 12; round++) {
                stage.runFor(TTL.plusMillis(140L * round));
                stage.happen(Kind.ISOLATE, others(stage, leader).getFirst().name(), Duration.ofSeconds(5));
                stage.happen(Kind.HANG_STORE, leader.name(), Duration.ofMillis(2_400));

                assertThat(stage.runUntil(() -> !leader.canCommit(), TTL))
                        .describedAs(stage::story)
                        .isFalse();
            }
            assertThat(stage.world().rulesFired()).containsKey(Rule.RENEWED_AFTER_FAILSAFE);
        });
    }

    /** A saturated disk stalls the DCS and slows the members at once. Each response takes 1.2 s, a quarter of the lease. */
    @Test
    void a_leader_outlasts_a_hanging_dcs_while_busy_members_accept_the_failsafe_check_late() {
        var busy = new AtomicBoolean();
        Wiring wiring = new Wiring() {
            @Override
            public int ttl() {
                return LikeInit.DEFAULT.ttl();
            }

            @Override
            public boolean failsafeMode() {
                return true;
            }

            @Override
            public Duration distance(MemberName one, MemberName other) {
                return Duration.ofMillis(busy.get() ? 600 : 0);
            }
        };
        Play.play(wiring, stage -> {
            SimulatedNode leader = leader(stage);
            stage.runFor(MINUTES);
            busy.set(true);
            stage.happen(Kind.HANG_STORE, leader.name(), Duration.ofSeconds(5));

            assertThat(stage.runUntil(() -> !leader.canCommit(), TTL))
                    .describedAs(stage::story)
                    .isFalse();
            assertThat(stage.world().rulesFired()).containsKey(Rule.LEAD_IN_FAILSAFE_MODE);
        });
    }

    @Test
    void an_isolated_leader_is_demoted_within_its_short_lease() {
        Wiring withoutFenceTimer = new Wiring() {
            @Override
            public int ttl() {
                return LikeInit.DEFAULT.ttl();
            }

            @Override
            public boolean failsafeMode() {
                return true;
            }

            @Override
            public boolean fence() {
                return false;
            }
        };
        for (Wiring wiring : List.of(LikeInit.DEFAULT, withoutFenceTimer)) {
            Play.play(wiring, stage -> {
                SimulatedNode leader = leader(stage);
                stage.runFor(MINUTES);
                stage.happen(Kind.ISOLATE, leader.name(), OUTAGE);

                assertThat(stage.runUntil(() -> !leader.canCommit(), Duration.ofSeconds(5)))
                        .isTrue();
                assertThat(stage.world().rulesFired()).containsKey(Rule.FAILSAFE_REFUSED);
            });
        }
    }

    @Test
    @Spec("HA-171")
    void members_that_reach_the_dcs_do_not_race_when_they_see_the_key_expire() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(CUT_FROM_STORE, leader.name(), OUTAGE);

            assertThat(stage.runUntil(() -> stage.leader().isEmpty(), MINUTES)).isTrue();
            boolean stopped =
                    stage.runUntil(() -> !leader.canCommit() || stage.leader().isPresent(), MINUTES);

            assertThat(stopped).isFalse();
            assertThat(others(stage, leader))
                    .allMatch(simulatedNode -> simulatedNode.server().isStreaming());
        });
    }

    @Test
    @Spec("LES-131")
    void the_dcs_within_reach_of_one_member_only_makes_no_second_writer() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            SimulatedNode near = others(stage, leader).getFirst();
            SimulatedNode far = others(stage, leader).getLast();
            stage.happen(CUT_FROM_STORE, leader.name(), OUTAGE);
            stage.happen(CUT_FROM_STORE, far.name(), OUTAGE);
            stage.runUntil(() -> stage.leader().isEmpty(), MINUTES);
            stage.runFor(TTL);
            assertThat(writer(stage)).contains(leader);
            stage.stopClients();
            stage.runFor(Duration.ofSeconds(5));

            others(stage, leader).forEach(simulatedNode -> cut(stage, leader, simulatedNode));
            boolean demoted = stage.runUntil(() -> !leader.canCommit(), TTL);
            assertThat(demoted).isTrue();
            long stopped = stage.world().now();
            stage.runUntil(near::canCommit, MINUTES);

            assertThat(writer(stage)).describedAs(stage.story()).contains(near);
            assertThat(stage.world().now()).isGreaterThan(stopped);
        });
    }

    @Test
    @Spec("HA-172")
    void a_node_that_joins_during_the_outage_is_not_on_the_list_and_does_not_lead() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            SimulatedNode away = others(stage, leader).getFirst();
            SimulatedNode there = others(stage, leader).getLast();
            stage.happen(POWER_CUT, away.name(), Duration.ofHours(1));
            assertThat(stage.runUntil(() -> !listed(stage).contains(away.name().value()), MINUTES))
                    .isTrue();
            stage.runFor(TTL);
            stage.happen(CUT_FROM_STORE, leader.name(), OUTAGE);
            stage.happen(CUT_FROM_STORE, there.name(), OUTAGE);
            stage.runUntil(() -> stage.leader().isEmpty(), MINUTES);
            cut(stage, leader, away);

            away.restorePower();
            boolean led = stage.runUntil(
                    () -> stage.leader().isPresent() || away.canCommit() || !leader.canCommit(), MINUTES);

            assertThat(led).isFalse();
            assertThat(stage.world().rulesFired()).containsKey(Rule.NOT_IN_FAILSAFE_TOPOLOGY);
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"KILL_AGENT", "STOP_AGENT"})
    void a_restarted_agent_honors_the_failsafe_check_that_it_has_accepted(Kind restart) {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            SimulatedNode near = others(stage, leader).getFirst();
            stage.happen(CUT_FROM_STORE, leader.name(), OUTAGE);
            stage.runUntil(() -> stage.leader().isEmpty(), MINUTES);

            stage.happen(restart, near.name(), TTL);
            cut(stage, leader, near);
            stage.runUntil(() -> !leader.canCommit(), TTL);
            stage.runFor(MINUTES);

            assertThat(stage.world().rulesFired()).containsKey(Rule.FAILSAFE_RESTART_DELAY);
        });
    }

    /** As when a new version is laid on all machines at once. */
    @Test
    void agents_that_have_all_stopped_without_an_accepted_check_do_not_wait_for_its_end() {
        play(stage -> {
            int before = waits(stage);
            stage.world().nodes().forEach(simulatedNode -> stage.happen(STOP_AGENT, simulatedNode.name(), TTL));
            assertThat(stage.runUntil(() -> writer(stage).isEmpty(), TTL)).isTrue();

            boolean written = stage.runUntil(() -> writer(stage).isPresent(), MINUTES);

            assertThat(written).describedAs(stage.story()).isTrue();
            assertThat(waits(stage)).isEqualTo(before);
        });
    }

    /** As when the agents of the standbys are exchanged, and those before have left no word. */
    @Test
    void a_switchover_right_after_the_agents_were_exchanged_keeps_nobody_waiting() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            others(stage, leader).forEach(SimulatedNode::killAgent);
            stage.runUntil(() -> others(stage, leader).stream().allMatch(SimulatedNode::agentAnswers), MINUTES);
            stage.runFor(Duration.ofSeconds(3));

            assertThat(pauseOf(stage, leader)).isLessThan(RELEASE_DURING_DEMOTION);
        });
    }

    @Test
    void a_manual_failover_right_after_the_agents_were_replaced_keeps_nobody_waiting() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            others(stage, leader).forEach(SimulatedNode::killAgent);
            stage.runUntil(() -> others(stage, leader).stream().allMatch(SimulatedNode::agentAnswers), MINUTES);
            stage.runFor(Duration.ofSeconds(3));
            int before = waits(stage);

            stage.world()
                    .store(
                            ClusterKey.FAILOVER,
                            "{\"member\":\"%s\"}"
                                    .formatted(others(stage, leader).getFirst().name()));

            assertThat(outageAfter(stage, leader)).isLessThan(RELEASE_DURING_DEMOTION);
            assertThat(waits(stage)).isEqualTo(before);
        });
    }

    @Test
    void a_switchover_right_after_an_outage_keeps_nobody_waiting() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(STORE_DOWN, leader.name(), MINUTES);
            stage.runFor(MINUTES);
            stage.runUntil(() -> new Healthy().complaint(stage.world()).isEmpty(), TTL);

            assertThat(pauseOf(stage, leader)).isLessThan(RELEASE_DURING_DEMOTION);
        });
    }

    @Test
    @Spec("LES-132")
    void slow_members_and_a_hanging_dcs_end_in_time_or_in_a_demotion_in_time() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(SLOW_STORE, leader.name(), OUTAGE);
            stage.happen(CUT_FROM_STORE, leader.name(), OUTAGE);
            stage.happen(STORE_DOWN, leader.name(), OUTAGE);

            stage.runFor(OUTAGE);

            String history = stage.story();
            assertThat(history).contains("LEAD_IN_FAILSAFE_MODE");
            assertThat(history).doesNotContain("the fence ends the server");
        });
    }

    @Test
    @Spec("LES-133")
    void a_leader_that_follows_another_after_an_outage_outlasts_the_next_one() {
        play(stage -> {
            SimulatedNode first = leader(stage);
            stage.happen(STORE_DOWN, first.name(), MINUTES);
            stage.runFor(MINUTES.plus(TTL));
            stage.world()
                    .store(
                            ClusterKey.FAILOVER,
                            DcsValueFormat.failover(new FailoverRequest(
                                    Optional.of(first.name()), Optional.empty(), Optional.empty())));
            stage.runUntil(
                    () -> writer(stage)
                            .filter(simulatedNode -> simulatedNode != first)
                            .isPresent(),
                    MINUTES);
            SimulatedNode second = writer(stage).orElseThrow();
            stage.runUntil(() -> new Healthy().complaint(stage.world()).isEmpty(), MINUTES);
            stage.runFor(TTL.multipliedBy(2));

            stage.happen(STORE_DOWN, second.name(), MINUTES);
            boolean stopped = stage.runUntil(() -> !second.canCommit(), MINUTES.plus(MINUTES));

            assertThat(stopped).isFalse();
        });
    }

    @Test
    @Spec("LES-134")
    void members_go_on_streaming_without_the_dcs() {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(STORE_DOWN, leader.name(), OUTAGE);

            boolean stopped = stage.runUntil(
                    () -> !others(stage, leader).stream()
                            .allMatch(simulatedNode -> simulatedNode.server().isStreaming()),
                    OUTAGE);

            assertThat(stopped).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"FULL_STORE", "HANG_SERVER"})
    void a_leader_outlasts_a_second_fault_that_goes_on_when_the_dcs_returns(Kind second) {
        play(stage -> {
            pauseOf(stage, leader(stage));
            stage.runFor(MINUTES);
            SimulatedNode leader = leader(stage);
            long stops = leader.server().primaryStops();
            stage.happen(CUT_FROM_STORE, leader.name(), MINUTES);
            stage.runFor(MINUTES.minus(TTL));
            assertThat(stage.leader()).isEmpty();

            stage.happen(second, leader.name(), TTL.multipliedBy(2));
            stage.runFor(MINUTES);

            assertThat(leader.server().primaryStops()).describedAs(stage::story).isEqualTo(stops);
            assertThat(stage.leader()).contains(leader);
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"STORE_DOWN", "CUT_FROM_STORE"})
    void a_leader_outlasts_a_full_dcs_that_then_fails(Kind outage) {
        play(stage -> {
            SimulatedNode leader = leader(stage);
            stage.happen(Kind.FULL_STORE, leader.name(), OUTAGE);
            stage.happen(outage, leader.name(), MINUTES);

            assertThat(stage.runUntil(() -> !leader.canCommit(), OUTAGE.plus(MINUTES)))
                    .describedAs(stage::story)
                    .isFalse();
            assertThat(stage.leader()).contains(leader);
        });
    }

    @Test
    void a_former_leader_that_has_not_read_the_dcs_since_its_release_accepts_the_failsafe_check() {
        play(stage -> {
            SimulatedNode former = leader(stage);
            stage.happen(SWITCHOVER, former.name(), TTL);
            assertThat(stage.runUntil(() -> stage.leader().isEmpty(), TTL)).isTrue();
            stage.happen(CUT_FROM_STORE, former.name(), MINUTES);
            assertThat(stage.runUntil(() -> writer(stage).isPresent(), TTL)).isTrue();
            SimulatedNode next = leader(stage);

            stage.happen(STORE_DOWN, next.name(), MINUTES);

            assertThat(stage.runUntil(() -> !next.canCommit(), MINUTES.plus(TTL)))
                    .describedAs(stage::story)
                    .isFalse();
        });
    }

    /** For how long nobody can write while the leader hands over. */
    private static Duration pauseOf(Stage stage, SimulatedNode leader) {
        stage.happen(SWITCHOVER, leader.name(), TTL);
        return outageAfter(stage, leader);
    }

    private static Duration outageAfter(Stage stage, SimulatedNode leader) {
        assertThat(stage.runUntil(() -> writer(stage).isEmpty(), TTL))
                .describedAs(stage.story())
                .isTrue();
        long stopped = stage.world().now();
        assertThat(stage.runUntil(() -> writer(stage).isPresent(), MINUTES)).isTrue();
        assertThat(writer(stage)).describedAs(stage.story()).isNotEqualTo(Optional.of(leader));
        return Duration.ofNanos(stage.world().now() - stopped);
    }

    private static void play(Consumer<Stage> story) {
        Wiring failsafe = new Wiring() {
            @Override
            public boolean failsafeMode() {
                return true;
            }
        };
        Play.play(failsafe, stage -> {
            boolean listed = stage.runUntil(
                    () -> stage.world().nodes().stream()
                            .allMatch(simulatedNode ->
                                    listed(stage).contains(simulatedNode.name().value())),
                    MINUTES);
            assertThat(listed).isTrue();
            stage.runFor(TTL);
            story.accept(stage);
        });
    }

    private static void cut(Stage stage, SimulatedNode one, SimulatedNode other) {
        var simulatedNetwork = stage.world().network();
        simulatedNetwork.trouble(one.name().value(), other.name().value(), SimulatedNetwork.Trouble.CUT);
        simulatedNetwork.trouble(other.name().value(), one.name().value(), SimulatedNetwork.Trouble.CUT);
    }

    /** How often somebody waited for the end of what the agent before may have promised. */
    private static int waits(Stage stage) {
        return stage.world().rulesFired().getOrDefault(Rule.FAILSAFE_RESTART_DELAY, 0);
    }

    private static String listed(Stage stage) {
        return stage.world().stored(ClusterKey.FAILSAFE).orElse("");
    }

    private static SimulatedNode leader(Stage stage) {
        return stage.leader().orElseThrow();
    }

    private static List<SimulatedNode> others(Stage stage, SimulatedNode one) {
        return stage.world().nodes().stream()
                .filter(simulatedNode -> simulatedNode != one)
                .toList();
    }

    private static Optional<SimulatedNode> writer(Stage stage) {
        return stage.world().nodes().stream().filter(SimulatedNode::canCommit).findFirst();
    }
}
