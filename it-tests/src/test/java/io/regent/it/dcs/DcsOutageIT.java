package io.regent.it.dcs;

import static io.regent.it.harness.WaitFor.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.Spec;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DcsOutageIT {

    private static final Duration LEASE = Duration.ofSeconds(20);
    /** What a turn says at its end. */
    private static final String WITHOUT_STORE = "DCS is not accessible";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @Spec("HA-070")
    @FullRun.Only
    void a_primary_that_cannot_renew_its_lease_stops_writing_before_the_lease_ends() {
        var processCluster = clusters.prepared(2);
        agents_that_start_without_the_dcs_wait_for_it(processCluster);
        processCluster.startAgents();
        var former = processCluster.awaitLeader();
        var replica = processCluster.replicas().getFirst();

        processCluster.etcd().pause();
        a_standby_whose_server_was_killed_says_so_before_its_turn_is_over(replica);
        WaitFor.until("no primary answer", LEASE, () -> !former.answersPrimary());
        WaitFor.until(
                "a server that accepts no writes",
                PATIENCE,
                () -> Sql.query(former, "SHOW transaction_read_only").equals(List.of("on")));
        processCluster.etcd().resume();

        processCluster.awaitSettled();
    }

    /** A turn of the loop takes long while the store is silent; the next one begins with the death of the server. */
    private static void a_standby_whose_server_was_killed_says_so_before_its_turn_is_over(Node replica) {
        int before = replica.logText().length();
        WaitFor.until(
                "a turn without the store to be over",
                PATIENCE,
                () -> replica.logText(before).contains(WITHOUT_STORE));
        int then = replica.logText().length();
        assertThat(replica.status("/replica")).isEqualTo(200);

        replica.killPostgres();

        WaitFor.until("the standby to send clients away", PATIENCE, () -> replica.status("/replica") == 503);
        assertThat(replica.logText(then)).as("the turns since").doesNotContain(WITHOUT_STORE);
    }

    /** The lease of the leader goes on in such an etcd, and nobody else would get it. */
    @Test
    @FullRun.Only
    void a_switchover_that_was_scheduled_before_etcd_became_full_stops_nobody() throws Exception {
        var processCluster = clusters.of(2);
        var leader = processCluster.awaitLeader();
        processCluster.awaitSettled();
        var postmaster = leader.postmaster();
        var soon = OffsetDateTime.now(ZoneOffset.UTC).plusSeconds(10);
        var scheduled = Rest.post(
                leader.url("/switchover"),
                "{\"leader\":\"%s\",\"scheduled_at\":\"%s\"}".formatted(leader.name(), soon));
        assertThat(scheduled.status()).as(scheduled.body()).isEqualTo(202);

        processCluster.etcd().fill();
        WaitFor.until(
                "the leader to say why it stays",
                PATIENCE,
                () -> leader.logText()
                        .contains("the DCS rejects writes, so no candidate could acquire the leader lease"));

        assertThat(leader.postmaster()).isEqualTo(postmaster);
        assertThat(leader.answersPrimary()).isTrue();
        processCluster.etcd().empty();
        processCluster.switchOver(leader, processCluster.replicas().getFirst());
        processCluster.awaitSettled();
    }

    private static void agents_that_start_without_the_dcs_wait_for_it(ProcessCluster processCluster) {
        var node = processCluster.nodes().getFirst();
        processCluster.etcd().kill();

        node.startAgent();
        WaitFor.until(
                "a word about the DCS in the log",
                PATIENCE,
                () -> node.logText().contains(WITHOUT_STORE));
        assertThat(node.agentAlive()).isTrue();
        assertThat(node.dataDirectory()).doesNotExist();
        processCluster.etcd().restart();

        processCluster.awaitLeader(node);
    }
}
