package io.regent.agent.simulation;

import static io.regent.agent.simulation.Play.MINUTES;
import static io.regent.agent.simulation.Play.leader;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.Healthy;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.SynchronousMode;
import io.regent.postgres.Lockout;
import io.regent.postgres.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: no client gets into a primary that shows a commit whose wait was ended, until a standby has that commit. */
class LockoutScenariosTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void a_primary_that_is_cut_off_shows_no_ended_commit_before_the_failover() {
        Play.play(timeout(20, false), stage -> {
            stage.runFor(MINUTE);
            SimulatedNode primary = leader(stage);
            stage.happen(Kind.ISOLATE, primary.name(), MINUTE);
            BooleanSupplier shown = showsUnreplicatedCommit(stage, primary);

            stage.runUntil(() -> shown.getAsBoolean() || primary.server().locksClientsOut(), MINUTE);

            assertThat(primary.server().locksClientsOut()).as(stage::story).isTrue();
            assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
            assertThat(leader(stage)).isNotEqualTo(primary);
            assertThat(primary.server().locksClientsOut()).as("as a standby").isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL_AGENT", "RESTART_SERVER", "KILL_SERVER", "POWER_CUT"})
    void the_lockout_outlasts_a_restart_and_ends_when_a_standby_has_the_commit(Kind restart) {
        Play.play(timeout(20, true), stage -> {
            SimulatedNode primary = loseStandbys(stage, Duration.ofMinutes(5));
            BooleanSupplier shown = showsUnreplicatedCommit(stage, primary);
            assertThat(stage.runUntil(shown, MINUTE)).as(stage::story).isFalse();
            assertThat(primary.server().locksClientsOut()).isTrue();
            assertThat(primary.saysPrimary()).as("the health check").isFalse();

            stage.happen(restart, primary.name(), Duration.ofSeconds(2));

            assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
            assertThat(primary.server().runsAs(Role.PRIMARY)).as(stage::story).isTrue();
            assertWritesResume(stage, shown);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"RESTART_SERVER", "KILL_SERVER"})
    void a_restart_that_ends_waits_before_the_timeout_begins_the_lockout(Kind restart) {
        Play.play(timeout(3_600, true), stage -> {
            SimulatedNode primary = loseStandbys(stage, Duration.ofMinutes(5));
            BooleanSupplier shown = showsUnreplicatedCommit(stage, primary);
            stage.runFor(MINUTE);
            assertThat(primary.server().locksClientsOut()).isFalse();

            stage.happen(restart, primary.name(), Duration.ofSeconds(2));

            assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
            assertThat(primary.server().runsAs(Role.PRIMARY)).as(stage::story).isTrue();
            assertWritesResume(stage, shown);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL_SERVER", "KILL_BACKEND", "POWER_CUT"})
    void a_crash_in_the_first_moment_of_a_wait_begins_the_lockout(Kind crash) {
        FullRun.onlyUnless(crash == Kind.KILL_BACKEND);
        Play.play(timeout(20, true), stage -> {
            SimulatedNode primary = loseStandbys(stage, Duration.ofMinutes(5));
            BooleanSupplier shown = showsUnreplicatedCommit(stage, primary);

            stage.happen(crash, primary.name(), Duration.ofSeconds(2));

            assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
            assertThat(primary.server().runsAs(Role.PRIMARY)).as(stage::story).isTrue();
            assertWritesResume(stage, shown);
        });
    }

    @Test
    void a_switchover_there_and_back_locks_nobody_out() {
        Play.play(2, timeout(20, true), stage -> {
            for (int round = 0; round < 2; round++) {
                stage.runFor(MINUTE);
                SimulatedNode former = leader(stage);
                stage.happen(Kind.SWITCHOVER, former.name(), Duration.ZERO);

                assertThat(stage.runUntil(
                                () -> stage.world().nodes().stream()
                                        .anyMatch(node -> node.server().locksClientsOut()),
                                MINUTE))
                        .as(stage::story)
                        .isFalse();
                assertThat(leader(stage)).as(stage::story).isNotEqualTo(former);
            }
        });
    }

    /** libpq does not try the next host after a refused login, so a lockout on the former primary would keep writers from the new one. */
    @Test
    void nor_does_a_former_primary_that_starts_before_its_successor_has_the_lease() {
        Play.play(timeout(20, true), stage -> {
            stage.runFor(MINUTE);
            SimulatedNode former = leader(stage);
            stage.happen(Kind.SWITCHOVER, former.name(), Duration.ZERO);
            assertThat(stage.runUntil(
                            () -> stage.world()
                                    .cluster()
                                    .failover()
                                    .flatMap(request -> request.value().finalLsn())
                                    .isPresent(),
                            MINUTE))
                    .isTrue();
            standbys(stage, former)
                    .forEach(node -> stage.happen(Kind.CUT_FROM_STORE, node.name(), Duration.ofSeconds(4)));

            assertThat(stage.runUntil(() -> former.server().runsAs(Role.STANDBY), MINUTE))
                    .isTrue();

            assertThat(former.server().locksClientsOut()).as(stage::story).isFalse();
        });
    }

    /** The second crash finds the agent frozen for longer than its lease. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void a_crash_in_a_pause_begins_the_lockout_too(int frozenSeconds) {
        Play.play(timeout(3_600, true), stage -> {
            SimulatedNode primary = pause(stage);
            standbys(stage, primary).forEach(node -> stage.happen(Kind.ISOLATE, node.name(), MINUTES.plus(MINUTE)));
            BooleanSupplier shown = showsUnreplicatedCommit(stage, primary);

            primary.stopAgentProcess(Duration.ofSeconds(frozenSeconds));
            primary.server().loseBackend();

            assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
            assertWritesResume(stage, shown);
            assertThat(leader(stage)).isEqualTo(primary);
        });
    }

    @Test
    void in_a_pause_a_standby_is_restarted_after_a_backend_has_crashed_but_not_after_it_was_killed() {
        Play.play(timeout(20, true), stage -> {
            List<SimulatedNode> standbys = standbys(stage, pause(stage));

            standbys.getFirst().server().loseBackend();
            standbys.getLast().server().die();
            stage.runFor(MINUTE);

            assertThat(standbys.getFirst().server().isStreaming())
                    .as(stage::story)
                    .isTrue();
            assertThat(standbys.getLast().server().runsAs(Role.STANDBY))
                    .as(stage::story)
                    .isFalse();
        });
    }

    @Test
    void a_primary_that_may_commit_alone_admits_clients_when_it_does() {
        Play.play(2, timeout(1, false), stage -> {
            SimulatedNode primary = loseStandbys(stage, Duration.ofHours(1));
            assertThat(stage.runUntil(primary.server()::locksClientsOut, MINUTE))
                    .isTrue();

            assertWritesResume(stage, () -> false);
        });
    }

    @Test
    void the_oracles_take_a_lockout_that_never_ends_for_an_outage() {
        try (var stage = new Stage(4711, 3, timeout(20, true))) {
            assertThat(stage.recovers(Play.TTL)).isTrue();
            SimulatedNode primary = leader(stage);

            stage.runUntil(
                    () -> {
                        primary.server().commits().lockout(Lockout.IN_FORCE);
                        return false;
                    },
                    MINUTE);

            assertThat(stage.complaint().orElse("")).startsWith("O12");
            assertThat(new Healthy().complaint(stage.world()).orElse("")).contains("locks clients out");
        }
    }

    private static void assertWritesResume(Stage stage, BooleanSupplier shown) {
        long before = stage.world().ledger().commits();
        assertThat(stage.runUntil(shown, MINUTES)).as(stage::story).isFalse();
        assertThat(stage.world().ledger().commits()).as(stage::story).isGreaterThan(before);
        assertThat(leader(stage).saysPrimary()).as(stage::story).isTrue();
    }

    private static SimulatedNode pause(Stage stage) {
        stage.runFor(MINUTE);
        SimulatedNode primary = leader(stage);
        stage.happen(Kind.PAUSE, primary.name(), MINUTES.multipliedBy(2));
        stage.runFor(MINUTE);
        return primary;
    }

    private static SimulatedNode loseStandbys(Stage stage, Duration lasting) {
        stage.runFor(MINUTE);
        SimulatedNode primary = leader(stage);
        standbys(stage, primary).forEach(node -> stage.happen(Kind.POWER_CUT, node.name(), lasting));
        return primary;
    }

    /** Makes a commit that no standby can confirm now, and tells whether a client's retry would find it before a standby has it. */
    private static BooleanSupplier showsUnreplicatedCommit(Stage stage, SimulatedNode primary) {
        primary.server().commit(200, _ -> {});
        Wal commit = primary.server().data().orElseThrow().wal();
        return () -> primary.server().runsAs(Role.PRIMARY)
                && primary.server().accepts()
                && !primary.server().locksClientsOut()
                && !primary.server().commits().waitingPositions().contains(commit.end())
                && standbys(stage, primary).stream()
                        .flatMap(node -> node.server().data().stream())
                        .noneMatch(data -> data.wal().holds(commit.writer(), commit.end()));
    }

    private static List<SimulatedNode> standbys(Stage stage, SimulatedNode primary) {
        return stage.world().nodes().stream()
                .filter(node -> !node.equals(primary))
                .toList();
    }

    private static Wiring timeout(int seconds, boolean strict) {
        return new LikeInit(
                5, SynchronousMode.QUORUM, strict, Map.of("regent", Map.of("commit_wait_timeout", seconds)));
    }
}
