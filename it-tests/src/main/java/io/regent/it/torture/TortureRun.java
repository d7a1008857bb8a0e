package io.regent.it.torture;

import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.it.harness.WaitFor;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One torture test run: starts a cluster, injects rounds of faults, and checks the invariants after each round. */
final class TortureRun implements AutoCloseable {

    /** In seconds after the last fault: the deadline for the cluster to be healthy. */
    static final int HEALTHY_TIMEOUT = 60;

    /** In seconds: how much longer the run waits, to find out whether a late cluster recovers at all. */
    private static final int LATE_RECOVERY_TIMEOUT = 120;

    private static final Duration FIRST_START_TIMEOUT = Duration.ofMinutes(4);
    /** The number of the host with HAProxy, Prometheus and the subscriber. */
    private static final int GATEWAY = 9;

    private static final int MAX_COMPARISON_ATTEMPTS = 3;

    private final TortureSetup setup;
    private final VariedSettings variedSettings;
    private final Path postgresql;
    private final Path folder;
    private final Network network;
    private final RunLog log;
    private final VipMonitor vipMonitor;
    private final List<Host> hosts;
    private final List<Host> members;
    private final Host gateway;
    private final Optional<Certificates> tls;
    private final Routes routes;
    private final TortureCluster cluster;
    private final CommitLedger ledger = new CommitLedger();
    private final Clients clients;
    private final ClusterHealth clusterHealth;
    private final CommitComparison comparison;
    private final StateWatch stateWatch;
    private final LastChangeTime lastChange;
    private final List<String> otherViolations = new ArrayList<>();
    private Optional<Consumers> consumers = Optional.empty();
    private int rounds;
    private double outage;

    /**
     * @param postgresql the folder of the PostgreSQL binaries
     * @param folder where the hosts are created
     * @param logs gets a folder for each host, and is kept after the run
     */
    TortureRun(
            TortureSetup setup,
            VariedSettings variedSettings,
            Path postgresql,
            Network network,
            Path folder,
            Path logs,
            boolean verbose) {
        this.variedSettings = variedSettings;
        this.setup = setup;
        this.postgresql = postgresql;
        this.folder = folder;
        this.network = network;
        log = new RunLog(logs.resolve("events.log"), verbose);
        vipMonitor = new VipMonitor(log);
        hosts = IntStream.rangeClosed(1, variedSettings.topology().hosts())
                .mapToObj(number -> new Host(number, variedSettings.walVolume(), network, vipMonitor, folder, logs))
                .toList();
        members = hosts.subList(0, variedSettings.topology().members());
        gateway = new Host(GATEWAY, false, network, vipMonitor, folder, logs);
        routes = new Routes(variedSettings.routes(), members, gateway, log);
        tls = setup.hasTls() ? Optional.of(Certificates.issue(folder.resolve("tls"), hosts)) : Optional.empty();
        var operator = new Operator(setup, hosts, tls, logs, log);
        cluster = new TortureCluster(
                hosts, members, setup.dcsType(), operator, new Endpoints(tls), ledger, new ArrayList<>());
        clients = new Clients(setup.profile(), members, ledger, log);
        clusterHealth = new ClusterHealth(members, ledger, log, hasVirtualIps());
        comparison = new CommitComparison(members, ledger, new CommitLossPolicy(setup), log);
        lastChange = new LastChangeTime(log::now);
        stateWatch = new StateWatch(members, cluster.endpoints(), lastChange, log);
    }

