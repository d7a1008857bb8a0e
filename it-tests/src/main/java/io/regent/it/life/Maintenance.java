package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** Planned work on a cluster. */
final class Maintenance {

    private Maintenance() {}

    /** docs/switchover.md */
    static void switchover(Life life) {
        Host candidate = life.oneOf(life.cluster().standbys());
        life.regentctl("switchover %s --candidate %s --force", life.cluster().name(), candidate);
        assertThat(life.cluster().primary()).isEqualTo(candidate);
    }

    /** docs/rolling-restart.md. Raising a limit and lowering it restart the members in different orders. */
    static void changeParameter(Life life) {
        int present = Integer.parseInt(life.cluster().primary().query("SHOW max_connections"));
        String wanted = Integer.toString(present + life.oneOf(List.of(-1, 1)));
        life.regentctl(
                "rollout run %s -p max_connections=%s --force", life.cluster().name(), wanted);
        assertThat(life.cluster().hosts())
                .allSatisfy(
                        host -> assertThat(host.query("SHOW max_connections")).isEqualTo(wanted));
    }

    /** docs/replicas.md. The new member then becomes the primary, because it must be able to do that job. */
    static void replaceHost(Life life) throws IOException, SQLException {
        Cluster cluster = life.cluster();
        Host lost = life.oneOf(cluster.standbys());
        lost.close();
        cluster.hosts().remove(lost);
        List<Host> fresh = life.lab.newHosts(lost.site(), 1);
        life.checks.doctorReports("member-missing", "dcs-voter-missing");
        cluster.join(fresh, life.regentctl("member replace %s --force", lost));
        life.updateClients();
        life.checks.all();
        life.regentctl("switchover %s --candidate %s --force", cluster.name(), fresh.getFirst());
        assertThat(cluster.primary()).isEqualTo(fresh.getFirst());
    }

    /** docs/replicas.md */
    static void reinitialize(Life life) {
        assertThat(life.regentctl(
                        "reinit %s %s --wait --force",
                        life.cluster().name(), life.oneOf(life.cluster().standbys())))
                .contains("Success");
    }

    /** docs/switchover.md */
    static void drainAndReboot(Life life) {
        Host host = life.oneOf(life.cluster().hosts());
        life.regentctl("member drain %s --force", host);
        host.type("systemctl stop regent");
        host.cutPower();
        host.boot();
        life.checks.ledger();
        life.checks.doctorReports("member-drained");
        life.regentctl("member undrain %s", host);
    }

    /** docs/switchover.md */
    static void restartAgentInPause(Life life) {
        Host primary = life.cluster().primary();
        String started = primary.query("SELECT pg_postmaster_start_time()");
        life.regentctl("pause %s --wait", life.cluster().name());
        primary.type("systemctl restart regent");
        life.checks.doctorReports("paused");
        life.regentctl("resume %s --wait", life.cluster().name());
        assertThat(primary.query("SELECT pg_postmaster_start_time()")).isEqualTo(started);
    }

    /** docs/tls.md */
    static void rotateCa(Life life) {
        life.regentctl("ca rotate --force");
        life.distributeCaBundle();
        life.checks.doctorReports("ca-rotation-due");
        life.regentctl("ca rotate --finish --force");
        life.distributeCaBundle();
    }
}
