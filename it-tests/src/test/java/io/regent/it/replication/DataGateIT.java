package io.regent.it.replication;

import static io.regent.it.harness.WaitFor.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.ctl.InProcessRegentctl;
import io.regent.it.Doctor;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The refusals of the gate on real servers. After each, a client reads the rows that were kept. */
@FullRun.Only
class DataGateIT {

    private static final String ROWS = "SELECT count(*) FROM ledger";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    void reinit_refuses_a_running_and_a_stopped_member_alike() throws Exception {
        var cluster = clusters.of(2);
        Node leader = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        execute(leader, "CREATE TABLE ledger AS SELECT generate_series(1, 1000) AS id");
        WaitFor.until(
                "the rows to replicate",
                WAIT_LIMIT,
                () -> Sql.query(standby, ROWS).contains("1000"));
        cluster.pause();

        Path large = leader.dataDirectory().resolve("base/1/999999");
        try (var file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(2 * Files.getFileStore(standby.dataDirectory()).getTotalSpace());
        }
        assertRefused(cluster, standby, "its volumes have room for", 1000);
        Files.delete(large);

        Path link = Files.createSymbolicLink(
                standby.dataDirectory().resolve("pg_tblspc/999999"),
                standby.dataDirectory().resolveSibling("unmounted"));
        assertRefused(cluster, standby, "Mount its volume", 1000);
        Files.delete(link);

        execute(leader, "SET synchronous_commit = local; ALTER ROLE replicator NOLOGIN");
        assertRefused(cluster, standby, "that cannot be checked", 1000);
        execute(leader, "SET synchronous_commit = local; ALTER ROLE replicator LOGIN");

        link = Files.createSymbolicLink(
                leader.dataDirectory().resolve("pg_tblspc/999999"),
                leader.dataDirectory().resolveSibling("unmounted"));
        Doctor.awaitFinding(cluster, "volume-missing");
        assertRefused(cluster, standby, "only sound copy", 1000);
        Files.delete(link);

        loseCommitsOnTheLeader(cluster, leader, standby);
        assertRefused(cluster, standby, "that the leader lacks, in", 1005);

        WaitFor.until(
                "the option to be accepted",
                WAIT_LIMIT,
                () -> reinit(cluster, standby, "--discard-newer-wal").contains("Success"));
        WaitFor.until(
                "the leader's rows", WAIT_LIMIT, () -> Sql.query(standby, ROWS).contains("1000"));
        assertThat(sibling(standby, ".discarded")).isDirectoryRecursivelyContaining("regex:.*/[0-9A-F]{24}");
        WaitFor.until(
                "the old data to be deleted",
                WAIT_LIMIT,
                () -> standby.logText().contains("Deleted the old data"));
        assertThat(sibling(standby, ".replaced")).doesNotExist();
    }

    @Test
    void after_a_forced_failover_the_former_primary_keeps_its_commits_until_it_may_rejoin() throws Exception {
        var cluster = clusters.of(2);
        Node former = forceFailover(cluster);

        Doctor.awaitFinding(cluster, "commits-kept");
        assertThat(readKept(cluster, ROWS)).isEqualTo("5");
        assertThat(reinit(cluster, former)).contains("it has 5 commits").containsPattern("regentctl -c \\S+ rejoin");
        assertThat(former.postmaster()).isEmpty();

        InProcessRegentctl.run(cluster, "rejoin", cluster.scope(), former.name(), "--force")
                .orFail();

        cluster.awaitSettled();
        assertThat(Sql.query(former, ROWS)).containsExactly("0");
        assertThat(InProcessRegentctl.run(cluster, "doctor").output())
                .doesNotContain("commits-kept", "commits-discarded");
    }

    /** No agent records this promotion, so the DCS is in the same state as after its restore. */
    @Test
    void after_a_promotion_by_hand_the_former_primary_keeps_its_commits() throws Exception {
        var cluster = clusters.of(2);
        Node former = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        execute(former, "CREATE TABLE ledger (id int)");
        WaitFor.until("the table", WAIT_LIMIT, () -> Sql.query(standby, ROWS).contains("0"));
        cluster.pause();
        pgCtl(standby, "stop");
        insertFive(former);
        former.killAgentAndPostgres();
        pgCtl(standby, "start");
        pgCtl(standby, "promote");
        cluster.awaitLeader(standby);
        cluster.configure("{\"pause\":false}");

        former.startAgent();

        WaitFor.until(
                "the answer of the gate",
                WAIT_LIMIT,
                () -> former.logText().contains("are not replaced") || former.status("/replica") == 200);
        assertThat(former.postmaster()).isEmpty();
        Doctor.awaitFinding(cluster, "commits-kept");
        assertThat(readKept(cluster, ROWS)).isEqualTo("5");
    }

