package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import io.regent.it.pooler.PooledCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** What a switchover is for a client that writes through a PgBouncer, which keeps it waiting and does not disconnect it. */
final class PoolerBench {

    private static final int SWITCHOVERS = 10;

    private PoolerBench() {}

    static Figure measure() {
        System.err.println("regent: switchover behind PgBouncer");
        try (var workspace = new Workspace(Distribution.top().resolve("target/bench/pgbouncer"))) {
            var cluster = PooledCluster.start(workspace, SettingsOfCluster.DEFAULTS);
            var times = new ArrayList<Double>();
            try (var writer =
                    new LibpqWriter(List.of(cluster.poolers().getFirst().port()), Sql.PASSWORD)) {
                for (int number = 0; number < SWITCHOVERS; number++) {
                    cluster.members().awaitSettled();
                    times.add(writer.during(() -> switchOver(cluster)).millis());
                }
            }
            return new Figure("switchover behind PgBouncer: a client waits", "ms", Figure.median(times));
        }
    }

    private static void switchOver(PooledCluster cluster) {
        try {
            cluster.switchOver().orFail();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
