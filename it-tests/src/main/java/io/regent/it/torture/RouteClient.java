package io.regent.it.torture;

import io.regent.it.harness.PostgresBinaries;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Commits through one route again and again with {@code psql}, and so with the real libpq, and measures how long it could not. */
final class RouteClient {

    static final String TABLE = "CREATE TABLE by_route (route text, pad text DEFAULT repeat('x', 400))";

    /** In seconds: how long it waits for a commit before it reconnects. */
    static final int STATEMENT_TIMEOUT = 6;
    /** In seconds, for each host of the connection string. */
    static final int CONNECT_TIMEOUT = 2;

    /** Sessions come and go, or a primary that accepts no new connection would seem available. */
    private static final int COMMITS_PER_SESSION = 30;

    private static final int ALL_HOSTS_TIMEOUT = 15;
    private static final Duration BETWEEN_COMMITS = Duration.ofMillis(100);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(250);

    private final Route route;
    private final List<String> targets;
    private final RunLog log;
    private double lastCommit = Double.NEGATIVE_INFINITY;
    private double measuredFrom;
    private double outage;
    private String lastError = "";
    private volatile boolean ended;

    RouteClient(Route route, List<String> targets, RunLog log) {
        this.route = route;
        this.log = log;
        this.targets = targets;
    }

    Route route() {
        return route;
    }

    void start() {
        Thread.ofPlatform().name("client-" + route).daemon().start(() -> {
            int failures = 0;
            while (!ended) {
                try {
                    session(targets.get(failures % targets.size()));
                } catch (IOException e) {
                    failed(String.valueOf(e.getMessage()));
                    failures++;
                    LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
                }
            }
        });
    }

    private void session(String target) throws IOException {
        String conninfo =
                "%s user=postgres password=%s dbname=postgres application_name=%s target_session_attrs=read-write connect_timeout=%d"
                        .formatted(target, MemberFile.PASSWORD, route, CONNECT_TIMEOUT);
        var psql = new ProcessBuilder(
                        PostgresBinaries.folder().resolve("psql").toString(), "-Xw", "-vON_ERROR_STOP=1", conninfo)
                .redirectErrorStream(true)
                .start();
        try {
            exchange(psql, "\\echo connected", "connected", ALL_HOSTS_TIMEOUT);
            for (int commits = 0; commits < COMMITS_PER_SESSION && !ended; commits++) {
                exchange(psql, "INSERT INTO by_route VALUES ('%s');".formatted(route), "INSERT 0 1", STATEMENT_TIMEOUT);
                committed();
                LockSupport.parkNanos(BETWEEN_COMMITS.toNanos());
            }
        } finally {
            psql.destroyForcibly();
        }
    }

    /** Any other answer ends the session, also the warning that a commit was not replicated. */
    private static void exchange(Process psql, String command, String expected, int timeout) throws IOException {
        var answered = new CompletableFuture<Boolean>();
        var _ = answered.orTimeout(timeout, TimeUnit.SECONDS)
                .exceptionally(_ -> psql.toHandle().destroyForcibly());
        try {
            psql.outputWriter().append(command).append('\n').flush();
            String answer = psql.inputReader().readLine();
            if (!expected.equals(answer)) {
                throw new IOException(answer == null ? "timed out" : answer);
            }
        } finally {
            answered.complete(true);
        }
    }

    private synchronized void committed() {
        outage = outage();
        lastCommit = log.now();
        lastError = "";
    }

    private synchronized void failed(String error) {
        if (!ended && !error.equals(lastError)) {
            log.detail("  through %s: %s".formatted(route, error));
            lastError = error;
        }
    }

    /** Measures the outage from now on. */
    synchronized void reset() {
        measuredFrom = log.now();
        outage = 0;
    }

    /** In seconds of the run. */
    synchronized double lastCommit() {
        return lastCommit;
    }

    /** The longest time without a commit, in seconds; one that is not over counts. */
    synchronized double outage() {
        return Math.max(outage, log.now() - Math.max(lastCommit, measuredFrom));
    }

    void end() {
        ended = true;
    }
}
