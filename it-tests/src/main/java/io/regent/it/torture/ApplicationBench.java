package io.regent.it.torture;

import io.regent.it.bench.MarkdownTable;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Entry point of {@code ./bench APPLICATION}: what pooled applications notice of each event, on all routes at once. It runs as {@link Torture} does. */
public final class ApplicationBench {

    /** In seconds after an event has begun. Threads that commit at first may still fail until then, when a timeout expires. */
    private static final int MIN_OBSERVATION = 12;

    enum Part {
        LOST_PRIMARY(Product.REGENT),
        LOST_STANDBY(Product.REGENT),
        SWITCHOVER(Product.REGENT),
        ROLLING_RESTART(Product.REGENT),
        UPDATE(Product.REGENT),
        PATRONI(Product.PATRONI);

        private final Product product;

        Part(Product product) {
            this.product = product;
        }

        /** In seconds: how long threads that hang are awaited. */
        int patience() {
            return product == Product.REGENT ? 30 : 70;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The second primary that is lost is not the clients' first host, so their PgBouncer survives. */
    private static final List<Part> ALL_PARTS = List.of(
            Part.LOST_PRIMARY,
            Part.LOST_STANDBY,
            Part.LOST_PRIMARY,
            Part.SWITCHOVER,
            Part.ROLLING_RESTART,
            Part.UPDATE,
            Part.PATRONI);

    private final Network network = new Network();
    private final MarkdownTable table = new MarkdownTable(
            Stream.concat(Stream.of("event", "load", "application"), ApplicationCluster.ROUTES.stream())
                    .toArray(String[]::new));

    private int maxConnections = DynamicConfiguration.MAX_CONNECTIONS;

    private ApplicationBench() {}

    static void main(String[] arguments) throws IOException, SQLException {
        List<String> names = Stream.of(Part.values()).map(Part::toString).toList();
        for (String argument : arguments) {
            if (!names.contains(argument)) {
                System.err.printf("./bench APPLICATION: '%s' is not allowed, it must be one of %s%n", argument, names);
                System.exit(2);
            }
        }
        List<Part> parts = arguments.length == 0
                ? ALL_PARTS
                : Stream.of(arguments)
                        .map(name -> Part.values()[names.indexOf(name)])
                        .toList();
        var bench = new ApplicationBench();
        try {
            for (Product product : Product.values()) {
                bench.run(
                        product,
                        parts.stream().filter(part -> part.product == product).toList());
            }
        } finally {
            System.out.printf("%nThe longest outage of a thread, and the failed transactions:%n%n%s", bench.table);
        }
    }

    private void run(Product product, List<Part> parts) throws IOException, SQLException {
        if (parts.isEmpty()) {
            return;
        }
        Path logs = Torture.LOGS.resolve(product.name().toLowerCase(Locale.ROOT));
        Shell.run("rm", "-rf", logs.toString()).orFail();
        Shell.run("mkdir", "-p", logs.toString()).orFail();
        try (var log = new RunLog(logs.resolve("events.log"), false);
                var cluster = new ApplicationCluster(product, network, Torture.HOSTS, logs, log)) {
            log.print("Starting " + MarkdownTable.title(product));
            cluster.start();
            for (Part part : parts) {
                cluster.bootLostHosts();
                measure(part, cluster, log);
            }
        }
    }

    private void measure(Part part, ApplicationCluster cluster, RunLog log) throws IOException {
        Host primary = cluster.awaitSettled();
        try (var applications = cluster.startApplications()) {
            log.print("%s, while %s leads".formatted(part, primary));
            double began = log.now();
            String event = perform(part, cluster, primary);
            double ended = log.now();
            double settled = Math.max(ended, began + MIN_OBSERVATION);
            WaitFor.until(
                    "the end of " + part,
                    WaitFor.WAIT_LIMIT,
                    () -> applications.haveAllCommittedAfter(settled) || log.now() > ended + part.patience());
            String load = "%.1f"
                    .formatted(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            for (var driver : Applications.Driver.values()) {
                var cells = new ArrayList<>(List.of(event, load, driver.title));
                ApplicationCluster.ROUTES.forEach(route -> cells.add(applications
                        .outage(driver, route, began, settled)
                        .map(Object::toString)
                        .orElse("")));
                log.print("  " + String.join(" | ", cells));
                table.add(cells.toArray(String[]::new));
            }
        }
    }

    /** Returns the event's title. A lost host stays away. */
    private String perform(Part part, ApplicationCluster cluster, Host primary) {
        Host standby = cluster.members().stream()
                .filter(host -> host != primary)
                .findFirst()
                .orElseThrow();
        return switch (part) {
            case LOST_PRIMARY, PATRONI -> {
                primary.cutPower();
                yield "%s: primary %s lost".formatted(MarkdownTable.title(part.product), primary);
            }
            case LOST_STANDBY -> {
                standby.cutPower();
                yield "standby %s lost".formatted(standby);
            }
            case SWITCHOVER -> {
                cluster.ctl("switchover --force --candidate " + standby);
                if (cluster.awaitHealthy() != standby) {
                    throw new IllegalStateException("no switchover to " + standby);
                }
                yield "switchover";
            }
            case ROLLING_RESTART -> {
                cluster.ctl("rollout run --force -p max_connections=" + maxConnections++);
                yield "rolling restart";
            }
            case UPDATE -> {
                cluster.updateAgents();
                yield "update without a package";
            }
        };
    }
}
