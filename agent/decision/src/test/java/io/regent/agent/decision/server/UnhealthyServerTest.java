package io.regent.agent.decision.server;

import static io.regent.agent.decision.Decided.is;
import static io.regent.agent.decision.Decided.isWait;
import static io.regent.agent.decision.Views.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Altered;
import io.regent.Spec;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.RowsOfSynchronous;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.Servers;
import io.regent.agent.decision.Views;
import io.regent.agent.decision.Vitals;
import io.regent.agent.decision.explanation.MemberProblem;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.outage.OutageEvidence;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Outage;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.Task;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Defaults;
import io.regent.dcs.SynchronousMode;
import io.regent.postgres.ControlData;
import io.regent.postgres.Role;
import io.regent.settings.FencingSettings;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The server runs and is not well. */
class UnhealthyServerTest {

    private static final ServerHealth STALLED = Vitals.with("diskUnresponsiveFor", Duration.ofSeconds(60));
    private static final ServerHealth CLOSED = Vitals.with("failedConnections", 6);

    @Test
    void a_leader_whose_disk_hangs_asks_who_could_be_promoted_before_it_renews() {
        is(
                leader(STALLED).whileLeaseIsClaimed(),
                new Action.QueryPeers(MemberSelection.others(leader(STALLED).view())),
                Rule.CHECK_CANDIDATES);
    }

    @Test
    void sessions_that_wait_for_a_hung_disk_do_not_count_as_a_fault_of_the_load() {
        ServerHealth failing = Vitals.sessionsFailFor(60);
        ServerHealth onHungDisk = Altered.with(failing, "diskUnresponsiveFor", Duration.ofSeconds(60));

        assertThat(OutageEvidence.conditions(leader(failing).view()))
                .extracting(Condition::type)
                .containsExactly(ConditionType.RECENT_SESSION_FAILURES);
        assertThat(OutageEvidence.conditions(leader(onHungDisk).view())).isEmpty();
    }

    @Test
    void a_firewall_that_also_drops_the_agents_sessions_is_told_from_overload_by_the_sleeping_postmaster() {
        ServerHealth dropped = Vitals.with("failedConnections", 1);
        Function<ServerHealth, Optional<Outage>> reason = health -> LeaderOutage.reason(seenBy("pg-2")
                .unresponsive(Role.PRIMARY)
                .whileLeaseIsMine()
                .with(health)
                .with(settings -> settings.defaults = Defaults.REGENT)
                .synchronous(new SynchronousSettings(SynchronousMode.QUORUM, true, 1, -1))
                .promising("pg-2", 1, "pg-1", "pg-3")
                .withMember("pg-1", RowsOfSynchronous.readyToLead("pg-3"))
                .withMember("pg-3", RowsOfSynchronous.readyToLead("pg-1"))
                .remembering(past -> past.suffering(Outage.UNREACHABLE, Duration.ofSeconds(20)))
                .view());

        assertThat(reason.apply(dropped)).contains(Outage.UNREACHABLE);
        assertThat(reason.apply(Altered.with(dropped, "postmasterSlept", false)))
                .isEmpty();
    }

    @Test
    void it_does_not_renew_when_another_can() {
        is(
                leader(STALLED).withPeer("pg-1", 3, "0/3000000").whileLeaseIsClaimed(),
                new Action.Demote(Demotion.IMMEDIATE),
                Rule.FAIL_OVER);
        isWait(leader(STALLED).busyWith(Task.DEMOTE).whileLeaseIsClaimed(), Rule.FAIL_OVER);
    }

    @Test
    void it_goes_on_when_nobody_can_and_says_so() {
        is(leader(STALLED).withoutAnswers().whileLeaseIsClaimed(), new Action.RenewLease(), Rule.CONFIRM_LEASE);
        isWait(leader(STALLED).withoutAnswers().whileLeaseIsMine(), Rule.LEAD_UNHEALTHY);
    }

    @Test
    void a_disk_that_is_slow_for_less_than_the_limit_is_no_reason() {
        is(
                leader(Vitals.with("diskUnresponsiveFor", Duration.ofMillis(59_999)))
                        .whileLeaseIsClaimed(),
                new Action.RenewLease(),
                Rule.CONFIRM_LEASE);
    }

    @Test
    void with_a_limit_of_zero_nothing_is() {
        is(
                leader(Vitals.with("diskUnresponsiveFor", Duration.ofDays(1)))
                        .with(with -> with.fencing =
                                new FencingSettings(Duration.ZERO, 0, with.fencing.crashes(), true, false))
                        .whileLeaseIsClaimed(),
                new Action.RenewLease(),
                Rule.CONFIRM_LEASE);
    }