    /** Returns when the cluster is healthy and the clients are writing. */
    void start() throws SQLException {
        log.print("ttl %d, %s, %s".formatted(setup.ttl(), variedSettings, postgresql));
        if (variedSettings.topology() == Topology.SITES) {
            network.openSites(folder);
        }
        var services = new HostServices(setup, variedSettings, postgresql, hosts, tls, log);
        for (Host host : hosts) {
            host.install(services.of(host));
            host.boot();
        }
        gateway.install(services.ofGateway(gateway));
        gateway.boot();
        var primary = WaitFor.value("a cluster that is well", FIRST_START_TIMEOUT, () -> {
            var finding = clusterHealth.check();
            return finding.problems().isEmpty() ? finding.primary() : Optional.empty();
        });
        ServerConnections.execute(primary, String.join(";", Client.TABLE, RouteClient.TABLE, LongQuery.TABLE));
        clients.start();
        routes.start();
        clusterHealth.await(log.now(), LATE_RECOVERY_TIMEOUT);
        var routesWithoutCommit = routes.awaitCommits(0, FIRST_START_TIMEOUT);
        if (!routesWithoutCommit.isEmpty()) {
            throw new IllegalStateException(
                    "no commit through %s before the first fault".formatted(routesWithoutCommit));
        }
    }

    private Consumers subscribe(SlotConsumer... wanted) throws SQLException {
        int version = Integer.parseInt(
                ServerConnections.query(cluster.leader(), "SELECT current_setting('server_version_num')::int / 10000")
                        .getFirst());
        var subscribed =
                new Consumers(List.of(wanted), version, setup.mode(), cluster, new SlotReports(cluster, tls), log);
        consumers = Optional.of(subscribed);
        ServerConnections.execute(cluster.leader(), SubscriptionConsumer.PUBLICATION);
        subscribed.start();
        return subscribed;
    }

    /** Whether the cluster has virtual IPs. Patroni does not manage them. */
    private boolean hasVirtualIps() {
        return setup.product() == Product.REGENT;
    }

    /**
     * Runs rounds of faults until the time is over: at least one round, and all rounds of a script.
     *
     * @param continueAfterViolation whether to continue after a violation
     * @param ignoreBounds whether missed time bounds are only reported
     */
    void torture(FaultPlan plan, Duration time, boolean continueAfterViolation, boolean ignoreBounds)
            throws SQLException {
        if (setup.hasSubscriber()) {
            subscribe(new SubscriptionConsumer(gateway, members));
        }
        if (plan.mayHave(TortureFault.RESTORE_SNAPSHOT)) {
            hosts.forEach(host -> host.disks().forEach(Disk::takeSnapshot));
        }
        log.print("%s leads; the rounds begin".formatted(cluster.leader()));
        double end = log.now() + time.toSeconds();
        do {
            rounds++;
            round(plan.next(), ignoreBounds);
        } while ((log.now() < end || plan.isUnfinished())
                && (continueAfterViolation || verdict().isPassed()));
        if (consumers.isPresent()) {
            consumers.get().summarize();
        }
    }

    /** Runs these rounds with a subscriber and Debezium. The invariants during a fault are not observed. */
    void tortureConsumers(List<ConsumerRound> plan, boolean continueAfterViolation) throws SQLException {
        var slotConsumers = subscribe(new SubscriptionConsumer(gateway, members), new Debezium(gateway));
        while (rounds < plan.size() && (continueAfterViolation || verdict().isPassed())) {
            var round = plan.get(rounds++);
            log.print("round %d: %s".formatted(rounds, round));
            slotConsumers.before(List.of(round.fault())).forEach(this::recordViolation);
            round.inject(cluster, slotConsumers, log);
            cluster.heal();
            var stayStopped = slotConsumers.all().stream()
                    .filter(consumer -> rounds < plan.size()
                            && round.readSpeedOf(consumer) == SlotConsumer.ReadSpeed.STOPPED
                            && plan.get(rounds).readSpeedOf(consumer) == SlotConsumer.ReadSpeed.STOPPED)
                    .toList();
            awaitHealthy(log.now()).ifPresent(primary -> {
                outage = Math.max(outage, ledger.outage());
                log.print("  %s leads; longest outage %.1f s".formatted(primary, ledger.outage()));
                compare(primary, stayStopped);
            });
            findSplitBrains();
        }
        slotConsumers.summarize();
    }

