package io.regent.it.restore;

import static io.regent.it.restore.RestoredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.backup.PgBackRest;
import io.regent.it.backup.Repository;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A confirmation that one member misses, and whose copy somebody starts as a standby. */
class ConfirmedRestoreIT {

    private static final String ROWS = "SELECT count(*) FROM steps";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void the_copy_is_promoted_and_the_absent_member_gets_no_readers_until_it_is_rewound() throws Exception {
        ProcessCluster cluster = clusters.prepared(3);
        Repository repository = new PgBackRest(clusters.workspace(), cluster, Repository.WATCH_ONLY);
        var restored = new RestoredCluster(clusters.workspace(), cluster);
        cluster.startAgents();
        repository.open();
        restored.commit("CREATE TABLE steps AS SELECT 1 AS n");
        repository.backUp();
        String mistake = restored.commit("INSERT INTO steps VALUES (2)");
        restored.awaitAll(ROWS, "2");
        Node restoring = cluster.awaitLeader();
        Node away = cluster.replicas().getFirst();
        away.killAgent();
        WaitFor.until(
                "the member key to expire",
                PATIENCE,
                () -> Rest.get(restoring.url("/cluster")).json().path("members").size() == 2);
        restored.restore("--to", "before:" + mistake, "--member", restoring.name())
                .orFail();

        confirmAndRunAsStandby(restored, restoring);
        restored.restore("--resume").orFail();
        assertThat(restored.ask(ROWS)).isEqualTo("1");

        // without a primary nobody can compare WAL histories
        cluster.ctl("pause", cluster.scope(), "--wait").orFail();
        restoring.killPostgres();
        away.startAgent();
        WaitFor.until(
                away + " to have read the DCS",
                PATIENCE,
                () -> away.status("/health") == 200
                        && Rest.get(away.url("/patroni")).json().path("pause").asBoolean());
        assertThat(Sql.query(away, ROWS)).containsExactly("2");
        assertThat(away.status("/replica")).isEqualTo(503);

        restoring.restartPostgres();
        cluster.ctl("resume", cluster.scope()).orFail();
        restored.awaitAll(ROWS, "1");
        WaitFor.until(away + " to get readers", PATIENCE, () -> away.status("/replica") == 200);
    }

    /** The agent cannot start the copy, and an operator tries it by hand. */
    private static void confirmAndRunAsStandby(RestoredCluster restored, Node restoring) throws Exception {
        Path data = restoring.dataDirectory();
        Files.writeString(data.resolve("postgresql.auto.conf"), "shared_preload_libraries = 'missing'\n");
        assertThat(restored.refusal("--confirm", "--timeout", "30")).contains("is not the primary yet");
        WaitFor.until("the leader lease to be released", PATIENCE, () -> restoring.status("/leader") == 503);
        Files.writeString(data.resolve("postgresql.auto.conf"), "");
        Shell.runUnprivileged(
                        List.of(
                                "sh",
                                "-c",
                                "touch \"$1/standby.signal\" && \"$0\" start -D \"$1\" -l \"$1.log\" && \"$0\" stop -D \"$1\"",
                                PostgresBinaries.folder().resolve("pg_ctl").toString(),
                                data.toString()),
                        Map.of())
                .orFail();
    }
}
