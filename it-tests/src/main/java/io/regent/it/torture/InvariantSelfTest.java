package io.regent.it.torture;

import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Violates each invariant on purpose, to prove that the checks detect it. The clients write to the tables {@code told}
 * (see {@link Client#TABLE}) and {@code by_route} (see {@link RouteClient#TABLE}).
 */
final class InvariantSelfTest {

    private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(60);
    /** In seconds: longer than the outage bound of any route without a fault, and than the deadline of any report. */
    private static final int BLOCK_DURATION = 36;

    private static final int REPAIR_TIMEOUT = 180;

    private final TortureCluster cluster;
    private final Clients clients;
    private final ClusterHealth clusterHealth;
    private final CommitComparison comparison;
    private final VipMonitor vipMonitor;
    private final Routes routes;
    private final Supplier<Invariants> invariantsFactory;
    private final RunLog log;
    private final List<String> undetected = new ArrayList<>();

    InvariantSelfTest(
            TortureCluster cluster,
            Clients clients,
            ClusterHealth clusterHealth,
            CommitComparison comparison,
            VipMonitor vipMonitor,
            Routes routes,
            Supplier<Invariants> invariantsFactory,
            RunLog log) {
        this.routes = routes;
        this.invariantsFactory = invariantsFactory;
        this.cluster = cluster;
        this.clients = clients;
        this.clusterHealth = clusterHealth;
        this.comparison = comparison;
        this.vipMonitor = vipMonitor;
        this.log = log;
    }

    /** Returns the violations that the checks have missed. */
    List<String> run(TortureSetup setup) throws SQLException {
        if (setup.mode() != Mode.ASYNC) {
            commitWithoutStandby();
        }
        blockWrites();
        claimSwitchover();
        stopPrimary();
        loseCommit();
        giveAddressToSecondHost();
        promoteSecondPrimary(setup.profile() == Profile.DEFAULT);
        keepStandbyFromPrimary();
        return undetected;
    }

    /** Changes a row on the subscriber. Call it before {@link #run}, whose result includes a miss of this violation. */
    void changeSubscriber(Consumers consumers, Host subscriber) throws SQLException {
        log.print("changing a row on the subscriber");
        clients.stop();
        ServerConnections.execute(
                subscriber,
                "UPDATE told SET number = -1 WHERE (client, number) = (SELECT client, number FROM told LIMIT 1)");
        var violations = consumers.compare(cluster.leader(), List.of());
        clients.start();
        expect(violations, "lacks 1 rows", "a row that the subscriber lacks");
        expect(violations, "has 1 that the primary lacks", "a row that only the subscriber has");
    }

    private void commitWithoutStandby() throws SQLException {
        log.print("emptying synchronous_standby_names, without a fault");
        var invariants = invariantsFactory.get();
        double since = log.now();
        var primary = cluster.leader();
        ServerConnections.execute(primary, "ALTER SYSTEM SET synchronous_standby_names = ''");
        ServerConnections.execute(primary, "SELECT pg_reload_conf()");
        awaitCondition(() -> cluster.ledger().since(since).stream().anyMatch(commit -> commit.standbys() == 0));
        ServerConnections.execute(primary, "ALTER SYSTEM RESET synchronous_standby_names");
        ServerConnections.execute(primary, "SELECT pg_reload_conf()");
        expect(safetyViolations(invariants), "too few copies", "commits with too few copies");
    }

    /** Blocks writes with a table lock. Regent does not report such a lock, so the checks must find both an outage and missing reports. */
    private void blockWrites() throws SQLException {
        log.print("blocking all writes with a lock, without a fault");
        var invariants = invariantsFactory.get();
        routes.reset();
        try (var connection = ServerConnections.connect(cluster.leader())) {
            connection.setAutoCommit(false);
            Sql.execute(connection, "LOCK TABLE told, by_route");
            awaitCondition(() -> log.now() - routes.lastCommit() > BLOCK_DURATION);
        }
        var violations = allViolations(invariants);
        routes.outages()
                .keySet()
                .forEach(route -> expect(violations, "no commit through " + route, "an outage through " + route));
        expect(violations, "regentctl list", "a list that does not report the outage");
        expect(violations, "the alert", "metrics that raise no alert");
        expect(violations, "the console", "a console that does not report the outage");
    }

    private void claimSwitchover() {
        log.print("reporting a switchover that did not happen");
        var invariants = invariantsFactory.get();
        cluster.operator().verify("Successfully switched over to \"%s\"".formatted(Target.STANDBY_1.in(cluster)));
        expect(safetyViolations(invariants), "the command said", "a success that no client sees");
    }

    private void stopPrimary() {
        log.print("stopping the primary without a fault");
        var invariants = invariantsFactory.get();
        cluster.leader().signalPostmaster("INT");
        double stopped = log.now() + 1;
        expect(clusterHealth.await(stopped, REPAIR_TIMEOUT).isPresent(), "that the cluster is well again");
        expect(allViolations(invariants), "needless outage", "a needless outage");
    }

    private void loseCommit() throws SQLException {
        log.print("deleting a row that a client was told of");
        clients.stop();
        var primary = cluster.leader();
        ServerConnections.execute(
                primary,
                "DELETE FROM told WHERE client = 1 AND number = (SELECT max(number) FROM told WHERE client = 1)");
        comparison.compare(primary);
        clients.start();
        expect(comparison.lost() == 1, "a lost commit");
    }

    private void giveAddressToSecondHost() {
        log.print("giving the leader's address to a second host");
        var standby = Target.STANDBY_1.in(cluster);
        standby.run("ip", "address", "add", Network.LEADER + "/24", "dev", "eth0")
                .orFail();
        expect(awaitCondition(() -> !vipMonitor.newOverlaps().isEmpty()), "an address on two hosts");
        standby.run("ip", "address", "delete", Network.LEADER + "/24", "dev", "eth0")
                .orFail();
    }

    /** @param keepsCommits whether the cluster has Regent's defaults, with which such a primary waits for the operator */
    private void promoteSecondPrimary(boolean keepsCommits) throws SQLException {
        log.print("promoting a standby beside the primary");
        var standby = Target.STANDBY_1.in(cluster);
        standby.agent().kill();
        // A standby's placeholder in synchronous_standby_names would block all commits on the second primary.
        ServerConnections.execute(standby, "ALTER SYSTEM SET synchronous_standby_names = ''");
        ServerConnections.execute(standby, "SELECT pg_reload_conf()");
        ServerConnections.execute(standby, "SELECT pg_promote()");
        expect(awaitCondition(() -> !cluster.ledger().newSplitBrains().isEmpty()), "two servers that accept writes");
        standby.agent().start();
        if (keepsCommits) {
            expect(
                    cluster.operator().rejoinIfAdvised(standby),
                    "that the second primary is stopped, and keeps its commits");
        }
        expect(clusterHealth.await(log.now(), REPAIR_TIMEOUT).isPresent(), "that the cluster is well again");
    }

    private void keepStandbyFromPrimary() throws SQLException {
        log.print("keeping a standby from its primary");
        var standby = Target.STANDBY_2.in(cluster);
        standby.agent().kill();
        ServerConnections.execute(standby, "ALTER SYSTEM SET primary_conninfo = ''");
        ServerConnections.execute(standby, "SELECT pg_reload_conf()");
        expect(awaitCondition(() -> !clusterHealth.check().problems().isEmpty()), "a standby that does not stream");
    }

    private static List<String> allViolations(Invariants invariants) {
        return invariants.violations(List.of()).stream().map(Violation::text).toList();
    }

    /** The violations that neither load nor {@code --ignore-bounds} excuses. */
    private static List<String> safetyViolations(Invariants invariants) {
        return invariants.violations(List.of()).stream()
                .filter(violation -> violation.failsRun(Double.POSITIVE_INFINITY, true))
                .map(Violation::text)
                .toList();
    }

    private static boolean awaitCondition(WaitFor.Condition condition) {
        try {
            WaitFor.until("a broken promise to be seen", DETECTION_TIMEOUT, condition);
            return true;
        } catch (AssertionError timeout) {
            return false;
        }
    }

    private void expect(List<String> violations, String expectedText, String what) {
        expect(violations.stream().anyMatch(violation -> violation.contains(expectedText)), what);
    }

    private void expect(boolean found, String what) {
        log.print((found ? "  found: " : "  NOT FOUND: ") + what);
        if (!found) {
            undetected.add("did not find " + what);
        }
    }
}
