package io.regent.it.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import io.regent.FullRun;
import io.regent.Spec;
import io.regent.ToolCache;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.ContainerEngine;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.Rest;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Workspace;
import io.regent.postgres.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/** The image that {@code Containerfile} makes, with the configuration of {@code config-samples/compose}. */
@FullRun.Only
class ContainerIT {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(3);

    /** Seconds that an engine waits for the end of a container before it kills it. */
    private static final int GRACE = 60;

    /** As OpenShift runs it: by a user that the image does not know, in a container whose own files cannot be changed. */
    private static final String HARDENED = "node-3";

    /** In the upgrade, its {@code data_dir} is itself a volume. */
    private static final String MOUNTED = "node-2";

    private static final Path NEW_VERSION = ToolCache.folder("postgresql/18");

    private static final String ALL_STATUS = "cat /proc/[0-9]*/status";
    private static final String IDENTITY_OF_DATA = "stat -c %i /var/lib/postgresql/demo/PG_VERSION";

    private static final Workspace HOME = new Workspace(Distribution.top().resolve("target/it/ContainerIT/engine"));

    /** Shared by all tests. */
    private static @Nullable ContainerEngine containerEngine;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    /** Volumes outlast a test. */
    private final UUID volumePrefix = UUID.randomUUID();

    @BeforeEach
    void build() {
        if (containerEngine == null) {
            containerEngine = ContainerEngine.start(HOME);
        }
    }

    @AfterAll
    static void end() {
        HOME.close();
        containerEngine = null;
    }

    @Test
    @Spec({"IF-002", "IF-003"})
    void others_take_over_from_a_container_that_is_killed_and_from_one_that_is_stopped() throws IOException {
        var network = clusters.workspace().closeAtEnd(Network.newNetwork());
        var members = new ArrayList<>(
                List.of(member("node-1", network), member("node-2", network), member(HARDENED, network)));
        Startables.deepStart(members.stream().map(Member::container)).join();
        var killed = awaitPrimary(members);
        awaitQuorumStandbys(members, 2);
        var data = killed.run(IDENTITY_OF_DATA);

        engine().killContainerCmd(killed.container().getContainerId()).exec();
        killed.container().stop();
        members.remove(killed);
        var stopped = awaitPrimary(members);
        var successor = member(killed.name(), network);
        successor.container().start();
        members.add(successor);
        awaitQuorumStandbys(members, 2);
        assertThat(successor.run(IDENTITY_OF_DATA))
                .as("the new container goes on with the data")
                .isEqualTo(data);

        assertThat(stop(stopped.container().getContainerId())).isZero();
        members.remove(stopped);
        awaitPrimary(members);

        members.forEach(ContainerIT::assertWellKept);
    }

    @Test
    void a_major_upgrade_outlasts_the_containers_and_the_old_binaries() throws IOException {
        Prerequisite.require(Files.exists(NEW_VERSION), "PostgreSQL 18 in " + NEW_VERSION, "run .ci/postgres-versions");
        var network = clusters.workspace().closeAtEnd(Network.newNetwork());
        var members = startWithNewVersion(network, List.of());
        var primary = awaitPrimary(members);
        // The distribution's 18 may predate the column option pg_attver of its 17.
        primary.sql(
                "CREATE TABLE orders AS SELECT generate_series(1, 42); UPDATE pg_attribute SET attoptions = NULL WHERE attrelid >= 16384");

        assertThat(
                        primary.run(
                                "exec 2>&1; regentctl upgrade run demo --to 18 --force && regentctl upgrade finish demo --force; echo exit $?"))
                .endsWith("exit 0");
        awaitQuorumStandbys(members, 2);
        for (Member member : members) {
            stop(member.container().getContainerId());
            member.container().stop();
        }
        var nothing = Files.createDirectories(clusters.workspace().path("nothing"));
        members = startWithNewVersion(network, List.of(readOnly(nothing, "/usr/lib/postgresql/17")));

        awaitPrimary(members).sql("INSERT INTO orders VALUES (43)");
        for (Member member : members) {
            WaitFor.until(
                    "the rows on " + member.name(),
                    WAIT_LIMIT,
                    () -> member.sql("SELECT count(*) FROM orders").equals("43"));
            assertThat(member.sql("SHOW server_version")).startsWith("18");
            assertThat(member.run(
                            "cd /var/lib/postgresql; find . -name '*.regent-upgrade*' -o -name '*.regent-version'"))
                    .isEqualTo(
                            member.name().equals(MOUNTED)
                                    ? "./demo/pgsql_tmp.regent.DS_Store/pgsql_tmp/data.regent-version"
                                    : "./demo.regent-version");
        }
    }

