package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.Pid;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import io.regent.it.harness.Writer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/** All measurements of one product, on a cluster of three. Those that need little CPU may run in parallel with another product's. */
final class ProductBench implements AutoCloseable {
    static final String SWITCHOVER = "switchover: writes stopped for";
    static final String IN_MEMORY = "switchover, data in memory: writes stopped for";
    static final String UNDER_LOAD = "switchover under pgbench, 4 clients: writes stopped for";

    /** A directory on a real disk; /tmp may be a tmpfs. */
    static final Path DISK = Path.of("/var/tmp");

    /** The pause between kills, so that the server accepts writes before it is killed again. */
    static final Duration KILL_INTERVAL = Duration.ofSeconds(2);

    /** The exit codes of {@code doctor} for a notice, a warning and a critical finding. */
    private static final Set<Integer> CODES_OF_FINDINGS = Set.of(3, 4, 5);

    private static final int STARTS = 5;
    private static final int LISTS = 5;
    private static final Duration IDLE_DURATION = Duration.ofMinutes(1);

    /** The JIT compiler is busy for some minutes after a start. */
    private static final Duration WARM_UP = Duration.ofMinutes(Long.getLong("regent.bench.warm-up", 10));

    /** Polling more often would take a CPU core from the agent start that is being measured. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private static final Duration QUERY_INTERVAL = Duration.ofMillis(20);
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(45);

    private final Product product;
    private final BenchSetup setup;
    private final Repetitions repetitions;
    private final Workspace workspace;
    private final ProcessCluster cluster;
    private final List<BenchResult> benchResults = new ArrayList<>();

    /** Starts the cluster. */
    ProductBench(Product product, BenchSetup setup) {
        this.product = product;
        this.setup = setup;
        this.repetitions = Repetitions.of(product);
        this.workspace = new Workspace(logs(), DISK);
        this.cluster = startCluster(workspace);
    }

    Product product() {
        return product;
    }

    List<BenchResult> figures() {
        return List.copyOf(benchResults);
    }

    /** Runs only the REST API load measurements. */
    void measureRequests() throws IOException {
        measureRestApi(cluster);
    }

    /** Measures the idle cost. Needs little CPU, so it can run in parallel with another product's. */
    void measureIdle() throws IOException {
        measureIdleCost(cluster);
    }

    /** Runs the measurements that need the CPUs for themselves. */
    void measureSteps() throws IOException {
        measureCommands(cluster);
        benchResults.addAll(RequestBench.healthChecks(cluster));
        try (var writer = writer(cluster)) {
            measureSwitchovers(cluster, writer, SWITCHOVER);
            kills(cluster, writer);
            measureAgentStops(cluster, writer);
            cluster.configure("{\"primary_start_timeout\":0}");
            measureSwitchoversUnderLoad(cluster, writer);
            measureFailovers(
                    writer, "server killed, primary_start_timeout 0", repetitions.failovers(), Node::killPostgres);
        }
        start(cluster);
        try (var inMemory = new Workspace(logs().resolve("memory"))) {
            var processCluster = startCluster(inMemory);
            try (var writer = writer(processCluster)) {
                measureSwitchovers(processCluster, writer, IN_MEMORY);
            }
        }
    }

    /** Measures the failovers that mostly wait for a timeout, such as the lease expiry. Can run in parallel with another product's. */
    void measureTimeouts() {
        // Measure this first, because in failsafe mode a restarted agent is not eligible for promotion for a while.
        progress("a postmaster hangs");
        addResult(
                "postmaster hangs: another leads after (given %d s)".formatted(HangBench.WAIT_LIMIT.toSeconds()),
                "ms",
                HangBench.millis(cluster));
        try (var writer = writer(cluster)) {
            measureFailovers(
                    writer,
                    "agent and server killed",
                    setup == BenchSetup.DEFAULT ? repetitions.failovers() : 1,
                    Node::killAgentAndPostgres);
        }
    }

    @Override
    public void close() {
        workspace.close();
    }

    private static Writer writer(ProcessCluster processCluster) {
        return LibpqSession.writer(
                processCluster.nodes().stream().map(Node::postgresPort).toList(), Sql.PASSWORD);
    }

    private Path logs() {
        return Distribution.top().resolve("target/bench/" + name());
    }

