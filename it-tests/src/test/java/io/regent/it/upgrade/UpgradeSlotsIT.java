package io.regent.it.upgrade;

import static io.regent.it.upgrade.UpgradeSetup.binDir;
import static io.regent.it.upgrade.UpgradeSetup.prepared;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.ChildProcess;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Logical slots across a major upgrade from PostgreSQL 17. */
class UpgradeSlotsIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void a_single_member_without_bin_dir_keeps_its_logical_slot() throws Exception {
        var members = prepared(clusters, 17, 1);
        UpgradedCluster.edit(
                members.nodes().getFirst(),
                "        max_connections:",
                "        wal_level: logical\n        max_connections:");
        UpgradedCluster.edit(
                members.nodes().getFirst(), "    loop_wait:", "    ignore_slots: [{name: changes}]\n    loop_wait:");
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        // As in the container image: no bin_dir, and the old version on the PATH.
        Node node = members.awaitLeader();
        node.stop();
        UpgradedCluster.edit(node, "  bin_dir: " + binDir(17), "");
        node.startAgent(Map.of("PATH", binDir(17) + ":/usr/bin:/bin"));
        members.awaitSettled();
        cluster.ask("SELECT pg_create_logical_replication_slot('changes', 'test_decoding')");
        cluster.execute("CREATE TABLE recent AS SELECT generate_series(1, 5000)");
        // The member key can name the role a moment later than the REST API.
        String plan = WaitFor.value("a plan that names the slot", WaitFor.WAIT_LIMIT, () -> {
            String output = cluster.planTo18().output();
            assertThat(output).contains("drop the slots: changes");
            return Optional.of(output);
        });
        // Whether the table is an obstacle depends on the installed minor releases.
        if (plan.contains("pg_attver")) {
            cluster.execute("DROP TABLE recent");
        }
        Path changes = consume(node);
        WaitFor.until(
                "the consumer",
                WaitFor.WAIT_LIMIT,
                () -> Files.readString(changes).contains("COMMIT"));

        cluster.underLoad(() -> cluster.runTo18().orFail());
        node.stop();
        node.startAgent(Map.of("PATH", "/usr/bin:/bin"));
        members.awaitSettled();
        cluster.assertHealthy(18);
        WaitFor.until(
                "a change on the new version",
                WaitFor.WAIT_LIMIT,
                () -> Files.readString(changes).contains("'later'"));
    }

    @Test
    @FullRun.Only
    void a_failover_slot_survives_and_the_standby_synchronizes_it_again() throws Exception {
        var members = prepared(clusters, 17, 2);
        for (Node node : members.nodes()) {
            UpgradedCluster.edit(
                    node, "        max_connections:", "        wal_level: logical\n        max_connections:");
            UpgradedCluster.edit(node, "logical_slot_failover: false", "logical_slot_failover: true");
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Node standby = members.replicas().getFirst();
        cluster.ask("SELECT pg_create_logical_replication_slot('changes', 'test_decoding', failover => true)");
        Path changes = consume(members.awaitLeader());
        awaitSynchronizedSlot(standby);

        assertThat(cluster.underLoad(() -> cluster.runTo18().orFail())).contains("running: changes");

        cluster.assertHealthy(18);
        WaitFor.until(
                "a change on the new version",
                WaitFor.WAIT_LIMIT,
                () -> Files.readString(changes).contains("'later'"));
        awaitSynchronizedSlot(standby);
        assertThat(members.ctl("list", members.scope()).output()).doesNotContain("resolve-slot");
    }

    /** Starts a consumer of the slot {@code changes} that reconnects, and returns the file that it writes. */
    private Path consume(Node primary) throws IOException {
        Path changes = clusters.workspace().log("changes");
        clusters.workspace()
                .closeAtEnd(ChildProcess.start(
                        List.of(
                                binDir(18) + "/pg_recvlogical",
                                "--start",
                                "--slot=changes",
                                "--file=-",
                                "--status-interval=1",
                                "--dbname=host=127.0.0.1 dbname=postgres user=postgres port=" + primary.postgresPort()),
                        Map.of("PGPASSWORD", Sql.PASSWORD),
                        Path.of("/"),
                        changes));
        return changes;
    }

    private static void awaitSynchronizedSlot(Node standby) {
        WaitFor.until(
                "the slot on " + standby,
                WaitFor.WAIT_LIMIT,
                () -> Sql.query(standby, "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary")
                        .contains("changes"));
    }
}
