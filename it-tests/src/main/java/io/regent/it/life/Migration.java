package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A cluster of Debian's Patroni becomes the default cluster, as in docs/migration.md and docs/convert.md. Then tasks of the default cluster must work on it. */
final class Migration {

    private static final Pattern ROOT_LINE = Pattern.compile("Run as root on (\\S+): (.+)");

    private final LifecycleRun lifecycle;
    private final Application application;

    Migration(LifecycleRun lifecycle) {
        this.lifecycle = lifecycle;
        this.application = lifecycle.application;
    }

    void perform() throws IOException {
        heading("Debian's Patroni on etcd");
        DebianPatroni patroni = DebianPatroni.start(lifecycle);
        List<Host> converted = List.copyOf(cluster().hosts());
        Host primary = cluster().primary();
        Set<Long> rowsOfPatroni = application.stopAndRead();
        String lsnOfPatroni = primary.runSqlRecorded("postgres", "SELECT pg_create_restore_point('patroni')");
        application.start();
        List<String> started = startTimes();

        heading("swap");
        patroni.swapAgents();
        application.stop();
        application.start();

        assertThat(primary.run("regentctl doctor").output())
                .contains("superuser has no password")
                .doesNotContain("server-silent");

        heading("convert");
        Duration wait = application.longestWaitDuring(() -> {
            convert(primary);
            patroni.etcd().kill();
            lifecycle.checks.standbysStream();
        });
        heading("the longest wait of a write through HAProxy was %d ms, with %d kinds of errors"
                .formatted(wait.toMillis(), application.failures().size()));
        converted.forEach(host -> host.runRecorded("dpkg --purge patroni"));
        assertThat(startTimes()).as("PostgreSQL keeps running").isEqualTo(started);
        lifecycle.distributeCaBundle();
        application.useProxy(Optional.empty());
        application.verifyServers(true);
        check();

        heading("join");
        cluster().join(lifecycle.lab.newHosts(primary.site(), 1), primary.runRecorded("regentctl token create"));
        check();

        heading("restore a backup from Patroni's time");
        lifecycle.regentctl("restore %s --to %s --force", cluster().name(), lsnOfPatroni);
        application.stop();
        lifecycle.regentctl("restore %s --confirm --force", cluster().name());
        application.restartFrom(rowsOfPatroni);
        check();

        heading("power-cut");
        Host lost = primaryAmong(converted);
        cutPowerAndRewind(lost);

        heading("reinit");
        Maintenance.reinitialize(lifecycle, lost);
        check();

        heading("passwords");
        for (String role : List.of("superuser", "rewind")) {
            assertThat(lost.runRecorded("regentctl rotate-password %s --force", role))
                    .contains("with the new password");
        }
        check();

        heading("lost-wal");
        Repairs.loseWal(lifecycle, lost);
        check();

        heading("replacement");
        lost.close();
        cluster().hosts().remove(lost);
        Host replacement = lifecycle.lab.newHosts(lost.site(), 1).getFirst();
        cluster().primary().awaitKeyExpiry(lost.toString());
        joinWithoutPgBackRest(replacement, lifecycle.regentctl("member replace %s --force", lost));
        check();

        leave(primaryAmong(converted));
    }

    /** Three commands, and one line on each host. */
    private void convert(Host host) {
        String options = lifecycle.hasDefaultTtl() ? " --reset-explicit" : "";
        assertThat(host.runRecorded("regentctl convert plan%s", options))
                .contains("The stanza shop", "Retention: 4 full backups", "cron jobs");
        host.runRecorded("regentctl convert run%s --force", options);
        ROOT_LINE
                .matcher(host.runRecorded("regentctl convert finish --force"))
                .results()
                .forEach(line -> lifecycle.lab.host(line.group(1)).runRecorded("%s", line.group(2)));
        assertThat(host.run("regentctl convert plan").orFail().lines())
                .allMatch(line -> line.endsWith("nothing to do"));
        assertThat(host.run("cat " + DebianPatroni.FILE).orFail()).doesNotContain("etcd");
        assertThat(host.query("SHOW archive_command")).contains("--archive-async");
        String findings = host.run("regentctl doctor").output();
        lifecycle.lab.transcript().output(findings);
        assertThat(findings).as("Debian's unit that runs no agent").doesNotContain("patroni.service");
        assertThat(findings).doesNotContain("server-silent", "not-examined");
    }

    /** The primary has WAL that no standby has. It boots without the package that its service came from. */
    private void cutPowerAndRewind(Host primary) {
        String age = "stat -c %%y %s/PG_VERSION".formatted(primary.query("SHOW data_directory"));
        String before = primary.run(age).orFail();
        primary.runRecorded(
                "kill -STOP %s", primary.query("SELECT string_agg(pid::text, ' ') FROM pg_stat_replication"));
        primary.runSqlRecorded("postgres", "SET synchronous_commit = local; CREATE TABLE stray ()");
        primary.cutPower();
        lifecycle.checks.checkAcknowledgedRows();
        primary.boot();
        Repairs.awaitLogLine(primary, "running pg_rewind");
        check();
        assertThat(primary.run(age).orFail()).as("the member was not cloned").isEqualTo(before);
    }

    /** {@code join} must notice that the host could not archive WAL. */
    private void joinWithoutPgBackRest(Host host, String printed) {
        host.runRecorded("mv /usr/bin/pgbackrest /root");
        assertThat(host.runRecorded("%s --yes", Cluster.joinCommands(printed).getFirst()))
                .containsPattern("could not archive WAL as the primary: .*pgbackrest");
        host.runRecorded("mv /root/pgbackrest /usr/bin");
        cluster().hosts().add(host);
    }

    private void leave(Host primary) {
        heading("leave");
        for (Host standby : cluster().standbys()) {
            assertThat(standby.runRecorded("regent leave --yes")).contains("has left cluster");
            assertThat(standby.run("systemctl is-active " + standby.service()).code())
                    .isNotZero();
        }
        assertThat(Leaving.leaveAndReboot(primary)).contains("Debian's cluster 15/shop");
        lifecycle.checks.checkAcknowledgedRowsOn(List.of(primary));
        assertThat(primary.query("SELECT name FROM pg_settings WHERE setting ~ 'shop.regent'"))
                .isEmpty();
        assertThat(primary.runRecorded("%sinfo", Backups.PGBACKREST)).contains("status: ok", "cipher: aes");
    }

    /** Makes one of these hosts the primary, unless one is. */
    private Host primaryAmong(List<Host> hosts) {
        if (!hosts.contains(cluster().primary())) {
            Maintenance.switchOverTo(
                    lifecycle, hosts.stream().filter(Host::isOn).findFirst().orElseThrow());
            check();
        }
        return cluster().primary();
    }

    private void check() {
        lifecycle.checks.checkAcknowledgedRows();
        lifecycle.checks.standbysStream();
        Backups.awaitArchiving(lifecycle);
    }

    private List<String> startTimes() {
        return cluster().hosts().stream()
                .map(host -> host.query("SELECT pg_postmaster_start_time()"))
                .toList();
    }

    private Cluster cluster() {
        return lifecycle.cluster();
    }

    private void heading(String text) {
        lifecycle.lab.transcript().heading(text);
    }
}