    /** The engine reaches no package repository, so PostgreSQL 18 is mounted where its package would install it. */
    private List<Member> startWithNewVersion(Network network, List<Bind> mounts) throws IOException {
        var members = new ArrayList<Member>();
        for (String name : List.of("node-1", MOUNTED, HARDENED)) {
            var binds = new ArrayList<>(mounts);
            binds.add(readOnly(NEW_VERSION, NEW_VERSION.toString()));
            for (String path : List.of("usr/lib/postgresql/18", "usr/share/postgresql/18")) {
                binds.add(readOnly(NEW_VERSION.resolve(path), "/" + path));
            }
            if (name.equals(MOUNTED)) {
                binds.add(new Bind(volume(name + "-data"), new Volume("/var/lib/postgresql/demo")));
            }
            Member member = member(name, network);
            member.container()
                    .withCreateContainerCmdModifier(command -> hostConfig(command)
                            .withBinds(
                                    Stream.concat(Stream.of(hostConfig(command).getBinds()), binds.stream())
                                            .toList()));
            members.add(member);
        }
        Startables.deepStart(members.stream().map(Member::container)).join();
        awaitPrimary(members);
        awaitQuorumStandbys(members, 2);
        return members;
    }

    private static Bind readOnly(Path source, String target) {
        return new Bind(source.toString(), new Volume(target), AccessMode.ro);
    }

    private String volume(String name) {
        return volumePrefix + "-" + name;
    }

    /** Nobody is root, the dead are reaped, and Java starts from the cache that was made with the image. */
    private static void assertWellKept(Member member) {
        assertThat(member.run(ALL_STATUS + " | grep '^Uid:' | sort -u"))
                .hasLineCount(1)
                .doesNotContain("\t0\t");
        WaitFor.until(
                "the dead to be reaped",
                WAIT_LIMIT,
                () -> member.run(ALL_STATUS + " | grep -c '^State:.Z'").equals("0"));
        assertThat(member.run("cat /proc/[0-9]*/maps | grep -c regent-raft.aot"))
                .isNotEqualTo("0");
    }

    @Test
    @Spec("LES-050")
    void a_container_that_is_stopped_as_soon_as_it_runs_ends_at_once() throws IOException {
        // Without a configuration the agent would exit by itself. With this one it waits for a DCS until it is stopped.
        var configuration = folder("configuration", "regent.yml", """
                scope: demo
                name: node-1
                restapi: {listen: 127.0.0.1:8008, connect_address: 127.0.0.1:8008}
                etcd3: {host: 127.0.0.1:1}
                postgresql:
                  listen: 127.0.0.1:5432
                  connect_address: 127.0.0.1:5432
                  data_dir: /var/lib/postgresql/demo
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                """);
        var id = engine().createContainerCmd(ContainerEngine.IMAGE)
                .withHostConfig(HostConfig.newHostConfig()
                        .withBinds(new Bind(configuration.toString(), new Volume("/etc/regent"))))
                .exec()
                .getId();
        engine().startContainerCmd(id).exec();

        assertThat(stop(id))
                .as("143 before the agent handles SIGTERM, 0 afterwards, 137 if it had to be killed")
                .isIn(143L, 0L);
    }

    /** The exit code of a container that was given its time. */
    private static long stop(String container) {
        engine().stopContainerCmd(container).withTimeout(GRACE).exec();
        return Objects.requireNonNull(
                engine().inspectContainerCmd(container).exec().getState().getExitCodeLong(), "it has ended");
    }

    private static DockerClient engine() {
        return DockerClientFactory.instance().client();
    }

