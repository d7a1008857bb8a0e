package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests "Update Regent" of docs/rolling-restart.md. The older release creates a default cluster, and leaves a major upgrade unfinished before the update. */
final class RegentUpdateScenario {

    private static final String TLS = "/var/lib/regent/tls";
    private static final String CURL = "curl -sS --cacert " + Lab.SHARED + "/ca.crt";
    private static final String AUDIT_LOG = "regentctl history --audit -f tsv";

    private final LifecycleRun lifecycle;
    private final Cluster cluster;
    private final Path deb;

    /**
     * Prepares the update.
     *
     * @param lifecycle must begin with {@code regent init} on the old version of PostgreSQL
     */
    RegentUpdateScenario(LifecycleRun lifecycle, Path deb) {
        this.lifecycle = lifecycle;
        this.cluster = lifecycle.cluster();
        this.deb = deb;
    }

    void perform() throws IOException {
        lifecycle.createCluster();
        lifecycle.checks.standbysStream();
        Host primary = cluster.primary();
        addApiUser(primary);
        String unusedToken = primary.runRecorded("regentctl token create");

        heading("major upgrade with the old release");
        lifecycle.application.stop();
        Host rollbackStandby = cluster.standbys().getLast();
        List<Host> serving = cluster.hosts().stream()
                .filter(host -> !host.equals(rollbackStandby))
                .toList();
        primary.runRecorded(
                "regentctl upgrade run main --to %d --keep %s --force", LifecycleRun.NEW_VERSION, rollbackStandby);
        lifecycle.application.start();
        List<String> secrets = secrets();
        List<String> started = startTimes(serving);
        List<String> audit = primary.runRecorded(AUDIT_LOG).lines().toList();
        assertThat(audit).anyMatch(line -> line.contains("oncall")).anyMatch(line -> line.contains("upgrade"));

        heading("update");
        updateAgents(primary, rollbackStandby);
        awaitRegentDefaults(primary);
        awaitNewSupervisor(primary);
        lifecycle.checks.checkAcknowledgedRowsOn(serving);
        assertThat(lifecycle.application.failures()).as("the client's errors").isEmpty();
        assertThat(startTimes(serving)).as("PostgreSQL keeps running").isEqualTo(started);
        assertThat(secrets()).as("certificates, keys and passwords").isEqualTo(secrets);
        assertThat(primary.runRecorded(AUDIT_LOG).lines()).containsSubsequence(audit);
        for (Host host : cluster.hosts()) {
            assertThat(reload(host, "oncall-secret")).isEqualTo("202");
            assertThat(reload(host, "wrong")).isEqualTo("401");
            assertThat(host.runRecorded("%s https://%s:8008/config", CURL, host.address()))
                    .isEqualTo("no auth header received");
        }
        assertThat(primary.runRecorded("regentctl upgrade status main")).contains("upgrade rollback", "upgrade finish");
        assertThat(rollbackStandby
                        .runRecorded("cat ~postgres/regent/main/PG_VERSION")
                        .strip())
                .isEqualTo(Integer.toString(LifecycleRun.OLD_VERSION));

        heading("finish the upgrade, and join with the old token");
        primary.runRecorded("regentctl upgrade finish main --force");
        Host newHost = lifecycle.lab.newHosts(primary.site(), 1).getFirst();
        install(newHost);
        cluster.join(List.of(newHost), unusedToken);
        lifecycle.checks.standbysStream();
        lifecycle.checks.checkAcknowledgedRows();
        assertThat(lifecycle.application.failures()).as("the client's errors").isEmpty();
        assertThat(primary.runRecorded("regentctl rollout plan main --agents")).contains("Nothing to do");

        heading("switchover to the standby that was kept");
        Maintenance.switchOverTo(lifecycle, rollbackStandby);
        lifecycle.checks.standbysStream();
        lifecycle.checks.checkAcknowledgedRows();
        cluster.hosts().forEach(Checks::amcheck);
        lifecycle.checks.doctorReports("no-backup");
    }

    private void addApiUser(Host primary) {
        for (Host host : cluster.hosts()) {
            host.runRecorded(
                    "sed -i '/^restapi:/a\\  users: {oncall: {role: operate, password: oncall-secret}}' /etc/regent/regent.yml");
        }
        primary.runRecorded("regentctl reload main --force");
        WaitFor.until(
                "the API user",
                WaitFor.WAIT_LIMIT,
                () -> reload(primary, "oncall-secret").equals("202"));
    }

    /** Returns the HTTP status. */
    private static String reload(Host host, String password) {
        return host.runRecorded(
                "%s -o /dev/null -w '%%{http_code}' -u oncall:%s -X POST https://%s:8008/reload",
                CURL, password, host.address());
    }

    private void updateAgents(Host primary, Host rollbackStandby) throws IOException {
        Files.copy(deb, lifecycle.lab.shared().resolve("regent.deb"));
        cluster.hosts().forEach(RegentUpdateScenario::install);
        for (Host standby : cluster.standbys()) {
            replaceAgent(standby, standby.equals(rollbackStandby) ? "stopped" : "streaming", primary);
        }
        replaceAgent(primary, "running", primary);
        primary.runRecorded("regentctl version main");
    }

    private void awaitRegentDefaults(Host primary) {
        WaitFor.until(
                "Regent's defaults",
                WaitFor.WAIT_LIMIT,
                () -> primary.runRecorded("regentctl show-config").contains("defaults: regent"));
        assertThat(primary.runRecorded("regentctl show-config --defaults"))
                .containsPattern("synchronous_mode +\\| quorum +\\| Regent's default");
        lifecycle.application.awaitCommits();
    }

    /** The older release's supervisor does not hold the postmaster's death pipe, which is descriptor 4. */
    private static void awaitNewSupervisor(Host primary) {
        WaitFor.until("the new supervisor", WaitFor.WAIT_LIMIT, () -> {
            assertThat(
                            primary.runRecorded(
                                    "for pid in $(pgrep -f '/supervisor[.]sh '); do readlink /proc/$pid/fd/4 || echo none; done"))
                    .matches("pipe:\\S+\\s*");
            return true;
        });
    }

    private static void install(Host host) {
        host.runRecorded("apt-get -qy install --no-install-recommends %s/regent.deb", Lab.SHARED);
    }

    private void replaceAgent(Host host, String state, Host leader) {
        String before = agentVersion(host);
        host.runRecorded("regent --replace");
        WaitFor.until("the new agent of " + host, WaitFor.WAIT_LIMIT, () -> {
            assertThat(agentVersion(host)).isNotEqualTo(before);
            assertThat(host.runRecorded("regentctl list"))
                    .containsPattern(host + " .* " + state)
                    .containsPattern(leader + " .* Leader .* running");
            return true;
        });
        lifecycle.application.awaitCommits();
    }

    private static String agentVersion(Host host) {
        return host.runRecorded(
                "%s https://%s:8008/patroni | grep -oE '\"regent\": ?\"[^\"]+' | cut -d '\"' -f 4",
                CURL, host.address());
    }

    private List<String> secrets() {
        return cluster.hosts().stream()
                .map(host -> host.runRecorded("sha256sum %s/{ca.crt,host.crt,host.key} /etc/regent/secrets/*", TLS))
                .toList();
    }

    private static List<String> startTimes(List<Host> hosts) {
        return hosts.stream()
                .map(host -> host.query("SELECT pg_postmaster_start_time()"))
                .toList();
    }

    private void heading(String text) {
        lifecycle.lab.transcript().heading(text);
    }
}