    @Test
    void after_a_forced_failover_a_running_standby_keeps_a_prepared_transaction() throws Exception {
        var cluster = clusters.prepared(3);
        for (Node node : cluster.nodes()) {
            Files.writeString(
                    node.configuration(),
                    Files.readString(node.configuration())
                            .replaceFirst("( +)max_connections: ", "$1max_prepared_transactions: 5\n$0"));
        }
        cluster.startAgents();
        cluster.awaitSettled();
        Node former = cluster.awaitLeader();
        Node behind = cluster.replicas().getFirst();
        Node ahead = cluster.replicas().getLast();
        execute(former, "CREATE TABLE ledger (id int)");
        WaitFor.until("the table", WAIT_LIMIT, () -> Sql.query(behind, ROWS).contains("0"));
        cluster.pause();
        pgCtl(behind, "stop");
        execute(former, "BEGIN; INSERT INTO ledger VALUES (1); PREPARE TRANSACTION 'order 1'");
        former.killAgentAndPostgres();
        pgCtl(behind, "start");
        WaitFor.until("the forced failover", WAIT_LIMIT, () -> {
            InProcessRegentctl.run(cluster, "failover", cluster.scope(), "--candidate", behind.name(), "--force");
            return behind.isPrimaryByHealthCheck();
        });

        WaitFor.until("the comparison", WAIT_LIMIT, () -> ahead.logText().contains("my timeline diverged"));
        assertThat(Sql.query(ahead, "SHOW primary_conninfo").getFirst())
                .doesNotContain("port=" + behind.postgresPort());
        cluster.configure("{\"pause\":false}");

        Doctor.awaitFinding(cluster, "commits-kept");
        assertThat(readKept(cluster, "SELECT gid FROM pg_prepared_xacts")).isEqualTo("order 1");
    }

    @Test
    void with_patronis_defaults_it_is_rewound_and_the_commits_are_reported() throws Exception {
        var cluster = clusters.of(2);
        cluster.configure(
                "{\"synchronous_mode\":true,\"postgresql\":{\"use_pg_rewind\":true},\"regent\":{\"defaults\":\"patroni\"}}");
        cluster.awaitSettled();
        Node former = forceFailover(cluster);

        Doctor.awaitFinding(cluster, "commits-discarded");
        assertThat(Sql.query(former, ROWS)).containsExactly("0");
    }

    @Test
    void acknowledged_commits_whose_wal_cannot_be_saved_are_not_rewound() throws Exception {
        var cluster = clusters.of(2);
        cluster.configure("{\"synchronous_mode\":false}");
        cluster.awaitSettled();
        Node former = cluster.awaitLeader();
        Files.writeString(sibling(former, ".discarded"), "a file in place of the directory");
        former.killBothWithUnsentWal();
        cluster.awaitLeaderOtherThan(former);

        startAndAwaitRefusal(former, "their WAL cannot be saved");
        assertKeepsItsTable(cluster, former);

        former.stop();
        cluster.configure("{\"pause\":false}");
        startAndAwaitRefusal(former, "their WAL cannot be saved");
        assertKeepsItsTable(cluster, former);
    }

    /** Leaves the cluster paused, and the member running as a standby. */
    private static void assertKeepsItsTable(ProcessCluster cluster, Node member) throws Exception {
        cluster.pause();
        if (member.postmaster().isEmpty()) {
            Files.writeString(member.dataDirectory().resolve("standby.signal"), "");
            pgCtl(member, "start");
        }
        WaitFor.until(
                "the kept table",
                WAIT_LIMIT,
                () -> Sql.query(member, "SELECT count(*) FROM never_sent").contains("0"));
    }

    @Test
    void self_repair_keeps_commits_that_the_leader_lacks() throws Exception {
        var cluster = clusters.of(2);
        cluster.configure("{\"regent\":{\"self_repair\":true},\"postgresql\":{\"use_pg_rewind\":false}}");
        cluster.awaitSettled();
        Node former = cluster.awaitLeader();
        former.killBothWithUnsentWal();
        cluster.awaitLeaderOtherThan(former);
        former.startAgent();

        awaitRefusal(former, "stopped", "problem");
        cluster.pause();
        WaitFor.until("the start in the pause", WAIT_LIMIT, () -> former.status("/health") == 200);
        former.stop();
        cluster.configure("{\"pause\":false}");
        former.startAgent();

        awaitRefusal(former, "running", "stuck");
        assertThat(Sql.query(former, "SELECT count(*) FROM never_sent")).containsExactly("0");
    }

