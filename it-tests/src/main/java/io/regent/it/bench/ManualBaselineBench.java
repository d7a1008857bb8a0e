package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Pid;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import io.regent.it.harness.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The baseline without an HA tool: a manual switchover and a manual restart after a crash, with as many servers as the measured clusters have. */
final class ManualBaselineBench {
    private static final Repetitions REPETITIONS = Repetitions.DEFAULT;
    private static final Path LOGS = Distribution.top().resolve("target/bench/by-hand");

    private ManualBaselineBench() {}

    static List<BenchResult> measure(BenchSetup setup) {
        System.err.println("by hand");
        var benchResults = new ArrayList<BenchResult>();
        try (var workspace = new Workspace(LOGS, ProductBench.DISK)) {
            var servers = new UnmanagedServers(workspace, setup);
            try (var writer = LibpqSession.writer(servers.ports(), Sql.PASSWORD)) {
                benchResults.add(BenchResult.millis(
                        ProductBench.SWITCHOVER, REPETITIONS.switchovers(), () -> switchOver(servers, writer)));
                benchResults.addAll(ProductBench.kills(BenchResult.repeated(REPETITIONS.kills(), () -> {
                    List<Pid> processes = servers.processes();
                    LockSupport.parkNanos(ProductBench.KILL_INTERVAL.toNanos());
                    return writer.longestOutageDuring(() -> servers.killAndStart(processes))
                            .millis();
                })));
                Pgbench.fill(servers.primary());
                benchResults.add(BenchResult.millis(ProductBench.UNDER_LOAD, REPETITIONS.underLoad(), () -> {
                    try (var _ = new Pgbench(servers.primary(), workspace.log("pgbench"))) {
                        return switchOver(servers, writer);
                    }
                }));
            }
        }
        try (var workspace = new Workspace(LOGS.resolve("memory"))) {
            var servers = new UnmanagedServers(workspace, setup);
            try (var writer = LibpqSession.writer(servers.ports(), Sql.PASSWORD)) {
                benchResults.add(BenchResult.millis(
                        ProductBench.IN_MEMORY, REPETITIONS.switchovers(), () -> switchOver(servers, writer)));
            }
        }
        return benchResults;
    }

    private static double switchOver(UnmanagedServers servers, Writer writer) {
        double millis = writer.longestOutageDuring(servers::switchOver).millis();
        servers.rejoin();
        return millis;
    }
}
