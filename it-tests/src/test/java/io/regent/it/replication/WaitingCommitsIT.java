package io.regent.it.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Clusters;
import io.regent.it.harness.PendingCommit;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Sql;
import io.regent.it.waits.StrandedLeader;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@code ./test waits} does at length. */
class WaitingCommitsIT {

    @RegisterExtension
    final Clusters clusters = Clusters.withPatroniDefaults(SettingsOfCluster.QUICK);

    @Test
    void with_commit_wait_timeout_nobody_is_told_of_a_commit_that_the_next_leader_lacks() throws Exception {
        var leader = StrandedLeader.of(clusters.workspace(), clusters.of(2));
        var cancelled = leader.send("cancelled").awaitWaiting(leader.node()).cancel();
        assertThat(cancelled.isToldOfSuccess()).as("without the setting").isTrue();

        try (var bystander = Sql.connect(leader.node())) {
            leader.timeout(1);
            assertEnded(leader.send("overdue"));

            leader.timeout(3_600);
            var patient = leader.send("patient").awaitWaiting(leader.node());
            assertThat(Sql.query(bystander, "SELECT count(*) FROM pg_sleep(2)")).containsExactly("1");
            assertThat(patient.waits(leader.node())).isTrue();

            leader.stopSlowly();
            assertEnded(patient);
            assertEnded(leader.send("late"));
            assertThat(Sql.query(bystander, "SELECT 'still there'"))
                    .as("the server has not stopped, and who does not wait is left alone")
                    .containsExactly("still there");
        }

        assertThat(cancelled.isOn(leader.replace())).isFalse();
    }

    private static void assertEnded(PendingCommit commit) throws IOException {
        var answer = commit.answer();
        assertThat(answer.code()).as(answer.output()).isEqualTo(2);
        assertThat(answer.output())
                .contains("canceling the wait for synchronous replication and terminating connection")
                .doesNotContain("CREATE TABLE");
    }
}
