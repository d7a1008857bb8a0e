package io.regent.it.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.FullRun;
import io.regent.it.backup.UnpackedTools;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.SetupHost;
import io.regent.it.harness.Sql;
import io.regent.it.harness.UnprivilegedUser;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The default cluster after its primary's disk has damaged a page. The second repository keeps one full backup, so each backup would expire the last. */
@FullRun.Only
@SuppressWarnings("NullAway.Init")
class DamagedBackupIT {

    private static final String COUNT = "SELECT count(*) FROM invoices";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    private SetupHost primary;
    private Path repository;
    private Path second;

    @Test
    void a_damaged_backup_is_reported_and_neither_repairs_a_standby_nor_expires_a_sound_one() throws Exception {
        start(Map.of());
        SetupHost standby = host("b");
        standby.join(primary, primary.newToken()).orFail();
        List<String> sound = backupsIn(second);

        String file = damageAndBackUp();

        assertThat(backupsIn(second)).containsAll(sound).hasSize(2);
        assertThat(primary.ctl("backup", "list").orFail()).contains("Damaged files", file);
        WaitFor.until(
                "the finding",
                WaitFor.WAIT_LIMIT,
                () -> primary.ctl("doctor").output().contains("[backup-damaged]"));
        assertThat(primary.ctl("list", "-e").output()).contains(file, sound.getLast());
        WaitFor.until(
                "the member's finding",
                WaitFor.WAIT_LIMIT,
                () -> primary.ctl("doctor").output().matches("(?s).*\\[pages-damaged].*invoices.*"));
        assertThat(primary.ctl("doctor", "--restore-test").output())
                .contains("restored base backup " + sound.getLast(), "10000 rows");

        String damaged = backupsIn(second).getLast();
        assertThat(primary.ctl("restore", "shop", "--to=latest", "--check").orFail())
                .contains(sound.getLast());
        assertThat(primary.ctl("restore", "shop", "--to=latest", "--check", "--backup", damaged)
                        .orFail())
                .contains(damaged + " has invalid page checksums");

        assertThat(primary.ctl("reinit", "shop", "b", "--force").output()).contains("only sound copy");
        SetupHost third = host("c");
        third.join(primary, primary.newToken()).orFail();
        assertThat(third.log()).content().contains("Restoring base backup " + sound.getLast());
        assertThat(third.query(COUNT)).containsExactly("10000");

        execute("DROP TABLE invoices", "CHECKPOINT");
        primary.ctl("backup", "run").orFail();
        assertThat(backupsIn(second)).hasSize(1).doesNotContain(damaged);
        WaitFor.until(
                "the finding to end",
                WaitFor.WAIT_LIMIT,
                () -> !primary.ctl("doctor").output().contains("[backup-damaged]"));
    }

    @Test
    void with_the_newest_pgbackrest_disaster_recovery_uses_the_sound_backup_or_the_one_that_is_named()
            throws Exception {
        Map<String, String> newest =
                Map.of("PATH", Path.of(UnpackedTools.newestPgBackRest()).getParent() + ":" + System.getenv("PATH"));
        start(newest);
        damageAndBackUp();
        String damaged = backupsIn(repository).getLast();
        execute("CREATE TABLE later AS SELECT 1 AS n");
        String segment =
                primary.query("SELECT pg_walfile_name(pg_switch_wal())").getFirst();
        WaitFor.until(
                "WAL archiving",
                WaitFor.WAIT_LIMIT,
                () -> primary.query("SELECT last_archived_wal FROM pg_stat_archiver")
                        .contains(segment));
        primary.kill();

        SetupHost clone = host("clone");
        assertThat(clone.init(newest, "--clone", "--repository=" + repository, "--backup=none")
                        .failure())
                .contains("no backup 'none'", damaged);
        assertThat(clone.init(newest, "--clone", "--repository=" + repository, "--backup=" + damaged)
                        .orFail())
                .contains("keep that damage");
        assertThat(clone.query("SELECT n FROM later")).containsExactly("1");
        assertThatThrownBy(() -> clone.query(COUNT)).hasMessageContaining("invalid page");
        clone.kill();

        SetupHost restored = host("restored");
        restored.init(newest, "--restore", "--repository=" + repository).orFail();
        assertThat(restored.query(COUNT)).containsExactly("10000");
        assertThat(restored.query("SELECT n FROM later")).containsExactly("1");
    }

    private void start(Map<String, String> environment) throws IOException, SQLException {
        primary = host("a");
        repository = Files.createDirectory(clusters.workspace().path("repository"));
        second = Files.createDirectory(clusters.workspace().path("second"));
        UnprivilegedUser.chown(repository);
        UnprivilegedUser.chown(second);
        primary.init(environment, "--ttl=20", "--cluster=shop").orFail();
        execute("CREATE TABLE invoices AS SELECT generate_series(1, 10000) AS n", "VACUUM FREEZE ANALYZE invoices");
        primary.ctl(
                        "backup",
                        "setup",
                        "--repository=" + repository,
                        "--option=repo2-path=" + second,
                        "--option=repo2-retention-full=1",
                        "--no-encrypt",
                        "--force")
                .orFail();
    }

    /** Returns the damaged file. */
    private String damageAndBackUp() throws IOException, SQLException {
        String file = primary.query("SELECT pg_relation_filepath('invoices')").getFirst();
        try (var pages =
                new RandomAccessFile(primary.path("state/data").resolve(file).toFile(), "rw")) {
            pages.seek(12_000);
            pages.writeBytes("damaged bytes");
        }
        assertThat(primary.ctl("backup", "run").failure()).contains("invalid page checksums in " + file);
        return file;
    }

    private static List<String> backupsIn(Path directory) throws IOException {
        try (var entries = Files.list(directory.resolve("backup/shop"))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.endsWith("F"))
                    .sorted()
                    .toList();
        }
    }

    private SetupHost host(String name) {
        return SetupHost.in(clusters.workspace(), name);
    }

    private void execute(String... statements) throws SQLException {
        try (var connection = primary.connect()) {
            for (String statement : statements) {
                Sql.execute(connection, statement);
            }
        }
    }
}
