package io.regent.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.forecast.AssumedFailure;
import io.regent.agent.forecast.Prediction;
import io.regent.agent.forecast.Prediction.Commits;
import io.regent.ctl.output.PredictionText;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.dcs.wire.ClusterReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The member a leads, and only b has its slot, which is at risk. */
class SlotForecastTest {

    private static final MemberName A = new MemberName("a");
    private static final MemberName B = new MemberName("b");
    private static final MemberName C = new MemberName("c");
    private static final String RISK = "\n  The logical slot orders is at risk";
    private static final String LACK = "\n  c has no usable copy of the logical slot orders";
    private static final Prediction NO_LEADER = new Prediction.NoLeader(new TreeMap<>());

    private static final Map<String, String> KEYS = Map.of(
            "leader", "a",
            "members/a", "{'regent':'1'}",
            "members/b", "{'logical_slots':['orders']}",
            "members/c", "{'logical_slots':[]}",
            "logical_slots", """
                    {'primary':{'member':'a','system':'7','timeline':1},
                     'slots':{'orders':{'database':'shop','plugin':'pgoutput','copied':true,'risk':'old-version'}}}""");

    @Test
    void a_failover_has_the_risks_and_what_each_possible_leader_lacks() {
        assertThat(text(failover(List.of()), A).pretty()).contains(RISK).doesNotContain(LACK);
        assertThat(text(failover(List.of(C)), A).pretty()).contains(RISK, LACK);
        assertThat(text(failover(List.of()), A).fields()).containsKey("slot_risks");
    }

    @Test
    void without_a_leader_the_remaining_standbys_count() {
        assertThat(text(NO_LEADER, A, B).pretty()).contains(RISK, LACK);
        assertThat(text(NO_LEADER, A, B, C).slotRisks()).isEmpty();
    }

    @Test
    void nothing_is_at_risk_while_the_primary_remains() {
        assertThat(text(new Prediction.LeaderStays(A, Commits.CONTINUE), B).fields())
                .doesNotContainKey("slot_risks");
        assertThat(text(NO_LEADER, B).slotRisks()).isEmpty();
    }

    private static Prediction failover(List<MemberName> alternatives) {
        return new Prediction.Failover(B, alternatives, Duration.ofSeconds(5), 0, OptionalLong.empty(), List.of());
    }

    private static PredictionText text(Prediction prediction, MemberName... lost) {
        Cluster cluster = ClusterReader.read(
                KEYS.entrySet().stream()
                        .collect(Collectors.toMap(
                                key -> new ClusterKey(key.getKey()),
                                key -> new Versioned<>(key.getValue().replace('\'', '"'), 1))),
                1);
        return new PredictionText(
                "hosts", prediction, SlotForecast.of(cluster, new AssumedFailure(Set.of(lost), false), prediction));
    }
}
