package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.torture.Stalls.Stall;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which probes are evidence of a stalled member. */
class StallsTest {

    private final Stalls stalls = new Stalls();

    @Test
    void neither_a_prompt_answer_nor_a_refused_connection_is_a_stall() {
        stalls.probed("h1", 1, 1.9, true);
        stalls.probed("h2", 1, 1.1, false);

        assertThat(stalls.since(0)).isEmpty();
    }

    @Test
    void timeouts_add_up_until_the_member_answers() {
        stalls.probed("h1", 1, 3, false);
        stalls.probed("h1", 4, 5.5, true);
        stalls.probed("h1", 6.5, 8, true);

        assertThat(stalls.since(3)).containsExactly(new Stall("h1", 1, 5.5), new Stall("h1", 6.5, 8));
    }

    @Test
    void a_stall_is_no_evidence_when_it_is_too_short_or_a_fault_explains_it() {
        var seen = List.of(new Stall("h1", 0, 9), new Stall("h2", 0, 9), new Stall("h3", 0, 2));

        assertThat(Stalls.withoutFault(seen, AvailabilityTest.hits("freeze-host", Topology.THREE), 3))
                .containsExactly("h2");
        assertThat(Stalls.withoutFault(seen, AvailabilityTest.hits("lose-majority", Topology.THREE), 3))
                .isEmpty();
    }
}
