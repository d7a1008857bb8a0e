package io.regent.it.rollout;

import io.regent.it.harness.Node;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** {@code pgbench} on whichever server accepts writes. Its clients give up with their connection, so it is started again and again. */
final class ReturningClients implements AutoCloseable {

    private static final Pattern DONE = Pattern.compile("transactions actually processed: (\\d+)");
    private static final Duration BETWEEN_RUNS = Duration.ofMillis(100);

    private final String conninfo;
    private final CompletableFuture<Long> transactions;
    private volatile boolean closed;

    /** Makes the tables, and begins. */
    ReturningClients(List<Node> nodes) {
        this.conninfo = "host=%s port=%s user=%s dbname=postgres target_session_attrs=read-write connect_timeout=2"
                .formatted(
                        nodes.stream().map(_ -> "127.0.0.1").collect(Collectors.joining(",")),
                        nodes.stream()
                                .map(node -> Integer.toString(node.postgresPort()))
                                .collect(Collectors.joining(",")),
                        Sql.USER);
        pgbench("--initialize", "--quiet").orFail();
        this.transactions = CompletableFuture.supplyAsync(this::write, Thread::startVirtualThread);
    }

    private long write() {
        long committed = 0;
        while (!closed) {
            var done = DONE.matcher(pgbench("--no-vacuum", "--client=4", "--rate=200", "--time=5")
                    .output());
            committed += done.find() ? Long.parseLong(done.group(1)) : 0;
            LockSupport.parkNanos(BETWEEN_RUNS.toNanos());
        }
        return committed;
    }

    private Shell.Result pgbench(String... options) {
        var command = new ArrayList<String>();
        command.add(PostgresBinaries.folder().resolve("pgbench").toString());
        command.addAll(List.of(options));
        command.add(conninfo);
        return Shell.run(command, Map.of("PGPASSWORD", Sql.PASSWORD));
    }

    /** Lets them end, and tells how many transactions they have committed. */
    long end() {
        close();
        return transactions.join();
    }

    @Override
    public void close() {
        closed = true;
    }
}
