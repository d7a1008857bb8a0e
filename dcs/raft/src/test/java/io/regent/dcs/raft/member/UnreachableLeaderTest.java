package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.HostPort;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Voter 1 leads, and voter 2 checks it. */
class UnreachableLeaderTest {

    private static final HostPort LEADER = voter(1);
    private static final Duration TIMEOUT = Duration.ofMillis(1);

    private final AtomicLong now = new AtomicLong();

    @ParameterizedTest
    @CsvSource({"3, 3, true", "3, 13, false", "3, '', false", "2, '', false", "5, 3, false", "5, 35, true"})
    void a_follower_needs_a_majority_without_the_leader(int voters, String answering, boolean expected)
            throws InterruptedException {
        UnreachableLeader check = among(voters, member -> answering.contains("" + member.port()));

        assertThat(check.shouldBeReplaced(LEADER)).isEqualTo(expected);
    }

    @Test
    void one_failed_probe_is_not_enough() throws InterruptedException {
        var answers = new ArrayDeque<>(List.of(false, true, true));

        assertThat(among(3, _ -> answers.remove()).shouldBeReplaced(LEADER)).isFalse();
    }

    @Test
    void a_leader_whose_heartbeats_pause_may_only_be_overloaded() throws InterruptedException {
        UnreachableLeader check = among(3, member -> {
            now.addAndGet(TIMEOUT.toNanos());
            return !member.equals(LEADER);
        });

        assertThat(check.shouldBeReplaced(LEADER)).isFalse();
    }

    private UnreachableLeader among(int count, Predicate<HostPort> answers) {
        List<HostPort> voters = IntStream.rangeClosed(1, count)
                .mapToObj(UnreachableLeaderTest::voter)
                .toList();
        return new UnreachableLeader(voter(2), () -> voters, answers, TIMEOUT, now::get);
    }

    private static HostPort voter(int number) {
        return new HostPort("127.0.0.1", number);
    }
}