    @Test
    void in_pause_the_operator_decides() {
        is(leader(STALLED).paused().whileLeaseIsClaimed(), new Action.RenewLease(), Rule.CONFIRM_LEASE);
        isWait(leader(CLOSED).paused().whileLeaseIsMine(), Rule.LEAD_UNHEALTHY);
    }

    @Test
    void a_leader_that_lets_nobody_in_is_demoted_when_another_can_be_promoted() {
        is(
                leader(CLOSED).withPeer("pg-1", 3, "0/3000000").whileLeaseIsMine(),
                new Action.Demote(Demotion.IMMEDIATE),
                Rule.FAIL_OVER);
        isWait(leader(CLOSED).withoutAnswers().whileLeaseIsMine(), Rule.LEAD_UNHEALTHY);
    }

    @Test
    void so_is_one_whose_postmaster_hangs_unless_the_operator_has_turned_that_off() {
        is(hung(6), new Action.Demote(Demotion.IMMEDIATE), Rule.FAIL_OVER);
        is(hung(2), new Action.Demote(Demotion.IMMEDIATE), Rule.FAIL_OVER);
        isWait(hung(7), Rule.LEAD);
        isWait(hung(0), Rule.LEAD);
    }

    @Test
    void the_list_blames_a_hung_postmaster_and_not_the_replay() {
        Views promoting = hung(6).asStandby()
                .busyWith(Task.PROMOTE)
                .remembering(past -> past.suffering(Outage.NOT_PRIMARY, Views.TTL));

        assertThat(MemberProblem.of(promoting.view()).orElseThrow()).startsWith("the postmaster hangs");
    }

    private static Views hung(int connectionFailures) {
        var health = Vitals.with("postmasterHungFor", Optional.of(Duration.ofSeconds(1)));
        return leader(health)
                .with(with -> with.fencing =
                        new FencingSettings(Duration.ZERO, connectionFailures, with.fencing.crashes(), true, false))
                .withPeer("pg-1", 3, "0/3000000")
                .whileLeaseIsMine();
    }

    @Test
    void a_primary_that_nobody_leads_leaves_the_lease_to_another() {
        is(
                leader(STALLED).withPeer("pg-1", 3, "0/3000000").whileLeaseIsVacant(),
                new Action.Demote(Demotion.IMMEDIATE_NOLOCK),
                Rule.FAIL_OVER);
        is(leader(STALLED).withoutAnswers().whileLeaseIsVacant(), new Action.AcquireLease(), Rule.REACQUIRE_LEASE);
    }

    @Test
    void a_leader_whose_server_accepts_no_writes_only_gives_the_lease_up() {
        releases(seenBy("pg-2").asStandby());
        releases(seenBy("pg-2").stopped(ControlData.State.IN_PRODUCTION));
        releases(seenBy("pg-2").withoutData());
    }

    private static void releases(Views leader) {
        is(
                leader.with(STALLED).withPeer("pg-1", 3, "0/3000000").whileLeaseIsClaimed(),
                new Action.ReleaseLease(Optional.empty()),
                Rule.FAIL_OVER);
    }

    @Test
    @Spec("LES-046")
    void a_standby_whose_disk_hangs_does_not_race() {
        isWait(seenBy("pg-2").asStandby().with(STALLED).withoutAnswers().whileLeaseIsVacant(), Rule.UNHEALTHY_STANDBY);
    }

    @Test
    void a_server_that_somebody_told_to_stop_does_not_wait_for_its_sessions() {
        var finish = new Action.FinishStop();
        is(stopRequested(Role.PRIMARY).whileLeaseIsMine(), finish, Rule.FINISH_STOP);
        is(stopRequested(Role.STANDBY).whileLeaseIsHeldBy("pg-1"), finish, Rule.FINISH_STOP);
    }

    @Test
    void in_pause_it_waits_for_them_and_our_own_stop_is_let_be() {
        isWait(stopRequested(Role.PRIMARY).paused().whileLeaseIsMine(), Rule.LEAD_UNRESPONSIVE);
        isWait(stopRequested(Role.PRIMARY).busyWith(Task.RESTART).whileLeaseIsMine(), Rule.BUSY_WITH_LOCK);
    }

    private static Views stopRequested(Role role) {
        return seenBy("pg-2").with(Servers.unresponsive(Views.SYSTEM, role, true));
    }

    private static Views leader(ServerHealth serverHealth) {
        return seenBy("pg-2").asPrimary().with(serverHealth);
    }
}