    @Test
    void self_repair_keeps_to_its_limits_even_without_a_commit_to_lose() throws Exception {
        var cluster = clusters.of(2);
        cluster.configure("""
                {"regent":{"self_repair":true},"postgresql":{"use_pg_rewind":false}}""");
        Node former = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        execute(former, "CREATE TABLE ledger AS SELECT generate_series(1, 1000) AS id");
        WaitFor.until(
                "the rows to replicate",
                WAIT_LIMIT,
                () -> Sql.query(standby, ROWS).contains("1000"));
        standby.stop();
        // Its diverged WAL is only the shutdown checkpoint.
        former.stop();
        standby.startAgent();
        WaitFor.until("the forced failover", WAIT_LIMIT, () -> {
            InProcessRegentctl.run(cluster, "failover", cluster.scope(), "--candidate", standby.name(), "--force");
            return standby.isPrimaryByHealthCheck();
        });

        cluster.configure("{\"synchronous_mode\":false}");
        assertKeptWhileStopped(former, "without synchronous_mode");
        assertKeptWhileRunning(cluster, former, "without synchronous_mode");

        former.stop();
        // It has fetched this file as an asynchronous standby. PostgreSQL does not start beyond the switch point in it.
        Files.deleteIfExists(former.dataDirectory().resolve("pg_wal/00000002.history"));
        cluster.configure("{\"synchronous_mode\":\"quorum\"}");
        Files.writeString(sibling(former, ".regent-rebuilt"), "");
        assertKeptWhileStopped(former, "already done within the last 24 hours");
        assertKeptWhileRunning(cluster, former, "already done within the last 24 hours");

        Path file = former.dataDirectory().resolve("postgresql.base.conf");
        String sound = Files.readString(file);
        Files.writeString(file, sound + "\ninclude 'missing.conf'\n");
        assertKeptWhileRunning(cluster, former, "postgres -C recovery_min_apply_delay has failed");
        former.stop();
        startAndAwaitRefusal(former, "postgres -C recovery_min_apply_delay has failed");

        former.stop();
        Files.writeString(file, sound);
        cluster.configure("{\"postgresql\":{\"recovery_conf\":{\"recovery_min_apply_delay\":\"1s\"}}}");
        assertKeptWhileStopped(former, "it is a delayed standby");
        assertKeptWhileRunning(cluster, former, "it is a delayed standby");
    }

    /** The agent asks the gate before it starts a diverged server. */
    private static void assertKeptWhileStopped(Node member, String reason) throws Exception {
        assertThat(member.postmaster()).isEmpty();
        startAndAwaitRefusal(member, reason);
        assertHasOwnRows(member);
    }

    private static void assertKeptWhileRunning(ProcessCluster cluster, Node member, String reason) throws Exception {
        var postmaster = member.postmaster().orElseThrow();
        cluster.pause();
        member.stop();
        cluster.configure("{\"pause\":false}");
        startAndAwaitRefusal(member, reason);
        assertThat(member.postmaster()).contains(postmaster);
        assertHasOwnRows(member);
    }

    /** A clone would have the leader's timeline. */
    private static void assertHasOwnRows(Node member) throws Exception {
        WaitFor.until("the kept rows", WAIT_LIMIT, () -> Sql.query(member, ROWS).contains("1000"));
        assertThat(Sql.query(member, "SELECT timeline_id FROM pg_control_checkpoint()"))
                .containsExactly("1");
    }

    /** A new agent asks the gate at once. */
    private static void startAndAwaitRefusal(Node member, String reason) {
        member.startAgent();
        WaitFor.until(
                "the refusal",
                WAIT_LIMIT,
                () -> Rest.get(member.url("/patroni")).body().contains(reason));
    }

    /** Runs the query with the command that {@code doctor} prints. */
    static String readKept(ProcessCluster cluster, String sql) {
        var command = Pattern.compile("sh\\s+(\\S+regent-read.sh)")
                .matcher(InProcessRegentctl.run(cluster, "doctor").output());
        assertThat(command.find()).isTrue();
        return Shell.runUnprivileged(List.of("sh", command.group(1), "psql", "-XAtc", sql), Map.of())
                .orFail()
                .strip();
    }

