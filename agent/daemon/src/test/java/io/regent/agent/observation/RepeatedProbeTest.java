package io.regent.agent.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.clock.BootTimeClock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedProbeTest {

    @Test
    void a_probe_that_throws_is_repeated() throws InterruptedException {
        var runs = new CountDownLatch(3);
        try (var probe = new RepeatedProbe(new BootTimeClock(), "probe", () -> Duration.ofMillis(1)) {

            @Override
            void check() {
                runs.countDown();
                throw new IllegalStateException("unexpected answer");
            }
        }) {
            probe.start();

            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
