package io.regent.it.upgrade;

import static io.regent.it.upgrade.UpgradeSetup.archiveWith;
import static io.regent.it.upgrade.UpgradeSetup.binDir;
import static io.regent.it.upgrade.UpgradeSetup.prepared;
import static io.regent.it.upgrade.UpgradeSetup.scheduleBackups;
import static io.regent.it.upgrade.UpgradeSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.FullRun;
import io.regent.ToolCache;
import io.regent.it.backup.PgBackRest;
import io.regent.it.backup.Repository;
import io.regent.it.harness.Account;
import io.regent.it.harness.AgentsStore;
import io.regent.it.harness.Child;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import io.regent.it.restore.Layout;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.directory.FileMoves;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Major upgrades of real clusters, judged by pgbench behind PgBouncer and by the data on every member. */
class UpgradeIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    void the_manual_from_15_to_18() throws Exception {
        var members = prepared(clusters, 15, 3);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Map<Node, String> files = cluster.tableFiles();
        String page = Files.readString(Distribution.top().resolve("docs/upgrade.md"));
        List<String> steps = page.replaceFirst("(?s).*?\n## Major version upgrade\n(.*?)\n#.*", "$1")
                .lines()
                .filter(line -> line.matches(" {4,}regentctl .*"))
                .map(line -> line.strip().replace(" main", " " + members.scope()))
                .toList();
        assertThat(steps).map(line -> line.split(" ", -1)[2]).containsSubsequence("plan", "rehearse", "run", "finish");

        String output = cluster.underLoad(
                () -> steps.stream().map(line -> type(members, line)).collect(Collectors.joining()));

