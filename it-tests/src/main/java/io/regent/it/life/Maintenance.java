package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** Planned work on a cluster. */
final class Maintenance {

    private Maintenance() {}

    /** Switches over to a random standby, as in docs/switchover.md. */
    static void switchover(LifecycleRun lifecycle) {
        switchOverTo(lifecycle, lifecycle.randomElement(lifecycle.cluster().standbys()));
    }

    static void switchOverTo(LifecycleRun lifecycle, Host candidate) {
        lifecycle.regentctl(
                "switchover %s --candidate %s --force", lifecycle.cluster().name(), candidate);
        assertThat(lifecycle.cluster().primary()).isEqualTo(candidate);
    }

    /** Changes {@code max_connections}, as in docs/rolling-restart.md. Raising the limit and lowering it restart the members in different orders. */
    static void changeParameter(LifecycleRun lifecycle) {
        int present = Integer.parseInt(lifecycle.cluster().primary().query("SHOW max_connections"));
        String wanted = Integer.toString(present + lifecycle.randomElement(List.of(-1, 1)));
        lifecycle.regentctl(
                "rollout run %s -p max_connections=%s --force",
                lifecycle.cluster().name(), wanted);
        assertThat(lifecycle.cluster().hosts())
                .allSatisfy(
                        host -> assertThat(host.query("SHOW max_connections")).isEqualTo(wanted));
    }

    /** Replaces a lost standby with a new host, as in docs/replicas.md. */
    static void replaceHost(LifecycleRun lifecycle) throws IOException, SQLException {
        Cluster cluster = lifecycle.cluster();
        Host lost = lifecycle.randomElement(cluster.standbys());
        lost.close();
        cluster.hosts().remove(lost);
        List<Host> newHosts = lifecycle.lab.newHosts(lost.site(), 1);
        lifecycle.checks.doctorReports("member-missing", "dcs-voter-missing");
        cluster.join(newHosts, lifecycle.regentctl("member replace %s --force", lost));
        Poolers.install(newHosts);
        lifecycle.updateClients();
        promote(lifecycle, newHosts.getFirst());
    }

    /** Changes the IP address of a standby, as in docs/replicas.md. */
    static void changeAddress(LifecycleRun lifecycle) throws IOException, SQLException {
        Host host = lifecycle.randomElement(lifecycle.cluster().standbys());
        String former = host.address();
        host.runRecorded("systemctl stop regent");
        host.cutPower();
        host.moveTo(lifecycle.lab.newAddress(host.site()));
        host.boot();
        host.runRecorded("sed -i 's/\\b%s\\b/%s/g' /etc/regent/regent.yml", former, host.address());
        host.runRecorded("systemctl restart regent");
        lifecycle.updateClients();
        promote(lifecycle, host);
    }

    /** Switches over to a member that has changed, to check that it can serve as the primary. */
    private static void promote(LifecycleRun lifecycle, Host host) throws SQLException {
        lifecycle.checks.all();
        switchOverTo(lifecycle, host);
    }

    /** Reinitializes a standby, as in docs/replicas.md. */
    static void reinitialize(LifecycleRun lifecycle) {
        reinitialize(lifecycle, lifecycle.randomElement(lifecycle.cluster().standbys()));
    }

    static void reinitialize(LifecycleRun lifecycle, Host standby) {
        assertThat(lifecycle.regentctl(
                        "reinit %s %s --wait --force", lifecycle.cluster().name(), standby))
                .contains("Success");
    }

    /** Drains and reboots a member, as in docs/switchover.md. */
    static void drainAndReboot(LifecycleRun lifecycle) {
        Host host = lifecycle.randomElement(lifecycle.cluster().hosts());
        lifecycle.regentctl("member drain %s --force", host);
        host.runRecorded("systemctl stop regent");
        host.cutPower();
        host.boot();
        lifecycle.checks.checkAcknowledgedRows();
        lifecycle.checks.doctorReports("member-drained");
        lifecycle.regentctl("member undrain %s", host);
    }

    /** Restarts the primary's agent in a paused cluster, as in docs/switchover.md. PostgreSQL must keep running. */
    static void restartAgentInPause(LifecycleRun lifecycle) {
        Host primary = lifecycle.cluster().primary();
        String started = primary.query("SELECT pg_postmaster_start_time()");
        lifecycle.regentctl("pause %s --wait", lifecycle.cluster().name());
        primary.runRecorded("systemctl restart regent");
        lifecycle.checks.doctorReports("paused");
        lifecycle.regentctl("resume %s --wait", lifecycle.cluster().name());
        assertThat(primary.query("SELECT pg_postmaster_start_time()")).isEqualTo(started);
    }

    /** Rotates the password of one of the agents' roles, as in docs/passwords.md. */
    static void rotatePassword(LifecycleRun lifecycle) {
        lifecycle.regentctl(
                "rotate-password %s --force", lifecycle.randomElement(List.of("superuser", "replication", "rewind")));
    }

    /** Rotates the CA, as in docs/tls.md. */
    static void rotateCa(LifecycleRun lifecycle) {
        lifecycle.regentctl("ca rotate --force");
        lifecycle.distributeCaBundle();
        lifecycle.checks.doctorReports("ca-rotation-due");
        lifecycle.regentctl("ca rotate --finish --force");
        lifecycle.distributeCaBundle();
    }
}
