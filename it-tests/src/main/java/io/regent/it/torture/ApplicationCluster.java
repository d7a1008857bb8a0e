package io.regent.it.torture;

import io.regent.it.bench.PrintedRoutes;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Product;
import io.regent.it.harness.SetupHost;
import io.regent.it.harness.Shell;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three members, and a host for applications with the HAProxy that {@code regentctl dsn} prints. */
final class ApplicationCluster implements AutoCloseable {

    static final List<String> ROUTES = List.of("direct", "haproxy", "pgbouncer", "haproxy+pgbouncer", "vip");

    private static final String USER = "app";
    private static final int APPLICATION_HOST = 9;
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    /** In seconds. Failsafe mode delays a failover to a member whose agent has started more recently. */
    private static final int SETTLING_TIME = TortureSetup.ORDINARY_TTL + 3;

    private final Product product;
    private final Path folder;
    private final RunLog log;
    private final VipMonitor vipMonitor;
    private final List<Host> members;
    private final Host applicationHost;
    private final ClusterHealth health;
    private final Map<String, PrintedRoutes> routes = new LinkedHashMap<>();
    private double lastAgentStart;

    ApplicationCluster(Product product, Network network, Path folder, Path logs, RunLog log) {
        this.product = product;
        this.folder = folder;
        this.log = log;
        vipMonitor = new VipMonitor(log);
        members = IntStream.rangeClosed(1, Topology.THREE.members())
                .mapToObj(number -> new Host(number, false, network, vipMonitor, folder, logs))
                .toList();
        applicationHost = new Host(APPLICATION_HOST, false, network, vipMonitor, folder, logs);
        health = new ClusterHealth(members, new CommitLedger(), log, false);
    }

    /** Returns when the first member leads. That is the worst host to lose, because clients try it first. */
    void start() throws IOException, SQLException {
        if (product == Product.REGENT) {
            startRegent();
        } else {
            startPatroni();
        }
        ServerConnections.execute(
                awaitHealthy(),
                "CREATE USER %1$s PASSWORD '%2$s'; %3$s; GRANT INSERT ON orders TO %1$s"
                        .formatted(USER, MemberFile.PASSWORD, Applications.TABLE));
        startApplicationHost();
        if (awaitSettled() != members.getFirst()) {
            ctl("switchover --force --candidate " + members.getFirst());
        }
    }

    /** The default cluster, with the routes of docs/client-routing.md. */
    private void startRegent() throws IOException {
        members.forEach(Host::boot);
        Host first = members.getFirst();
        List<String> tokens = SetupHost.tokens(setUp(first, "init"));
        IntStream.range(1, members.size())
                .parallel()
                .forEach(index -> setUp(
                        members.get(index), "join %s --token %s".formatted(first.address(), tokens.get(index - 1))));
        run(
                first,
                "%s -h %s -c \"ALTER ROLE postgres PASSWORD '%s'\""
                        .formatted(
                                PostgresBinaries.folder().resolve("psql"),
                                directory(first).resolve("state"),
                                MemberFile.PASSWORD));
        ctl("edit-config --force -s 'regent.vip={address: %1$s/24, interface: eth0}' -s 'regent.tls_names=[%1$s]'"
                .formatted(Network.LEADER));
        ctl("pgbouncer setup --force");
        applicationHost.write("ca.crt", Files.readString(caOfFirstMember()));
        // The reboot makes the agents services of their hosts.
        members.forEach(Host::cutPower);
        for (Host host : members) {
            host.install(List.of(service(host, "agent", product.agent(), configuration(host))));
        }
        bootLostHosts();
    }

    private String setUp(Host host, String command) {
        return run(
                host,
                "%s %s --yes --directory %s --address %s --bin-dir %s"
                        .formatted(
                                product.agent(), command, directory(host), host.address(), PostgresBinaries.folder()));
    }

    /** Patroni's defaults on etcd, with quorum commit. */
    private void startPatroni() {
        var setup = TortureSetup.of(product, Profile.PATRONI, TortureDcs.ETCD3, Mode.QUORUM, 0, Optional.empty());
        var settings = VariedSettings.of(setup, setup.random(), Optional.empty(), List.of());
        var services = new HostServices(setup, settings, PostgresBinaries.folder(), members, Optional.empty(), log);
        members.forEach(host -> host.install(services.of(host)));
        bootLostHosts();
    }