    private String name() {
        return (setup + "-" + product).toLowerCase(Locale.ROOT);
    }

    private ProcessCluster startCluster(Workspace where) {
        progress("a new cluster");
        return setup.start(where, product);
    }

    private void measureIdleCost(ProcessCluster processCluster) throws IOException {
        progress("idle");
        LockSupport.parkNanos(WARM_UP.toNanos());
        Pid leader = processCluster.awaitLeader().agentPid();
        Pid standby = processCluster.replicas().getFirst().agentPid();
        double leaderBefore = ProcessCost.processorSeconds(leader);
        double standbyBefore = ProcessCost.processorSeconds(standby);
        LockSupport.parkNanos(IDLE_DURATION.toNanos());
        addResult(
                "leader's agent, idle: processor", "s/h", perHour(ProcessCost.processorSeconds(leader) - leaderBefore));
        addResult(
                "standby's agent, idle: processor",
                "s/h",
                perHour(ProcessCost.processorSeconds(standby) - standbyBefore));
        addResult("leader's agent, idle: resident memory", "MB", ProcessCost.megabytes(leader, "Rss"));
        addResult("leader's agent, idle: proportional memory", "MB", ProcessCost.megabytes(leader, "Pss"));
    }

    private static double perHour(double secondsWhileIdle) {
        return secondsWhileIdle * Duration.ofHours(1).toSeconds() / IDLE_DURATION.toSeconds();
    }

    private void measureCommands(ProcessCluster processCluster) {
        progress("command line");
        setup.settle(processCluster);
        addResult(
                "command line: list",
                "ms",
                median(LISTS, () -> millis(() -> processCluster.ctl("list").orFail())));
        if (product == Product.REGENT) {
            addResult("command line: doctor", "ms", median(LISTS, () -> millis(() -> doctor(processCluster))));
        }
    }

    /** A cluster without backups has findings, so only a crash or an error is a failure. */
    static void doctor(ProcessCluster processCluster) {
        Shell.Result report = processCluster.ctl("doctor");
        if (!CODES_OF_FINDINGS.contains(report.code())) {
            report.orFail();
        }
    }

    static double millis(Runnable command) {
        long start = System.nanoTime();
        command.run();
        return millisSince(start);
    }

    private void measureRestApi(ProcessCluster processCluster) throws IOException {
        progress("health checks");
        benchResults.addAll(RequestBench.measure(processCluster));
    }

    private void start(ProcessCluster processCluster) {
        progress("start");
        setup.settle(processCluster);
        var replica = processCluster.replicas().getFirst();
        addResult("agent: start to first answer, server running", "ms", median(STARTS, () -> {
            replica.killAgent();
            long start = System.nanoTime();
            replica.startAgent();
            while (replica.status("/liveness") != 200) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            return millisSince(start);
        }));
        setup.settle(processCluster);
    }

    private void measureSwitchovers(ProcessCluster processCluster, Writer writer, String row) {
        progress("switchover");
        var steps = new LinkedHashMap<String, List<Double>>();
        addResult(row, "ms", median(repetitions.switchovers(), () -> {
            setup.settle(processCluster);
            Node leader = processCluster.awaitLeader();
            var gap = writer.longestOutageDuring(() -> Switchover.toAnyCandidate(processCluster, leader));
            if (product == Product.REGENT) {
                SwitchoverSteps.of(gap, leader, processCluster.awaitLeader())
                        .forEach((step, time) -> steps.computeIfAbsent(step, name -> new ArrayList<>())
                                .add(time.toNanos() / 1e6));
            }
            return gap.millis();
        }));
        String suffix = row.equals(IN_MEMORY) ? ", in memory" : "";
        steps.forEach((step, millis) -> addResult("    " + step + suffix, "ms", BenchResult.median(millis)));
    }

    private void measureSwitchoversUnderLoad(ProcessCluster processCluster, Writer writer) {
        progress("switchover under pgbench");
        setup.settle(processCluster);
        Pgbench.fill(processCluster.awaitLeader().postgresPort());
        addResult(UNDER_LOAD, "ms", median(repetitions.underLoad(), () -> {
            setup.settle(processCluster);
            Node leader = processCluster.awaitLeader();
            try (var _ = new Pgbench(leader.postgresPort(), leader.log().resolveSibling("pgbench.log"))) {
                return writer.longestOutageDuring(() -> Switchover.toAnyCandidate(processCluster, leader))
                        .millis();
            }
        }));
    }

