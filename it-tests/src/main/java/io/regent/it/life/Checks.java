package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Writer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What must hold after every task. Each check waits until it holds, because the agents may still be at work when a command returns. */
final class Checks {

    private static final Pattern FINDING =
            Pattern.compile("^(?:CRITICAL|WARNING|NOTICE) .*\\[([a-z-]+)]$", Pattern.MULTILINE);

    /** Findings that are ignored, because they depend on the machine's load, its devices and the date, not on the tasks. */
    private static final Set<String> MACHINE_FINDINGS =
            Set.of("host-pauses", "watchdog-absent", "postgresql-unsupported");

    private final LifecycleRun lifecycle;

    Checks(LifecycleRun lifecycle) {
        this.lifecycle = lifecycle;
    }

    void all() throws SQLException {
        var start = Instant.now();
        checkAcknowledgedRows();
        standbysStream();
        subscriber();
        slotOnEveryMember();
        lifecycle.cluster().hosts().forEach(Checks::amcheck);
        lifecycle.cluster().hosts().forEach(this::poolerCommits);
        Backups.awaitArchiving(lifecycle);
        lifecycle.monitoring.awaitScrapes(lifecycle.cluster(), start);
        doctorReports();
    }

    /** Checks that the client can commit, and that every running member has all acknowledged rows. */
    void checkAcknowledgedRows() {
        checkAcknowledgedRowsOn(lifecycle.cluster().running());
    }

    void checkAcknowledgedRowsOn(List<Host> hosts) {
        lifecycle.application.awaitCommits();
        for (Host host : hosts) {
            lifecycle.application.awaitAcknowledgedRowsOn(host.toString(), () -> lifecycle.application.connectTo(host));
        }
    }

    void standbysStream() {
        String standbys = Integer.toString(lifecycle.cluster().hosts().size() - 1);
        WaitFor.until(
                standbys + " quorum standbys",
                WaitFor.WAIT_LIMIT,
                () -> lifecycle
                        .cluster()
                        .primary()
                        .query(
                                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'")
                        .equals(standbys));
    }

    private void subscriber() throws SQLException {
        lifecycle.application.awaitAcknowledgedRowsOn("the subscriber", lifecycle.subscriber::connect);
        Set<Long> received = Writer.rowsOn(lifecycle.subscriber::connect);
        Application.assertContains(
                lifecycle.application.rowsOfPrimary(), received, "rows that only the subscriber has");
    }

    /**
     * Checks the subscriber's slot on each member directly. Before PostgreSQL 17, doctor always reports slot-at-risk, so it would not reveal a missing slot.
     */
    void slotOnEveryMember() {
        for (Host host : lifecycle.cluster().hosts()) {
            WaitFor.until(
                    "the subscriber's slot on " + host,
                    WaitFor.WAIT_LIMIT,
                    () -> host.query("SELECT temporary FROM pg_replication_slots WHERE slot_name = '%s'"
                                    .formatted(Subscriber.SLOT))
                            .equals("f"));
        }
    }

    void poolerCommits(Host host) {
        WaitFor.until("a commit through the PgBouncer of " + host, WaitFor.WAIT_LIMIT, () -> {
            try (var connection = lifecycle.application.connectToPooler(host)) {
                Sql.execute(connection, "CREATE TABLE IF NOT EXISTS pooled (); INSERT INTO pooled DEFAULT VALUES");
                return true;
            }
        });
    }

    static void amcheck(Host host) {
        host.run(Host.POSTGRES + "pg_amcheck --heapallindexed " + Application.DATABASE)
                .orFail();
    }

    /** Waits until doctor reports exactly these findings, besides those that are always expected or ignored. */
    void doctorReports(String... findings) {
        doctorReports(lifecycle.randomElement(lifecycle.cluster().running()), findings);
    }

    void doctorReports(Host host, String... findings) {
        var expected = new TreeSet<>(List.of(findings));
        int version = lifecycle.cluster().version();
        if (version < 17) {
            expected.add("slot-at-risk");
        }
        lifecycle.lab.transcript().command("%s# regentctl doctor    # expecting %s".formatted(host, expected));
        WaitFor.until("doctor to report exactly " + expected, WaitFor.WAIT_LIMIT, () -> {
            String report = host.run("regentctl doctor").output();
            lifecycle.lab.transcript().output(report);
            assertThat(report).contains("cluster " + lifecycle.cluster().name() + ": ");
            assertThat(FINDING.matcher(report)
                            .results()
                            .map(found -> found.group(1))
                            .filter(id -> !MACHINE_FINDINGS.contains(id)))
                    .hasSameElementsAs(expected);
            return true;
        });
    }

    /** Writes the cluster's state to the transcript, to help diagnose a failed run. */
    void recordState() {
        lifecycle.cluster().running().stream()
                .findFirst()
                .ifPresent(host -> lifecycle
                        .lab
                        .transcript()
                        .output(host.run("regentctl list -e || :; regentctl doctor || :; regentctl explain --since 1h")
                                .output()));
    }
}