    private void startApplicationHost() {
        boolean isRegent = product == Product.REGENT;
        Path file = applicationHost.write("haproxy.cfg", dsn((isRegent ? "--pgbouncer " : "") + "--format haproxy"));
        applicationHost.install(List.of(service(applicationHost, "haproxy", "haproxy", "-db", "-f", file)));
        applicationHost.boot();
        for (Host member : members) {
            // As behind a router: no failed ARP request tells a client that a host is lost.
            applicationHost
                    .run(
                            "ip",
                            "neighbor",
                            "replace",
                            member.address(),
                            "lladdr",
                            member.hardwareAddress(),
                            "dev",
                            "eth0")
                    .orFail();
        }
        var direct = PrintedRoutes.of(format -> dsn("--format " + format), USER, MemberFile.PASSWORD);
        routes.put("direct", direct);
        routes.put("haproxy", direct.at("localhost", 5000));
        if (isRegent) {
            var pooled = PrintedRoutes.of(format -> dsn("--pgbouncer --format " + format), USER, MemberFile.PASSWORD);
            routes.put("pgbouncer", pooled);
            routes.put("haproxy+pgbouncer", pooled.at("localhost", 5002));
            routes.put("vip", direct.at(Network.LEADER, 5432));
        }
    }

    /** The output of {@code regentctl dsn}, which also reads a Patroni cluster. It names the applications' copy of the CA file. */
    private String dsn(String options) {
        Host first = members.getFirst();
        String command = "%s -c %s dsn %s 2>>%s"
                .formatted(
                        Product.REGENT.cliProgram(),
                        configuration(first),
                        options,
                        first.logs().resolve("dsn.log"));
        return run(first, command)
                .replace(caOfFirstMember().toString(), certificates().ca().toString());
    }

    Applications startApplications() throws IOException {
        return new Applications(applicationHost, routes, log);
    }

    List<Host> members() {
        return members;
    }

    void bootLostHosts() {
        for (Host host : members) {
            if (!host.isUp()) {
                host.boot();
                lastAgentStart = log.now();
            }
        }
    }

    /** Restarts the agents as docs/rolling-restart.md says for an update without a package. {@code regent --replace} would need systemd. */
    void updateAgents() {
        ctl("pause --wait");
        try (var endpoints = new Endpoints(Optional.of(certificates()))) {
            for (Host host : members) {
                host.agent().restart();
                lastAgentStart = log.now();
                WaitFor.until(
                        "the new agent of " + host,
                        WaitFor.WAIT_LIMIT,
                        () -> endpoints.agent(host, "/health").isPresent() && countsAllVoters());
            }
        }
        ctl("resume --wait");
    }

    /** Returns the primary when a failover can follow at once. */
    Host awaitSettled() {
        awaitHealthy();
        WaitFor.until(
                "the members to settle",
                WaitFor.WAIT_LIMIT,
                () -> log.now() > lastAgentStart + SETTLING_TIME && countsAllVoters() && hasAllQuorumStandbys());
        return awaitHealthy();
    }

    /** Patroni names its quorum standbys some HA cycles after they stream, and promotes none before that. */
    private boolean hasAllQuorumStandbys() {
        Stream<String> rows = ctl("list").lines();
        return rows.filter(row -> row.contains("| Quorum Standby")).count() == members.size() - 1;
    }

    private boolean countsAllVoters() {
        return !ctl("list").contains("of the embedded DCS");
    }

    Host awaitHealthy() {
        return WaitFor.value("a healthy cluster", WaitFor.WAIT_LIMIT, () -> {
            var finding = health.check();
            if (!finding.problems().isEmpty()) {
                throw new AssertionError(String.join("; ", finding.problems()));
            }
            return finding.primary();
        });
    }

    /** Runs {@code regentctl} or {@code patronictl} on the first member. */
    String ctl(String arguments) {
        Host first = members.getFirst();
        return run(first, "%s -c %s %s".formatted(product.cliProgram(), configuration(first), arguments));
    }

    private String run(Host host, String command) {
        var result = host.runAsOwner("HOME=%s REGENT_JAVA_HOME=%s setsid --wait %s"
                .formatted(host.folder(), System.getProperty("java.home"), command));
        log.logDetail("%s$ %s%n%s".formatted(host, command, result.output().indent(8)));
        return result.orFail();
    }

    private Service service(Host host, String name, Object... command) {
        return new Service(host, name, Stream.of(command).map(Object::toString).toList(), RESTART_DELAY, log);
    }

    private static Path directory(Host member) {
        return member.dataDisk().path("regent");
    }

    private Path configuration(Host member) {
        return product == Product.REGENT
                ? directory(member).resolve("regent.yml")
                : member.folder().resolve("agent.yml");
    }

    private Path caOfFirstMember() {
        return directory(members.getFirst()).resolve("state/tls/ca.crt");
    }

    private Certificates certificates() {
        return new Certificates(applicationHost.folder());
    }

    @Override
    public void close() {
        for (Host host : members) {
            Shell.run(
                    "find",
                    directory(host).toString(),
                    "-name",
                    "*.log",
                    "-exec",
                    "cp",
                    "{}",
                    host.logs().toString(),
                    ";");
            host.remove();
        }
        applicationHost.remove();
        vipMonitor.close();
        Shell.run("rm", "-rf", folder.toString());
    }
}
