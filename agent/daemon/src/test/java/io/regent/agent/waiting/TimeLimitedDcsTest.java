package io.regent.agent.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.fake.ManualClock;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.WriteAnswer;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The store as the loop asks it: as patient as the lease allows, and never throwing. */
class TimeLimitedDcsTest {

    private static final MemberName ME = new MemberName("node-1");
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration LOOP_WAIT = Duration.ofSeconds(10);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

    private final ManualClock clock = new ManualClock();
    private final MoodyStore moody = new MoodyStore();
    private final TimeLimitedDcs store = new TimeLimitedDcs(moody, clock, () -> LOOP_WAIT, RETRY_TIMEOUT);

    @Test
    void without_a_lease_a_call_may_take_the_retry_timeout() {
        store.read();

        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);
    }

    @Test
    void overtime_lasts_only_for_the_rest_of_the_reserve() {
        Duration reserve = Duration.ofSeconds(1);
        store.renew(ME, TTL);
        assertThat(store.withExtendedDeadline(Duration.ZERO, store::read)).isEmpty();
        clock.advance(LOOP_WAIT.plus(RETRY_TIMEOUT).plusMillis(800));

        assertThat(store.withExtendedDeadline(reserve, store::read)).isPresent();
        assertThat(moody.deadline).hasMillis(200);

        clock.advance(Duration.ofMillis(200));
        assertThat(store.withExtendedDeadline(reserve, store::read)).isEmpty();
    }

    @Test
    void right_after_a_renewal_a_call_may_take_the_retry_timeout() {
        store.renew(ME, TTL);

        store.read();

        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);
    }

    @Test
    void calls_to_a_dcs_that_becomes_unreachable_end_when_the_demotion_must_begin() {
        store.renew(ME, TTL);
        moody.isSilent = true;

        ReadAnswer answer = store.read();
        while (clock.nanos() < LOOP_WAIT.plus(RETRY_TIMEOUT).toNanos()) {
            answer = store.read();
        }

        assertThat(answer).isInstanceOf(ReadAnswer.Unreachable.class);
        assertThat(clock.nanos()).isEqualTo(LOOP_WAIT.plus(RETRY_TIMEOUT).toNanos());
    }

    @Test
    void the_time_is_counted_from_before_the_renewal_was_sent() {
        moody.takes = Duration.ofSeconds(9);
        store.renew(ME, TTL);
        clock.advance(Duration.ofSeconds(5));
        moody.takes = Duration.ZERO;

        store.read();

        assertThat(moody.deadline).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void a_healthy_dcs_has_time_to_respond_even_when_the_demotion_is_due() {
        store.renew(ME, TTL);
        clock.advance(LOOP_WAIT.plus(RETRY_TIMEOUT));

        store.read();

        assertThat(moody.deadline).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void a_request_that_is_overdue_leaves_the_failsafe_check_of_a_short_lease_most_of_its_time() {
        Duration retryTimeout = Duration.ofMillis(1667);
        store.setTimeout(retryTimeout);
        store.renew(ME, TTL);
        clock.advance(LOOP_WAIT.plus(retryTimeout));

        store.read();

        assertThat(moody.deadline).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void the_time_is_also_counted_from_the_last_successful_failsafe_check() {
        store.renew(ME, TTL);
        clock.advance(LOOP_WAIT.plus(RETRY_TIMEOUT));
        store.extendByFailsafe(clock.nanos());
        clock.advance(Duration.ofSeconds(15));

        store.read();

        assertThat(moody.deadline).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void a_lease_that_ended_or_was_given_up_hurries_nobody() {
        store.renew(ME, TTL);
        clock.advance(TTL);
        store.read();
        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);

        store.acquire(ME, TTL);
        clock.advance(Duration.ofSeconds(15));
        store.release(ME);
        store.read();
        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);
    }

    @Test
    void a_changed_retry_timeout_counts_from_the_next_call() {
        store.setTimeout(Duration.ofSeconds(3));

        store.read();

        assertThat(moody.deadline).isEqualTo(Duration.ofSeconds(3));
    }

    @Spec("LES-051")
    @Test
    void an_agent_that_stops_does_not_wait_again_for_a_dcs_that_is_unreachable() {
        store.beginShutdown();
        store.read();
        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);

        moody.isSilent = true;
        store.read();
        store.read();
        assertThat(moody.deadline).isEqualTo(Duration.ofMillis(500));

        moody.isSilent = false;
        store.read();
        store.release(ME);
        assertThat(moody.deadline).isEqualTo(RETRY_TIMEOUT);
    }

    @Spec("LES-017")
    @Test
    void an_exception_of_the_backend_is_a_timeout_at_every_call() {
        moody.isBroken = true;

        assertThat(store.read()).isInstanceOf(ReadAnswer.Unreachable.class);
        assertThat(store.renew(ME, TTL)).isInstanceOf(LeaseAnswer.Unanswered.class);
        assertThat(store.acquire(ME, TTL)).isInstanceOf(LeaseAnswer.Unanswered.class);
        assertThat(store.release(ME)).isInstanceOf(WriteAnswer.Unreachable.class);
        assertThat(store.writeMemberKey(ME, "{}", TTL)).isInstanceOf(WriteAnswer.Unreachable.class);
        assertThat(store.write(ClusterKey.STATUS, "{}", new Precondition.Anything()))
                .isInstanceOf(WriteAnswer.Unreachable.class);
        assertThat(store.delete(ClusterKey.STATUS, new Precondition.Anything()))
                .isInstanceOf(WriteAnswer.Unreachable.class);
    }

    /** A store that answers late, not at all, or not as it should. */
    private final class MoodyStore implements Dcs {

        private Duration deadline = Duration.ZERO;
        private Duration takes = Duration.ZERO;
        private boolean isSilent;
        private boolean isBroken;

        @Override
        public void setTimeout(Duration longest) {
            deadline = longest;
        }

        @Override
        public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
            return renew(candidate, ttl);
        }

        @Override
        public LeaseAnswer renew(MemberName holder, Duration ttl) {
            return answer(new LeaseAnswer.Granted(ttl), new LeaseAnswer.Unanswered("silent"));
        }

        @Override
        public WriteAnswer release(MemberName holder) {
            return written();
        }

        @Override
        public ReadAnswer read() {
            return answer(new ReadAnswer.Seen(Cluster.EMPTY), new ReadAnswer.Unreachable("silent"));
        }

        @Override
        public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
            return written();
        }

        @Override
        public WriteAnswer delete(ClusterKey key, Precondition precondition) {
            return written();
        }

        @Override
        public WriteAnswer writeMemberKey(MemberName member, String value, Duration ttl) {
            return written();
        }

        @Override
        public void onChange(Consumer<ClusterKey> listener) {}

        @Override
        public void close() {}

        private WriteAnswer written() {
            return answer(new WriteAnswer.Done(1), new WriteAnswer.Unreachable("silent"));
        }

        private <T> T answer(T good, T silence) {
            if (isBroken) {
                throw new IllegalStateException("a fault of the backend");
            }
            clock.advance(isSilent ? deadline : takes);
            return isSilent ? silence : good;
        }
    }
}
