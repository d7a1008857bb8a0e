package io.regent.it.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.Spec;
import io.regent.dcs.consul.ConsulAgent;
import io.regent.it.harness.ChildProcess;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Pid;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Rest;
import io.regent.it.harness.SetupHost;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.TestEtcd;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Workspace;
import io.regent.it.harness.Writer;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class InitAndJoinIT {

    private static final String LONG_TTL = "--ttl=30";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    /** Such a witness is what the update of a cluster from 0.4.0 leaves. */
    @Test
    @FullRun.Only
    void a_witness_without_a_password_reads_the_api_with_its_certificate() throws Exception {
        SetupHost member = host("a");
        SetupHost witness = host("w");
        List<String> tokens = SetupHost.tokens(member.init("--ttl=20").orFail());
        witness.join(member, tokens.getFirst(), "--witness").orFail();
        assertThat(member.ctl("version", "main").orFail()).containsPattern("(?m)^w: embedded DCS \\(Regent \\S+\\)$");
        Path file = witness.path("witness.yml");
        String joined = Files.readString(file);
        Files.writeString(file, joined.replaceAll("(?m)^  authentication:\\n(    .*\\n)+", ""));
        assertThat(file).content().doesNotContain("reader");

        assertThat(witness.ctl("-c", file.toString(), "explain").orFail())
                .contains("leader")
                .doesNotContain("401", "authenticat");
    }

    @Test
    void a_failed_init_leaves_the_host_as_it_was() throws Exception {
        SetupHost host = host("a");
        Path volume = Files.createDirectories(clusters.workspace().path("volume/lost+found"))
                .resolve("..")
                .normalize();
        var access = Files.readAttributes(volume, "unix:uid,gid,mode");

        var failed = host.init(
                "--data-dir", volume.toString(), "--bin-dir", binariesWith("initdb", "echo no space left >&2; exit 1"));

        assertThat(failed.output()).contains("no space left");
        assertThat(failed.code()).isEqualTo(1);
        assertUntouched(host);
        assertThat(volume.resolve("lost+found")).exists();
        assertThat(Files.readAttributes(volume, "unix:uid,gid,mode")).isEqualTo(access);
        assertThat(Path.of(volume + ".failed")).doesNotExist();
    }

    @Test
    @Spec("SEC-006")
    void the_agents_do_not_depend_on_the_role_postgres() throws Exception {
        SetupHost a = host("a");
        SetupHost b = host("b");
        String token = SetupHost.tokens(a.init(LONG_TTL).orFail()).getFirst();
        assertThat(a.query("SELECT rolname FROM pg_roles WHERE oid = 10")).containsExactly("postgres");
        assertThat(Files.mismatch(a.path("secrets/agent"), a.path("secrets/superuser")))
                .isNotNegative();

        // The owner needs no password on the socket, and neither does pg_upgrade --check.
        Shell.runUnprivileged(
                        List.of(
                                PostgresBinaries.folder().resolve("psql").toString(),
                                "-Xw",
                                "host=%s port=%d user=postgres".formatted(a.path("state"), a.port()),
                                "--command=ALTER USER postgres PASSWORD 'chosen'"),
                        Map.of())
                .orFail();
        Files.writeString(a.path("secrets/superuser"), "chosen");
        b.join(a, token).orFail();
        assertThat(b.path("secrets/superuser")).hasContent("chosen");
        assertThat(b.path("secrets/agent")).hasSameTextualContentAs(a.path("secrets/agent"));
        assertThat(b.configuration()).content().contains("secrets/agent.next").doesNotContain("secrets/superuser");
        a.requestSwitchover(b);

        WaitFor.until(
                "a to stream from b",
                WaitFor.WAIT_LIMIT,
                () -> b.query("SELECT state FROM pg_stat_replication").equals(List.of("streaming")));
        assertReplicates(b, a);
    }

    /** pg_upgrade accepts only the bootstrap superuser, whose password no agent has. */
    @Test
    @FullRun.Only
    void a_new_cluster_gets_a_major_version_upgrade() throws Exception {
        SetupHost a = host("a");
        SetupHost b = host("b");
        b.join(a, SetupHost.tokens(a.init(LONG_TTL).orFail()).getFirst()).orFail();
        String binaries = "--bin-dir=" + PostgresVersions.server(18);

        a.ctl("upgrade", "run", "main", "--to=18", binaries, "--force").orFail();

        assertReplicates(a, b);
        assertThat(b.query("SELECT current_setting('server_version_num')::int / 10000"))
                .containsExactly("18");
    }

    @Test
    @FullRun.Only
    void a_host_joins_a_cluster_whose_agents_log_in_as_postgres() throws Exception {
        SetupHost a = host("a");
        SetupHost b = host("b");
        String token = SetupHost.tokens(a.init(LONG_TTL).orFail()).getFirst();
        // This is what regent init of release 0.2 has left.
        Files.writeString(
                a.configuration(),
                Files.readString(a.configuration())
                        .replaceFirst("(superuser:\\s+username:) regent", "$1 postgres")
                        .replace("secrets/agent", "secrets/superuser")
                        .replaceAll(" +initdb_.*\n", ""));
        try (var connection = a.connect()) {
            Sql.execute(connection, "DROP ROLE regent");
        }
        a.kill();
        Files.delete(a.path("secrets/agent"));
        a.startAgent();
        WaitFor.until(
                "the primary",
                WaitFor.WAIT_LIMIT,
                () -> a.query("SELECT pg_is_in_recovery()::text").equals(List.of("false")));

        b.join(a, token).orFail();

        assertThat(b.path("secrets/agent")).doesNotExist();
        assertReplicates(a, b);
    }

    @Test
    @FullRun.Only
    void two_members_and_a_witness_fail_over_after_a_password_rotation() throws Exception {
        SetupHost a = host("a");
        SetupHost b = host("b");
        String created = a.init(LONG_TTL).orFail();
        List<String> tokens = SetupHost.tokens(created);
        String password = Files.readString(a.path("secrets/superuser")).strip();
        String agentPassword = Files.readString(a.path("secrets/agent")).strip();
        assertThat(created).doesNotContain(password, agentPassword);
        a.init(LONG_TTL).orFail();
        assertThat(a.path("secrets/agent")).as("after a repeated init").hasContent(agentPassword);
        String reader = "https://reader:%s@%s"
                .formatted(Files.readString(a.path("secrets/reader")).strip(), a.api());
        assertThat(Rest.get("https://%s/config".formatted(a.api())).status()).isEqualTo(401);
        assertThat(Rest.get("https://%s/metrics".formatted(a.api())).status()).isEqualTo(200);
        assertThat(Rest.get(reader + "/config").orFail()).contains("hostssl");
        assertThat(Rest.post(reader + "/reload", "{}").status()).isEqualTo(403);

        Files.writeString(
                a.configuration(),
                Files.readString(a.configuration())
                        .replace("\nrestapi:\n", "\nrestapi:\n  anonymous_read: false\n  verify_client: optional\n")
                        .replace("\n  users:\n", "\n  users:\n    a.b: {role: read, password: hush}\n"));
        a.ctl("reload", "main", "--force").orFail();
        WaitFor.until(
                "the reload",
                WaitFor.WAIT_LIMIT,
                () -> Files.readString(a.log()).contains("anonymous_read"));
        Files.move(clusters.workspace().write("next", "it's: #new"), a.path("secrets/replication.next"));
        WaitFor.until(
                "the rotation",
                WaitFor.WAIT_LIMIT,
                () -> a.ctl("rotate-password", "replication", "--force").orFail() != null);
        assertThat(b.join(a, tokens.getFirst()).orFail()).contains("no host failure");
        String joined = Files.readString(b.configuration());
        b.join(a, tokens.getFirst()).orFail();
        assertThat(b.configuration()).as("after a repeated join").hasContent(joined);
        assertThat(b.configuration()).content().contains("anonymous_read: false", "verify_client: optional", "a.b:");
        assertThat(b.path("secrets/user.1")).hasContent("hush");

        SetupHost witness = host("w");
        assertThat(witness.join(a, tokens.getFirst(), "--witness").failure()).contains("used");
        assertUntouched(witness);
        assertThat(witness.join(b, tokens.getLast(), "--witness").orFail()).contains("any 1 host");
        assertThat(witness.path("secrets").toFile().list()).containsExactly("reader");
        assertThat(witness.ctl("-c", witness.path("witness.yml").toString(), "explain")
                        .orFail())
                .contains("leader")
                .doesNotContain("401", "authenticat");
        for (Path file : List.of(a.log(), b.log(), a.configuration(), b.configuration())) {
            assertThat(file).content().doesNotContain(password, agentPassword, tokens.getFirst(), tokens.getLast());
        }

        WaitFor.until(
                "a synchronous standby",
                WaitFor.WAIT_LIMIT,
                () -> a.ctl("list").output().contains("Quorum Standby"));
        String output = b.ctl("rotate-password", "superuser", "--force").orFail();
        String rotated = Files.readString(b.path("secrets/agent")).strip();
        assertThat(rotated).isNotEqualTo(agentPassword);
        assertThat(a.path("secrets/agent")).hasContent(rotated);
        assertThat(a.path("secrets/agent.next")).doesNotExist();
        assertThat(output
                        + Files.readString(a.log())
                        + b.ctl("history", "--audit").orFail())
                .doesNotContain(rotated);
        try (var writer = Writer.start(() -> SetupHost.connectToPrimary(List.of(a, b)))) {
            a.kill();
            writer.awaitProgress();
            assertThat(writer.missingOn(b::connect)).isEmpty();
        }
    }

    @Test
    @FullRun.Only
    void a_failed_or_interrupted_join_is_undone_and_can_be_repeated() throws Exception {
        SetupHost a = host("a");
        SetupHost b = host("b");
        List<String> tokens = SetupHost.tokens(a.init(LONG_TTL).orFail());
        assertThat(b.join(
                                a,
                                tokens.getFirst(),
                                "--bin-dir",
                                binariesWith("postgres", "echo 'postgres (PostgreSQL) 99.1'"))
                        .failure())
                .contains("has 99");
        assertThat(b.join(a, tokens.getFirst(), "--port", Integer.toString(a.port()))
                        .failure())
                .contains("port " + a.port());
        assertUntouched(b);
        host("w").join(a, tokens.getLast(), "--witness").orFail();

        assertThat(b.join(a, tokens.getFirst(), "--timeout=30", "--bin-dir", binariesWith("pg_basebackup", "exit 1"))
                        .failure())
                .contains("no progress");
        assertUntouched(b);

        ChildProcess join = b.startJoin(a, a.newToken(), "--bin-dir", binariesWith("pg_basebackup", "exec sleep 600"));
        Path output = clusters.workspace().log("join");
        WaitFor.until(
                "the base backup",
                WaitFor.WAIT_LIMIT,
                () -> a.ctl("list").output().contains("creating replica"));
        join.send(Pid.Signal.TERM);

        assertThat(join.awaitExit(WaitFor.WAIT_LIMIT)).isEqualTo(1);
        assertThat(output).content().contains("interrupted", "regentctl token create");
        assertUntouched(b);
        assertThat(b.join(a, a.newToken()).orFail()).contains("any 1 host");
        assertReplicates(a, b);
    }

    @Test
    @FullRun.Only
    void etcd_and_an_own_ca_are_options() throws Exception {
        Workspace workspace = clusters.workspace();
        String etcd = "--etcd=" + TestEtcd.start(workspace).endpoint();
        String ca = workspace.path("ca.crt").toString();
        String key = workspace.path("ca.key").toString();
        Shell.run(
                        "openssl",
                        "req",
                        "-x509",
                        "-newkey",
                        "rsa:2048",
                        "-nodes",
                        "-days",
                        "3650",
                        "-subj",
                        "/CN=company",
                        "-keyout",
                        key,
                        "-out",
                        ca)
                .orFail();
        SetupHost a = host("a");
        SetupHost b = host("b");
        assertThat(a.init(etcd, "--bin-dir", binariesWith("initdb", "echo no space left >&2; exit 1"))
                        .output())
                .contains("no space left");
        assertUntouched(a);

        String token = SetupHost.tokens(a.init(LONG_TTL, etcd, "--ca-cert", ca, "--ca-key", key, "--allow=192.0.2.0/24")
                        .orFail())
                .getFirst();

        assertThat(b.init(etcd).failure()).contains("named main");
        assertThat(b.join(a, token, "--witness").failure()).contains("embedded DCS");
        b.join(a, token).orFail();
        Shell.run(
                        "openssl",
                        "verify",
                        "-CAfile",
                        ca,
                        b.path("state/tls/host.crt").toString())
                .orFail();
        assertThat(a.ctl("show-config").orFail()).contains("hostssl all rewinder 127.0.0.1/32");
        assertReplicates(a, b);
    }

    @Test
    @FullRun.Only
    void consul_is_an_option() throws Exception {
        Prerequisite.require(ConsulAgent.isInstalled(), "Consul", ".ci/stores");
        var consul = clusters.workspace().closeAtEnd(ConsulAgent.start("10s"));
        SetupHost a = host("a");
        SetupHost b = host("b");

        b.join(
                        a,
                        SetupHost.tokens(a.init("--consul=" + consul.address()).orFail())
                                .getFirst())
                .orFail();

        assertReplicates(a, b);
    }

    private SetupHost host(String name) {
        return SetupHost.in(clusters.workspace(), name);
    }

    private String binariesWith(String program, String script) throws IOException {
        return SetupHost.binariesWith(clusters.workspace(), program, script);
    }

    private static void assertUntouched(SetupHost host) {
        assertThat(host.path("")).doesNotExist();
        WaitFor.until(
                "no process of " + host,
                WaitFor.WAIT_LIMIT,
                () -> host.processes().isEmpty());
    }

    private static void assertReplicates(SetupHost primary, SetupHost standby) throws SQLException {
        try (var connection = primary.connect()) {
            Sql.execute(connection, "CREATE TABLE t AS SELECT 42");
        }
        WaitFor.until(
                "the row on " + standby,
                WaitFor.WAIT_LIMIT,
                () -> standby.query("TABLE t").equals(List.of("42")));
    }
}
