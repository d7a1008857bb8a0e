package io.regent.it.restore;

import static io.regent.it.restore.RestoredCluster.WAIT_LIMIT;
import static io.regent.it.restore.RestoredCluster.found;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.FullRun;
import io.regent.it.backup.Barman;
import io.regent.it.backup.PgBackRest;
import io.regent.it.backup.Repository;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A table is dropped while {@code pgbench} writes, and somebody types the steps of {@code docs/restore.md}, with the values that each step prints. */
class RestoreManualIT {

    /** What {@code pgbench} keeps equal in every transaction. */
    private static final String BALANCED =
            "SELECT (SELECT sum(abalance) FROM pgbench_accounts) = (SELECT sum(delta) FROM pgbench_history)";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void with_pgbackrest() throws Exception {
        var cluster = clusters.prepared(2);
        var repository = new PgBackRest(clusters.workspace(), cluster, Repository.WATCH_ONLY);
        var restored = new RestoredCluster(clusters.workspace(), cluster);
        cluster.startAgents();
        cluster.configure("{\"synchronous_mode\": true, \"slots\": {\"feed\": {\"type\": \"physical\"}}}");

        follow(cluster, restored, repository);

        cluster.awaitStandbyNames("\"" + cluster.replicas().getFirst().name() + "\"");
        assertThat(Sql.query(cluster.awaitLeader(), "SELECT slot_name FROM pg_replication_slots"))
                .contains("feed")
                .hasSize(2);

        // what was given up is still to be had, and what came after the restore is in the archive without a gap
        repository.archiveNow();
        assertThat(restored.restore("--to", "latest", "--check", "--timeline", "1")
                        .orFail())
                .contains("timeline 1,", "drops table public.orders in database postgres");
        assertThat(restored.restore(
                                "--to",
                                "xid:" + restored.commit("INSERT INTO orders VALUES (0)"),
                                "--check",
                                "--member",
                                cluster.awaitLeader().name())
                        .orFail())
                .contains("timeline 2,", "members: 1\n");
    }

    @Test
    @FullRun.Only
    void with_barman() throws Exception {
        var cluster = clusters.prepared(2);
        var repository = new Barman(clusters.workspace(), cluster, Repository.WATCH_ONLY);
        var restored = new RestoredCluster(clusters.workspace(), cluster);
        cluster.startAgents();

        follow(cluster, restored, repository);
    }

    private void follow(ProcessCluster cluster, RestoredCluster restored, Repository repository) throws Exception {
        Node former = cluster.awaitLeader();
        repository.open();
        restored.fill();
        restored.commit("CREATE TABLE orders AS SELECT generate_series(1, 100) AS n");
        repository.backUp();
        restored.writers();
        restored.commit("INSERT INTO orders SELECT generate_series(101, 150)");
        int before = awaitTransactions(restored, 20);
        String drop = restored.commit("DROP TABLE orders");
        int after = Integer.parseInt(restored.ask("SELECT count(*) FROM pgbench_history"));
        awaitTransactions(restored, after + 20);
        restored.awaitReplay();
        Deque<String> steps = steps();

        String check = type(cluster, steps.remove());
        assertThat(found("xid (\\d+)  drops", check)).isEqualTo(drop);
        restored.commit("SELECT 'the check has changed nothing'");

        String ready = type(cluster, steps.remove().replace("48211", drop));
        Node restoring = restored.restoring(ready);
        assertThat(restoring).isNotSameAs(former);
        assertThat(ready).containsPattern("Excluded .* xid %s  drops".formatted(drop));
        for (Node node : cluster.nodes()) {
            assertThatThrownBy(() -> Sql.query(node, "SET transaction_read_only = off"))
                    .hasMessageContaining("recovery");
            assertThat(Sql.query(node, "SELECT to_regclass('orders') IS NULL")).containsExactly("t");
        }

        assertThat(type(cluster, steps.remove().replaceFirst("psql .* -U regent", found("  (psql -h .*)", ready))))
                .contains(" 150\n");
        assertThat(Integer.parseInt(RestoredCluster.askCopy(ready, "SELECT count(*) FROM pgbench_history")))
                .isBetween(before, after);
        assertThat(RestoredCluster.askCopy(ready, "SELECT archived_count FROM pg_stat_archiver"))
                .isEqualTo("0");

        String done = type(cluster, steps.remove());
        assertThat(cluster.awaitLeader()).isSameAs(restoring);
        restored.commit("INSERT INTO orders VALUES (151)");
        restored.awaitAll("SELECT count(*) FROM orders", "151");
        restored.awaitAll(BALANCED, "t");
        assertThat(type(cluster, steps.remove()))
                .contains("Leader")
                .doesNotContain("Maintenance", "Standby Leader", "Restore ");
        assertThat(restored.ctl("show-config", cluster.scope()).orFail())
                .doesNotContain("standby_cluster", "ignore_slots", "pause");

        String id = found("--remove (\\S+)", done);
        for (Node node : cluster.nodes()) {
            assertThat(RestoredCluster.beside(node)).containsExactly(".before-restore-" + id);
        }
        type(cluster, steps.remove().replace("20270103-131500", id));
        for (Node node : cluster.nodes()) {
            assertThat(RestoredCluster.beside(node)).isEmpty();
        }
        assertThat(steps).isEmpty();
    }

    private static int awaitTransactions(RestoredCluster restored, int count) {
        WaitFor.until(
                count + " transactions of pgbench",
                WAIT_LIMIT,
                () -> Integer.parseInt(restored.ask("SELECT count(*) FROM pgbench_history")) >= count);
        return count;
    }

    private static Deque<String> steps() throws IOException {
        String page = Files.readString(Distribution.top().resolve("docs/restore.md"));
        return new ArrayDeque<>(page.substring(page.indexOf("## The steps"), page.indexOf("## When something"))
                .lines()
                .filter(line -> line.matches("( {7}| {3}db1# )\\S.*"))
                .map(line -> line.replace("db1# ", "").strip())
                .toList());
    }

    /** Every question is answered with yes. */
    private static String type(ProcessCluster cluster, String line) {
        String command = line.replace(" main", " " + cluster.scope())
                .replaceFirst("^regentctl", String.join(" ", cluster.commandLine(Product.REGENT)));
        String output = Shell.runUnprivileged(
                        List.of("sh", "-c", "echo y | " + command), ProcessCluster.environment(Product.REGENT))
                .orFail();
        System.out.println("$ " + line + "\n" + output);
        return output;
    }
}