    /** Violates each invariant on purpose. The verdict fails if a violation is not detected. */
    TortureVerdict prove() throws SQLException {
        var selfTest = new InvariantSelfTest(
                cluster, clients, clusterHealth, comparison, vipMonitor, routes, this::observe, log);
        if (setup.hasSubscriber()) {
            selfTest.changeSubscriber(subscribe(new SubscriptionConsumer(gateway, members)), gateway);
        }
        var undetected = selfTest.run(setup);
        return new TortureVerdict(setup, 0, ledger.count(), 0, 0, 0, 0, undetected, 0);
    }

    TortureVerdict verdict() {
        return new TortureVerdict(
                setup,
                rounds,
                ledger.count(),
                comparison.lost(),
                comparison.lostWithinLimit(),
                ledger.splitBrains(),
                ledger.allSplitBrainCommits(),
                List.copyOf(otherViolations),
                outage);
    }

    private void round(List<PlannedFault> faults, boolean ignoreBounds) {
        log.print("round %d: %s".formatted(rounds, FaultScript.text(faults)));
        consumers.ifPresent(subscribed -> subscribed
                .before(faults.stream().map(PlannedFault::fault).toList())
                .forEach(this::recordViolation));
        var invariants = setup.product() == Product.REGENT ? Optional.of(observe()) : Optional.<Invariants>empty();
        var prediction = SitePrediction.before(faults, cluster);
        prediction.ifPresent(expected -> log.print("  what-if: " + expected.predicted()));
        int commitsBefore = ledger.count();
        routes.reset();
        var partitionViolations = PartitionedLeaderCheck.appliesTo(faults, setup)
                ? CompletableFuture.supplyAsync(new PartitionedLeaderCheck(cluster, stateWatch)::violations)
                : CompletableFuture.completedFuture(List.<String>of());
        var causeViolations = CauseReportedCheck.watch(faults, setup, cluster);
        var injectedFaults = new Round(cluster, lastChange, log).inject(faults);
        double load = load();
        report(
                prediction
                        .flatMap(expected -> expected.violation(
                                cluster.leader().toString(), log.now() - ledger.lastAcknowledged(), setup.ttl()))
                        .stream()
                        .toList(),
                load,
                ignoreBounds);
        partitionViolations.join().forEach(this::recordViolation);
        report(causeViolations.join(), load, ignoreBounds);
        cluster.heal();
        log.logDetail("HEALED");
        double healedAt = log.now();
        cluster.operator().finish();
        var healthy = awaitHealthy(healedAt);
        healthy.ifPresent(primary -> {
            double took = log.now() - healedAt;
            routes.awaitCommits(healedAt, Duration.ofSeconds(HEALTHY_TIMEOUT + LATE_RECOVERY_TIMEOUT))
                    .forEach(route -> recordViolation("no commit through %s after the last fault".formatted(route)));
            outage = Math.max(outage, ledger.outage());
            log.print("  well %.0f s after the last fault, %s leads; %d commits, longest outage %.1f s (%s)"
                    .formatted(took, primary, ledger.count() - commitsBefore, ledger.outage(), routes.summary()));
        });
        invariants.ifPresent(
                observed -> report(observed.violations(injectedFaults), Math.max(load, load()), ignoreBounds));
        healthy.ifPresent(primary -> {
            compare(primary, List.of());
            if (setup.dcsType() == TortureDcs.RAFT) {
                awaitVoters();
            }
            if (hasVirtualIps()) {
                new VipReportCheck(members, cluster.operator(), cluster.endpoints())
                        .violations()
                        .forEach(this::recordViolation);
            }
        });
        findSplitBrains();
        vipMonitor.newOverlaps().forEach(this::recordViolation);
    }

