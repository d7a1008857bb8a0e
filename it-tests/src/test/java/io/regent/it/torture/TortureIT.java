package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Prerequisites;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fixed rounds of the torture for each kind of settings. */
class TortureIT {

    @Test
    @FullRun.Only
    void the_default_cluster_keeps_its_invariants() {
        torture(
                "--faults=switchover:leader:0:5;power-cut:leader:0:10,cut-others:standby-1:5:15;"
                        + "link/reject/in/postgres+rest/all:leader:0:15;link/crawl/out/dcs/first:leader:0:10;part/wal-senders/stopped:leader:0:15;"
                        + "forget-connections:leader:0:15;drop-large-packets:leader:0:15;fork-fails:leader:0:15;"
                        + "inodes-full:leader:0:15;agent-out-of-files:leader:0:10;cut-others:leader:0:10,power-cut:rewinding:0:3");
    }

    @Test
    @FullRun.Only
    void a_cluster_with_the_defaults_of_patroni_on_etcd_keeps_its_invariants() {
        Prerequisites.program("etcd", "etcd-server");
        torture("--settings=patroni", "--faults=power-cut:leader:0:10");
    }

    @Test
    @FullRun.Only
    void a_synchronous_cluster_on_etcd_keeps_its_invariants() {
        Prerequisites.program("etcd", "etcd-server");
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

    @Test
    @FullRun.Only
    void a_witness_decides_which_of_two_members_is_cut_off() {
        String output = torture(
                "--members=witness",
                "--route=libpq",
                "--faults=link/drop/both/postgres/all:standby-1:0:15;link/drop/both/postgres/all:leader:0:15;link/reject/both/postgres/all:leader:0:15");

        // Either member may have bootstrapped the cluster.
        assertThat(Pattern.compile("(\\S+) leads;")
                        .matcher(output)
                        .results()
                        .map(round -> round.group(1))
                        .collect(Collectors.joining(" ")))
                .as(output)
                .isIn("h1 h1 h2 h1", "h2 h2 h1 h2");
    }

    private static String torture(String... options) {
        // A test asserts no speed. The safety invariants count all the same.
        var common = Stream.of("--minutes=0", "--seed=1", "--ignore-bounds");
        return TortureProcess.passes(
                "TortureIT", Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }
}
