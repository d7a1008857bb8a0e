package io.regent.it.upgrade;

import static io.regent.it.upgrade.UpgradeSetup.archiveWith;
import static io.regent.it.upgrade.UpgradeSetup.binDir;
import static io.regent.it.upgrade.UpgradeSetup.executable;
import static io.regent.it.upgrade.UpgradeSetup.prepared;
import static io.regent.it.upgrade.UpgradedCluster.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the plan of a major upgrade refuses on a real server, and that the upgrade succeeds once the plan does. */
class UpgradeChecksIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void the_plan_checks_reflinks_data_types_and_the_login_of_the_bootstrap_superuser() throws Exception {
        var members = prepared(clusters, 15, 1);
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        cloneModeNeedsReflinks(cluster);
        aFailedCheckOfPgUpgradeNamesTheColumn(cluster);

        // As after an adoption, the agent has a role of its own.
        cluster.execute("CREATE ROLE regent LOGIN SUPERUSER PASSWORD 'own-secret'");
        Node node = members.awaitLeader();
        node.stop();
        Path hba = node.dataDirectory().resolve("pg_hba.conf");
        Files.writeString(
                hba, "local template1 postgres reject\nhost template1 postgres all reject\n" + Files.readString(hba));
        node.startAgent(Map.of("PATRONI_SUPERUSER_USERNAME", "regent", "PATRONI_SUPERUSER_PASSWORD", "own-secret"));
        assertThat(cluster.ask("SELECT count(*) FROM pg_hba_file_rules WHERE auth_method = 'reject'"))
                .isEqualTo("2");
        members.awaitSettled();
        // The member key shows the primary one HA cycle after the health check does.
        String refusal = WaitFor.value(
                "a plan that finds the primary",
                WaitFor.WAIT_LIMIT,
                () -> Optional.of(refusal(cluster.planTo18())).filter(text -> !text.contains("no running primary")));
        assertThat(refusal).contains("unix_socket_directories");
        Files.writeString(hba, "local all postgres trust\n" + Files.readString(hba));
        cluster.ask("SELECT pg_reload_conf()");

        cluster.runTo18().orFail();

        cluster.assertHealthy(18);
    }

    @Test
    @FullRun.Only
    void a_prepared_transaction_is_named_and_session_defaults_of_a_database_do_no_harm() throws Exception {
        var members = prepared(clusters, 15, 2);
        for (Node node : members.nodes()) {
            UpgradedCluster.edit(
                    node, "        max_connections:", "        max_prepared_transactions: 5\n        max_connections:");
        }
        var cluster = new UpgradedCluster(clusters.workspace(), members);
        cluster.execute("CREATE DATABASE shop");
        cluster.execute("CREATE ROLE app");
        try (var shop = Sql.connect(members.awaitLeader(), "shop")) {
            Sql.execute(shop, "CREATE TABLE items WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 100)");
            for (String setting : List.of(
                    "role = app",
                    "default_transaction_isolation = serializable",
                    "idle_in_transaction_session_timeout = 1",
                    "lock_timeout = 1")) {
                Sql.execute(shop, "ALTER DATABASE shop SET " + setting);
            }
            Sql.execute(shop, "BEGIN; INSERT INTO items VALUES (0); PREPARE TRANSACTION 'order 7'");

            assertThat(refusal(cluster.planTo18()))
                    .contains("ROLLBACK PREPARED", "'order 7'", "shop")
                    .doesNotContain("Details:");
            Sql.execute(shop, "COMMIT PREPARED 'order 7'");
        }

        cluster.upgrade("rehearse", "--to", "18", "--bin-dir", binDir(18)).orFail();
        cluster.runTo18().orFail();

        try (var shop = Sql.connect(members.awaitLeader(), "shop")) {
            assertThat(Sql.query(shop, "SELECT current_user || ' ' || reltuples FROM pg_class WHERE relname = 'items'"))
                    .containsExactly("app 101");
        }
    }

    @Test
    @FullRun.Only
    void stored_settings_that_would_fail_or_be_lost_are_named() throws Exception {
        var cluster = new UpgradedCluster(clusters.workspace(), prepared(clusters, 13, 1));
        cluster.execute("""
                CREATE FUNCTION one() RETURNS int LANGUAGE sql SET force_parallel_mode = off AS 'SELECT 1';
                CREATE FUNCTION two() RETURNS int LANGUAGE sql SET search_path = '' SET timezone = 'UTC' SET work_mem = '1GB' SET app.x = 1 AS 'SELECT 2';
                ALTER ROLE rewinder IN DATABASE postgres SET password_encryption = on;
                ALTER ROLE ALL SET lock_timeout = '9s'""");

        assertThat(refusal(cluster.planTo18()))
                .containsSubsequence(
                        "ALTER ROLE rewinder IN DATABASE postgres RESET password_encryption",
                        "ALTER ROUTINE public.one() RESET force_parallel_mode in database postgres",
                        "RESET ALL: lock_timeout");

        cluster.execute("ALTER ROLE rewinder IN DATABASE postgres RESET password_encryption; ALTER ROLE ALL RESET ALL");
        assertThat(cluster.upgrade("rehearse", "--to", "18", "--bin-dir", binDir(18))
                        .output())
                .contains("\"force_parallel_mode\"; in DATABASE \"postgres\"; in FUNCTION");

        cluster.execute("ALTER ROUTINE public.one() RESET force_parallel_mode");
        cluster.runTo18().orFail();
        assertThat(cluster.ask("SELECT one() + two()")).isEqualTo("3");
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

        assertThat(refusal(cluster.upgrade("plan", "--to", "18", "--bin-dir", "/nowhere")))
                .contains("/nowhere");
        assertThat(refusal(cluster.planTo18()))
                .contains(
                        "adminpack",
                        "ALTER ROLE rewinder RESET force_parallel_mode",
                        "one WAL archive",
                        "resolve-slot",
                        "--wal-segsize=64",
                        "--icu-locale=en");

        cluster.execute("DROP EXTENSION adminpack; ALTER ROLE rewinder RESET ALL");
        archiveWith(members, "install -D %%p %s/$(cat PG_VERSION)/%%f".formatted(archive));
        Path script = executable(
                clusters.workspace(),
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

    private void cloneModeNeedsReflinks(UpgradedCluster cluster) {
        String probe = clusters.workspace().write("probe", "content").toString();
        boolean reflinks =
                Shell.run("cp", "--reflink=always", probe, probe + "-clone").code() == 0;

        Shell.Result plan = cluster.upgrade("plan", "--to", "18", "--bin-dir", binDir(18), "--mode", "clone");

        assertThat(plan.code()).as(plan.output()).isEqualTo(reflinks ? 0 : 1);
        assertThat(plan.output().contains("--reflink=always")).as(plan.output()).isNotEqualTo(reflinks);
    }

    private static void aFailedCheckOfPgUpgradeNamesTheColumn(UpgradedCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE handlers (name regproc)");
        assertThat(refusal(cluster.planTo18())).contains("public.handlers.name").doesNotContain("fatal", "in the file");
        cluster.execute("DROP TABLE handlers");
    }
}
