package io.regent.it.rollout;

import static io.regent.it.rollout.RolledCluster.assertAll;
import static io.regent.it.rollout.RolledCluster.rollout;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Workspace;
import io.regent.it.harness.Writer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;

/** Entry point of {@code ./test rollouts}. What does not hold ends it with the exit code 1. */
public final class RolloutSeries {

    private static final List<String> KINDS = List.of("off", "on", "quorum", "standby-cluster");

    private interface Rollout {
        void happens() throws IOException, SQLException;
    }

    private RolloutSeries() {}

    /** Arguments: the kinds of cluster; all if none is named. */
    public static void main(String[] arguments) throws IOException, SQLException {
        List<String> kinds = arguments.length == 0 ? KINDS : List.of(arguments);
        for (String kind : kinds) {
            if (!KINDS.contains(kind)) {
                System.err.printf("./test rollouts: %s is not allowed, it must be one of %s%n", kind, KINDS);
                System.exit(2);
            }
        }
        for (String kind : kinds) {
            try (var workspace = new Workspace(Distribution.top().resolve("target/rollouts/" + kind))) {
                if (kind.equals(KINDS.getLast())) {
                    twoSites(workspace);
                } else {
                    underLoad(RolledCluster.withOlderAgents(workspace), kind);
                }
            }
        }
    }

    private static void underLoad(RolledCluster cluster, String mode) throws IOException, SQLException {
        System.out.println("synchronous_mode: " + mode);
        ProcessCluster members = cluster.members();
        if (!mode.equals("off")) {
            cluster.synchronous(mode);
        }
        try (var clients = new ReturningClients(members.nodes());
                var writer = Writer.start(members.nodes())) {
            measure("new agents", cluster::agentsAreReplaced, writer);
            measure("a standby that does not come back", cluster::aStandbyDoesNotComeBack, writer);
            measure("another build, regentctl killed, and back", cluster::anotherBuildIsInstalled, writer);
            measure("more connections", cluster::moreConnections, writer);
            measure("fewer connections", cluster::fewerConnections, writer);
            assertThat(writer.missingOn(members.awaitLeader())).isEmpty();
            long transactions = clients.end();
            assertThat(transactions).as("transactions of pgbench").isPositive();
            System.out.printf(
                    "  %d transactions of pgbench; all %d rows of the client are there%n",
                    transactions, writer.count());
        }
    }

    private static void measure(String what, Rollout rollout, Writer writer) throws IOException, SQLException {
        writer.forgetWaits();
        long began = System.nanoTime();
        rollout.happens();
        double seconds = (System.nanoTime() - began) / 1e9;
        writer.awaitProgress();
        System.out.printf(
                Locale.ROOT,
                "  %-42s %4.1f s without a commit at most, %3.0f s in all%n",
                what,
                writer.longestOutage().toMillis() / 1e3,
                seconds);
    }

    /** Less of a setting has to reach the other site first, and a roll-out that comes too early says so. */
    private static void twoSites(Workspace workspace) throws IOException, SQLException {
        System.out.println("a standby cluster");
        var east = ProcessCluster.start(workspace, SettingsOfCluster.QUICK, List.of(Product.REGENT));
        var west = east.another(
                workspace,
                "west",
                SettingsOfCluster.QUICK.replicating(east.awaitLeader().postgresPort()),
                2);
        west.nodes().forEach(Node::startAgent);
        west.awaitStandbyLeader();
        try (var writer = Writer.start(east.nodes())) {
            measure(
                    "more connections here",
                    () -> rollout(west, "run", "-p", "max_connections=60").orFail(),
                    writer);
            assertAll(west, "max_connections", "60");
            assertThat(rollout(west, "run", "-p", "max_connections=40", "--timeout", "30")
                            .output())
                    .contains("The rolling restart has stopped", "lower it in the source cluster first");
            measure(
                    "fewer connections at the other site",
                    () -> rollout(east, "run", "-p", "max_connections=40").orFail(),
                    writer);
            measure(
                    "fewer connections here",
                    () -> rollout(west, "resume", "--timeout", "90").orFail(),
                    writer);
            assertAll(west, "max_connections", "40");
        }
    }
}