        assertThat(output).contains("--data-checksums", "amcheck found no corruption");
        for (Node standby : members.replicas()) {
            assertThat(clusters.workspace().log(standby.name()))
                    .content()
                    .containsSubsequence("restartpoint completed", "major upgrade: stopping PostgreSQL");
        }
        cluster.assertHealthy(18);
        assertThat(cluster.tableFiles().values())
                .as("only the standby that was kept is cloned")
                .filteredOn(files::containsValue)
                .hasSize(2);
        assertThat(cluster.ask("SELECT count(*) FROM cache")).isEqualTo("1000");
        assertThat(cluster.ask("SELECT extversion FROM pg_extension WHERE extname = 'pg_trgm'"))
                .isNotEqualTo("1.3");
        cluster.awaitNoLeftovers();
        cluster.failOver();
    }

    /** With the DCS, quorum commit and failsafe mode of {@code regent init}, but with a lease that outlasts an overloaded machine. */
    @Test
    void an_upgrade_and_its_rollback_with_the_embedded_dcs_and_quorum_commit() throws Exception {
        var store = new AgentsStore(clusters.workspace(), 3);
        var members = ProcessCluster.prepare(
                clusters.workspace(), store::section, settings(15), Collections.nCopies(3, Product.REGENT));
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        cluster.awaitQuorumCommit();
        cluster.underLoad(() -> "");

        assertThat(cluster.runTo18().orFail()).contains("was upgraded in place");
        cluster.awaitQuorumCommit();
        cluster.execute("CREATE TABLE lost ()");
        assertThat(cluster.ask("SHOW server_version")).startsWith("18");
        cluster.upgrade("rollback", "--force").orFail();

        cluster.awaitQuorumCommit();
        cluster.assertHealthy(15);
        assertThat(cluster.ask("SELECT to_regclass('lost') IS NULL")).isEqualTo("t");
        cluster.awaitNoLeftovers();
    }

    @Test
    @FullRun.Only
    void from_13_to_17_with_debians_layout_strict_synchronous_mode_and_pgbackrest() throws Exception {
        var members = prepared(clusters, 13, 3);
        Repository repository = pgBackRest(members);
        UpgradedCluster.addParameters(
                members,
                "shared_preload_libraries: pg_stat_statements",
                "force_parallel_mode: regress",
                "max_parallel_workers: 0",
                "vacuum_defer_cleanup_age: 1");
        for (Node node : members.nodes()) {
            Path etc = clusters.workspace().path("host-" + node + "/etc/postgresql/13/main");
            Files.writeString(
                    Files.createDirectories(etc.resolve("conf.d")).resolve("own.conf"),
                    "stats_temp_directory = 'pg_stat_tmp'\nwork_mem = 7MB\n");
            Files.writeString(
                    etc.resolve("postgresql.conf"),
                    "data_directory = '%s'\ninclude_dir = 'conf.d'\n".formatted(node.dataDirectory()));
            Account.own(clusters.workspace().path("host-" + node + "/etc"));
            UpgradedCluster.edit(
                    node,
                    "  pgpass: ",
                    "  config_dir: %s\n  pg_hba: [local all all trust, host all all 127.0.0.1/32 md5, host replication all 127.0.0.1/32 md5]\n  pgpass: "
                            .formatted(etc));
            UpgradedCluster.edit(
                    node, "restapi:\n", "restapi:\n  authentication: {username: admin, password: api-secret}\n");
            UpgradedCluster.edit(
                    node,
                    "synchronous_mode: quorum",
                    "synchronous_mode: true\n    synchronous_mode_strict: true\n    slots: {feed: {type: physical}}");
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        repository.open();
        repository.backUp();
        scheduleBackups(members);
        cluster.execute("CREATE DATABASE \"second one\"");
        cluster.failOver();

        assertThat(cluster.underLoad(
                        () -> cluster.upgrade("run", "--to", "17", "--force").orFail()))
                .contains(
                        "own.conf: stats_temp_directory does not exist",
                        "will become debug_parallel_query",
                        "stanza-upgrade");
        cluster.upgrade("finish", "--force").orFail();

        String validation = Shell.runUnprivileged(
                        List.of(
                                Product.REGENT.agent().toString(),
                                "--validate-config",
                                "--ignore-listen-port",
                                members.awaitLeader().configuration().toString()),
                        ProcessCluster.environment(Product.REGENT))
                .output();
        assertThat(validation).contains("unknown parameter in PostgreSQL 17").doesNotContain("data_dir", "bin_dir");
        cluster.assertHealthy(17);
        assertThat(cluster.ask("SHOW config_file")).endsWith("/etc/postgresql/17/main/postgresql.conf");
        for (Node node : members.nodes()) {
            assertThat(clusters.workspace().path("host-" + node + "/etc/postgresql/13/main/postgresql.conf"))
                    .doesNotExist();
        }
        assertThat(cluster.ask("SELECT current_setting('work_mem') || current_setting('debug_parallel_query')"))
                .isEqualTo("7MBregress");
        assertThat(cluster.ask("SELECT count(*) FROM pg_stats WHERE tablename = 'orders'"))
                .isEqualTo("2");
        assertThat(cluster.ask("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed'"))
                .isEqualTo("1");
        assertThat(cluster.ask("SHOW synchronous_standby_names")).isNotEmpty();
        cluster.failOver(Node::killBoth);
        cluster.recoverDroppedTable(repository::archiveNow);
    }

    @Test
    @FullRun.Only
    void from_17_to_18_to_19_on_three_volumes_with_the_embedded_dcs() throws Exception {
        var store = new AgentsStore(clusters.workspace(), 3);
        var members = ProcessCluster.prepare(
                clusters.workspace(), store::section, settings(17), Collections.nCopies(3, Product.REGENT));
        Layout.THREE_VOLUMES.prepare(clusters.workspace(), members);
        Repository repository = pgBackRest(members);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        repository.open();
        Map<Node, String> files = cluster.tableFiles();

        cluster.upgrade("rehearse", "--to", "18", "--mode", "swap").orFail();
        cluster.underLoad(() -> cluster.upgrade("run", "--to", "18", "--mode", "swap", "--keep", "none", "--force")
                .orFail());
        cluster.upgrade("finish", "--force").orFail();
        cluster.assertHealthy(18);
        assertThat(cluster.tableFiles()).isEqualTo(files);

        cluster.underLoad(() -> cluster.upgrade("run", "--to", "19", "--mode", "copy", "--force")
                .orFail());
        cluster.upgrade("finish", "--force").orFail();
        cluster.assertHealthy(19);
        assertThat(cluster.tableFiles().values())
                .as("one standby is never cloned")
                .filteredOn(files::containsValue)
                .hasSize(1);
        for (Node node : members.nodes()) {
            assertThat(node.dataDirectory().resolve("pg_wal")).isSymbolicLink();
            assertThat(Layout.location(node))
                    .isDirectoryContaining("glob:**/PG_19_*")
                    .isDirectoryNotContaining("glob:**/PG_1[78]_*");
        }
        cluster.awaitNoLeftovers();
        cluster.failOver();
        repository.backUp();
        cluster.recoverDroppedTable(repository::archiveNow);
    }

    @Test
    @FullRun.Only
    void a_rollback_after_writes_and_a_second_upgrade_while_a_member_is_away() throws Exception {
        var members = prepared(clusters, 15, 3);
        Repository repository = pgBackRest(members);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        repository.open();
        cluster.underLoad(() -> "");

        cluster.runTo18().orFail();
        cluster.execute("CREATE TABLE lost ()");
        cluster.upgrade("rollback", "--force").orFail();

        cluster.assertHealthy(15);
        assertThat(cluster.ask("SELECT to_regclass('lost') IS NULL")).isEqualTo("t");
        cluster.awaitNoLeftovers();

        members.awaitSettled();
        Node away = members.replicas().getLast();
        away.stop();
        WaitFor.until(
                away + " to leave the list",
                WaitFor.PATIENCE,
                () -> Rest.get(members.awaitLeader().url("/cluster"))
                                .json()
                                .path("members")
                                .size()
                        == 2);
        cluster.underLoad(() -> cluster.runTo18().orFail());
        cluster.upgrade("finish", "--force").orFail();
        members.startAgents();
        cluster.assertHealthy(18);
        cluster.failOver();
        repository.backUp();
        cluster.recoverDroppedTable(repository::archiveNow);
    }

    @Test
    @FullRun.Only
    void a_failed_swap_is_undone_and_a_killed_agent_resumes() throws Exception {
        var members = prepared(clusters, 17, 2);
        Layout.TABLESPACE.prepare(clusters.workspace(), members);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Map<Node, String> files = cluster.tableFiles();
        Path afterwards = clusters.workspace().write("after-pg_upgrade", "echo the disk is on fire; exit 1");
        String[] options = {"--to", "18", "--mode", "swap", "--bin-dir", binariesThatRun(afterwards), "--force"};

        assertThat(cluster.upgrade("run", options).output()).contains("the disk is on fire");
        cluster.assertHealthy(17);
        cluster.awaitNoLeftovers();

        members.awaitSettled();
        Node primary = members.awaitLeader();
        Files.writeString(afterwards, ": >%s; sleep 600\n".formatted(afterwards));
        var run = CompletableFuture.supplyAsync(() -> cluster.upgrade("run", options));
        WaitFor.until("pg_upgrade to have swapped the files", WaitFor.PATIENCE, () -> Files.size(afterwards) == 0);
        primary.killAgent();
        primary.startAgent();
        if (run.join().code() != 0) {
            cluster.upgrade("resume").orFail();
        }

        cluster.assertHealthy(18);
        assertThat(cluster.tableFiles()).isEqualTo(files);
    }

    @Test
    @FullRun.Only
    void an_abort_fails_no_transaction_and_the_loss_of_the_primary_ends_in_a_failover() throws Exception {
        var members = prepared(clusters, 17, 3);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Path afterwards = clusters.workspace().write("after-pg_upgrade", "");
        String[] options = {"--to", "18", "--bin-dir", binariesThatRun(afterwards), "--force"};
        Supplier<CompletableFuture<Shell.Result>> untilLinked = () -> {
            clusters.workspace().write("after-pg_upgrade", ": >%s; sleep 600\n".formatted(afterwards));
            var run = CompletableFuture.supplyAsync(() -> cluster.upgrade("run", options));
            WaitFor.until("pg_upgrade to have linked the files", WaitFor.PATIENCE, () -> Files.size(afterwards) == 0);
            return run;
        };

        assertThat(cluster.underLoad(() -> {
                    var run = untilLinked.get();
                    return cluster.upgrade("abort", "--force").orFail()
                            + run.join().output();
                }))
                .contains("is on PostgreSQL 17", "has taken control");
        cluster.assertHealthy(17);

        members.awaitSettled();
        Node primary = members.awaitLeader();
        var run = untilLinked.get();
        primary.killAgent();
        assertThat(run.join().output()).contains("has lost the leader lease");
        assertThat(members.awaitLeader()).isNotEqualTo(primary);
        primary.startAgent();
        cluster.assertHealthy(17);
        cluster.awaitNoLeftovers();
    }

    @Test
    @FullRun.Only
    void obstacles_are_named_and_a_standby_that_is_behind_is_cloned() throws Exception {
        var members = prepared(clusters, 15, 2);
        UpgradedCluster.addParameters(members, "archive_mode: 'on'");
        for (Node node : members.nodes()) {
            UpgradedCluster.edit(
                    node,
                    "- data-checksums",
                    "- data-checksums\n  - wal-segsize: 64\n  - locale-provider: icu\n  - icu-locale: en");
            UpgradedCluster.edit(
                    node, "        max_connections:", "        wal_level: logical\n        max_connections:");
            UpgradedCluster.edit(
                    node,
                    "    loop_wait:",
                    "    slots: {changes: {type: logical, database: postgres, plugin: pgoutput}}\n    loop_wait:");
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Path archive = clusters.workspace().path("archive");
        archiveWith(members, "install -D %%p %s/%%f".formatted(archive));
        cluster.execute("CREATE EXTENSION adminpack; ALTER ROLE rewinder SET force_parallel_mode = on");

        assertThat(cluster.upgrade("plan", "--to", "18", "--bin-dir", "/nowhere")
                        .output())
                .contains("The binaries of PostgreSQL 18 are not in /nowhere");
        Shell.Result plan = cluster.planTo18();
        assertThat(plan.code()).isNotZero();
        assertThat(plan.output())
                .contains(
                        "adminpack",
                        "ALTER ROLE rewinder RESET force_parallel_mode",
                        "archive_command would use one WAL archive",
                        "Logical slots do not survive",
                        "--wal-segsize=64",
                        "--icu-locale=en");

        cluster.execute("DROP EXTENSION adminpack; ALTER ROLE rewinder RESET ALL");
        archiveWith(members, "install -D %%p %s/$(cat PG_VERSION)/%%f".formatted(archive));
        Path script = executable(
                "check",
                "psql -XAtc \"SELECT count(*) || ' orders, archiving ' || current_setting('archive_mode') FROM orders\" >&2; exit 3");
        assertThat(cluster.upgrade(
                                "rehearse", "--to", "18", "--bin-dir", binDir(18), "--check-script", script.toString())
                        .output())
                .contains("exit code 3", "3001 orders, archiving off");
        assertThat(archive.resolve("18")).doesNotExist();
        cluster.awaitNoLeftovers();

        Node standby = members.replicas().getFirst();
        String file = cluster.tableFiles().get(standby);
        Sql.query(standby, "SELECT pg_wal_replay_pause()");
        cluster.underLoad(() -> cluster.runTo18().orFail());
        cluster.assertHealthy(18);
        assertThat(cluster.tableFiles().get(standby)).isNotEqualTo(file);
        assertThat(archive.resolve("18")).isNotEmptyDirectory();
        assertThat(cluster.ask("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'changes'"))
                .isEqualTo("1");
    }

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
        String plan = cluster.upgrade("plan", "--to", "18").output();
        assertThat(plan).contains("or drop the slots: changes");
        // Whether the table is an obstacle depends on the installed minor releases.
        if (plan.contains("pg_attver")) {
            cluster.execute("DROP TABLE recent");
        }
        Path changes = consume(node);
        WaitFor.until(
                "the consumer",
                WaitFor.PATIENCE,
                () -> Files.readString(changes).contains("COMMIT"));

        cluster.underLoad(() -> cluster.upgrade("run", "--to", "18", "--force").orFail());
        node.stop();
        node.startAgent(Map.of("PATH", "/usr/bin:/bin"));
        members.awaitSettled();
        cluster.assertHealthy(18);
        WaitFor.until(
                "a change on the new version",
                WaitFor.PATIENCE,
                () -> Files.readString(changes).contains("'later'"));
    }

    @Test
    @FullRun.Only
    void a_failover_slot_survives_and_the_standby_synchronizes_it_again() throws Exception {
        var members = prepared(clusters, 17, 2);
        for (Node node : members.nodes()) {
            UpgradedCluster.edit(
                    node, "        max_connections:", "        wal_level: logical\n        max_connections:");
            UpgradedCluster.edit(node, "    loop_wait:", "    regent: {logical_slot_failover: true}\n    loop_wait:");
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Node standby = members.replicas().getFirst();
        cluster.ask("SELECT pg_create_logical_replication_slot('changes', 'test_decoding', failover => true)");
        Path changes = consume(members.awaitLeader());
        awaitSynchronizedSlot(standby);

        assertThat(cluster.underLoad(() -> cluster.runTo18().orFail()))
                .contains("consumers of these slots running: changes");

        cluster.assertHealthy(18);
        WaitFor.until(
                "a change on the new version",
                WaitFor.PATIENCE,
                () -> Files.readString(changes).contains("'later'"));
        awaitSynchronizedSlot(standby);
        assertThat(members.ctl("list", members.scope()).output()).doesNotContain("resolve-slot");
    }

    /** Starts a consumer of the slot {@code changes} that reconnects, and returns the file that it writes. */
    private Path consume(Node primary) throws IOException {
        Path changes = clusters.workspace().log("changes");
        clusters.workspace()
                .closing(Child.start(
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
                WaitFor.PATIENCE,
                () -> Sql.query(standby, "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary")
                        .contains("changes"));
    }

    @Test
    @FullRun.Only
    void clone_mode_on_xfs() throws Exception {
        var members = prepared(clusters, 15, 2);
        for (Node node : members.nodes()) {
            mountXfs(node);
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        Node primary = members.awaitLeader();
        Node standby = members.replicas().getFirst();
        Map<Node, String> files = cluster.tableFiles();

        cluster.underLoad(
                () -> cluster.upgrade("run", "--to", "18", "--bin-dir", binDir(18), "--mode", "clone", "--force")
                        .orFail());
        cluster.upgrade("finish", "--force").orFail();

        cluster.assertHealthy(18);
        assertThat(cluster.tableFiles().get(primary)).isNotEqualTo(files.get(primary));
        assertThat(cluster.tableFiles().get(standby)).as("upgraded in place").isEqualTo(files.get(standby));
        cluster.failOver();
    }

    private void mountXfs(Node node) throws IOException {
        String data = Files.createDirectory(node.dataDirectory()).toString();
        Shell.Result mounted = Shell.run(
                "sh",
                "-c",
                "truncate --size=2G \"$0.xfs\" && /sbin/mkfs.xfs -q \"$0.xfs\" && mount -o loop \"$0.xfs\" \"$0\" && chmod 700 \"$0\"",
                data);
        assumeThat(mounted.code())
                .as("needs root and XFS: %s", mounted.output())
                .isZero();
        clusters.workspace().closing(() -> Shell.run("umount", "-l", data));
        clusters.workspace().closing(node);
        Account.own(node.dataDirectory());
    }

    /** PostgreSQL 18, whose {@code pg_upgrade} runs the script after its real work. */
    private String binariesThatRun(Path script) throws IOException {
        Path directory = Files.createDirectory(clusters.workspace().path("bin"));
        executable(
                "bin/pg_upgrade",
                "%s/pg_upgrade \"$@\" || exit\ncase \"$*\" in *--check*) ;; *) . %s ;; esac"
                        .formatted(binDir(18), script));
        for (Path program : FileMoves.entries(PostgresVersions.server(18))) {
            if (!program.endsWith("pg_upgrade")) {
                Files.createSymbolicLink(directory.resolve(program.getFileName()), program);
            }
        }
        return directory.toString();
    }

    private Path executable(String name, String commands) throws IOException {
        return Files.setPosixFilePermissions(
                clusters.workspace().write(name, "#!/bin/sh\n" + commands + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    /** The newest release, which knows the newest PostgreSQL. */
    private Repository pgBackRest(ProcessCluster members) {
        return PgBackRest.watched(
                clusters.workspace(),
                members,
                ToolCache.folder("pgbackrest").resolve("bin/pgbackrest").toString(),
                "");
    }

    /** Every question is answered with yes. The tests' new binaries are not where a package installs them. */
    private static String type(ProcessCluster members, String line) {
        String command = line.replaceFirst("^regentctl", String.join(" ", members.commandLine(Product.REGENT)))
                .replace("--to 18", "--to 18 --bin-dir " + binDir(18));
        String output = Shell.runUnprivileged(
                        List.of("sh", "-c", "echo y | " + command), ProcessCluster.environment(Product.REGENT))
                .orFail();
        System.out.println("$ " + line + "\n" + output);
        return output;
    }
}
