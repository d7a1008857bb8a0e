package io.regent.it.scenario;

import static io.regent.it.harness.WaitFor.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.ctl.InProcessRegentctl;
import io.regent.it.harness.Account;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import io.regent.postgres.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The primary's volume is full, and PostgreSQL keeps running. */
class FullPrimaryDiskIT {

    private static final String INSERT = "INSERT INTO orders SELECT generate_series(1, 1000)";

    @RegisterExtension
    final Clusters clusters = new Clusters(SettingsOfCluster.LONG_LEASE);

    @Test
    void it_is_reported_and_clients_commit_on_the_standby() throws Exception {
        var cluster = clusters.prepared(2);
        Node primary = cluster.nodes().getFirst();
        Path volume = smallVolumeFor(primary);
        cluster.nodes().forEach(node -> clusters.workspace().closing(node::stop));
        primary.startAgent();
        cluster.awaitLeader(primary);
        cluster.configure("{\"regent\":{\"switchover_on_full_disk\":false}}");
        cluster.startAgents();
        commit(cluster, "CREATE TABLE orders AS SELECT 0 AS id");

        runOutOfInodes(cluster, primary, volume);

        Shell.run("dd", "if=/dev/zero", "of=" + volume.resolve("ballast"), "bs=1M");

        assertThatThrownBy(() -> commit(cluster, INSERT)).hasMessageContaining("No space left on device");
        String report = "Writes are blocked (disk_full): the data volume of %s is full".formatted(primary);
        WaitFor.until(
                "the agent log to report it", PATIENCE, () -> primary.logText().contains(report));
        assertThat(InProcessRegentctl.run(cluster, "list").output()).contains(report);
        assertThat(Rest.get(primary.url("/console/now")).body()).contains(report);
        assertThat(Rest.get(primary.url("/metrics")).body()).contains("cause=\"disk_full\"} 1");
        assertThat(InProcessRegentctl.run(cluster, "doctor").output())
                .contains("the data volume of %s has".formatted(primary));

        cluster.configure("{\"regent\":{\"switchover_on_full_disk\":null}}");

        WaitFor.until("a client to commit", PATIENCE, () -> {
            commit(cluster, INSERT);
            return true;
        });
        assertThat(Sql.query(
                        cluster.nodes().getLast(),
                        "SELECT count(*) FROM orders WHERE id = 0 AND NOT pg_is_in_recovery()"))
                .containsExactly("1");
        assertThat(primary.logText()).as("the first attempt succeeds").doesNotContain("starting as the primary again");
        WaitFor.until(
                "list to stop reporting it",
                PATIENCE,
                () -> !InProcessRegentctl.run(cluster, "list").output().contains("Writes are blocked"));
    }

    /** Bytes are left, and no file can be created. The volume gets its inodes back afterwards. */
    private static void runOutOfInodes(ProcessCluster cluster, Node primary, Path volume) throws IOException {
        Shell.run("mount", "-o", "remount,nr_inodes=3000", volume.toString()).orFail();
        Path ballast = Files.createDirectory(volume.resolve("files"));
        String report =
                "Writes are blocked (disk_full): the data volume of %s has run out of inodes".formatted(primary);
        WaitFor.until("list to report the inodes", PATIENCE, () -> {
            // takes again what PostgreSQL has freed meanwhile
            Shell.run("sh", "-c", "cd \"$0\" && seq 3000 | xargs touch", ballast.toString());
            return InProcessRegentctl.run(cluster, "list").output().contains(report);
        });
        Shell.run("mount", "-o", "remount,nr_inodes=100000", volume.toString()).orFail();
        WaitFor.until(
                "list to stop reporting the inodes",
                PATIENCE,
                () -> !InProcessRegentctl.run(cluster, "list").output().contains("Writes are blocked"));
    }

    private Path smallVolumeFor(Node node) throws IOException {
        Path volume = Files.createDirectory(clusters.workspace().path("volume"));
        Prerequisite.require(
                Shell.run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", volume.toString())
                                .code()
                        == 0,
                "the right to mount a tmpfs",
                "run it as root");
        clusters.workspace().closing(() -> Shell.run("umount", "-l", volume.toString()));
        Account.own(volume);
        Files.writeString(
                node.configuration(),
                Files.readString(node.configuration())
                        .replace("data_dir: " + node.dataDirectory(), "data_dir: " + volume.resolve("data")));
        return volume;
    }

    private static void commit(ProcessCluster cluster, String sql) throws SQLException {
        try (var connection = Sql.connectToPrimary(cluster.nodes())) {
            Sql.execute(connection, sql);
        }
    }
}
