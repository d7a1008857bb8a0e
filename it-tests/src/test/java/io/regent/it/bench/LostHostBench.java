package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Rest;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Workspace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** How long writes wait when the leader's agent and server are killed under a short lease. */
final class LostHostBench {

    private static final int LOSSES = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TOLD = "The lease lasts ";

    private LostHostBench() {}

    /**
     * What is left of the lease depends on when the host is lost, so the losses are spread evenly over the time between two renewals.
     *
     * @param ttl in seconds
     */
    static List<Figure> measure(int ttl) throws IOException {
        try (var workspace = new Workspace(Distribution.top().resolve("target/bench/lost-host-" + ttl))) {
            var cluster = ProcessCluster.start(
                    workspace, new SettingsOfCluster(ttl, 10, 10), Collections.nCopies(3, Product.REGENT));
            cluster.awaitSettled();
            var outages = new ArrayList<Double>();
            try (var writer = new LibpqWriter(
                    cluster.nodes().stream().map(Node::postgresPort).toList(), Sql.PASSWORD)) {
                for (int loss = 0; loss < LOSSES; loss++) {
                    Duration afterRenewal = Duration.ofMillis(ttl * 1_000L / 3 * (2 * loss + 1) / (2 * LOSSES));
                    outages.add(outage(cluster, writer, ttl, afterRenewal));
                }
            }
            String name = "a host is lost, ttl %d: ".formatted(ttl);
            return List.of(
                    new Figure(name + "writes stopped for", "ms", Figure.median(outages)),
                    new Figure(name + "the longest", "ms", Collections.max(outages)));
        }
    }

    private static double outage(ProcessCluster cluster, LibpqWriter writer, int ttl, Duration afterRenewal) {
        cluster.awaitSettled();
        WaitFor.until(
                "a short lease everywhere",
                PATIENCE,
                () -> cluster.nodes().stream()
                        .map(Node::logText)
                        .allMatch(log -> log.startsWith(TOLD + ttl + " s", log.lastIndexOf(TOLD))));
        Node lost = cluster.awaitLeader();
        var gap = writer.during(() -> {
            awaitRenewal(lost);
            LockSupport.parkNanos(afterRenewal.toNanos());
            lost.killBoth();
            // who asks for the leader meanwhile takes the processors from the promotion
            writer.awaitProgress();
        });
        cluster.awaitLeaderOtherThan(lost);
        lost.startAgent();
        return gap.millis();
    }

    /** The agent tells when it last heard of the store in whole seconds, and that changes with a turn only. */
    private static void awaitRenewal(Node leader) {
        long before = lastSeen(leader);
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (lastSeen(leader) == before && System.nanoTime() < end) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    private static long lastSeen(Node leader) {
        return WaitFor.value(
                "the leader's answer",
                PATIENCE,
                () -> Optional.of(Rest.get(leader.url("/primary"))
                        .json()
                        .path("dcs_last_seen")
                        .asLong()));
    }
}
