package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckIntervalTest {

    private final CheckInterval checkInterval = new CheckInterval();

    @Test
    void a_member_that_fails_again_and_again_is_looked_after_ever_more_seldom() {
        assertThat(Stream.generate(checkInterval::afterFailure).limit(6).map(Duration::toSeconds))
                .containsExactly(5L, 10L, 20L, 40L, 60L, 60L);
    }

    @Test
    void only_a_minute_without_a_failure_counts_as_recovery() {
        checkInterval.afterFailure();
        checkInterval.afterSuccess();
        assertThat(checkInterval.afterFailure()).hasSeconds(10);

        IntStream.range(0, 12).forEach(_ -> checkInterval.afterSuccess());
        assertThat(checkInterval.afterFailure()).hasSeconds(5);
    }
}
