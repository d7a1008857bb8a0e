package io.regent.agent.observation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.fake.LogLines;
import io.regent.postgres.ConnectionResult;
import io.regent.postgres.ServerProcess.Activity;
import io.regent.postgres.ServerProcess.Activity.State;
import io.regent.postgres.ServerProcess.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a postmaster that hangs is found within the lease, and a slow one is not taken for it. Method: single looks, on a time of their own. */
class ConnectionProbeTest {
    private static final Duration UNANSWERED = Duration.ofSeconds(5);

    private final Time time = new Time();
    private final List<Boolean> told = new ArrayList<>();
    private final List<Long> wokenAtMillis = new ArrayList<>();
    private LongFunction<Optional<Activity>> activity = _ -> Optional.empty();
    private boolean answers;

    @ParameterizedTest
    @CsvSource({"STOPPED,3,1000", "STOPPED,30,10000", "STOPPED,600,10000", "ASLEEP,3,10000", "ASLEEP,30,10000"})
    void one_that_does_not_run_while_a_session_waits_hangs(State state, int ttl, long millis) {
        activity = _ -> seen(state, 7);
        var probe = probe(ttl);

        probe.check();

        assertThat(wokenAtMillis).containsExactly(millis);
        assertThat(probe.hungFor()).isPresent();
        assertThat(told).containsExactly(true);
    }

    @Test
    void one_that_waits_for_a_processor_is_slow() {
        activity = _ -> seen(State.RUNNABLE, 7);

        isOnlyCounted();
    }

    @Test
    void so_is_one_that_takes_each_session_and_sleeps_while_its_child_gets_no_processor() {
        activity = millis -> seen(State.ASLEEP, 7 + Math.ceilDiv(millis, 15_000));

        isOnlyCounted();
    }

    @Test
    void so_is_one_of_which_the_kernel_reports_nothing() {
        isOnlyCounted();
    }

    @Test
    void only_the_second_refused_session_is_a_warning() {
        time.session = Duration.ZERO;
        var probe = probe(3);

        try (var log = new LogLines(ConnectionProbe.class, Level.WARN)) {
            probe.check();
            assertThat(log.texts()).isEmpty();

            probe.check();
            assertThat(log.texts()).hasSize(1);
        }
    }

    @Test
    void a_session_that_was_refused_has_woken_nobody() {
        activity = _ -> seen(State.ASLEEP, 7);
        time.session = Duration.ZERO;
        var probe = probe(3);

        probe.check();
        probe.check();

        assertThat(wokenAtMillis).isEmpty();
        assertThat(probe.failures()).isEqualTo(2);
    }

    @Test
    void a_pause_of_the_agent_is_not_held_against_the_postmaster() {
        activity = millis -> seen(State.ASLEEP, millis > 60_500 ? 8 : 7);
        time.standsStillFor = Duration.ofMinutes(1);
        var probe = probe(3);

        probe.check();

        assertThat(wokenAtMillis).isEmpty();
    }

    @Test
    void one_that_runs_again_is_forgiven() {
        activity = millis -> millis < 7_000 ? seen(State.STOPPED, 7) : seen(State.ASLEEP, 8);
        var probe = probe(3);

        probe.check();
        assertThat(told).containsExactly(true, false);
        assertThat(probe.hungFor()).isEmpty();

        answers = true;
        probe.check();
        assertThat(probe.failures()).isZero();
    }

    @Test
    void a_server_that_does_not_run_owes_no_answer() {
        activity = _ -> seen(State.STOPPED, 7);
        var probe = probe(3);
        probe.check();

        probe.watch(false, false);
        probe.check();

        assertThat(probe.failures()).isZero();
        assertThat(probe.hungFor()).isEmpty();
        assertThat(told).containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource({"ASLEEP,0,true", "ASLEEP,600,false", "RUNNABLE,0,false"})
    void spare_capacity_needs_four_prompt_sessions_and_an_empty_listen_queue(
            State state, int firstMillis, boolean spare) {
        activity = millis -> seen(state, millis);
        answers = true;
        var probe = probe(3);
        time.session = Duration.ofMillis(firstMillis);

        for (int check = 0; check < 4; check++) {
            assertThat(probe.hasSpareCapacity()).isFalse();
            probe.check();
            time.session = Duration.ZERO;
        }

        assertThat(probe.hasSpareCapacity()).isEqualTo(spare);
    }

    @Test
    void a_postmaster_that_falls_asleep_while_a_session_waits_has_an_empty_listen_queue() {
        activity = millis -> seen(millis == 0 ? State.RUNNABLE : State.ASLEEP, 7 + millis);
        var probe = probe(3);

        probe.check();

        assertThat(probe.postmasterSlept()).isTrue();
    }

    /** However short the lease is, six failures take a minute and a half. */
    private void isOnlyCounted() {
        var probe = probe(3);
        probe.check();
        assertThat(told).isEmpty();
        for (int check = 1; check < 6; check++) {
            probe.check();
        }

        assertThat(wokenAtMillis).isEmpty();
        assertThat(probe.failures()).isEqualTo(6);
        assertThat(told).containsExactly(true);
        assertThat(time.millis()).isEqualTo(90_000);
    }

    private ConnectionProbe probe(int ttl) {
        var probe = new ConnectionProbe(
                time,
                new ConnectionProbe.Server(
                        () -> answers ? new ConnectionResult.Answered() : new ConnectionResult.Unanswered(),
                        () -> activity.apply(time.millis())),
                () -> Duration.ofSeconds(ttl),
                told::add,
                () -> wokenAtMillis.add(time.millis()));
        probe.watch(true, true);
        return probe;
    }

    private static Optional<Activity> seen(State state, long switches) {
        return Optional.of(new Activity(new Identity(4711, 1), state, switches));
    }

    /** Passes when somebody waits. The end of a session is seen when it has been waited for as long as it takes. */
    private static final class Time implements MachineClock {
        private Duration session = UNANSWERED;
        private Duration standsStillFor = Duration.ZERO;
        private Duration waited = Duration.ZERO;
        private long nanos;

        @Override
        public long nanos() {
            return nanos;
        }

        long millis() {
            return Duration.ofNanos(nanos).toMillis();
        }

        @Override
        public void park(Duration time) {
            nanos += time.plus(standsStillFor).toNanos();
            standsStillFor = Duration.ZERO;
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> withTimeout(
                CompletableFuture<T> answer, Duration limit, T otherwise) {
            if (limit.isZero() || waited.compareTo(session) >= 0) {
                waited = Duration.ZERO;
                return answer;
            }
            park(limit);
            waited = waited.plus(limit);
            return CompletableFuture.completedFuture(otherwise);
        }
    }
}
