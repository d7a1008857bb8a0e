package io.regent.it.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Sql;
import io.regent.it.harness.TestClusterSettings;
import io.regent.it.harness.WaitFor;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;

/** What an application can do on a primary after {@code commit_wait_timeout} or a crash has ended the wait of its commit. */
class LockoutIT {

    private static final String ORDER = "INSERT INTO orders VALUES (1) ON CONFLICT DO NOTHING";

    private static final String SUCCESS = "00000";
    private static final String REJECTED = "28000";

    /** The roles of the application. One is a superuser, and one has a name that needs quotes. */
    private static final List<String> ROLES = List.of("app", "owner", "a, \"b\" # ü");

    @RegisterExtension
    final Clusters clusters = Clusters.withPatroniDefaults(TestClusterSettings.QUICK);

    @Test
    void no_retry_succeeds_until_a_standby_has_the_commit() throws Exception {
        var cluster = clusters.of(2);
        Node primary = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        createApplication(primary);
        StrandedLeader.of(clusters.workspace(), cluster).timeout(1);

        try (var first = connect(primary, "app");
                var pooled = connect(primary, "owner")) {
            assertThatThrownBy(() -> Sql.execute(first, ORDER)).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> Sql.execute(pooled, ORDER))
                    .as("the retry in a session that was open")
                    .isInstanceOf(SQLException.class);
        }
        assertLockedOut(primary);
        WaitFor.until(
                "the health check to fail",
                WaitFor.WAIT_LIMIT,
                () -> Rest.get(primary.url("/primary")).status() == 503);
        assertThat(cluster.ctl("list").output()).contains("clients are locked out");

        primary.killAgentAndPostgres();
        primary.startAgent();
        WaitFor.until(
                "the primary to run again",
                WaitFor.WAIT_LIMIT,
                () -> Sql.query(primary, "SELECT pg_is_in_recovery()").equals(List.of("f")));
        assertLockedOut(primary);

        assertRetryOutlastsFailover(cluster, primary, standby);
    }

    /** The process that is killed as soon as the commit waits. */
    enum Victim {
        BACKEND,
        BACKEND_IN_A_PAUSE,
        POSTMASTER
    }

    @ParameterizedTest
    @EnumSource
    void no_retry_succeeds_on_a_commit_whose_wait_a_crash_has_ended(Victim victim) throws Exception {
        var cluster = clusters.of(2);
        Node primary = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        createApplication(primary);
        StrandedLeader.of(clusters.workspace(), cluster).timeout(3_600);
        WaitFor.until(
                "the reload that the timeout causes",
                WaitFor.WAIT_LIMIT,
                () -> Sql.query(primary, "SHOW restart_after_crash").equals(List.of("off")));
        if (victim == Victim.BACKEND_IN_A_PAUSE) {
            cluster.ctl("pause", "--wait").orFail();
        }

        try (var first = connect(primary, "app");
                var superuser = Sql.connect(primary)) {
            var backend = ProcessHandle.of(first.unwrap(PGConnection.class).getBackendPID())
                    .orElseThrow();
            var commit = new FutureTask<>(() -> {
                Sql.execute(first, ORDER);
                return true;
            });
            Thread.startVirtualThread(commit);
            String waits = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'app'";
            while (!commit.isDone() && Sql.query(superuser, waits).isEmpty()) {
                Thread.onSpinWait();
            }
            (victim == Victim.POSTMASTER ? backend.parent().orElseThrow() : backend).destroyForcibly();
            assertThat(commit).failsWithin(WaitFor.WAIT_LIMIT);
        }
        var retry = new AtomicReference<String>();
        WaitFor.until("the server to answer a retry", WaitFor.WAIT_LIMIT, () -> {
            retry.set(retry(primary));
            return retry.get().equals(SUCCESS) || retry.get().equals(REJECTED);
        });

        assertThat(retry).as("the SQLSTATE of the retry").hasValue(REJECTED);
        assertLockedOut(primary);
        if (victim == Victim.BACKEND_IN_A_PAUSE) {
            cluster.ctl("resume", "--wait").orFail();
        }
        assertRetryOutlastsFailover(cluster, primary, standby);
    }

    private static void createApplication(Node primary) throws SQLException {
        try (var superuser = Sql.connect(primary)) {
            for (String role : ROLES) {
                Sql.execute(superuser, "CREATE USER \"%s\" PASSWORD 'app'".formatted(role.replace("\"", "\"\"")));
            }
            Sql.execute(superuser, "ALTER ROLE owner SUPERUSER");
            Sql.execute(superuser, "CREATE TABLE orders (id int PRIMARY KEY); GRANT ALL ON orders TO PUBLIC");
        }
        for (String role : ROLES) {
            connect(primary, role).close();
        }
    }

    private static String retry(Node primary) {
        try (var session = connect(primary, "app")) {
            Sql.execute(session, ORDER);
            return SUCCESS;
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static void assertRetryOutlastsFailover(ProcessCluster cluster, Node primary, Node standby)
            throws Exception {
        standby.startAgent();
        WaitFor.until(
                "the retry to succeed", WaitFor.WAIT_LIMIT, () -> retry(primary).equals(SUCCESS));
        primary.killAgentAndPostgres();
        cluster.awaitLeader(standby);
        try (var reader = connect(standby, "app")) {
            assertThat(Sql.query(reader, "TABLE orders")).containsExactly("1");
        }
    }

    private static void assertLockedOut(Node primary) throws SQLException {
        for (String role : ROLES) {
            assertThatThrownBy(() -> connect(primary, role).close()).hasMessageContaining("pg_hba.conf rejects");
        }
        assertThat(Sql.query(primary, "TABLE orders"))
                .as("for the local superuser")
                .containsExactly("1");
    }

    private static Connection connect(Node node, String role) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?socketTimeout=90".formatted(node.postgresPort()), role, "app");
    }
}
