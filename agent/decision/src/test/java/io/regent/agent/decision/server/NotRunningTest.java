package io.regent.agent.decision.server;

import static io.regent.agent.decision.Decided.is;
import static io.regent.agent.decision.Decided.isWait;
import static io.regent.agent.decision.Origins.member;
import static io.regent.agent.decision.Situations.mayReplaceItsData;
import static io.regent.agent.decision.Views.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.Servers;
import io.regent.agent.decision.Views;
import io.regent.agent.decision.table.Decider;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Replacement;
import io.regent.agent.view.Task;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The data is there, and no server runs on it (T7). */
class NotRunningTest {

    @Spec("D-084")
    @Test
    void a_crashed_primary_with_the_lease_is_started_where_it_is() {
        is(crashed().whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Spec("HA-156")
    @Test
    void a_primary_whose_last_segment_went_to_the_archive_is_not_started_on_its_timeline() {
        var closed = Servers.control(Views.SYSTEM, ControlData.State.SHUT_DOWN).withLastSegmentClosed(true);

        is(
                crashed().with(new PostgresState.Stopped(closed)).whileLeaseIsMine(),
                new Action.StartStandby(Optional.empty()),
                Rule.START_FOR_NEW_TIMELINE);
    }

    @Spec({"D-083", "CFG-013"})
    @Test
    void a_crashed_primary_fails_over_when_primary_start_timeout_is_zero() {
        is(
                crashed()
                        .with(with -> with.primaryStartTimeout = Duration.ZERO)
                        .withPeer("pg-1", 3, "0/3000000")
                        .whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.empty()),
                Rule.RELEASE_INSTEAD_OF_START);
    }

    @Spec("LES-055")
    @Test
    void a_crashed_primary_is_started_at_once_when_nobody_can_be_promoted() {
        is(
                crashed()
                        .with(with -> with.primaryStartTimeout = Duration.ZERO)
                        .withoutAnswers()
                        .whileLeaseIsMine(),
                new Action.StartPrimary(),
                Rule.RESTART_CRASHED);
    }

    @Spec("D-050")
    @Test
    void a_primary_that_could_not_be_started_gives_up_the_lease() {
        is(
                crashed()
                        .with(new BackgroundWork.Failed(Task.START_PRIMARY, "no space"))
                        .whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.empty()),
                Rule.RELEASE_AFTER_FAILED_START);
    }

