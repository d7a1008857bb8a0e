package io.regent.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.TestCertificates;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Rest;
import io.regent.it.harness.SetupHost;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.TestClusterSettings;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Writer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code regentctl convert} on a cluster with hand-written files, while a client writes. The life {@code migrated} has the backups, and the tasks afterwards. */
class ConvertIT {

    /** Three agents that start Raft at once on a busy machine need Patroni's {@code retry_timeout}. */
    @RegisterExtension
    final Clusters clusters = Clusters.withPatroniDefaults(new TestClusterSettings(30, 2, 10));

    @Test
    void a_cluster_is_converted_undone_and_converted_for_good_without_a_restart() throws Exception {
        ProcessCluster cluster = clusters.of(3);
        Node leader = cluster.awaitLeader();
        useOnlyTheUnixSocket(cluster);
        var postmasters = cluster.nodes().stream().map(Node::postmaster).toList();
        String file = Files.readString(leader.configuration());
        String config = ctl(cluster, "show-config");
        String healthCheck = "http://127.0.0.1:%d/primary".formatted(leader.restPort());
        try (Writer writer = Writer.start(cluster.nodes());
                var loadBalancer = new LoadBalancer(cluster, leader)) {
            assertThat(ctl(cluster, "convert", "run", "--force"))
                    .contains("synchronous_mode", "check-ssl", "is converted");
            assertThat(newRoles(leader)).containsExactly("regent", "regent_rewind");
            assertThat(Rest.get(healthCheck).status()).isEqualTo(200);
            // The first TLS handshake of this JVM can exceed the client's timeout.
            WaitFor.until(
                    "the health check over HTTPS",
                    WaitFor.WAIT_LIMIT,
                    () -> Rest.get(healthCheck.replace("http:", "https:")).status() == 200);
            assertThat(Rest.post(healthCheck.replace("primary", "reload"), "{}").status())
                    .isEqualTo(401);

            assertThat(ctl(cluster, "operation", "abort", "--force")).contains("the conversion is undone");
            assertThat(Rest.post(healthCheck.replace("primary", "reload"), "{}").status())
                    .isEqualTo(202);
            assertThat(leader.configuration()).hasContent(file);
            assertThat(newRoles(leader)).isEmpty();
            assertThat(ctl(cluster, "show-config")).isEqualTo(config);
            assertThat(ctl(cluster, "convert", "plan")).contains("from etcd3 to the embedded DCS");

            ctl(cluster, "convert", "run", "--force", "--only", "certificates");
            ctl(cluster, "convert", "run", "--force");
            assertThat(ctl(cluster, "convert", "finish", "--force")).contains("no longer needs its former DCS");
            cluster.etcd().kill();
            assertThat(ctl(cluster, "rotate-password", "superuser", "--force")).contains("with the new password");
            writer.awaitProgress();
            assertThat(cluster.nodes().stream().map(Node::postmaster)).isEqualTo(postmasters);
            assertThat(writer.failures()).isEmpty();
            assertThat(loadBalancer.failures).isEmpty();
            assertThat(leader.configuration()).content().contains("raft:").doesNotContain("etcd3");
            for (Node standby : cluster.replicas()) {
                assertThat(standby.dataDirectory().resolve("postgresql.conf"))
                        .content()
                        .contains("sslmode=verify-full");
            }
        }
    }

    /** As in Debian's template, the superuser has no password, and there is no rewind role. */
    private static void useOnlyTheUnixSocket(ProcessCluster cluster) throws IOException {
        for (Node node : cluster.nodes()) {
            Files.writeString(
                    node.configuration(),
                    Files.readString(node.configuration())
                            .replaceFirst("(superuser: \\{username: \\w+),.*", "$1}")
                            .replaceFirst(" +rewind: .*\n", "")
                            .replace("\npostgresql:\n", "\npostgresql:\n  use_unix_socket: true\n"));
        }
        ctl(cluster, "reload", cluster.scope(), "--force");
        awaitInPlan(cluster, "Put these lines first, and reload:\n    local all regent scram-sha-256");
        ctl(
                cluster,
                "edit-config",
                "--force",
                "--set",
                "postgresql.pg_hba=['local all all trust', 'host all all 127.0.0.1/32 md5', 'host replication all 127.0.0.1/32 md5']");
        awaitInPlan(cluster, "the new superuser regent");
    }

    private static void awaitInPlan(ProcessCluster cluster, String text) {
        WaitFor.until(
                text + " in the plan",
                WaitFor.WAIT_LIMIT,
                () -> cluster.ctl("convert", "plan").output().contains(text));
    }

    private static List<String> newRoles(Node primary) throws SQLException {
        return Sql.query(primary, "SELECT rolname FROM pg_roles WHERE rolname ~ '^regent' ORDER BY 1");
    }

