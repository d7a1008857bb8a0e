package io.regent.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Writer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@code ./test rollouts} does at length. */
class RolloutIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void agents_are_replaced_and_the_console_lowers_a_limit_while_a_client_writes() throws Exception {
        var cluster = RolledCluster.withOlderAgents(clusters.workspace());
        cluster.synchronous("on");

        try (var writer = Writer.start(cluster.members().nodes())) {
            cluster.agentsAreReplaced();
            cluster.moreConnections();
            cluster.fewerConnectionsByTheConsole();

            writer.awaitProgress();
            assertThat(writer.missingOn(cluster.members().awaitLeader())).isEmpty();
        }
    }

    @Test
    void servers_take_over_what_needs_restarts_while_somebody_writes() throws Exception {
        var cluster = RolledCluster.start(clusters.workspace());
        cluster.synchronous("on");
        try (var writer = Writer.start(cluster.members().nodes())) {
            cluster.aStandbyDoesNotComeBack();
            cluster.anotherBuildIsInstalled();

            writer.awaitProgress();
            assertThat(writer.missingOn(cluster.members().awaitLeader())).isEmpty();
        }
    }
}
