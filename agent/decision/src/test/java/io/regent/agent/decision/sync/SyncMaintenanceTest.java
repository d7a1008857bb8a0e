package io.regent.agent.decision.sync;

import static io.regent.agent.decision.Decided.is;
import static io.regent.agent.decision.Decided.isAfterRefusal;
import static io.regent.agent.decision.Decided.isWait;
import static io.regent.agent.decision.Views.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.Views;
import io.regent.agent.decision.explanation.MemberProblem;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.table.Decider;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Settings;
import io.regent.agent.view.SyncMemory;
import io.regent.agent.view.SyncProgress;
import io.regent.agent.view.UnconfirmedWal;
import io.regent.dcs.Defaults;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.dcs.SynchronousMode;
import io.regent.postgres.SyncNames;
import io.regent.postgres.wal.Lsn;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a primary with a confirmed lease does about synchronous replication (T12a). */
class SyncMaintenanceTest {

    private static final SynchronousSettings ON = new SynchronousSettings(SynchronousMode.ON, false, 1, -1);
    private static final SynchronousSettings STRICT = new SynchronousSettings(SynchronousMode.ON, true, 1, -1);
    private static final SynchronousSettings QUORUM = new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1);
    private static final long A_TURN_AGO = Views.NOW - Duration.ofSeconds(10).toNanos();

    @Test
    @Spec({"HA-135", "D-193"})
    void a_leader_registers_itself_before_anything_else() {
        writes(leader(ON).waitingFor("", "pg-1/async/0/3000000"), 0);
    }

    @Test
    @Spec("D-172")
    void a_request_goes_before_the_duties() {
        is(
                leader(ON).waitingFor("").withFailover("pg-2", "pg-3"),
                new Action.QueryPeers(MemberSelection.others(leader(ON).view())),
                Rule.CHECK_REQUEST);
    }

    @Test
    @Spec("HA-135")
    void the_server_waits_for_a_standby_before_it_is_in_the_sync_key() {
        sets(leader(ON).promising("pg-2", 0).waitingFor("", "pg-1/async/0/3000000"), "\"pg-1\"");
    }

    @Test
    @Spec({"HA-140", "LES-092"})
    void a_standby_that_is_behind_the_lsn_of_the_change_is_not_in_the_sync_key_yet() {
        isWait(leader(ON).promising("pg-2", 0).waitingFor("\"pg-1\"", "pg-1/sync/0/2FFFFFF"), Rule.AWAIT_STANDBYS);
    }

    @Test
    @Spec("HA-140")
    void a_standby_that_has_passed_the_lsn_of_the_change_enters_the_sync_key() {
        writes(leader(ON).promising("pg-2", 0).waitingFor("\"pg-1\"", "pg-1/sync/0/3000000"), 0, "pg-1");
    }

    @Test
    @Spec("HA-140")
    void the_lsn_of_the_change_is_remembered_while_commits_go_on() {
        var since = new SyncMemory.Change(SyncNames.parse("\"pg-1\""), Lsn.parse("0/2000000"));
        var later = leader(ON)
                .promising("pg-2", 0)
                .waitingFor("\"pg-1\"", "pg-1/sync/0/2800000")
                .remembering(past -> past.sync = new SyncMemory(
                        Optional.of(since),
                        Optional.empty(),
                        Optional.empty(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>()));

        writes(later, 0, "pg-1");
    }

    @Test
    void no_standby_is_added_to_the_sync_key_while_the_names_are_pending() {
        Views pending = leader(ON)
                .promising("pg-2", 0)
                .waitingFor("\"pg-1\"", "pg-1/sync/0/3000000")
                .withPendingNames();

        is(pending, new Action.Recheck(Duration.ofSeconds(1)), Rule.AWAIT_SYNC_NAMES);
        assertThat(Synchronous.change(pending.view()))
                .as("an LSN that later commits pass without waiting")
                .isEmpty();
        assertThat(MemberProblem.of(pending.view())).get().asString().contains("checkpointer is busy");
    }

    /** Otherwise an agent restart on a primary whose disk hangs would prevent the failover. */
    @Test
    void a_restarted_agent_keeps_the_sync_key_until_it_has_evidence_of_its_own() {
        isWait(
                leader(ON)
                        .promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"", "pg-1/sync/0/3000000")
                        .withPendingNames(),
                Rule.LEAD);
    }

    @Test
    void a_settled_leader_goes_on() {
        isWait(leader(ON).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"", "pg-1/sync/0/3000000"), Rule.LEAD);
    }

    @Test
    @Spec("HA-137")
    void without_a_standby_nobody_is_in_the_sync_key_and_then_nobody_is_waited_for() {
        writes(leader(ON).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"").withoutAnswers(), 0);
        sets(leader(ON).promising("pg-2", 0).waitingFor("\"pg-1\"").withoutAnswers(), "");
    }

    @Test
    @Spec("HA-137")
    void a_disconnected_standby_that_is_alive_is_waited_for_until_the_limit() {
        Views running = disconnected().withPeer("pg-1", 3, "0/3000000");

        assertThat(Decider.decide(disconnected().view()).rule()).isEqualTo(Rule.CHECK_DISCONNECTED_STANDBYS);
        is(missedFor(running, 29), new Action.Recheck(Duration.ofSeconds(1)), Rule.AWAIT_RECONNECT);
        writes(missedFor(running, 30), 0);
    }

    @Test
    void a_restarting_standby_is_waited_for_unless_its_agent_is_gone_or_it_has_a_problem() {
        var restarting = new PeerAnswer.Unreached("its PostgreSQL is down", true);
        Map<String, Object> stopped = Map.of("state", "stopped");

        is(
                missedFor(disconnected().withMember("pg-1", stopped).withPeer("pg-1", restarting), 9),
                new Action.Recheck(Duration.ofSeconds(1)),
                Rule.AWAIT_RECONNECT);
        writes(missedFor(disconnected().withMember("pg-1", stopped).withPeer("pg-1", restarting), 10), 0);
        writes(disconnected().withMember("pg-1", stopped).withPeer("pg-1", new PeerAnswer.Unreached("refused")), 0);
        writes(disconnected().withMember("pg-1", Map.of("state", "stopped", "problem", "disk full")), 0);
    }

    @Test
    void a_former_primary_in_crash_recovery_is_not_waited_for_as_a_starting_standby_is() {
        var down = new PeerAnswer.Unreached("its PostgreSQL is down", true);
        Map<String, Object> progress = Map.of("work", "recovery", "phase", "crash recovery");
        Function<String, Views> recovering = role -> disconnected()
                .withMember("pg-1", Map.of("state", "starting", "role", role, "progress", progress))
                .withPeer("pg-1", down);

        writes(recovering.apply("demoted"), 0);
        assertThat(Decider.decide(recovering.apply("replica").view()).rule()).isEqualTo(Rule.AWAIT_RECONNECT);
    }

    @Test
    void a_standby_that_asks_to_be_released_is_not_waited_for() {
        writes(disconnected().withMember("pg-1", Map.of("tags", Map.of("nosync", true))), 0);
    }

    @Test
    void a_connected_standby_replaces_a_disconnected_one_at_once() {
        sets(
                leader(ON).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"", "pg-3/async/0/3000000"),
                "2 (\"pg-1\",\"pg-3\")");
    }

    @Test
    void a_primary_does_not_continue_alone_because_a_standby_has_flushed_nothing_between_two_cycles() {
        Views replacing = leader(ON).withoutMember("pg-3").promising("pg-2", 0, "pg-3");
        String lagging = "pg-1/async/0/2000000";

        sets(pausedFor(replacing.waitingFor("\"pg-3\"", lagging), 2), "2 (\"pg-1\",\"pg-3\")");
        writes(pausedFor(replacing.waitingFor("\"pg-3\"", lagging), 3), 0);
    }

    @Test
    void a_standby_without_progress_does_not_become_synchronous_unless_it_is_needed() {
        Views alone = leader(ON).withoutMember("pg-3").promising("pg-2", 0);

        isWait(pausedFor(alone.waitingFor("", "pg-1/async/0/2000000"), 1), Rule.LEAD);
    }

    @Test
    void the_leader_publishes_up_to_where_commits_are_acknowledged() {
        Views stalled = leader(QUORUM)
                .promising("pg-2", 1, "pg-1", "pg-3")
                .waitingFor(
                        "ANY 1 (\"pg-1\",\"pg-3\")",
                        "pg-1/quorum/0/1000000",
                        "pg-3/quorum/0/2000000",
                        "pg-4/async/0/2800000");

        assertThat(EndOfCycleTasks.of(stalled.view()).status().orElseThrow().acknowledged())
                .contains(Lsn.parse("0/2000000"));
        assertThat(EndOfCycleTasks.of(leader(QUORUM).waitingFor("").view())
                        .status()
                        .orElseThrow()
                        .acknowledged())
                .isEmpty();
    }

    @Test
    @Spec({"HA-142", "CFG-018"})
    void a_strict_leader_keeps_the_names_of_its_sync_key_and_says_that_commits_wait() {
        isWait(leader(STRICT).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\""), Rule.LEAD_BLOCKED);
    }

    @Test
    @Spec({"HA-142", "CFG-018"})
    void a_strict_leader_that_never_had_a_standby_waits_for_the_reserved_name() {
        sets(leader(STRICT).promising("pg-2", 0).waitingFor("*"), "__patroni_strict_sync_replica_placeholder__");
        sets(
                leader(new SynchronousSettings(SynchronousMode.QUORUM, true, 1, -1))
                        .promising("pg-2", 0)
                        .waitingFor(""),
                "ANY 1 (__patroni_strict_sync_replica_placeholder__)");
    }

    @Test
    @Spec("HA-141")
    void as_many_standbys_as_wanted_are_chosen() {
        var two = new SynchronousSettings(SynchronousMode.ON, false, 2, -1);

        sets(
                leader(two).promising("pg-2", 0).waitingFor("", "pg-1/async/0/3000000", "pg-3/async/0/3000000"),
                "2 (\"pg-1\",\"pg-3\")");
    }

    @Test
    @Spec("HA-138")
    void a_quorum_is_written_as_any_so_many_of_all() {
        writes(
                leader(QUORUM)
                        .promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"", "pg-1/sync/0/3000000", "pg-3/async/0/3000000"),
                1,
                "pg-1",
                "pg-3");
        sets(
                leader(QUORUM)
                        .promising("pg-2", 1, "pg-1", "pg-3")
                        .waitingFor("\"pg-1\"", "pg-1/sync/0/3000000", "pg-3/async/0/3000000"),
                "ANY 1 (\"pg-1\",\"pg-3\")");
    }

    @Test
    @Spec("LES-093")
    void a_sync_key_that_the_server_does_not_keep_is_withdrawn_at_once() {
        writes(leader(ON).promising("pg-2", 0, "pg-1").waitingFor("", "pg-1/async/0/3000000"), 0);
    }

    @Test
    @Spec({"LES-099", "HA-167"})
    void a_sync_key_under_another_name_is_made_again() {
        writes(leader(ON).promising("old-name", 0, "pg-1").waitingFor("\"pg-1\"", "pg-1/sync/0/3000000"), 0);
    }

    @Test
    @Spec({"HA-143", "CFG-016"})
    void switched_off_the_sync_key_goes_first_and_then_the_user_has_the_names_back() {
        var off = leader(SynchronousSettings.NONE).waitingFor("\"pg-1\"", "pg-1/sync/0/3000000");

        is(off, new Action.SetSyncNames(Optional.empty()), Rule.SET_SYNC_NAMES);
        is(off.promising("pg-2", 0, "pg-1"), new Action.WriteSync(Optional.empty()), Rule.WRITE_SYNC);
    }

    @Test
    @Spec("HA-149")
    void the_leader_of_a_standby_cluster_takes_an_old_sync_key_back() {
        var cluster = new Settings.StandbyCluster(List.of(), Optional.empty(), true);

        is(
                seenBy("pg-2")
                        .asStandby()
                        .whileLeaseIsMine()
                        .synchronous(ON)
                        .with(with -> with.standbyCluster = Optional.of(cluster))
                        .promising("pg-1", 0, "pg-3"),
                new Action.WriteSync(Optional.empty()),
                Rule.WRITE_SYNC);
    }

    @Test
    @Spec({"LES-098", "HA-139"})
    void a_standby_that_may_lead_goes_before_one_that_may_not() {
        sets(
                leader(ON)
                        .withMember("pg-1", Map.of("tags", Map.of("nofailover", true)))
                        .promising("pg-2", 0)
                        .waitingFor("", "pg-1/async/0/3000000", "pg-3/async/0/2000000"),
                "\"pg-3\"");
    }

    @Test
    @Spec("HA-139")
    void a_standby_with_a_higher_priority_takes_the_place_of_another() {
        sets(
                leader(ON)
                        .withMember("pg-3", Map.of("tags", Map.of("sync_priority", 2)))
                        .promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"", "pg-1/sync/0/3000000", "pg-3/async/0/3000000"),
                "2 (\"pg-1\",\"pg-3\")");
    }

    @Test
    @Spec({"HA-139", "HA-191"})
    void a_member_that_is_unwilling_or_streams_from_another_is_not_chosen() {
        sets(
                leader(ON)
                        .withMember("pg-1", Map.of("tags", Map.of("nosync", true)))
                        .withMember("pg-3", Map.of("tags", Map.of("replicatefrom", "pg-1")))
                        .withMember("pg-4")
                        .promising("pg-2", 0)
                        .waitingFor("", "pg-1/async/0/3000000", "pg-3/async/0/3000000", "pg-4/async/0/1000000"),
                "\"pg-4\"");
    }

    @Test
    @Spec({"HA-144", "CFG-010"})
    void a_synchronous_standby_that_lags_too_much_is_replaced() {
        var limited = new SynchronousSettings(SynchronousMode.ON, false, 1, 1024);
        String[] streaming = {"pg-1/sync/0/2000000", "pg-3/async/0/3000000"};

        sets(leader(limited).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"", streaming), "2 (\"pg-1\",\"pg-3\")");
        isWait(leader(ON).promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"", streaming), Rule.LEAD);
    }

    /** Its line is cut, and the server has not noticed yet. */
    @Test
    @Spec("HA-137")
    void a_synchronous_standby_that_confirms_nothing_makes_room_for_one_that_does() {
        Views silent = leader(ON)
                .promising("pg-2", 0, "pg-1")
                .remembering(past ->
                        past.waitingCommits = Optional.of(new UnconfirmedWal(Lsn.parse("0/2500000"), A_TURN_AGO)))
                .remembering(past -> past.lastLsn = Optional.of(Lsn.parse("0/2500000")));

        sets(silent.waitingFor("\"pg-1\"", "pg-1/sync/0/2000000", "pg-3/async/0/3000000"), "2 (\"pg-1\",\"pg-3\")");
        isWait(silent.waitingFor("\"pg-1\"", "pg-1/sync/0/2000000", "pg-3/async/0/2000000"), Rule.LEAD_UNCONFIRMED);
    }

    @Test
    @Spec("HA-139")
    void a_standby_with_a_higher_priority_that_is_unresponsive_takes_nobodys_place() {
        Views replaced = leader(ON)
                .withMember("pg-1", Map.of("tags", Map.of("sync_priority", 2)))
                .promising("pg-2", 0, "pg-3")
                .remembering(past -> past.lastLsn = Optional.of(Lsn.parse("0/2500000")));

        isWait(replaced.waitingFor("\"pg-3\"", "pg-1/async/0/2000000", "pg-3/sync/0/3000000"), Rule.LEAD);
        sets(replaced.waitingFor("\"pg-3\"", "pg-1/async/0/2500000", "pg-3/sync/0/3000000"), "2 (\"pg-1\",\"pg-3\")");
    }

    @Test
    @Spec("HA-149")
    void a_leader_is_never_its_own_standby() {
        isWait(leader(ON).promising("pg-2", 0).waitingFor("", "PG-2/async/0/3000000"), Rule.LEAD);
    }

    @Test
    void after_a_step_that_failed_the_next_cycle_begins_again() {
        isWait(
                leader(ON)
                        .promising("pg-2", 0)
                        .waitingFor("", "pg-1/async/0/3000000")
                        .after(SyncProgress.NONE.afterFailure()),
                Rule.LEAD);
    }

    @Test
    @Spec("HA-135")
    void while_the_dcs_takes_no_writes_commits_wait_for_whom_the_sync_key_names() {
        Views gone = leader(ON).promising("pg-2", 0, "pg-1");
        Views off = leader(SynchronousSettings.NONE).promising("pg-2", 0, "pg-1");

        isAfterRefusal(gone.waitingFor("\"pg-1\"").withoutAnswers(), new Action.Wait(), Rule.LEAD);
        isAfterRefusal(gone.waitingFor(""), waitFor("\"pg-1\""), Rule.SET_SYNC_NAMES);
        isAfterRefusal(off.waitingFor("\"pg-1\""), new Action.Wait(), Rule.LEAD);
    }

    @Test
    void a_request_that_the_dcs_would_not_forget_keeps_the_server_from_no_duty() {
        Views asked = leader(ON).promising("pg-2", 0).withFailover("pg-3", "pg-1");

        isAfterRefusal(asked.waitingFor("", "pg-1/async/0/3000000"), waitFor("\"pg-1\""), Rule.SET_SYNC_NAMES);
    }

    @Test
    void an_operator_reads_what_the_dcs_said() {
        assertThat(MemberProblem.of(leader(ON).view().withRejectedWrite("no space")))
                .contains("the DCS rejects writes: no space");
    }

    private static Views leader(SynchronousSettings sync) {
        return seenBy("pg-2").asPrimary().whileLeaseIsMine().synchronous(sync);
    }

    private static Views disconnected() {
        return leader(ON).withoutMember("pg-3").promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"");
    }

    private static Views missedFor(Views views, int seconds) {
        var since = new TreeMap<>(Map.of(
                new MemberName("pg-1"), Views.NOW - Duration.ofSeconds(seconds).toNanos()));
        return views.remembering(past -> past.sync = new SyncMemory(
                Optional.empty(), Optional.empty(), Optional.empty(), since, new TreeMap<>(), new TreeMap<>()));
    }

    /** With Regent's defaults, and pg-1 at the same flush LSN for this long. */
    private static Views pausedFor(Views views, int seconds) {
        var position = new SyncMemory.StreamPosition(
                Lsn.parse("0/2000000"), Views.NOW - Duration.ofSeconds(seconds).toNanos());
        var streams = new TreeMap<>(Map.of(new MemberName("pg-1"), position));
        return views.with(settings -> settings.defaults = Defaults.REGENT).remembering(past -> {
            past.lastLsn = Optional.of(Lsn.parse("0/2500000"));
            past.sync = new SyncMemory(
                    Optional.empty(), Optional.empty(), Optional.empty(), new TreeMap<>(), new TreeMap<>(), streams);
        });
    }

    private static void sets(Views views, String names) {
        is(views, waitFor(names), Rule.SET_SYNC_NAMES);
    }

    private static Action waitFor(String names) {
        return new Action.SetSyncNames(Optional.of(SyncNames.parse(names)));
    }

    private static void writes(Views views, int quorum, String... standbys) {
        var names = new TreeSet<>(Stream.of(standbys).map(MemberName::new).toList());
        var promise = new SyncState(new MemberName("pg-2"), names, quorum);
        is(views, new Action.WriteSync(Optional.of(promise)), Rule.WRITE_SYNC);
    }
}
