package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The write outage of an idle switchover on the default cluster, with its spread. Patroni's depends on whether the request names a candidate. */
final class SwitchoverBench {

    static final int ROUNDS = 6;

    /** How a switchover is requested. */
    private enum Request {
        ANY_CANDIDATE("without a candidate"),
        NAMED_CANDIDATE("with `--candidate`");

        private final String title;

        Request(String title) {
            this.title = title;
        }

        void send(ProcessCluster cluster, Node leader, Node candidate) {
            switch (this) {
                case ANY_CANDIDATE -> Switchover.toAnyCandidate(cluster, leader);
                case NAMED_CANDIDATE -> Switchover.to(candidate, cluster, leader);
            }
        }
    }

    private SwitchoverBench() {}

    /** Prints a Markdown table. */
    static void run(int rounds) {
        var table =
                new MarkdownTable("write outage of a switchover on disk, in s", "median", "shortest", "longest", "all");
        for (Product product : Product.values()) {
            measure(product, rounds)
                    .forEach((request, seconds) -> table.add(
                            "%s, %s".formatted(MarkdownTable.title(product), request.title),
                            text(BenchResult.median(seconds)),
                            text(Collections.min(seconds)),
                            text(Collections.max(seconds)),
                            seconds.stream().sorted().map(SwitchoverBench::text).collect(Collectors.joining(" "))));
        }
        System.out.printf("%n%s", table);
    }

    private static Map<Request, List<Double>> measure(Product product, int rounds) {
        var outages = new EnumMap<Request, List<Double>>(Request.class);
        String name = product.name().toLowerCase(Locale.ROOT);
        try (var workspace =
                new Workspace(Distribution.top().resolve("target/bench/switchover-" + name), ProductBench.DISK)) {
            ProcessCluster cluster = BenchSetup.DEFAULT.start(workspace, product);
            BenchSetup.DEFAULT.settle(cluster);
            try (var writer = LibpqSession.writer(
                    cluster.nodes().stream().map(Node::postgresPort).toList(), Sql.PASSWORD)) {
                for (int round = 0; round < rounds; round++) {
                    for (Request request : Request.values()) {
                        cluster.awaitSettled();
                        Node leader = cluster.awaitLeader();
                        Node candidate = cluster.replicas().getFirst();
                        double seconds = writer.longestOutageDuring(() -> request.send(cluster, leader, candidate))
                                        .millis()
                                / 1000;
                        Progress.print("%s, %s: %s s".formatted(name, request.title, text(seconds)));
                        outages.computeIfAbsent(request, _ -> new ArrayList<>()).add(seconds);
                    }
                }
            }
        }
        return outages;
    }

    private static String text(double seconds) {
        return String.format(Locale.ROOT, "%.2f", seconds);
    }
}
