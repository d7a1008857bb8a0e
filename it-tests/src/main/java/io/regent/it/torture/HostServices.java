package io.regent.it.torture;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Product;
import io.regent.it.harness.Prometheus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Creates the services of each host, with their configuration files.
 *
 * @param postgresql the folder of the PostgreSQL binaries
 */
record HostServices(
        TortureSetup setup,
        VariedSettings variedSettings,
        Path postgresql,
        List<Host> hosts,
        Optional<Certificates> tls,
        RunLog log) {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    /** The services of a cluster host. The last one is the agent, or on a witness host the DCS voter. */
    List<Service> of(Host host) {
        var services = new ArrayList<Service>();
        String agent = setup.product().agent().toString();
        if (setup.dcsType() == TortureDcs.ETCD3) {
            services.add(service(host, "etcd", TortureDcs.etcd(host, hosts, setup.ttl())));
        }
        if (members().contains(host)) {
            if (variedSettings.routes().contains(Route.PGBOUNCER)) {
                services.add(pgbouncer(host));
            }
            var file = host.write("agent.yml", MemberFile.yaml(host, hosts, setup, variedSettings, postgresql, tls));
            services.add(service(host, "agent", List.of(agent, file.toString())));
        } else if (setup.dcsType() == TortureDcs.RAFT) {
            var file = host.write("witness.yml", setup.dcsType().section(host, hosts, variedSettings, tls));
            services.add(service(host, "witness", List.of(agent, "raft-witness", file.toString())));
        }
        return services;
    }

    /** The services of the gateway host, which is outside the cluster and gets no faults. */
    List<Service> ofGateway(Host gateway) {
        var services = new ArrayList<Service>();
        if (variedSettings.routes().contains(Route.HAPROXY)) {
            services.add(haproxy(gateway));
        }
        if (setup.product() == Product.REGENT) {
            services.add(prometheus(gateway));
        }
        if (setup.hasSubscriber()) {
            services.add(service(gateway, "subscriber", SubscriptionConsumer.server(gateway, postgresql)));
        }
        return services;
    }

    /** As docs/client-routing.md sets it up. */
    private Service pgbouncer(Host host) {
        var file = host.write("pgbouncer.ini", """
                [databases]
                %%include %s

                [pgbouncer]
                listen_addr = *
                unix_socket_dir =
                auth_type = trust
                auth_file = %s
                pool_mode = transaction
                admin_users = regent
                server_login_retry = 1
                server_tls_sslmode = prefer
                """.formatted(
                host.write(MemberFile.POOLER_DATABASES, ""),
                host.write("users.txt", "\"postgres\" \"%s\"\n\"regent\" \"\"\n".formatted(MemberFile.PASSWORD))));
        return service(host, "pgbouncer", List.of("pgbouncer", file.toString()));
    }

    /** The sample's section for writes, with the members of this cluster. */
    private Service haproxy(Host gateway) {
        String sample = read(Distribution.top().resolve("config-samples/haproxy.cfg"));
        String adapted = tls.map(files ->
                        sample.replace("/etc/haproxy/ca.crt", files.ca().toString()))
                .orElseGet(() -> sample.replaceAll(".*check-ssl.*\n", ""));
        String servers = members().stream()
                .map(host -> "    server %s %s:5432 maxconn 100 check port 8008\n".formatted(host, host.address()))
                .collect(Collectors.joining());
        var file = gateway.write("haproxy.cfg", adapted.substring(0, adapted.indexOf("    server ")) + servers);
        return service(gateway, "haproxy", List.of("haproxy", "-db", "-f", file.toString()));
    }

    private Service prometheus(Host gateway) {
        var file = gateway.write("prometheus.yml", """
                global: {scrape_interval: 2s, evaluation_interval: 1s}
                rule_files: [%s]
                scrape_configs:
                - {job_name: regent, static_configs: [{targets: [%s]}]%s}
                """.formatted(
                        gateway.write("alerts.yml", Prometheus.atGlobalInterval(read(Prometheus.RULES))),
                        members().stream()
                                .map(host -> "'%s:8008'".formatted(host.address()))
                                .collect(Collectors.joining(", ")),
                        tls.map(files -> ", scheme: https, tls_config: {ca_file: %s}".formatted(files.ca()))
                                .orElse("")));
        return service(
                gateway,
                "prometheus",
                List.of(
                        "prometheus",
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + gateway.dataDisk().path("prometheus")));
    }

    private List<Host> members() {
        return hosts.subList(0, variedSettings.topology().members());
    }

    private Service service(Host host, String name, List<String> command) {
        return new Service(host, name, command, RESTART_DELAY, log);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
