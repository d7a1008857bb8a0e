package io.regent.it.bench;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Workspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The switchover of repmgr. */
final class RepmgrBench {

    private static final int SWITCHOVERS = 5;

    private RepmgrBench() {}

    static List<BenchResult> measure() throws IOException {
        System.err.println("repmgr: switchover");
        var times = new ArrayList<Double>();
        try (var workspace = new Workspace(Distribution.top().resolve("target/bench/repmgr"), ProductBench.DISK)) {
            var pair = new RepmgrPair(workspace);
            try (var writer = LibpqSession.writer(pair.ports(), "none")) {
                for (int i = 0; i < SWITCHOVERS; i++) {
                    times.add(writer.longestOutageDuring(pair::switchOver).millis());
                }
            }
        }
        return List.of(new BenchResult(ProductBench.SWITCHOVER, "ms", BenchResult.median(times)));
    }
}