    /** Waits until {@code regentctl list} reports no unavailable voter of the embedded DCS. */
    private void awaitVoters() {
        try {
            WaitFor.until(
                    "all voters to count",
                    Duration.ofSeconds(HEALTHY_TIMEOUT + LATE_RECOVERY_TIMEOUT),
                    () -> !cluster.operator().table().output().contains("of the embedded DCS"));
        } catch (AssertionError timeout) {
            recordViolation("not all voters of the embedded DCS count after the last fault");
        }
    }

    private Invariants observe() {
        return new Invariants(setup, variedSettings, cluster, routes, gateway, lastChange, stateWatch.stalls(), log);
    }

    private void report(List<Violation> violations, double load, boolean ignoreBounds) {
        for (Violation violation : violations) {
            if (violation.failsRun(load, ignoreBounds)) {
                recordViolation(violation.text());
            } else {
                log.print("  not counted, at a load of %.1f for each processor: %s".formatted(load, violation.text()));
            }
        }
    }

    /** The load average divided by the number of CPUs. */
    private static double load() {
        return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
                / Runtime.getRuntime().availableProcessors();
    }

    private Optional<Host> awaitHealthy(double healedAt) {
        var primaryInTime = clusterHealth.await(healedAt, HEALTHY_TIMEOUT);
        if (primaryInTime.isPresent()) {
            return primaryInTime;
        }
        cluster.operator().list();
        var latePrimary = clusterHealth.await(healedAt, HEALTHY_TIMEOUT + LATE_RECOVERY_TIMEOUT);
        double load = load();
        if (latePrimary.isEmpty()) {
            cluster.operator().list();
            recordViolation("not well after %d s: %s"
                    .formatted(
                            HEALTHY_TIMEOUT + LATE_RECOVERY_TIMEOUT,
                            String.join("; ", clusterHealth.check().problems())));
        } else if (load > Violation.OVERLOAD_THRESHOLD) {
            log.print("  late, on a machine with %.0f times the work that it can do".formatted(load));
        } else {
            recordViolation("well only after %.0f s".formatted(log.now() - healedAt));
        }
        return latePrimary;
    }

    /** Compares the members and consumers with the primary. It retries, because an operator's command may still be restarting a member. */
    private void compare(Host lastKnownPrimary, List<SlotConsumer> stayStopped) {
        clients.stop();
        var primary = Optional.of(lastKnownPrimary);
        for (int attempt = 1; ; attempt++) {
            try {
                comparison.compare(primary.orElse(lastKnownPrimary)).forEach(this::recordViolation);
                if (consumers.isPresent()) {
                    consumers
                            .get()
                            .compare(primary.orElse(lastKnownPrimary), stayStopped)
                            .forEach(this::recordViolation);
                }
                break;
            } catch (SQLException e) {
                log.logDetail("cannot compare: " + e.getMessage());
                if (attempt == MAX_COMPARISON_ATTEMPTS) {
                    recordViolation("members cannot be compared: " + e.getMessage());
                    break;
                }
                primary = clusterHealth.await(Double.NEGATIVE_INFINITY, HEALTHY_TIMEOUT);
            }
        }
        clients.start();
    }

    private void findSplitBrains() {
        ledger.newSplitBrains()
                .forEach(pair -> log.print(
                        "TWO SERVERS: %s on timeline %d told of %d commits after %s on timeline %d had begun to"
                                .formatted(
                                        pair.former().server(),
                                        pair.former().timeline(),
                                        ledger.splitBrainCommits(pair),
                                        pair.latter().server(),
                                        pair.latter().timeline())));
    }

    private void recordViolation(String violation) {
        otherViolations.add("round %d: %s".formatted(rounds, violation));
        log.print("BROKEN: " + violation);
    }

    /** Stops the clients and removes the hosts. The logs are kept. */
    @Override
    public void close() {
        clients.stop();
        routes.stop();
        consumers.ifPresent(Consumers::close);
        stateWatch.close();
        cluster.endpoints().close();
        hosts.forEach(Host::remove);
        gateway.remove();
        network.closeSites();
        vipMonitor.close();
        log.close();
        Shell.run("rm", "-rf", folder.toString());
    }
}