    /**
     * Measures the outage when the leader's agent is stopped. Each agent is started again, as by {@code systemctl restart}, because the embedded DCS needs its
     * vote.
     */
    private void measureAgentStops(ProcessCluster processCluster, Writer writer) {
        progress("stop of the leader's agent");
        addResult("leader's agent stopped by SIGTERM: writes stopped for", "ms", median(repetitions.stops(), () -> {
            setup.settle(processCluster);
            Node former = processCluster.awaitLeader();
            var gap = writer.longestOutageDuring(() -> {
                former.signalAgent(Pid.Signal.TERM);
                processCluster.awaitLeaderOtherThan(former);
            });
            former.exitCode();
            former.startAgent();
            return gap.millis();
        }));
    }

    /** Measures restarts after a crash. Disables {@code crash_budget}, which would otherwise cause a failover. */
    private void kills(ProcessCluster processCluster, Writer writer) throws IOException {
        progress("a row of kills");
        processCluster.configure("{\"regent\":{\"crash_budget\":0}}");
        setup.settle(processCluster);
        benchResults.addAll(kills(BenchResult.repeated(repetitions.kills(), () -> {
            Pid postmaster = processCluster.awaitLeader().postmaster().orElseThrow();
            LockSupport.parkNanos(KILL_INTERVAL.toNanos());
            return writer.longestOutageDuring(() -> postmaster.send(Pid.Signal.KILL))
                    .millis();
        })));
    }

    static List<BenchResult> kills(List<Double> millis) {
        return List.of(
                new BenchResult(
                        "server killed again and again, started in place: median", "ms", BenchResult.median(millis)),
                new BenchResult(
                        "server killed again and again, started in place: longest", "ms", Collections.max(millis)));
    }

    private void measureFailovers(Writer writer, String what, int repetitions, Consumer<Node> fault) {
        progress(what);
        var following = new ArrayList<Double>();
        addResult(what + ": writes stopped for", "ms", median(repetitions, () -> {
            setup.settle(cluster);
            Node former = cluster.awaitLeader();
            var streams = new AtomicReference<>(Instant.MAX);
            var gap = writer.longestOutageDuring(() -> {
                fault.accept(former);
                streams.set(awaitStandbyStreaming(cluster.awaitLeaderOtherThan(former), former));
            });
            following.add((double)
                    Math.max(0, Duration.between(gap.ended(), streams.get()).toMillis()));
            if (!former.agentAlive()) {
                former.startAgent();
            }
            return gap.millis();
        }));
        addResult(what + ": the standby streams after", "ms", BenchResult.median(following));
    }

    /** The time at which the third member streams from the new leader. Polls in one session, because new connections would cost CPU time. */
    private static Instant awaitStandbyStreaming(Node leader, Node former) {
        Instant limit = Instant.now().plus(WAIT_LIMIT);
        try (var session = Sql.connect(leader);
                var query = session.prepareStatement(
                        "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND application_name <> ? AND application_name LIKE 'pg-%'")) {
            query.setString(1, former.name());
            while (Instant.now().isBefore(limit)) {
                try (var rows = query.executeQuery()) {
                    if (rows.next()) {
                        return Instant.now();
                    }
                }
                LockSupport.parkNanos(QUERY_INTERVAL.toNanos());
            }
        } catch (SQLException e) {
            throw new IllegalStateException(leader + " does not tell who streams from it", e);
        }
        throw new IllegalStateException("nobody streams from " + leader);
    }

    private void addResult(String name, String unit, double value) {
        benchResults.add(new BenchResult(name, unit, value));
        progress("%s: %.1f %s".formatted(name.strip(), value, unit));
    }

    private void progress(String what) {
        Progress.print(name() + ": " + what);
    }

    private static double millisSince(long start) {
        return (System.nanoTime() - start) / 1e6;
    }

    private static double median(int repetitions, DoubleSupplier measurement) {
        return BenchResult.median(BenchResult.repeated(repetitions, measurement));
    }
}
