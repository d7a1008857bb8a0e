package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.FullRun;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Shell;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One round of {@code ./test torture} for each store. */
class TortureIT {

    /** What {@code .ci/isolated} ends with where nobody can make hosts; it says why. */
    private static final int NOT_HERE = 77;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft  | quorum | power-cut:leader:0:10,cut-others:standby-1:5:15
            etcd3 | sync   | freeze-host:leader:0:30,disk-full:standby-1:5:15;cut-servers:leader:0:45""")
    @FullRun.Only
    void a_cluster_keeps_its_promises_through_a_round_of_faults(String store, String mode, String faults) {
        var top = Distribution.top();
        var torture = Shell.run(
                List.of(
                        "env",
                        "--chdir=" + top,
                        ".ci/isolated",
                        top.resolve("target/it/TortureIT").toString(),
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--class-path=" + System.getProperty("java.class.path"),
                        Torture.class.getName(),
                        "--minutes=0",
                        "--seed=1",
                        "--ttl=20",
                        "--members=three",
                        "--route=libpq",
                        "--route=haproxy",
                        "--route=vip",
                        // other clusters share the machine
                        "--ignore-bounds",
                        "--store=" + store,
                        "--mode=" + mode,
                        "--faults=" + faults),
                Map.of());

        assumeThat(torture.code()).as(torture.output()).isNotEqualTo(NOT_HERE);
        assertThat(torture.code()).as(torture.output()).isZero();
    }
}
