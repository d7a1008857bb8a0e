package io.regent.it.replication;

import static io.regent.it.harness.WaitFor.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.ToolCache;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.Pid;
import io.regent.it.harness.Prerequisites;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber's primary is lost at an unlucky moment, with row 1, which its standby lacks. The new primary must not apply row 2 without it. */
@FullRun.Only
@SuppressWarnings("NullAway.Init") // Each test begins with subscribe(), which needs its parameters.
class SubscriberGapsIT {

    private static final String ROWS = "SELECT n FROM t ORDER BY n";
    private static final String WORKER = "pg_stat_subscription JOIN pg_stat_activity USING (pid) WHERE relid IS NULL";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    private SideServer publisher;
    private ProcessCluster cluster;
    private Node primary;
    private Node standby;

    @ParameterizedTest
    @ValueSource(ints = 19)
    void the_transaction_in_flight_when_a_subscription_becomes_synchronous_is_not_skipped(int version)
            throws Exception {
        subscribe(version, "local");
        Pid sender = sender();
        try (var blocker = Sql.connect(primary)) {
            Sql.execute(blocker, "BEGIN; LOCK t IN SHARE MODE");
            publish(1);
            await(primary, WORKER + " AND wait_event_type = 'Lock'");
            execute(primary, "ALTER SUBSCRIPTION s SET (synchronous_commit = off)");
            await(standby, "pg_subscription WHERE subsynccommit NOT IN ('local', 'off')");
            sender.send(Pid.Signal.STOP);
        }
        loseHostAfterConfirmation(sender);
        publish(2);
        cluster.awaitLeader(standby);

        assertGapIsReported();
    }

