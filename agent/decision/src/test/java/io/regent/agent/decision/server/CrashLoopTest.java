package io.regent.agent.decision.server;

import static io.regent.agent.decision.Decided.is;
import static io.regent.agent.decision.Decided.isWait;
import static io.regent.agent.decision.Views.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.Situations;
import io.regent.agent.decision.Views;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.outage.OutageEvidence;
import io.regent.agent.decision.table.Decider;
import io.regent.agent.decision.table.NextMemory;
import io.regent.agent.view.Crashes;
import io.regent.agent.view.Memory;
import io.regent.agent.view.Outage;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.settings.FencingSettings;
import io.regent.settings.FencingSettings.CrashBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A server that crashes again and again. */
class CrashLoopTest {

    private static final Map<String, Object> CRASHED_TOO =
            Map.of("conditions", List.of(Map.of("type", "recent_crash_loop", "detail", "x")));

    @Test
    void the_first_attempt_is_made_at_once() {
        is(crashed().whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Test
    void so_is_every_further_one() {
        is(crashed(1).whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
        is(crashed(1, 0).whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
        is(alone(crashed(8, 7, 6, 5, 4, 3, 2, 1, 0)), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Test
    void a_server_that_serves_between_its_crashes_never_waits() {
        Integer[] everyThreeSeconds =
                IntStream.range(0, 100).mapToObj(i -> 297 - 3 * i).toArray(Integer[]::new);

        is(alone(crashed(everyThreeSeconds)), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Test
    void one_that_ends_at_once_ten_times_waits_twice_as_long_each_time_and_a_minute_at_the_most() {
        isPause(alone(spinning()), 1);
        isPause(alone(spinning(1)), 2);
        isPause(alone(spinning(1, 2, 4)), 8);
        isPause(alone(spinning(1, 2, 4, 8, 16, 32, 60)), 60);
    }

    @Test
    void the_pauses_are_over_once_it_has_served() {
        is(alone(spinning(1, 2, 4, 30)), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Test
    void nobody_waits_for_it_while_another_can_lead_unless_the_operator_wants_that() {
        is(
                budget(spinning(), 100, 600).withPeer("pg-1", 3, "0/3000000").whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.empty()),
                Rule.FAIL_OVER);
        isPause(budget(spinning(), 0, 600).withPeer("pg-1", 3, "0/3000000").whileLeaseIsMine(), 1);
    }

    @Test
    void a_short_window_spares_the_budget_and_forgets_no_pause() {
        View view = budget(crashed(300, 200, 100), 3, 1).whileLeaseIsMine().view();
        Decision decision = Decider.decide(view);

        assertThat(decision.rule()).isEqualTo(Rule.RESTART_CRASHED);
        assertThat(NextMemory.after(view, decision).server().crashes().startedAt())
                .hasSize(4);
    }

    @Test
    @Spec("LES-056")
    void over_the_budget_another_member_leads_if_one_can() {
        var over = crashed(300, 200, 100);
        is(over.whileLeaseIsMine(), new Action.QueryPeers(MemberSelection.others(over.view())), Rule.CHECK_CANDIDATES);
        is(
                crashed(300, 200, 100).withPeer("pg-1", 3, "0/3000000").whileLeaseIsMine(),
                new Action.ReleaseLease(Optional.empty()),
                Rule.FAIL_OVER);
        is(crashed(300, 200, 100).withoutAnswers().whileLeaseIsMine(), new Action.StartPrimary(), Rule.RESTART_CRASHED);
    }

    @Test
    void crashes_that_another_primary_had_too_move_the_lease_no_further() {
        is(
                crashed(300, 200, 100)
                        .withMember("pg-3", CRASHED_TOO)
                        .withPeer("pg-1", 3, "0/3000000")
                        .whileLeaseIsMine(),
                new Action.StartPrimary(),
                Rule.RESTART_CRASHED);
    }

    @Test
    void a_former_primary_remembers_its_crashes_for_an_hour_and_as_long_as_its_successor_has_them() {
        assertThat(saysItCrashed(59, Map.of())).isTrue();
        assertThat(saysItCrashed(60, Map.of())).isFalse();
        assertThat(saysItCrashed(600, CRASHED_TOO)).isTrue();
    }

    private static boolean saysItCrashed(int minutesAgo, Map<String, Object> leader) {
        View view = seenBy("pg-2")
                .asStandby()
                .withMember("pg-1", leader)
                .whileLeaseIsHeldBy("pg-1")
                .remembering(past -> past.suffered(Outage.CRASHED_REPEATEDLY, Duration.ofMinutes(minutesAgo)))
                .view();
        return OutageEvidence.conditions(view).anyMatch(found -> found.type() == ConditionType.RECENT_CRASH_LOOP);
    }

    @Test
    void a_budget_of_zero_is_none() {
        is(
                crashed(300, 200, 100)
                        .with(with -> with.fencing = new FencingSettings(
                                Duration.ZERO,
                                0,
                                new CrashBudget(0, Duration.ofMinutes(10), Duration.ofMinutes(10)),
                                true,
                                false))
                        .whileLeaseIsMine(),
                new Action.StartPrimary(),
                Rule.RESTART_CRASHED);
    }

    @Test
    void a_node_that_gave_up_leaves_the_race_to_others_while_there_are_any() {
        isWait(gaveUp().withPeer("pg-1", 3, "0/3000000").whileLeaseIsVacant(), Rule.DEFER_AFTER_OUTAGES);
        is(gaveUp().withoutAnswers().whileLeaseIsVacant(), new Action.AcquireLease(), Rule.RACE);
    }

    @Test
    void an_operator_who_names_it_is_obeyed() {
        is(
                gaveUp().withFailover("", "pg-2")
                        .withPeer("pg-1", 3, "0/3000000")
                        .whileLeaseIsVacant(),
                new Action.AcquireLease(),
                Rule.RACE_ON_REQUEST);
    }

    @Test
    void an_operators_start_in_a_pause_is_no_crash() {
        View view = crashed().paused().whileLeaseIsMine().view();

        Memory started = NextMemory.after(view, new Decision(new Action.StartPrimary(), Rule.RESTART));

        assertThat(started.server().crashes().startedAt()).isEmpty();
    }

    @Test
    void attempts_are_remembered_for_the_window_and_a_surrender_for_the_hold() {
        View view = crashed(601, 599).whileLeaseIsMine().view();

        Memory started = NextMemory.after(view, new Decision(new Action.StartPrimary(), Rule.RESTART_CRASHED));
        View overBudget = crashed(300, 200, 100)
                .withPeer("pg-1", 3, "0/3000000")
                .whileLeaseIsMine()
                .view();
        Memory given = NextMemory.after(overBudget, Decider.decide(overBudget));

        assertThat(started.server().crashes()).isEqualTo(new Crashes(List.of(ago(599), Views.NOW), Optional.empty()));
        assertThat(given.server().crashes().gaveUpAt()).contains(Views.NOW);
        assertThat(afterWaiting(given(599))).contains(ago(599));
        assertThat(afterWaiting(given(600))).isEmpty();
    }

    private static Optional<Long> afterWaiting(Crashes crashes) {
        View view = seenBy("pg-2")
                .asStandby()
                .remembering(past -> past.crashes = crashes)
                .view();
        return NextMemory.after(view, new Decision(new Action.Wait(), Rule.STANDBY))
                .server()
                .crashes()
                .gaveUpAt();
    }

    private static Crashes given(int secondsAgo) {
        return new Crashes(List.of(), Optional.of(ago(secondsAgo)));
    }

    private static Views gaveUp() {
        return seenBy("pg-2").asStandby().remembering(past -> past.crashes = given(5));
    }

    private static Views crashed(Integer... secondsAgo) {
        Views views = seenBy("pg-2");
        Situations.crashedPrimary(views);
        List<Long> attempts = Stream.of(secondsAgo).map(CrashLoopTest::ago).toList();
        return views.remembering(past -> past.crashes = new Crashes(attempts, Optional.empty()));
    }

    private static long ago(int seconds) {
        return Views.NOW - Duration.ofSeconds(seconds).toNanos();
    }

    /** Ten starts a second apart, and more after these seconds; the last was just now. */
    private static Views spinning(int... apart) {
        var secondsAgo = new ArrayList<>(List.of(9, 8, 7, 6, 5, 4, 3, 2, 1, 0));
        for (int seconds : apart) {
            secondsAgo.replaceAll(ago -> ago + seconds);
            secondsAgo.add(0);
        }
        return crashed(secondsAgo.toArray(Integer[]::new));
    }

    private static Views alone(Views views) {
        return views.withoutAnswers().whileLeaseIsMine();
    }

    private static Views budget(Views views, int allowed, int windowSeconds) {
        return views.with(with -> with.fencing = new FencingSettings(
                Duration.ZERO,
                0,
                new CrashBudget(allowed, Duration.ofSeconds(windowSeconds), Duration.ofMinutes(10)),
                true,
                false));
    }

    private static void isPause(Views views, int seconds) {
        is(views, new Action.Recheck(Duration.ofSeconds(seconds)), Rule.RESTART_CRASHED_LATER);
    }
}