    /** A container over the data of that name, which is yet to be started. */
    private Member member(String name, Network network) throws IOException {
        var secrets = folder("secrets", "password", "secret\n");
        var configuration = folder(
                "configuration",
                "regent.yml",
                Files.readString(Distribution.top().resolve("config-samples/compose/regent.yml"))
                        .replace("  dcs:\n", "  dcs:\n    ttl: 30\n    loop_wait: 2\n"));
        var container = new GenericContainer<>(DockerImageName.parse(ContainerEngine.IMAGE))
                .withNetwork(network)
                .withNetworkAliases(name)
                .withEnv(Map.of(
                        "PATRONI_NAME", name,
                        "PATRONI_RAFT_SELF_ADDR", name + ":2222",
                        "PATRONI_RESTAPI_CONNECT_ADDRESS", name + ":8008",
                        "PATRONI_POSTGRESQL_CONNECT_ADDRESS", name + ":5432",
                        "PATRONI_RESTAPI_USERNAME", "regent"))
                .withCreateContainerCmdModifier(command -> hostConfig(command)
                        .withBinds(
                                new Bind(volume(name), new Volume("/var/lib/postgresql")),
                                new Bind(volume(name + "-sockets"), new Volume("/run/postgresql")),
                                new Bind(secrets.toString(), new Volume("/run/secrets")),
                                new Bind(configuration.toString(), new Volume("/etc/regent"))))
                .withLogConsumer(frame -> append(clusters.workspace().log(name), frame.getUtf8String()));
        for (var secret : List.of("SUPERUSER", "REPLICATION", "RESTAPI", "RAFT")) {
            container.withEnv("PATRONI_%s_PASSWORD_FILE".formatted(secret), "/run/secrets/password");
        }
        if (name.equals(HARDENED)) {
            container.withCreateContainerCmdModifier(command -> hostConfig(command.withUser("1000700000:0"))
                    .withReadonlyRootfs(true)
                    .withTmpFs(Map.of("/tmp", "rw")));
        }
        return new Member(name, clusters.workspace().closeAtEnd(container));
    }

    private Path folder(String name, String file, String text) throws IOException {
        var folder = Files.createDirectories(clusters.workspace().path(name));
        Files.writeString(folder.resolve(file), text);
        return folder;
    }

    private static HostConfig hostConfig(CreateContainerCmd command) {
        return Objects.requireNonNull(command.getHostConfig(), "Testcontainers gives each command one");
    }

    private static void append(Path log, String text) {
        try {
            Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Member awaitPrimary(List<Member> members) {
        return WaitFor.value(
                "a primary",
                WAIT_LIMIT,
                () -> members.stream()
                        .filter(member -> member.ask("/primary").contains(" 200 OK"))
                        .findFirst());
    }

    /** A standby that streams can be promoted only once the sync key lists it. */
    private static void awaitQuorumStandbys(List<Member> members, int standbys) {
        WaitFor.until("%d quorum standbys to stream".formatted(standbys), WAIT_LIMIT, () -> {
            var answer = members.getFirst().ask("/cluster");
            var cluster = new Rest.RestResponse(200, answer.substring(answer.indexOf("\r\n\r\n"))).json();
            return StreamSupport.stream(cluster.path("members").spliterator(), false)
                            .filter(member -> member.path("state").asString().equals("streaming"))
                            .filter(member -> member.path("role").asString().equals("quorum_standby"))
                            .count()
                    == standbys;
        });
    }

    /** One of the cluster, by the name that the others know it by. */
    private record Member(String name, GenericContainer<?> container) {

        /** A page of its REST API with its head; the network of the containers is theirs. */
        String ask(String path) {
            return run(
                    "exec 3<>/dev/tcp/127.0.0.1/8008 && printf 'GET %s HTTP/1.0\\r\\nAuthorization: Basic %s\\r\\n\\r\\n' >&3 && cat <&3"
                            .formatted(
                                    path,
                                    Base64.getEncoder()
                                            .encodeToString("regent:secret".getBytes(StandardCharsets.UTF_8))));
        }

        String sql(String command) {
            return run("PGPASSWORD=secret /usr/lib/postgresql/18/bin/psql -h 127.0.0.1 -U postgres -XAtc '%s' 2>&1"
                    .formatted(command));
        }

        String run(String script) {
            try {
                return container
                        .execInContainer("bash", "-c", script)
                        .getStdout()
                        .strip();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new AssertionError("interrupted while a container ran " + script, e);
            }
        }
    }
}