    private static void awaitRefusal(Node node, String state, String field) {
        WaitFor.until("self-repair to refuse the %s member".formatted(state), WAIT_LIMIT, () -> {
            var status = Rest.get(node.url("/patroni")).json();
            assertThat(status.path("state").asString()).isEqualTo(state);
            assertThat(status.path(field).asString()).contains("not replaced, because it has 1 commit");
            return true;
        });
    }

    /** The primary acknowledges five commits alone and is lost. The standby is promoted by force, and the primary returns. */
    private static Node forceFailover(ProcessCluster cluster) throws Exception {
        Node former = cluster.awaitLeader();
        Node standby = cluster.replicas().getFirst();
        execute(former, "CREATE TABLE ledger (id int)");
        standby.stop();
        insertFive(former);
        former.killAgentAndPostgres();
        standby.startAgent();
        WaitFor.until("the forced failover", WAIT_LIMIT, () -> {
            InProcessRegentctl.run(cluster, "failover", cluster.scope(), "--candidate", standby.name(), "--force");
            return standby.isPrimaryByHealthCheck();
        });
        former.startAgent();
        return former;
    }

    /** The leader's data directory is put back from a snapshot that lacks five commits. */
    private static void loseCommitsOnTheLeader(ProcessCluster cluster, Node leader, Node standby) throws Exception {
        Path snapshot = sibling(leader, ".snapshot");
        pgCtl(leader, "stop");
        Shell.run("cp", "-a", leader.dataDirectory().toString(), snapshot.toString())
                .orFail();
        pgCtl(leader, "start");
        insertFive(leader);
        execute(leader, "SELECT pg_switch_wal(); SELECT pg_logical_emit_message(true, 'fill', 'x')");
        WaitFor.until(
                "the rows to replicate",
                WAIT_LIMIT,
                () -> Sql.query(standby, ROWS).contains("1005"));
        pgCtl(leader, "stop");
        // Renamed, not deleted: an agent that sees no data directory stops the server, also in a pause.
        Files.move(leader.dataDirectory(), sibling(leader, ".lost"));
        Files.move(snapshot, leader.dataDirectory());
        pgCtl(leader, "start");
        cluster.awaitLeader(leader);
    }

    private static void assertRefused(ProcessCluster cluster, Node member, String reason, int rows) throws Exception {
        awaitRefusedRequest(cluster, member, reason);
        assertThat(Sql.query(member, ROWS)).containsExactly(Integer.toString(rows));
        pgCtl(member, "stop");
        awaitRefusedRequest(cluster, member, reason);
        assertThat(member.postmaster()).isEmpty();
        pgCtl(member, "start");
        assertThat(Sql.query(member, ROWS)).containsExactly(Integer.toString(rows));
    }

    /** An agent that is busy, or has not read the leader's key yet, refuses for another reason. */
    private static void awaitRefusedRequest(ProcessCluster cluster, Node member, String reason) {
        String answer = WaitFor.value(
                "the answer of the gate",
                WAIT_LIMIT,
                () -> Optional.of(reinit(cluster, member))
                        .filter(output -> output.contains("Success") || output.contains(reason)));
        assertThat(answer).doesNotContain("Success");
    }

    private static String reinit(ProcessCluster cluster, Node member, String... options) {
        return InProcessRegentctl.run(
                        cluster,
                        Stream.concat(
                                        Stream.of("reinit", cluster.scope(), member.name(), "--force"),
                                        Stream.of(options))
                                .toArray(String[]::new))
                .output();
    }

    /** {@code restart} also starts a stopped server, with the options of its last start. */
    private static void pgCtl(Node node, String action) {
        Shell.runUnprivileged(
                        List.of(
                                PostgresBinaries.folder().resolve("pg_ctl").toString(),
                                "--pgdata=" + node.dataDirectory(),
                                "--log=" + sibling(node, ".by-hand.log"),
                                "--wait",
                                action.equals("start") ? "restart" : action),
                        Map.of())
                .orFail();
    }

    private static void insertFive(Node primary) throws Exception {
        for (int row = 0; row < 5; row++) {
            execute(primary, "INSERT INTO ledger VALUES (0)");
        }
    }

    private static Path sibling(Node node, String suffix) {
        return Path.of(node.dataDirectory() + suffix);
    }

    private static void execute(Node node, String sql) throws Exception {
        try (var connection = Sql.connect(node)) {
            Sql.execute(connection, sql);
        }
    }
}
