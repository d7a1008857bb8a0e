package io.regent.it.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.PendingCommit;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Sql;
import io.regent.it.pooler.PooledCluster;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a client is told whose commit waits for a standby that is then promoted without that commit. */
class WaitingCommitsIT {

    @RegisterExtension
    final Clusters clusters = Clusters.withPatroniDefaults(SettingsOfCluster.QUICK);

    @Test
    void with_commit_wait_timeout_nobody_is_told_of_a_commit_that_the_next_leader_lacks() throws Exception {
        var leader = StrandedLeader.of(clusters.workspace(), clusters.of(2));
        var cancelled = leader.send("cancelled").awaitWaiting(leader.node()).cancel();
        assertThat(cancelled.isToldOfSuccess()).as("without the setting").isTrue();

        var ended = new ArrayList<PendingCommit>();
        try (var bystander = Sql.connect(leader.node())) {
            leader.timeout(1);
            ended.add(assertEnded(leader.send("overdue")));

            leader.timeout(3_600);
            var patient = leader.send("patient").awaitWaiting(leader.node());
            assertThat(Sql.query(bystander, "SELECT count(*) FROM pg_sleep(2)")).containsExactly("1");
            assertThat(patient.waits(leader.node())).isTrue();

            leader.stopSlowly();
            ended.add(assertEnded(patient));
            ended.add(assertEnded(leader.send("late")));
            assertThat(Sql.query(bystander, "SELECT 'still there'"))
                    .as("the server has not stopped, and who does not wait is left alone")
                    .containsExactly("still there");
        }

        Node next = leader.replace();
        assertThat(cancelled.isOn(next)).isFalse();
        for (PendingCommit commit : ended) {
            assertThat(commit.isOn(next)).isFalse();
        }
    }

    @Test
    @FullRun.Only
    void when_the_leader_stops_only_a_client_that_cancels_is_told_of_success() throws Exception {
        var cluster = PooledCluster.start(clusters.workspace(), SettingsOfCluster.QUICK);
        var leader = StrandedLeader.of(clusters.workspace(), cluster.members());
        var cancelled = leader.send("cancelled").awaitWaiting(leader.node());

        leader.stopSlowly();

        assertThat(cancelled.cancel().isToldOfSuccess())
                .as("during before_stop, without the setting")
                .isTrue();
        assertThat(cancelled.isOn(leader.replace())).isFalse();

        a_client_of_a_pooler_loses_its_connection(cluster, 0);
        a_client_of_a_pooler_loses_its_connection(cluster, 3_600);
    }

    private void a_client_of_a_pooler_loses_its_connection(PooledCluster cluster, int timeout) throws Exception {
        cluster.members().startAgents();
        cluster.awaitWritable();
        var leader = StrandedLeader.of(clusters.workspace(), cluster.members());
        leader.timeout(timeout);
        var commit = PendingCommit.send(
                        clusters.workspace(), cluster.poolerOf(leader.node()).port(), "pooled_" + timeout)
                .awaitWaiting(leader.node());

        leader.stop();

        assertThat(commit.isToldOfSuccess())
                .as("commit_wait_timeout %d", timeout)
                .isFalse();
        assertThat(commit.isOn(leader.replace())).isFalse();
    }

    private static PendingCommit assertEnded(PendingCommit commit) throws IOException {
        var answer = commit.answer();
        assertThat(answer.code()).as(answer.output()).isEqualTo(2);
        assertThat(answer.output())
                .contains("canceling the wait for synchronous replication and terminating connection")
                .doesNotContain("CREATE TABLE");
        return commit;
    }
}
