package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.FullRun;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** One round of {@code ./test torture} for each kind of settings. */
class TortureIT {

    /** What {@code .ci/isolated} ends with where nobody can make hosts; it says why. */
    private static final int NOT_HERE = 77;

    @Test
    @FullRun.Only
    void the_default_cluster_keeps_its_invariants() {
        torture("--faults=switchover:leader:0:5;power-cut:leader:0:10,cut-others:standby-1:5:15");
    }

    @Test
    @FullRun.Only
    void a_cluster_with_the_defaults_of_patroni_on_etcd_keeps_its_invariants() {
        torture("--settings=patroni", "--faults=power-cut:leader:0:10");
    }

    @Test
    @FullRun.Only
    void a_synchronous_cluster_on_etcd_keeps_its_invariants() {
        torture(
                "--settings=drawn",
                "--store=etcd3",
                "--mode=sync",
                "--ttl=20",
                "--members=three",
                "--route=libpq",
                "--route=haproxy",
                "--route=vip",
                "--faults=freeze-host:leader:0:30,disk-full:standby-1:5:15;cut-servers:leader:0:45");
    }

    private static void torture(String... options) {
        var top = Distribution.top();
        var command = new ArrayList<>(List.of(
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
                // other clusters share the machine
                "--ignore-bounds"));
        command.addAll(List.of(options));

        var torture = Shell.run(command, Map.of());

        assumeThat(torture.code()).as(torture.output()).isNotEqualTo(NOT_HERE);
        assertThat(torture.code()).as(torture.output()).isZero();
    }
}
