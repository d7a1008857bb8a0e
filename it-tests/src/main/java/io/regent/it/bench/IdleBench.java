package io.regent.it.bench;

import io.regent.dcs.StoreProcess;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Pid;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What an idle cluster of three asks of its store, and what its agents take from their machine. All clusters are idle at the same
 * time, so that they are waited for once.
 *
 * <p>Java compiles what a turn does while the first few hundred turns pass, which takes an agent's first hour and is not what it costs for the
 * rest of the year. So the clusters, Patroni's too, first make a turn each second for a while, and what is still compiled then is told apart.
 */
final class IdleBench {

    static final int MEMBERS = 3;

    /** Java looks at a method whenever it was called 128 times. */
    private static final Duration TO_AGE = Duration.ofSeconds(135);

    private static final Duration TO_SETTLE = Duration.ofSeconds(30);

    /** A whole number of turns, and of the waits for changes. */
    private static final Duration MEASURED = Duration.ofMinutes(2);

    private static final double HOUR = Duration.ofHours(1).toSeconds();
    private static final int STARTED_AT_ONCE = 5;
    private static final int SHORTEST_TTL_OF_PATRONI = 20;

    private static final List<Setup> SETUPS = Stream.concat(
                    Stream.of(BenchStore.values()).map(store -> new Setup(store, SettingsOfCluster.DEFAULTS)),
                    Stream.of(new Setup(BenchStore.ETCD3, new SettingsOfCluster(3, 1, 10))))
            .toList();

    /** A store, and how often the clusters on it make their turns. */
    private record Setup(BenchStore store, SettingsOfCluster timing) {

        private String name() {
            return timing.equals(SettingsOfCluster.DEFAULTS) ? store.toString() : store + ", ttl " + timing.ttl();
        }

        private boolean canRun(Product product) {
            return product.installed()
                    && (product == Product.REGENT
                            || (store.isKnownToPatroni() && timing.ttl() >= SHORTEST_TTL_OF_PATRONI))
                    && (store != BenchStore.CONSUL
                            || StoreProcess.program("consul").isPresent());
        }
    }

    /** The agents' processes are those of a leader and of a standby. */
    private record Subject(
            Product product, Setup setup, BenchStore.Running running, ProcessCluster cluster, Pid leader, Pid standby) {

        /** A cluster that makes a turn each second anyway is left as it is. */
        private void turnEvery(int seconds) throws IOException {
            if (setup.timing().loopWait() > 1) {
                cluster.configure("{\"loop_wait\":%d}".formatted(seconds));
            }
        }

        /** The first one would come by itself while it is counted, and write to the log; in an idle cluster there is no second one. */
        private void checkpoint() throws IOException {
            try (var connection = Sql.connect(cluster.awaitLeader())) {
                Sql.execute(connection, "CHECKPOINT");
            } catch (SQLException e) {
                throw new IOException(e);
            }
        }

        /** What has been counted so far. */
        private List<Figure> counters() throws IOException {
            var counters = new ArrayList<Figure>();
            counters.add(new Figure(setup.name() + ", idle: requests", "1/s", running.requests()));
            counters.add(new Figure(setup.name() + ", idle: bytes both ways", "1/s", running.bytes()));
            count("leader", leader, counters);
            count("standby", standby, counters);
            return counters;
        }

        private void count(String role, Pid agent, List<Figure> counters) throws IOException {
            String name = "%s, idle, %s's agent: ".formatted(setup.name(), role);
            counters.add(new Figure(name + "processor", "s/h", ProcessCost.processorSeconds(agent) * HOUR));
            counters.add(new Figure(name + "of that to compile", "s/h", ProcessCost.compilerSeconds(agent) * HOUR));
            counters.add(new Figure(name + "wake-ups", "1/s", ProcessCost.wakeUps(agent)));
        }
    }

    private IdleBench() {}

    /**
     * The figures of both products, as far as they and the stores are installed.
     *
     * @param wanted the names of stores; all of them when it names none
     */
    static Map<String, List<Figure>> measure(List<String> wanted) throws IOException {
        try (var workspace = new Workspace(Distribution.top().resolve("target/bench/idle"))) {
            List<Subject> subjects = started(workspace, wanted);
            for (var subject : subjects) {
                subject.turnEvery(1);
            }
            LockSupport.parkNanos(TO_AGE.toNanos());
            for (var subject : subjects) {
                subject.checkpoint();
                subject.turnEvery(subject.setup().timing().loopWait());
            }
            LockSupport.parkNanos(TO_SETTLE.toNanos());
            return difference(subjects);
        }
    }

    /** The stores first: they would not be up in time beside a dozen clusters that are being made. */
    private static List<Subject> started(Workspace workspace, List<String> wanted) throws IOException {
        var starts = new ArrayList<Supplier<Subject>>();
        for (var setup : SETUPS) {
            for (var product : Product.values()) {
                if ((wanted.isEmpty() || wanted.contains(setup.store().toString())) && setup.canRun(product)) {
                    System.err.println(product + ": " + setup.name());
                    BenchStore.Running running = setup.store().start(workspace::closing);
                    starts.add(() -> started(workspace, product, setup, running));
                }
            }
        }
        try (var threads = Executors.newFixedThreadPool(STARTED_AT_ONCE)) {
            var subjects = starts.stream()
                    .map(start -> CompletableFuture.supplyAsync(start, threads))
                    .toList();
            return subjects.stream().map(CompletableFuture::join).toList();
        }
    }

    private static Subject started(Workspace workspace, Product product, Setup setup, BenchStore.Running running) {
        String scope = "%s-%s-%d"
                .formatted(product, setup.store(), setup.timing().ttl())
                .toLowerCase(Locale.ROOT);
        var cluster = ProcessCluster.prepare(
                workspace, running.section(), scope, setup.timing(), Collections.nCopies(MEMBERS, product));
        cluster.startAgents();
        return new Subject(
                product,
                setup,
                running,
                cluster,
                cluster.awaitLeader().agentPid(),
                cluster.replicas().getFirst().agentPid());
    }

    private static Map<String, List<Figure>> difference(List<Subject> subjects) throws IOException {
        var before = new ArrayList<List<Figure>>();
        for (var subject : subjects) {
            before.add(subject.counters());
        }
        LockSupport.parkNanos(MEASURED.toNanos());
        var results = new LinkedHashMap<String, List<Figure>>();
        for (int i = 0; i < subjects.size(); i++) {
            var then = before.get(i).iterator();
            var figures = results.computeIfAbsent(subjects.get(i).product().name(), product -> new ArrayList<>());
            for (var now : subjects.get(i).counters()) {
                figures.add(new Figure(
                        now.name(), now.unit(), (now.value() - then.next().value()) / MEASURED.toSeconds()));
            }
        }
        return results;
    }
}
