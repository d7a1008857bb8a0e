package io.regent.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Writer;
import java.util.List;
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
    @FullRun.Only
    void a_patroni_member_takes_part_as_a_standby_and_as_the_primary() throws Exception {
        assumeThat(Product.PATRONI.installed()).as("the package patroni").isTrue();
        var cluster = ProcessCluster.start(
                clusters.workspace(), new SettingsOfCluster(120, 2, 5), List.of(Product.REGENT, Product.PATRONI));
        try (var writer = Writer.start(cluster.nodes())) {
            for (String limit : List.of("60", "70")) {
                Node leader = cluster.awaitLeader();
                RolledCluster.rollout(cluster, "run", "-p", "max_connections=" + limit)
                        .orFail();
                RolledCluster.assertAll(cluster, "max_connections", limit);
                assertThat(cluster.awaitLeader()).isNotSameAs(leader);

                String lower = String.valueOf(Integer.parseInt(limit) - 5);
                RolledCluster.rollout(cluster, "run", "-p", "max_connections=" + lower)
                        .orFail();
                RolledCluster.assertAll(cluster, "max_connections", lower);
            }
            writer.awaitProgress();
            assertThat(writer.missingOn(cluster.awaitLeader())).isEmpty();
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
