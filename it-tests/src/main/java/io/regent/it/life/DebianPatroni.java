package io.regent.it.life;

import io.regent.it.harness.ChildProcess;
import io.regent.it.harness.Distribution;
import io.regent.it.harness.TestEtcd;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A cluster as Debian's package of Patroni sets it up, with an encrypted pgBackRest repository. etcd and HAProxy run beside the hosts. */
record DebianPatroni(Cluster cluster, TestEtcd etcd) {

    static final String FILE = "/etc/patroni/15-shop.yml";

    private static final String SCOPE = "15-shop";
    private static final String SERVICE = "patroni@" + SCOPE;
    private static final String STANZA = Backups.PGBACKREST + "--stanza=shop ";

    /** Returns when the client writes through HAProxy, and the repository has a base backup. */
    static DebianPatroni start(LifecycleRun lifecycle) throws IOException {
        Lab lab = lifecycle.lab;
        int site = lab.newSite();
        var etcd = TestEtcd.start(lab.workspace(), Network.router(site));
        var cluster = new Cluster(SCOPE, lab.newHosts(site, 3));
        lifecycle.beginWith(cluster);
        for (Host host : cluster.hosts()) {
            configure(host, etcd);
        }
        cluster.hosts().parallelStream().forEach(host -> host.runRecorded("systemctl enable --now %s", SERVICE));
        WaitFor.until(
                "two standbys of Patroni",
                WaitFor.WAIT_LIMIT,
                () -> cluster.primary()
                        .query("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
                        .equals("2"));
        Host primary = cluster.primary();
        primary.runRecorded("install -d -o postgres -g postgres %s", Backups.DIRECTORY);
        primary.runRecorded("%sstanza-create", STANZA);
        lifecycle.application.install(primary);
        lifecycle.application.verifyServers(false);
        lifecycle.application.useProxy(Optional.of(startHaproxy(lab)));
        lifecycle.application.start();
        primary.runRecorded("%s--type=full backup", STANZA);
        return new DebianPatroni(cluster, etcd);
    }

    /** Debian's template, with its own line for clients turned on, and with WAL archiving. The superuser has no password, and there is no rewind role. */
    private static void configure(Host host, TestEtcd etcd) throws IOException {
        Path template = host.file("/etc/patroni/config.yml.in");
        Files.writeString(
                template,
                Files.readString(template)
                        .replaceAll("(?m)^#( +- host +all +all +@NETWORK@)", "$1")
                        .replace("\n      parameters:\n", """

                                      parameters:
                                        archive_mode: 'on'
                                        archive_command: pgbackrest --stanza=shop archive-push %p
                                """));
        Files.writeString(host.file("/etc/patroni/dcs.yml"), "etcd3:\n  host: %s\n".formatted(etcd.endpoint()));
        Files.writeString(host.file("/etc/pgbackrest.conf"), """
                [global]
                repo1-path=%s
                repo1-cipher-type=aes-256-cbc
                repo1-cipher-pass=from-patronis-time
                repo1-retention-full=4
                start-fast=y
                [shop]
                pg1-path=/var/lib/postgresql/15/shop
                """.formatted(Backups.DIRECTORY));
        host.runRecorded(
                "pg_lsclusters -h | while read -r version name _; do pg_dropcluster --stop $version $name; done");
        host.runRecorded(
                "pg_createconfig_patroni --hostip=%s --network=%s/24 --port=5432 15 shop",
                host.address(), Network.address(host.site(), 0));
        host.useService(SERVICE);
    }

    /** The sample, which has the addresses of the first three hosts, without TLS. */
    private static String startHaproxy(Lab lab) throws IOException {
        Path file = Files.writeString(
                lab.workspace().path("haproxy.cfg"),
                Files.readString(Distribution.top().resolve("config-samples/haproxy.cfg"))
                        .replaceAll("(?m)^ +default-server check-ssl.*", ""));
        lab.workspace()
                .closeAtEnd(ChildProcess.start(
                        List.of("haproxy", "-db", "-f", file.toString()),
                        Map.of(),
                        lab.workspace().path("."),
                        lab.workspace().log("haproxy")));
        return "127.0.0.1:5000";
    }

    /** Lets Patroni's own unit run Regent, as in docs/migration.md. */
    void swapAgents() {
        Host primary = cluster.primary();
        List<Host> standbys = cluster.standbys();
        primary.runRecorded("patronictl -c %s pause --wait", FILE);
        standbys.forEach(DebianPatroni::swapAgent);
        swapAgent(primary);
        primary.runRecorded("regentctl resume --wait");
    }

    private static void swapAgent(Host host) {
        host.runRecorded(
                "printf '[Service]\\nExecStart=\\nExecStart=/usr/bin/regent %s\\n' | install -D -m 644 /dev/stdin /etc/systemd/system/%s.service.d/override.conf",
                FILE, SERVICE);
        host.runRecorded("systemctl daemon-reload && systemctl restart %s", SERVICE);
        WaitFor.until(
                "Regent on " + host,
                WaitFor.WAIT_LIMIT,
                () -> host.run("curl -fsS http://%s:8008/health".formatted(host.address()))
                        .orFail()
                        .contains("\"regent\""));
    }
}
