package io.regent.it.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.FullRun;
import io.regent.ToolCache;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Writer;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Agents of the last release and of this build in one cluster, with the embedded DCS and quorum commit. No agent is ever downgraded. */
@FullRun.Only
class PreviousReleaseIT {

    /** Built by {@code .ci/previous-release}. */
    private static final Path OLD_AGENT = ToolCache.folder("regent-f7a8a057").resolve("bin/regent");

    /** The leader's next agent has to start before the lease expires, also on a busy machine. */
    @RegisterExtension
    final Clusters clusters = new Clusters(new SettingsOfCluster(45, 2, 5));

    @Test
    void they_fail_over_both_ways_and_are_updated_under_a_writer() throws SQLException {
        assumeThat(OLD_AGENT).as("the last release, see .ci/previous-release").isExecutable();
        ProcessCluster cluster = clusters.prepared(3);
        cluster.nodes().forEach(node -> node.startAgent(OLD_AGENT));
        cluster.startAgents();

        try (var writer = Writer.start(cluster.nodes())) {
            Node updated = cluster.awaitLeader();
            update(cluster, updated, writer);
            Node old = failOver(cluster, updated, writer);
            updated.startAgent();
            cluster.awaitSettled();

            for (Node standby : cluster.replicas()) {
                update(cluster, standby, writer);
            }
            Node leader = failOver(cluster, old, writer);
            old.startAgent(OLD_AGENT);
            cluster.awaitSettled();

            assertThat(plan(cluster)).contains(old.name()).doesNotContain(leader.name());
            update(cluster, old, writer);
            WaitFor.until(
                    "the new agent in the member key",
                    WaitFor.PATIENCE,
                    () -> plan(cluster).contains("Nothing to do"));
            assertThat(writer.missingOn(leader)).isEmpty();
        }
    }

    /** As {@code regent --replace} has the service manager do it. */
    private static void update(ProcessCluster cluster, Node node, Writer writer) {
        Node leader = cluster.awaitLeader();
        var server = node.postmaster();

        node.killAgent();
        node.startAgent();

        assertThat(cluster.awaitLeader()).isSameAs(leader);
        cluster.awaitSettled();
        writer.awaitProgress();
        assertThat(node.postmaster()).isEqualTo(server);
    }

    private static Node failOver(ProcessCluster cluster, Node leader, Writer writer) throws SQLException {
        leader.killBoth();

        Node next = cluster.awaitLeaderOtherThan(leader);
        writer.awaitProgress();
        assertThat(writer.missingOn(next)).isEmpty();
        return next;
    }

    private static String plan(ProcessCluster cluster) {
        return cluster.ctl("rollout", "plan", cluster.scope(), "--agents").orFail();
    }
}