    /** The leader loses power as soon as its files show the setting, which is in the step {@code certificates} or {@code dcs}. */
    @ParameterizedTest
    @CsvSource({"CONSUL, certfile", "ZOOKEEPER, self_addr"})
    void a_conversion_survives_a_power_cut_and_moves_back_and_forth(SharedStore store, String setting)
            throws Exception {
        store.requireInstalled();
        SharedStore.Server server = clusters.workspace().closeAtEnd(store.start());
        ProcessCluster cluster = clusters.of(Collections.nCopies(3, Product.REGENT), server.section());
        cluster.enableSynchronousCommit();
        Node leader = cluster.awaitLeader();
        Path overrides = Path.of(leader.dataDirectory() + ".regent/overrides.yml");
        try (Writer writer = Writer.start(cluster.nodes())) {
            var conversion = CompletableFuture.supplyAsync(
                    () -> ctl(cluster, "convert", "run", "--force"), Thread::startVirtualThread);
            WaitFor.until(
                    setting + " in " + overrides,
                    WaitFor.WAIT_LIMIT,
                    () -> conversion.isDone()
                            || (Files.exists(overrides)
                                    && Files.readString(overrides).contains(setting)));
            leader.killAgentAndPostgres();
            Node successor = WaitFor.value(
                    "another leader", WaitFor.WAIT_LIMIT, () -> cluster.leader().filter(node -> !node.equals(leader)));
            writer.awaitProgress();
            leader.startAgent();
            assertThat(conversion.get()).contains("is converted");
            var postmaster = successor.postmaster();
            WaitFor.until(
                    "the former leader streams",
                    WaitFor.WAIT_LIMIT,
                    () -> ProcessCluster.streamingTo(successor).contains(leader.name()));

            assertThat(ctl(cluster, "operation", "abort", "--force")).contains("the conversion is undone");
            ctl(cluster, "convert", "run", "--force");
            server.close();

            writer.awaitProgress();
            assertThat(ctl(cluster, "history")).contains(successor.name());
            assertThat(successor.postmaster()).isEqualTo(postmaster);
            assertThat(writer.missingOn(successor)).isEmpty();
        }
    }

    @Test
    void a_host_joins_a_cluster_whose_api_keeps_the_owners_certificates() throws Exception {
        ProcessCluster cluster = clusters.prepared(1);
        Node member = cluster.nodes().getFirst();
        Path folder = Files.createDirectory(clusters.workspace().path("own"));
        Path key = TestCertificates.file(folder, "server.key");
        Files.writeString(
                member.configuration(),
                Files.readString(member.configuration())
                        .replace(
                                "restapi:\n",
                                "restapi:\n  allow_http: true\n  certfile: %s\n  keyfile: %s\n  cafile: %s\n"
                                        .formatted(
                                                TestCertificates.file(folder, "server.pem"),
                                                key,
                                                TestCertificates.file(folder, "ca.pem"))));
        Shell.run("chmod", "-R", "a+rX", folder.toString()).orFail();
        cluster.startAgents();
        assertThat(ctl(cluster, "convert", "run", "--force"))
                .contains("The REST API keeps your certificates", "Moving to the embedded DCS");
        ctl(cluster, "convert", "finish", "--force");
        String token = SetupHost.tokens(ctl(cluster, "token", "create")).getFirst();
        String api = "127.0.0.1:" + member.restPort();

        try (SetupHost second = SetupHost.in(clusters.workspace(), "second")) {
            Path hidden = Files.move(key, folder.resolve("hidden"));
            assertThat(second.join(api, token).failure()).contains("cannot read " + key);
            Files.move(hidden, key);
            second.join(api, token).orFail();

            assertThat(ctl(cluster, "reload", cluster.scope(), "second", "--force"))
                    .contains("Reload request received");
            assertThat(second.ctl("reload", cluster.scope(), member.name(), "--force")
                            .orFail())
                    .contains("Reload request received");
        }
    }

    /** Checks each member over HTTP, as before the conversion. */
    private static final class LoadBalancer implements AutoCloseable {

        private final Queue<String> failures = new ConcurrentLinkedQueue<>();
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

        LoadBalancer(ProcessCluster cluster, Node leader) {
            for (Node node : cluster.nodes()) {
                String url = "http://127.0.0.1:%d/%s"
                        .formatted(node.restPort(), node.equals(leader) ? "primary" : "replica");
                var _ = timer.scheduleWithFixedDelay(() -> check(url), 0, 200, TimeUnit.MILLISECONDS);
            }
        }

        private void check(String url) {
            try {
                Rest.get(url).orFail();
            } catch (IOException | AssertionError e) {
                failures.add("%s %s: %s".formatted(Instant.now(), url, e));
            }
        }

        @Override
        public void close() {
            timer.close();
        }
    }

    private static String ctl(ProcessCluster cluster, String... arguments) {
        return cluster.ctl(arguments).orFail();
    }
}
