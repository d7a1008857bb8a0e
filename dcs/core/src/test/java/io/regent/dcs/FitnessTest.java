package io.regent.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FitnessTest {
    private static final FailoverRequest TO_ANY =
            new FailoverRequest(Optional.empty(), Optional.empty(), Optional.empty());
    private static final Member RESTARTED = new Member(new MemberName("b"), Map.of("state", "starting"));

    @Test
    void a_standby_that_does_not_stream_yet_is_a_successor_only_if_no_other_streams() {
        var streaming = new Member(new MemberName("c"), Map.of("state", "running", "replication_state", "streaming"));
        Cluster alone = Cluster.EMPTY.with(RESTARTED);

        assertThat(Fitness.successors(alone, TO_ANY)).containsExactly(RESTARTED);
        assertThat(Fitness.successors(alone.with(streaming), TO_ANY)).containsExactly(streaming);
    }
}
