package io.regent.it.torture;

import io.regent.ToolCache;
import io.regent.it.bench.PrintedRoutes;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One application for each driver, with a pool on each route. An application prints a line {@code ROUTE THREAD committed} or {@code ROUTE THREAD failed
 * MESSAGE} for each transaction, and ends with its standard input. It is a process, because a thread that hangs on a lost host cannot be stopped.
 */
final class Applications implements AutoCloseable {

    static final String TABLE = "CREATE TABLE orders (route text)";

    private static final int THREADS = 4;
    /** Half of a pool is idle, so its connections are found dead only later. */
    private static final int CONNECTIONS = 2 * THREADS;

    /** A thread waits for this answer half of its time. A lost host is hardest to notice then, because the client has nothing to retransmit. */
    private static final String TRANSACTION = "INSERT INTO orders SELECT ? FROM pg_sleep(0.1)";

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Both drivers prepare a statement on the server after five uses. */
    private static final int WARM_UP_COMMITS = 15;

    enum Driver {
        PSYCOPG("psycopg with its pool", "%s") {
            @Override
            List<String> program() {
                return List.of(
                        "env",
                        "PYTHONPATH=" + ToolCache.folder("psycopg").resolve("usr/lib/python3/dist-packages"),
                        "/usr/bin/python3",
                        source("psycopg_application.py"));
            }
        },
        PGJDBC("pgjdbc with HikariCP", "?") {
            @Override
            List<String> program() {
                return List.of(
                        "env",
                        "--chdir=" + Distribution.top(),
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--class-path=" + System.getProperty("java.class.path"),
                        source("HikariApplication.java"));
            }
        };

        final String title;
        private final String placeholder;

        Driver(String title, String placeholder) {
            this.title = title;
            this.placeholder = placeholder;
        }

        abstract List<String> program();

        private static String source(String name) {
            return Distribution.top()
                    .resolve("it-tests/src/test/applications")
                    .resolve(name)
                    .toString();
        }
    }

    private record Pool(Driver driver, String route) {}

    private final Map<Pool, List<ThreadHistory>> threads = new LinkedHashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private final RunLog log;

    /** Returns when all threads work. */
    Applications(Host host, Map<String, PrintedRoutes> routes, RunLog log) throws IOException {
        this.log = log;
        for (Driver driver : Driver.values()) {
            routes.keySet()
                    .forEach(route -> threads.put(
                            new Pool(driver, route),
                            IntStream.range(0, THREADS)
                                    .mapToObj(_ -> new ThreadHistory())
                                    .toList()));
        }
        for (Driver driver : Driver.values()) {
            start(driver, host, routes);
        }
        WaitFor.until(
                "all threads to commit, see " + host.logs(),
                WaitFor.WAIT_LIMIT,
                () -> allThreads().allMatch(thread -> thread.commitsAfter(0) >= WARM_UP_COMMITS));
    }

    private void start(Driver driver, Host host, Map<String, PrintedRoutes> routes) throws IOException {
        var command = new ArrayList<>(List.of("setsid"));
        command.addAll(driver.program());
        Stream.of(THREADS, CONNECTIONS, TRANSACTION.replace("?", driver.placeholder), PAUSE.toMillis())
                .forEach(argument -> command.add(argument.toString()));
        routes.forEach(
                (name, route) -> command.add(name + "=" + (driver == Driver.PGJDBC ? route.jdbc() : route.libpq())));
        Process process = new ProcessBuilder(host.inNamespaces(command))
                .redirectError(
                        Redirect.appendTo(host.logs().resolve(driver + ".log").toFile()))
                .start();
        processes.add(process);
        Thread.ofPlatform().daemon().start(() -> process.inputReader().lines().forEach(line -> record(driver, line)));
    }

    private void record(Driver driver, String line) {
        String[] words = line.split(" ", 3);
        List<ThreadHistory> pool = threads.get(new Pool(driver, words[0]));
        boolean committed = pool != null && words[2].equals("committed");
        if (pool != null) {
            pool.get(Integer.parseInt(words[1])).add(log.now(), committed);
        }
        if (!committed) {
            log.logDetail("  %s: %s".formatted(driver, line));
        }
    }

    private Stream<ThreadHistory> allThreads() {
        return threads.values().stream().flatMap(List::stream);
    }

    /** Whether every thread has committed after this second of the run. */
    boolean haveAllCommittedAfter(double time) {
        return allThreads().allMatch(thread -> thread.commitsAfter(time) > 0);
    }

    /** The {@link ThreadHistory#outage} of a pool's threads; empty if the cluster lacks that route. */
    Optional<ThreadHistory.Outage> outage(Driver driver, String route, double event, double settled) {
        return Objects.requireNonNullElse(threads.get(new Pool(driver, route)), List.<ThreadHistory>of()).stream()
                .map(thread -> thread.outage(event, settled, log.now()))
                .reduce(ThreadHistory.Outage::with);
    }

    @Override
    public void close() throws IOException {
        for (Process process : processes) {
            process.getOutputStream().close();
        }
        WaitFor.until(
                "the applications to end",
                WaitFor.WAIT_LIMIT,
                () -> processes.stream().noneMatch(Process::isAlive));
    }
}
