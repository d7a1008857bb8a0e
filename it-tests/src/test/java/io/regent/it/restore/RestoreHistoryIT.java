package io.regent.it.restore;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores in random histories contain exactly what the client was promised at their targets. {@code -Dregent.restore.seeds=7,8} and
 * {@code -Dregent.restore.count=20} play others.
 */
class RestoreHistoryIT {

    /**
     * How many restores a history has, if more than one. Together the histories have a failover, a switchover, an archive outage with each
     * tool, an absent member, and a restore after a confirmed one.
     */
    private static final Map<Long, Integer> RESTORES = Map.of(1L, 2, 3L, 2, 7L, 3);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    static Stream<Long> seeds() {
        return Stream.of(System.getProperty("regent.restore.seeds", FullRun.isOn() ? "1,2,3,4,5,6,7,8,9" : "3")
                        .split(",", -1))
                .map(Long::valueOf);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Timeout(3600)
    void every_restore_is_exact(long seed) throws Exception {
        new RestoreHistory(clusters.workspace(), clusters.prepared(2), seed)
                .play(Integer.getInteger("regent.restore.count", RESTORES.getOrDefault(seed, 1)));
    }
}
