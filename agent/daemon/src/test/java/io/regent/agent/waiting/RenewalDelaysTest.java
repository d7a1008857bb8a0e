package io.regent.agent.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.Deadline;
import io.regent.restapi.client.RenewalDelay;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How late turns were. */
class RenewalDelaysTest {

    private final RenewalDelays delays = new RenewalDelays();

    @Test
    void the_slow_first_turns_of_an_agent_do_not_count() {
        turn(Duration.ZERO, 900);
        turn(Duration.ofSeconds(2), 900);

        assertThat(delays.known()).isEqualTo(RenewalDelay.UNKNOWN);
    }

    @Test
    void the_worst_turn_counts_for_a_day() {
        turn(Duration.ZERO, 0);
        turn(Duration.ofMinutes(10), 700);
        turn(Duration.ofHours(23), 40);
        assertThat(delays.known().longest()).hasMillis(700);

        turn(Duration.ofHours(26), 5);

        assertThat(delays.known()).isEqualTo(RenewalDelay.of(Duration.ofMillis(40), Duration.ofDays(1)));
    }

    private void turn(Duration due, int lateMillis) {
        delays.answered(new Deadline(due.toNanos()), due.plusMillis(lateMillis).toNanos());
    }
}
