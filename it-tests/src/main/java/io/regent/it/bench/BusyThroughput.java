package io.regent.it.bench;

import io.regent.it.bench.BusyResults.Measure;
import io.regent.it.harness.Node;
import io.regent.it.harness.Pid;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.WaitFor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * Measures pgbench with and without agents. For the runs without, the cluster is paused and its agents are frozen. So both kinds have the same servers and
 * caches, and the agents keep their compiled code.
 */
final class BusyThroughput {

    private static final Duration RUN = Duration.ofSeconds(15);
    private static final int RUNS_WITHOUT_AGENTS = 2;

    private BusyThroughput() {}

    /** Runs with, without, without and with agents, so that a steady drift of the machine cancels out. */
    static void measure(ProcessCluster cluster, BusyResults results) throws SQLException {
        Node primary = cluster.awaitLeader();
        try (var load = Pgbench.busy(primary)) {
            load.warmUp();
        }
        BusyDatabase.checkpoint(cluster);
        results.add(Measure.THROUGHPUT, Pgbench.transactionsPerSecond(primary, RUN));
        cluster.pause();
        List<Pid> agents = cluster.nodes().stream()
                .flatMap(node -> ProcessCost.agentProcesses(node).stream())
                .toList();
        try {
            agents.forEach(pid -> pid.send(Pid.Signal.STOP));
            for (int run = 0; run < RUNS_WITHOUT_AGENTS; run++) {
                BusyDatabase.checkpoint(primary, cluster.nodes());
                results.add(Measure.THROUGHPUT_WITHOUT_AGENTS, Pgbench.transactionsPerSecond(primary, RUN));
            }
        } finally {
            agents.stream().filter(Pid::alive).forEach(pid -> pid.send(Pid.Signal.CONT));
            awaitLease(primary);
            cluster.resume();
        }
        cluster.awaitSettled();
        BusyDatabase.checkpoint(cluster);
        results.add(Measure.THROUGHPUT, Pgbench.transactionsPerSecond(primary, RUN));
    }

    /**
     * The lease expires while the agents are frozen, and a primary without it is fenced as soon as the pause ends. The
     * health checks do not show that: in a pause without the DCS, they go by the server's role.
     */
    private static void awaitLease(Node primary) {
        WaitFor.until(
                "the primary to hold its lease again",
                WaitFor.WAIT_LIMIT,
                () -> Rest.get(primary.url("/metrics"))
                        .body()
                        .lines()
                        .anyMatch(line -> line.startsWith("regent_leader{") && line.endsWith("} 1")));
    }
}