    @Spec({"HA-073", "HA-074"})
    @Test
    void a_stopped_leader_that_demotes_itself_publishes_its_final_lsn() {
        is(
                stopped().remembering(past -> past.releasingLease = true).whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.of(Lsn.parse("0/3000028"))),
                Rule.RELEASE_AFTER_DEMOTION);
    }

    @Spec({"HA-073", "LES-029"})
    @Test
    void a_switchover_after_which_commits_would_be_missing_is_cancelled() {
        is(
                withoutSuccessorFor(Duration.ofMillis(1999)).withFailover("pg-2", "pg-3"),
                new Action.Recheck(Duration.ofMillis(200)),
                Rule.AWAIT_SUCCESSOR);
        is(
                withoutSuccessorFor(Duration.ofSeconds(2)).withFailover("pg-2", "pg-3"),
                new Action.ClearFailover(),
                Rule.CANCEL_SWITCHOVER);
        is(withoutSuccessorFor(Duration.ofSeconds(2)), new Action.StartPrimary(), Rule.RESUME_AS_PRIMARY);
    }

    private static Views withoutSuccessorFor(Duration time) {
        return stopped()
                .remembering(past -> {
                    past.releasingLease = true;
                    past.successorAwaitedFor = Optional.of(time);
                })
                .whileLeaseIsMine()
                .withPeer("pg-3", 3, "0/3000027")
                .withPeer("pg-1", 3, "0/3000028");
    }

    @Spec({"HA-073", "LES-029"})
    @Test
    void a_server_that_stopped_at_once_still_asks_who_has_everything() {
        Views stopped = stopped()
                .remembering(past -> past.releasingLease = true)
                .whileLeaseIsMine()
                .withFailover("pg-2", "pg-3");

        assertThat(Decider.decide(stopped.view()).rule()).isEqualTo(Rule.CHECK_RECEIVED_WAL);
        assertThat(Decider.decide(stopped.withPeer("pg-3", 3, "0/3000028").view())
                        .rule())
                .isEqualTo(Rule.NAME_SUCCESSOR);
    }

    @Test
    void a_forced_failover_may_lose_commits() {
        is(
                stopped()
                        .remembering(past -> past.releasingLease = true)
                        .whileLeaseIsMine()
                        .withFailover("", "pg-3"),
                new Action.ReleaseLease(Optional.of(Lsn.parse("0/3000028"))),
                Rule.RELEASE_AFTER_DEMOTION);
    }

    @Spec({"D-087", "HA-207"})
    @Test
    void a_new_agent_starts_the_leaders_server_read_only_first() {
        is(stopped().whileLeaseIsMine(), new Action.StartStandby(Optional.empty()), Rule.START_READ_ONLY);
    }

    @Test
    void a_new_agent_recovers_the_leaders_crashed_server_first() {
        is(unclean().whileLeaseIsMine(), new Action.RecoverCrash(), Rule.RECOVER);
    }

    @Test
    void recovery_is_tried_once() {
        is(
                unclean().remembering(past -> past.recoveryUsed = true).whileLeaseIsVacant(),
                new Action.StartStandby(Optional.empty()),
                Rule.START_AS_STANDBY);
    }

    @Spec({"D-080", "HA-161"})
    @Test
    void in_pause_a_stopped_leader_gives_up_the_lease() {
        is(
                stopped().paused().whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.of(Lsn.parse("0/3000028"))),
                Rule.RELEASE_STOPPED_PAUSED);
    }

    @Test
    void in_pause_a_primary_is_restarted_after_a_crash_only_where_the_agent_keeps_postgresql_from_that() {
        Views exited = crashed()
                .with(new PostgresState.Stopped(Servers.control(Views.SYSTEM, ControlData.State.IN_PRODUCTION), true))
                .paused();
        assertThat(Decider.decide(exited.whileLeaseIsMine().view()).rule()).isEqualTo(Rule.RELEASE_STOPPED_PAUSED);

        exited = exited.with(with -> with.restartsAfterCrash = true);
        is(exited.whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
        isWait(exited.whileLeaseIsHeldBy("pg-1"), Rule.STOPPED_PAUSED);
    }

    @Test
    void in_pause_a_stopped_server_stays_stopped() {
        isWait(stopped().paused().whileLeaseIsHeldBy("pg-1"), Rule.STOPPED_PAUSED);
    }

    @Spec("D-081")
    @Test
    void in_pause_only_what_a_request_stopped_comes_back_behind_the_new_leader() {
        Views stopped = stopped().paused().whileLeaseIsHeldBy("pg-1");
        isWait(stopped, Rule.STOPPED_PAUSED);
        Views moved = stopped.remembering(past -> past.mayRejoinPaused = true);
        is(moved, new Action.StartStandby(Optional.of(member("pg-1"))), Rule.START_AS_STANDBY);
        isWait(moved.whileLeaseIsVacant(), Rule.STOPPED_PAUSED);
    }

    @Spec({"HA-120", "HA-165"})
    @Test
    void a_former_primary_that_a_switchover_in_pause_stopped_is_rewound_if_it_must_be() {
        Views moved = diverged().paused().remembering(past -> past.mayRejoinPaused = true);

        is(moved.with(with -> with.rewindAllowed = true), new Action.Rewind(member("pg-1")), Rule.REWIND);
    }

    @Test
    void a_member_that_has_just_been_demoted_lets_others_win() {
        is(
                stopped()
                        .remembering(past -> past.releasedAgo = Optional.of(Duration.ofSeconds(9)))
                        .whileLeaseIsVacant(),
                new Action.SuspendWatch(Duration.ofSeconds(1)),
                Rule.STOPPED_AWAIT_LEADER);
    }

    @Test
    void a_member_that_was_demoted_long_ago_starts_again() {
        is(
                stopped()
                        .remembering(past -> past.releasedAgo = Optional.of(Duration.ofSeconds(10)))
                        .whileLeaseIsVacant(),
                new Action.StartStandby(Optional.empty()),
                Rule.START_AS_STANDBY);
    }

    @Spec("D-088")
    @Test
    void a_former_primary_compares_histories_before_it_starts() {
        is(due(stopped()), new Action.CheckDivergence(member("pg-1")), Rule.COMPARE_BEFORE_START);
    }

    @Spec("D-091")
    @Test
    void a_former_primary_that_follows_is_started_behind_the_leader() {
        is(
                due(stopped()).withDivergence(new Divergence.Follows()),
                new Action.StartStandby(Optional.of(member("pg-1"))),
                Rule.START_AS_STANDBY);
    }

    @Test
    void a_former_primary_is_not_started_before_the_histories_were_compared() {
        isWait(due(stopped()).withDivergence(new Divergence.Inconclusive("refused")), Rule.WAIT_TO_COMPARE);
    }

    @Test
    void rewound_data_wait_until_the_leader_has_flushed_the_wal_that_makes_them_consistent() {
        isWait(rewoundAndUncompared(), Rule.WAIT_TO_COMPARE);
    }

    @Test
    void a_rewound_standby_leader_starts_with_the_upstream_that_makes_it_consistent() {
        is(
                rewoundAndUncompared().inStandbyCluster().whileLeaseIsMine(),
                new Action.StartStandby(Optional.of(new DataSource.Remote())),
                Rule.START_AS_STANDBY_LEADER);
    }

    private static Views rewoundAndUncompared() {
        var known = Servers.control(Views.SYSTEM, ControlData.State.IN_ARCHIVE_RECOVERY);
        var rewound = new ControlData(
                known.state(),
                known.system(),
                known.timeline(),
                known.checkpoint(),
                new WalPosition(new Timeline(2), Lsn.parse("0/3025C50")),
                true,
                false,
                known.settings());
        return due(seenBy("pg-2").with(new PostgresState.Stopped(rewound)))
                .withDivergence(new Divergence.Inconclusive("the leader is still at 0/3025AD8"));
    }

    @Test
    @Spec("LES-023")
    void a_standby_that_could_not_be_compared_starts_without_a_leader() {
        Views standby = due(seenBy("pg-2").stopped(ControlData.State.SHUT_DOWN_IN_RECOVERY))
                .withDivergence(new Divergence.Inconclusive("refused"));

        is(standby, new Action.StartStandby(Optional.empty()), Rule.START_UNCOMPARED);
        is(
                standby.withMember("pg-1", Map.of("timeline", 4)),
                new Action.StartStandby(Optional.empty()),
                Rule.START_UNCOMPARED);
    }

    @Test
    @Spec("LES-023")
    void a_server_with_a_timeline_conflict_is_not_started_until_it_was_reinitialized() {
        Views irreconcilable = due(stopped()).withDivergence(new Divergence.TimelineConflict("timeline 3"));

        isWait(irreconcilable.with(with -> with.rewindAllowed = true), Rule.TIMELINE_CONFLICT);
        is(
                mayReplaceItsData(irreconcilable).with(with -> with.removeDivergedData = true),
                new Action.Reinitialize(Replacement.SETTING, member("pg-1")),
                Rule.REINITIALIZE_DIVERGED);
    }

    @Spec("D-104")
    @Test
    void a_diverged_primary_is_rewound_where_allowed() {
        is(diverged().with(with -> with.rewindAllowed = true), new Action.Rewind(member("pg-1")), Rule.REWIND);
    }

    @Test
    void a_rewind_waits_for_the_checkpoint_of_the_new_leader() {
        isWait(
                diverged()
                        .with(with -> with.rewindAllowed = true)
                        .withMember("pg-1", Map.of("checkpoint_after_promote", false)),
                Rule.REWIND_LATER);
    }

    @Spec("D-105")
    @Test
    void a_diverged_primary_is_reinitialized_where_allowed() {
        is(
                mayReplaceItsData(diverged()).with(with -> with.removeDivergedData = true),
                new Action.Reinitialize(Replacement.SETTING, member("pg-1")),
                Rule.REINITIALIZE_DIVERGED);
    }

    @Spec("D-106")
    @Test
    void a_diverged_primary_keeps_its_data_where_nothing_is_allowed() {
        is(diverged(), new Action.StartStandby(Optional.of(member("pg-1"))), Rule.START_DIVERGED);
    }

    @Test
    void a_base_backup_is_neither_recovered_alone_nor_taken_for_a_crashed_primary() {
        var copy =
                Servers.control(Views.SYSTEM, ControlData.State.IN_PRODUCTION).withBackupLabel(true);
        var stopped = seenBy("pg-2")
                .with(new PostgresState.Stopped(copy))
                .remembering(past -> past.lastRole = Optional.of(Role.PRIMARY));

        is(stopped, new Action.StartStandby(Optional.empty()), Rule.START_AS_STANDBY);
        is(stopped.whileLeaseIsMine(), new Action.StartStandby(Optional.empty()), Rule.START_READ_ONLY);
    }

    private static Views stopped() {
        return seenBy("pg-2").stopped(ControlData.State.SHUT_DOWN);
    }

    private static Views unclean() {
        return seenBy("pg-2").stopped(ControlData.State.IN_PRODUCTION);
    }

    private static Views crashed() {
        return unclean().remembering(past -> past.lastRole = Optional.of(Role.PRIMARY));
    }

    private static Views due(Views views) {
        return views.remembering(past -> past.divergenceDue = true).whileLeaseIsHeldBy("pg-1");
    }

    private static Views diverged() {
        return due(stopped()).withDivergence(new Divergence.Diverged("0/3000028"));
    }
}
