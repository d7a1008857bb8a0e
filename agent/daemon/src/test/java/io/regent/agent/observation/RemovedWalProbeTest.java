package io.regent.agent.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.fake.ManualClock;
import io.regent.agent.fake.Samples;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RemovedWalProbeTest {

    private final ManualClock clock = new ManualClock();
    private final RemovedWalProbe probe = new RemovedWalProbe(clock, () -> true, () -> true);

    @AfterEach
    void close() {
        probe.close();
    }

    @Test
    void a_standby_that_has_never_streamed_is_checked_at_once() {
        assertThat(isFoundToLackWal()).isTrue();
    }

    @Test
    void the_upstream_is_left_alone_for_the_time_of_a_switchover() {
        assertThat(probe.isRemoved(Samples.standby(1))).isFalse();
        assertThat(isFoundToLackWal()).isFalse();

        clock.advance(Duration.ofSeconds(2));

        assertThat(isFoundToLackWal()).isTrue();
    }

    private boolean isFoundToLackWal() {
        var _ = probe.isRemoved(Samples.standbyWithoutStream());
        probe.check();
        return probe.isRemoved(Samples.standbyWithoutStream());
    }
}
