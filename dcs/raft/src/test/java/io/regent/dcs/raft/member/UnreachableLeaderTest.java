package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.HostPort;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Voter 1 leads, and voter 2 checks it. */
class UnreachableLeaderTest {

    private static final HostPort LEADER = voter(1);
    private static final HostPort SELF = voter(2);

    @ParameterizedTest
    @CsvSource({"3, 3, true", "3, 13, false", "3, '', false", "2, '', false", "5, 3, false", "5, 35, true"})
    void a_follower_needs_a_majority_without_the_leader(int voters, String answering, boolean expected)
            throws InterruptedException {
        var check = new UnreachableLeader(
                SELF, () -> voters(voters), member -> answering.contains("" + member.port()), Duration.ZERO);

        assertThat(check.shouldBeReplaced(LEADER)).isEqualTo(expected);
    }

    @Test
    void one_failed_probe_is_not_enough() throws InterruptedException {
        var answers = new ArrayDeque<>(List.of(false, true, true));
        var check = new UnreachableLeader(SELF, () -> voters(3), _ -> answers.remove(), Duration.ZERO);

        assertThat(check.shouldBeReplaced(LEADER)).isFalse();
    }

    private static List<HostPort> voters(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(UnreachableLeaderTest::voter)
                .toList();
    }

    private static HostPort voter(int number) {
        return new HostPort("127.0.0.1", number);
    }
}