    @ParameterizedTest
    @ValueSource(ints = 11)
    void a_promotion_that_outlives_its_agent_skips_no_row(int version) throws Exception {
        subscribe(version, "local");
        Path gate = clusters.workspace().path("gate");
        Path script = clusters.workspace()
                .write("pre-promote.sh", "touch '%1$s'; while [ -e '%1$s' ]; do sleep 0.1; done\n".formatted(gate));
        cluster.configure("{\"postgresql\": {\"pre_promote\": \"sh %s\"}}".formatted(script));
        Pid sender = sender();
        sender.send(Pid.Signal.STOP);
        publish(1);
        loseHostAfterConfirmation(sender);
        publish(2);

        // Until now the agent may restart the standby, which a frozen startup process would block.
        WaitFor.until("pre_promote to run", WAIT_LIMIT, () -> Files.exists(gate));
        Pid startup = pid(standby, "pg_stat_activity WHERE backend_type = 'startup'");
        startup.send(Pid.Signal.STOP);
        try {
            Files.delete(gate);
            WaitFor.until(
                    "the request to promote",
                    WAIT_LIMIT,
                    () -> Files.exists(standby.dataDirectory().resolve("promote")));
            standby.killAgent();
        } finally {
            startup.send(Pid.Signal.CONT);
        }
        await(standby, "pg_subscription WHERE NOT subenabled OR EXISTS (SELECT FROM t)");
        assertThat(Sql.query(standby, ROWS)).isEmpty();
        Files.writeString(script, "");
        standby.startAgent();

        assertGapIsReported();
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 19})
    void a_primary_that_has_crashed_confirms_no_row_until_a_standby_has_it(int version) throws Exception {
        subscribe(version, "on");
        cluster.configure("{\"synchronous_mode_strict\": true, \"regent\": {\"commit_wait_timeout\": null}}");
        await(primary, "pg_settings WHERE name = 'restart_after_crash' AND setting = 'off'");
        await(primary, "pg_ls_dir('global') name WHERE name LIKE '%lockout_at_start'");
        standby.killAgentAndPostgres();
        WaitFor.until(
                "the standby to get nothing more",
                WAIT_LIMIT,
                () -> ProcessCluster.streamingTo(primary).isEmpty());
        String written = publish(1);
        await(primary, WORKER + " AND wait_event = 'SyncRep'");

        Path serverLog = primary.dataDirectory().resolve("postgresql.startup.log");
        pid(primary, WORKER).send(Pid.Signal.KILL);
        WaitFor.until(
                "the next apply worker to confirm the row or to fail",
                WAIT_LIMIT,
                () -> isConfirmed(written) || Files.readString(serverLog).contains("could not load library"));
        primary.stop();
        standby.startAgent();
        cluster.awaitLeader(standby);
        primary.startAgent();
        publish(2);

        await(standby, "t WHERE n = 2");
        assertThat(Sql.query(standby, ROWS)).containsExactly("1", "2");

        standby.restartPostgres();
        publish(3);
        await(standby, "t WHERE n = 3");
        await(standby, "pg_settings WHERE name = 'dynamic_library_path' AND setting = boot_val");
    }

    @ParameterizedTest
    @CsvSource({"11, true", "19, false"})
    void a_worker_that_outlives_its_postmaster_confirms_no_row_that_a_standby_lacks(int version, boolean agentDies)
            throws Exception {
        subscribe(version, "on");
        cluster.configure("{\"synchronous_mode_strict\": true, \"regent\": {\"commit_wait_timeout\": null}}");
        standby.killAgentAndPostgres();
        WaitFor.until(
                "the standby to get nothing more",
                WAIT_LIMIT,
                () -> ProcessCluster.streamingTo(primary).isEmpty());
        publish(1);
        await(primary, WORKER + " AND wait_event = 'SyncRep'");
        Pid worker = pid(primary, WORKER);

        if (agentDies) {
            primary.killAgent();
        }
        primary.killPostgres();
        worker.awaitEnd(WAIT_LIMIT);
        primary.killAgentAndPostgres();
        standby.startAgent();
        cluster.awaitLeader(standby);
        primary.startAgent();
        publish(2);

        await(standby, "t WHERE n = 2");
        assertThat(Sql.query(standby, ROWS)).containsExactly("1", "2");
    }

    private void subscribe(int version, String synchronousCommit) throws SQLException {
        publisher = SideServer.start(clusters.workspace());
        publisher.execute("CREATE TABLE t (n int PRIMARY KEY); CREATE PUBLICATION pub FOR TABLE t");
        cluster = clusters.of(
                2,
                version == 11 ? ToolCache.folder("postgresql-11-with-clients/bin") : Prerequisites.postgres(version));
        primary = cluster.awaitLeader();
        standby = cluster.replicas().getFirst();
        cluster.awaitSettled();
        execute(primary, "CREATE TABLE t (n int PRIMARY KEY)");
        execute(
                primary,
                "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=%d user=postgres dbname=postgres' PUBLICATION pub WITH (copy_data = false, synchronous_commit = '%s')"
                        .formatted(publisher.port(), synchronousCommit));
        await(standby, "pg_subscription");
    }

    private void loseHostAfterConfirmation(Pid frozenSender) throws SQLException {
        try {
            await(primary, "t");
            String written = publisher.query("SELECT pg_current_wal_lsn()").getFirst();
            WaitFor.until("the confirmation", WAIT_LIMIT, () -> isConfirmed(written));
        } finally {
            primary.killAgentAndPostgres();
            frozenSender.send(Pid.Signal.KILL);
        }
    }

    private void assertGapIsReported() throws SQLException {
        WaitFor.until(
                "a report or the next row",
                WAIT_LIMIT,
                () -> cluster.ctl("list").output().contains("1 subscription is disabled")
                        || !Sql.query(standby, ROWS).isEmpty());
        assertThat(Sql.query(standby, ROWS)).isEmpty();
    }

    /** Returns the publisher's LSN after the commit. */
    private String publish(int row) throws SQLException {
        publisher.execute("INSERT INTO t VALUES (%d)".formatted(row));
        return publisher.query("SELECT pg_current_wal_lsn()").getFirst();
    }

    private boolean isConfirmed(String lsn) throws SQLException {
        return !publisher
                .query("SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn >= '%s'".formatted(lsn))
                .isEmpty();
    }

    private Pid sender() throws SQLException {
        return pid(primary, "pg_stat_replication WHERE application_name = '%s'".formatted(standby.name()));
    }

    private static Pid pid(Node node, String from) throws SQLException {
        return new Pid(Long.parseLong(Sql.query(node, "SELECT pid FROM " + from).getFirst()));
    }

    private static void await(Node node, String from) {
        WaitFor.until(
                "a row of %s on %s".formatted(from, node),
                WAIT_LIMIT,
                () -> !Sql.query(node, "SELECT 1 FROM " + from).isEmpty());
    }

    private static void execute(Node node, String sql) throws SQLException {
        try (var connection = Sql.connect(node)) {
            Sql.execute(connection, sql);
        }
    }
}
