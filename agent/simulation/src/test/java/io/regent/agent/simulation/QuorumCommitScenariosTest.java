package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.TTL;
import static io.regent.agent.simulation.Play.leader;
import static io.regent.agent.simulation.Play.writer;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.ReconnectingStandbys;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.SimulatedAgent;
import io.regent.agent.simulation.world.SimulatedNetwork;
import io.regent.agent.simulation.world.SimulatedNetwork.Trouble;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.SiteWiring;
import io.regent.agent.simulation.world.Wiring;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Fitness;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.LoginRole;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.client.RestAnswer;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a cluster with the settings of {@code regent init} keeps its synchronous standbys while they are healthy, and fails over to them. */
class QuorumCommitScenariosTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration LONG = Duration.ofHours(1);
    private static final Wiring DEFAULT = LikeInit.DEFAULT;

    @ParameterizedTest
    @CsvSource({"2, QUORUM", "3, QUORUM", "5, QUORUM", "2, ON", "3, ON"})
    void no_commit_lacks_a_copy_in_switchovers_restarts_and_crashes(int members, SynchronousMode mode) {
        play(members, like(mode, false, Map.of()), stage -> {
            for (int round = 0; round < 3; round++) {
                for (Kind kind : List.of(Kind.SWITCHOVER, Kind.RESTART_SERVER, Kind.KILL_SERVER)) {
                    long before = stage.world().ledger().commits();
                    // One start in twenty would take longer than a primary waits for its standby.
                    leader(stage).server().tempo().nextRecoveryTakes(Duration.ofSeconds(3));
                    stage.happen(kind, leader(stage).name(), TTL.plusMillis(1));

                    boolean unprotected = stage.runUntil(
                            () -> writer(stage)
                                    .filter(node -> synchronousStandbys(stage) == 0)
                                    .isPresent(),
                            MINUTES.multipliedBy(2));

                    assertThat(unprotected).as(stage::story).isFalse();
                    assertThat(stage.world().ledger().commits()).isGreaterThan(before);
                }
            }
            assertThat(stage.world().rulesFired()).containsKeys(Rule.RELEASE_DURING_DEMOTION, Rule.AWAIT_RECONNECT);
        });
    }

    @Test
    void a_primary_whose_queries_hang_keeps_its_lease_after_a_short_dcs_outage() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            stage.happen(Kind.HANG_SERVER, first.name(), TTL);
            stage.happen(Kind.STORE_DOWN, first.name(), Duration.ofSeconds(3));

            assertThat(stage.runUntil(() -> !first.canCommit(), TTL))
                    .as(stage::story)
                    .isFalse();
        });
    }

    @Test
    void random_faults_break_no_invariant() {
        var histories = new Histories(3, Duration.ofMinutes(12), Kind.random(), DEFAULT);

        SimulationTest.assertSound(histories, SimulationTest.seeds(5_401, 5_440));
    }

    @Test
    void the_oracle_notices_a_primary_that_does_not_wait_for_its_standbys() {
        var impatient = new Wiring() {
            @Override
            public SynchronousSettings synchronous() {
                return DEFAULT.synchronous();
            }

            @Override
            public UnaryOperator<View> distortion() {
                return view -> view.isPrimary() ? view.with(Peers.asked(Map.of())) : view;
            }
        };
        try (var stage = new Stage(4711, 3, impatient)) {
            for (int round = 0; round < 10 && stage.runFor(MINUTES); round++) {
                stage.happen(Kind.RESTART_SERVER, leader(stage).name(), TTL);
            }

            assertThat(stage.complaint()).get().asString().startsWith("O20");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void a_switchover_does_not_shrink_the_quorum(int members) {
        play(members, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            stage.happen(Kind.SWITCHOVER, first.name(), TTL.plusMillis(1));

            BooleanSupplier shrunk = () -> synchronousStandbys(stage) < members - 1;

            stage.runUntil(
                    () -> shrunk.getAsBoolean()
                            || writer(stage).filter(node -> !node.equals(first)).isPresent(),
                    MINUTE);

            assertThat(stage.runUntil(shrunk, ReconnectingStandbys.RECONNECT_TIMEOUT.minusSeconds(1)))
                    .as(stage::story)
                    .isFalse();
            assertThat(leader(stage)).isNotEqualTo(first);
        });
    }

    @Test
    void the_standbys_stay_synchronous_when_their_member_keys_have_expired_in_a_dcs_outage() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            stage.world().nodes().stream()
                    .filter(node -> !node.equals(first))
                    .forEach(node -> stage.happen(Kind.CUT_FROM_STORE, node.name(), Duration.ofSeconds(10)));

            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, MINUTE))
                    .as(stage::story)
                    .isFalse();
        });
    }

    @Test
    void a_lost_standby_is_not_waited_for() {
        play(2, DEFAULT, stage -> {
            stage.happen(Kind.POWER_CUT, Play.standby(stage).name(), LONG);

            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, Duration.ofSeconds(5)))
                    .as(stage::story)
                    .isTrue();
        });
    }

    @Test
    void the_wait_for_a_standby_that_cannot_reconnect_ends() {
        play(2, DEFAULT, stage -> {
            // With its own port open, the standby would take over.
            stage.world().nodes().forEach(node -> block(stage, node, Trouble.CUT));

            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, Duration.ofSeconds(10)))
                    .as(stage::story)
                    .isFalse();
            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, Duration.ofSeconds(6)))
                    .as(stage::story)
                    .isTrue();
            assertThat(stage.world().rulesFired()).doesNotContainKey(Rule.FAIL_OVER);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unacknowledged_wal_counts_as_lag_only_against_a_limit_that_the_user_wrote(boolean written) {
        Map<String, Object> limit = written ? Map.of("maximum_lag_on_failover", 1 << 20) : Map.of();
        play(3, like(SynchronousMode.QUORUM, false, limit), stage -> {
            SimulatedNode first = leader(stage);
            block(stage, first, Trouble.HUNG);
            first.server().commit(4 << 20, _ -> {});
            stage.runFor(Duration.ofMillis(2_500));
            stage.happen(Kind.POWER_CUT, first.name(), LONG);

            boolean promoted = stage.runUntil(() -> writer(stage).isPresent(), MINUTE);

            assertThat(promoted).as(stage::story).isEqualTo(!written);
            assertThat(stage.world().rulesFired().containsKey(Rule.LAGGING)).isEqualTo(written);
        });
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, false, HUNG", "QUORUM, false, CUT", "QUORUM, true, HUNG", "QUORUM, true, CUT", "ON, false, CUT"
    })
    void a_primary_whose_postgres_port_is_blocked_yields(SynchronousMode mode, boolean strict, Trouble firewall) {
        play(3, like(mode, strict, Map.of()), stage -> {
            SimulatedNode first = leader(stage);
            block(stage, first, firewall);

            boolean moved = stage.runUntil(
                    () -> writer(stage).filter(node -> !node.equals(first)).isPresent(), TTL);
            stage.runFor(MINUTES);

            assertThat(moved).as(stage::story).isTrue();
            assertThat(stage.world().rulesFired()).containsEntry(Rule.FAIL_OVER, 1);
            assertThat(stage.story()).contains(Outage.UNREACHABLE.description());
        });
    }

    @ParameterizedTest
    @CsvSource({"5, HUNG", "30, CUT"})
    void an_idle_primary_whose_postgres_port_is_blocked_yields_too(int ttl, Trouble firewall) {
        play(3, LikeInit.withTtl(ttl), stage -> {
            SimulatedNode first = leader(stage);
            stage.stopClients();
            stage.runFor(TTL);
            block(stage, first, firewall);

            assertThat(stage.runUntil(
                            () -> writer(stage)
                                    .filter(node -> !node.equals(first))
                                    .isPresent(),
                            MINUTES))
                    .as(stage::story)
                    .isTrue();
        });
    }

    @Test
    void commits_wait_for_the_only_standby_behind_a_silent_link_for_ten_seconds() {
        play(2, DEFAULT, stage -> {
            stage.happen(
                    Kind.HANG_NODES, leader(stage).name(), Play.standby(stage).name(), LONG);

            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, ReconnectingStandbys.RECONNECT_TIMEOUT))
                    .isFalse();
            assertThat(stage.runUntil(() -> synchronousStandbys(stage) == 0, Duration.ofSeconds(5)))
                    .as(stage::story)
                    .isTrue();
        });
    }

    @Test
    void a_leader_in_failsafe_mode_reports_commits_that_wait() {
        play(2, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode standby = Play.standby(stage);
            stage.happen(Kind.STORE_DOWN, first.name(), LONG);
            stage.runFor(TTL);

            stage.happen(Kind.STALL_DISK, standby.name(), TTL);
            stage.runFor(Duration.ofSeconds(10));

            assertThat(first.agent()
                            .flatMap(SimulatedAgent::status)
                            .flatMap(StatusSnapshot::writesBlocked)
                            .map(WritesBlocked::cause))
                    .as(stage::story)
                    .contains(ConditionType.SYNC_STANDBY);
        });
    }

    @Test
    void a_primary_whose_queries_hang_is_stopped_after_its_lease_has_expired_in_a_pause() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            stage.happen(Kind.PAUSE, first.name(), TTL);
            stage.happen(Kind.HANG_SERVER, first.name(), MINUTE);
            stage.runFor(Play.TURN);
            stage.happen(Kind.STORE_DOWN, first.name(), Duration.ofSeconds(8));

            stage.runFor(MINUTE);

            assertThat(stage.world().rulesFired()).as(stage::story).containsKey(Rule.UNVERIFIED_PRIMARY);
        });
    }

    @Test
    void a_blocked_standby_refuses_a_switchover_to_itself() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode blocked = Play.standby(stage);
            block(stage, blocked, Trouble.CUT);
            assertThat(stage.runUntil(() -> Fitness.isUnfit(stage.world().cluster(), blocked.name()), MINUTES))
                    .isTrue();
            stage.runFor(Play.TURN);

            var answer = blocked.agent()
                    .orElseThrow()
                    .post(
                            "switchover",
                            Map.of(
                                    "leader",
                                    first.name().value(),
                                    "candidate",
                                    blocked.name().value()));

            assertThat(stage.runUntil(answer::isDone, MINUTE)).isTrue();
            assertThat(answer.resultNow()).isInstanceOfSatisfying(RestAnswer.Replied.class, reply -> {
                assertThat(reply.status()).isEqualTo(412);
                assertThat(reply.body()).contains("a replication connection to the candidate fails");
            });
            assertThat(leader(stage)).isEqualTo(first);
        });
    }

    @ParameterizedTest
    @CsvSource({"0, CUT, POWER_CUT", "1, HUNG, POWER_CUT", "0, HUNG, STOP_AGENT", "1, CUT, STOP_AGENT"})
    void a_standby_whose_postgres_port_is_blocked_is_skipped(int which, Trouble firewall, Kind loss) {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode blocked = standbys(stage).get(which);
            BooleanSupplier unfit = () -> Fitness.isUnfit(stage.world().cluster(), blocked.name());
            block(stage, blocked, firewall);
            assertThat(stage.runUntil(unfit, MINUTE.plusSeconds(10)))
                    .as(stage::story)
                    .isTrue();

            assertThat(stage.runUntil(
                            () -> stage.world().nodes().stream()
                                            .map(node -> node.server()
                                                    .data()
                                                    .orElseThrow()
                                                    .wal()
                                                    .position())
                                            .distinct()
                                            .count()
                                    == 1,
                            MINUTE))
                    .as("a standby that has more WAL than the others is promoted anyway")
                    .isTrue();
            stage.happen(loss, first.name(), LONG);
            stage.runFor(MINUTE);

            assertThat(writer(stage).orElseThrow()).as(stage::story).isNotIn(first, blocked);
            assertThat(synchronousStandbys(stage)).as(stage::story).isPositive();
        });
    }

    @ParameterizedTest
    @CsvSource({"0, CUT", "1, CUT", "0, HUNG", "1, HUNG"})
    void a_stopping_agent_skips_a_standby_whose_port_has_just_been_blocked(int which, Trouble firewall) {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode blocked = standbys(stage).get(which);
            block(stage, blocked, firewall);

            stage.happen(Kind.STOP_AGENT, first.name(), LONG);
            stage.runFor(MINUTE);

            assertThat(writer(stage).orElseThrow()).as(stage::story).isNotIn(first, blocked);
        });
    }

    @Test
    void a_blocked_standby_stays_unfit_through_a_change_of_leader() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            SimulatedNode blocked = Play.standby(stage);
            BooleanSupplier unfit = () -> Fitness.isUnfit(stage.world().cluster(), blocked.name());
            block(stage, blocked, Trouble.HUNG);
            assertThat(stage.runUntil(unfit, MINUTES)).isTrue();

            stage.happen(Kind.STOP_AGENT, first.name(), LONG);

            assertThat(stage.runUntil(() -> !unfit.getAsBoolean(), MINUTES))
                    .as(stage::story)
                    .isFalse();
            assertThat(leader(stage)).isNotEqualTo(first);
        });
    }

    @Test
    void the_standbys_name_the_blocked_port_of_a_member_that_was_promoted_anyway() {
        play(3, DEFAULT, stage -> {
            SimulatedNode blocked = standbys(stage).getFirst();
            MemberName other = leader(stage).name();
            block(stage, blocked, Trouble.CUT);

            stage.happen(Kind.FAILOVER, blocked.name(), blocked.name(), Duration.ZERO);

            BooleanSupplier named = () -> stage.world()
                    .cluster()
                    .member(other)
                    .flatMap(Member::problem)
                    .filter(words -> words.contains("port of the leader " + blocked.name()))
                    .isPresent();
            stage.runFor(MINUTE);
            assertThat(synchronousStandbys(stage))
                    .as("no commit waits any more")
                    .isZero();
            assertThat(named.getAsBoolean()).as(stage::story).isTrue();
        });
    }

    @Test
    void a_standby_is_fit_again_when_it_accepts_the_replication_login() {
        play(3, DEFAULT, stage -> {
            SimulatedNode standby = Play.standby(stage);
            BooleanSupplier unfit = () -> Fitness.isUnfit(stage.world().cluster(), standby.name());
            standby.server().refuseNewLogins(Set.of(LoginRole.REPLICATION));
            assertThat(stage.runUntil(unfit, MINUTE)).as(stage::story).isTrue();

            standby.server().refuseNewLogins(Set.of());

            assertThat(stage.runUntil(() -> !unfit.getAsBoolean(), Duration.ofSeconds(15)))
                    .as(stage::story)
                    .isTrue();
        });
    }

    @Test
    void a_primary_does_not_yield_to_standbys_that_have_never_reached_its_timeline() {
        play(3, like(SynchronousMode.QUORUM, true, Map.of()), stage -> {
            SimulatedNode blocked = Play.standby(stage);
            block(stage, blocked, Trouble.CUT);
            stage.happen(Kind.FAILOVER, blocked.name(), blocked.name(), Duration.ZERO);
            assertThat(stage.runUntil(blocked::canCommit, MINUTE))
                    .as(stage::story)
                    .isTrue();

            assertThat(stage.runUntil(() -> stage.leader().isEmpty(), MINUTES))
                    .as(stage::story)
                    .isFalse();
        });
    }

    @Test
    void nobody_yields_when_the_port_is_blocked_on_every_host() {
        play(3, DEFAULT, stage -> {
            SimulatedNode first = leader(stage);
            stage.world().nodes().forEach(node -> block(stage, node, Trouble.CUT));

            assertThat(stage.runUntil(() -> !first.canCommit(), MINUTES))
                    .as(stage::story)
                    .isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = SynchronousMode.class,
            names = {"ON", "QUORUM"})
    void the_replacement_of_an_unreachable_site_stays(SynchronousMode mode) {
        Map<String, Object> config = Map.of(
                "ttl",
                5,
                "synchronous_mode",
                mode.name().toLowerCase(Locale.ROOT),
                "survive",
                "site",
                "regent",
                Map.of("survive_strict", false));
        play(4, new SiteWiring(List.of("a", "a", "b", "b"), config), stage -> {
            List<SimulatedNode> local = stage.world().siteOf(leader(stage));
            stage.world().nodes().stream()
                    .filter(node -> !local.contains(node))
                    .forEach(remote ->
                            local.forEach(node -> stage.happen(Kind.HANG_NODES, node.name(), remote.name(), LONG)));
            stage.runFor(Duration.ofSeconds(15));
            int changes = stage.world().rulesFired().getOrDefault(Rule.SET_SYNC_NAMES, 0);
            long commits = stage.world().ledger().commits();

            stage.runFor(TTL);

            assertThat(stage.world().rulesFired()).as(stage::story).containsEntry(Rule.SET_SYNC_NAMES, changes);
            assertThat(stage.world().ledger().commits()).as(stage::story).isGreaterThan(commits);
        });
    }

    private static void play(int members, Wiring wiring, Consumer<Stage> story) {
        Play.play(members, wiring, stage -> {
            stage.runFor(MINUTE);
            story.accept(stage);
        });
    }

    private static List<SimulatedNode> standbys(Stage stage) {
        return stage.world().nodes().stream()
                .filter(node -> !node.equals(leader(stage)))
                .toList();
    }

    private static void block(Stage stage, SimulatedNode node, Trouble firewall) {
        stage.world().network().trouble(node.name().value(), SimulatedNetwork.POSTGRES_PORT, firewall);
    }

    private static int synchronousStandbys(Stage stage) {
        return stage.world()
                .cluster()
                .sync()
                .map(stored -> stored.value().standbys().size())
                .orElse(0);
    }

    /** The default cluster, with these changes. */
    private static Wiring like(SynchronousMode mode, boolean strict, Map<String, Object> config) {
        return new LikeInit(DEFAULT.ttl(), mode, strict, config);
    }
}
