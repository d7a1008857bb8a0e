package io.regent.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WritesBlockedTest {

    private static final Cluster PAUSED_WITHOUT_LEADER =
            Cluster.EMPTY.withConfig(Optional.of(new Versioned<>(new DynamicConfig(Map.of("pause", true)), 1)));

    @Test
    void a_paused_cluster_has_a_primary_without_an_agent_while_all_standbys_stream() {
        Cluster cluster =
                PAUSED_WITHOUT_LEADER.with(standby("pg-1", "streaming")).with(standby("pg-2", "streaming"));

        assertThat(WritesBlocked.in(cluster)).isEmpty();
    }

    @Test
    void a_standby_that_streams_from_a_demoted_primary_hides_no_outage() {
        Cluster cluster = PAUSED_WITHOUT_LEADER
                .with(standby("pg-1", "in archive recovery"))
                .with(standby("pg-2", "streaming"));

        assertThat(WritesBlocked.in(cluster).map(WritesBlocked::cause)).contains(ConditionType.NO_LEADER);
    }

    @Test
    void nor_does_one_whose_upstream_hangs_in_its_shutdown() {
        Cluster cluster = PAUSED_WITHOUT_LEADER
                .with(new Member(new MemberName("pg-1"), Map.of("state", "restarting", "role", "replica")))
                .with(standby("pg-2", "streaming"));

        assertThat(WritesBlocked.in(cluster).map(WritesBlocked::cause)).contains(ConditionType.NO_LEADER);
    }

    /** An overloaded DCS can accept the renewals of the lease, and time out on the member key. */
    @Test
    void a_leader_without_its_member_key_accepts_writes_while_all_standbys_stream() {
        Cluster led = ClusterTest.cluster(Optional.of(new MemberName("pg-1")));

        assertThat(WritesBlocked.in(led.with(standby("pg-2", "streaming")))).isEmpty();
        assertThat(WritesBlocked.in(led.with(standby("pg-2", "in archive recovery"))))
                .map(WritesBlocked::cause)
                .contains(ConditionType.PRIMARY_UNREACHABLE);
    }

    private static Member standby(String name, String replicationState) {
        return new Member(
                new MemberName(name),
                Map.of("state", "running", "role", "replica", "replication_state", replicationState));
    }
}
