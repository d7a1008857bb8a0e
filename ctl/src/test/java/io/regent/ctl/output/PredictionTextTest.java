package io.regent.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.forecast.Prediction;
import io.regent.agent.forecast.Prediction.Commits;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The wording of {@code regentctl what-if}. Tests on real clusters read its JSON. */
class PredictionTextTest {

    private static final MemberName A = new MemberName("a");

    @Test
    void the_leader_remains() {
        var text = withoutB(new Prediction.LeaderStays(A, Commits.CONTINUE));

        assertThat(text.pretty()).isEqualTo("Loss of b:\n  a remains the leader. No commit is lost.\n");
        assertThat(text.fields()).containsEntry("result", "unchanged").containsEntry("leader", "a");
    }

    @Test
    void a_synchronous_standby_is_promoted() {
        var text = withoutB(failover(OptionalLong.empty()));

        assertThat(text.pretty()).isEqualTo("""
                Loss of b:
                  a becomes the leader within 30 s, plus the promotion.
                  No acknowledged commit is lost.
                """);
        assertThat(text.fields()).containsEntry("result", "failover").containsEntry("may_lose_commits", false);
    }

    @Test
    void an_asynchronous_standby_is_promoted() {
        var text = withoutB(failover(OptionalLong.of(0)));

        assertThat(text.pretty()).contains("ACKNOWLEDGED COMMITS MAY BE LOST").doesNotContain("No acknowledged");
        assertThat(text.fields()).containsEntry("may_lose_commits", true);
    }

    @Test
    void commits_that_block_with_only_one_of_the_possible_leaders_name_it() {
        var other = new MemberName("c");
        var text = withoutB(new Prediction.Failover(
                A, List.of(other), Duration.ofSeconds(30), 0, OptionalLong.empty(), List.of(other)));

        assertThat(text.pretty()).contains("If c becomes the leader, COMMITS BLOCK");
        assertThat(text.fields()).containsEntry("commits", "block");
    }

    @Test
    void no_member_leads() {
        var text = withoutB(new Prediction.NoLeader(new TreeMap<>(Map.of(A, "its reason"))));

        assertThat(text.pretty()).isEqualTo("""
                Loss of b:
                  NO LEADER: no writes until it returns, or an operator acts.
                  a: its reason
                """);
        assertThat(text.fields()).containsEntry("result", "no_leader");
    }

    private static Prediction failover(OptionalLong lostBytes) {
        return new Prediction.Failover(A, List.of(), Duration.ofSeconds(30), 0, lostBytes, List.of());
    }

    private static PredictionText withoutB(Prediction prediction) {
        return new PredictionText("b", prediction, List.of());
    }
}
