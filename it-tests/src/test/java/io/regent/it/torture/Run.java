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

/** One cluster of three hosts, from its first start to the verdict. */
final class Run implements AutoCloseable {

    /** In seconds after the last fault: when a cluster has to be well. */
    static final int LIMIT = 60;

    /** In seconds: for so much longer it is seen whether a cluster that is late comes back at all. */
    private static final int PATIENCE = 120;
    /** With so many processes waiting for each processor a cluster may be late. */
    private static final int BUSY = 3;

    private static final Duration FIRST_START = Duration.ofMinutes(4);
    private static final Duration RESTART = Duration.ofSeconds(5);
    private static final int COMPARISONS = 3;

    private final Setup setup;
    private final Path folder;
    private final RunLog log;
    private final AddressWatch addresses;
    private final AddressClient addressClient;
    private final List<Host> hosts;
    private final Scene scene;
    private final Ledger ledger = new Ledger();
    private final Clients clients;
    private final ClusterHealth clusterHealth;
    private final Comparison comparison;
    private final StateWatch watch;
    private final List<String> broken = new ArrayList<>();
    private int rounds;
    private double outage;

    /**
     * @param folder where the hosts are made
     * @param logs is left behind, with a folder for each host
     */
    Run(Setup setup, Network network, Path folder, Path logs, boolean verbose) {
        this.setup = setup;
        this.folder = folder;
        log = new RunLog(logs.resolve("events.log"), verbose);
        addresses = new AddressWatch(log);
        addressClient = new AddressClient(log);
        hosts = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new Host(number, network, addresses, folder, logs))
                .toList();
        var operator = new Operator(setup, hosts, logs, log);
        scene = new Scene(hosts, setup.store(), operator, ledger);
        clients = new Clients(hosts, ledger, log);
        clusterHealth = new ClusterHealth(hosts, ledger, log, addressesMove());
        comparison = new Comparison(hosts, ledger, new Loss(setup.mode()), log);
        watch = new StateWatch(hosts, log);
    }

    /** Returns when clients write into a cluster that is well. */
    void start(Circumstances circumstances) throws SQLException {
        log.detail("%s, %s".formatted(setup, circumstances));
        for (Host host : hosts) {
            host.install(services(host, circumstances));
            host.boot();
        }
        var primary = WaitFor.value("a cluster that is well", FIRST_START, () -> {
            var finding = clusterHealth.look();
            return finding.missing().isEmpty() ? finding.primary() : Optional.empty();
        });
        ServerConnections.execute(primary, Client.TABLE);
        clients.start();
        if (addressesMove()) {
            ServerConnections.execute(primary, AddressClient.TABLE);
            addressClient.start();
        }
        clusterHealth.await(log.now(), PATIENCE);
    }

    /** Patroni leaves that to others. */
    private boolean addressesMove() {
        return setup.product() == Product.REGENT;
    }

    private List<Service> services(Host host, Circumstances circumstances) {
        var services = new ArrayList<Service>();
        if (setup.store() == TortureStore.ETCD3) {
            services.add(new Service(host, "etcd", TortureStore.etcd(host, hosts), RESTART, log));
        }
        var file = host.write("agent.yml", MemberFile.yaml(host, hosts, setup, circumstances));
        services.add(
                new Service(host, "agent", List.of(setup.product().agent().toString(), file.toString()), RESTART, log));
        return services;
    }

    /**
     * Rounds of faults until the time is over; one at least, and all that somebody has written down.
     *
     * @param goOn whether a broken promise does not end it
     */
    void torture(Plan plan, Duration time, boolean goOn) {
        double end = log.now() + time.toSeconds();
        do {
            rounds++;
            round(plan.next());
        } while ((log.now() < end || plan.isUnfinished()) && (goOn || verdict().good()));
    }

    /** Breaks each promise on purpose. What is not found makes the verdict a bad one. */
    TortureVerdict prove() throws SQLException {
        var unseen = new Proof(scene, clients, clusterHealth, comparison, addresses, log).run();
        return new TortureVerdict(setup, 0, ledger.count(), 0, 0, 0, 0, unseen, 0);
    }

    TortureVerdict verdict() {
        return new TortureVerdict(
                setup,
                rounds,
                ledger.count(),
                comparison.lost(),
                comparison.lostWithinLimit(),
                ledger.doubleWriters(),
                ledger.toldBesideAnother(),
                List.copyOf(broken),
                outage);
    }

    private void round(List<PlannedFault> faults) {
        log.say("round %d: %s".formatted(rounds, FaultScript.text(faults)));
        int before = ledger.count();
        addressClient.forget();
        var missing = CutOffLeader.isAllOf(faults, setup)
                ? CompletableFuture.supplyAsync(new CutOffLeader(scene, watch)::missing)
                : CompletableFuture.completedFuture(List.<String>of());
        new Round(scene, log).inflict(faults);
        missing.join().forEach(this::breakPromise);
        scene.heal();
        log.detail("HEALED");
        double healed = log.now();
        scene.operator().finish();
        awaitWell(healed).ifPresent(primary -> {
            outage = Math.max(outage, ledger.outage());
            log.say("  well %.0f s after the last fault, %s leads; %d commits, longest outage %.1f s%s"
                    .formatted(
                            log.now() - healed,
                            primary,
                            ledger.count() - before,
                            ledger.outage(),
                            addressesMove()
                                    ? ", %.1f s for who knows one address".formatted(addressClient.outage())
                                    : ""));
            compare(primary);
            if (addressesMove()) {
                new AddressReports(hosts, scene.operator()).missing().forEach(this::breakPromise);
            }
        });
        findDoubleWriters();
        addresses.newPairs().forEach(this::breakPromise);
    }

    private Optional<Host> awaitWell(double healed) {
        var intime = clusterHealth.await(healed, LIMIT);
        if (intime.isPresent()) {
            return intime;
        }
        scene.operator().list();
        var late = clusterHealth.await(healed, LIMIT + PATIENCE);
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
                / Runtime.getRuntime().availableProcessors();
        if (late.isEmpty()) {
            scene.operator().list();
            breakPromise("not well after %d s: %s"
                    .formatted(
                            LIMIT + PATIENCE,
                            String.join("; ", clusterHealth.look().missing())));
        } else if (load > BUSY) {
            log.say("  late, on a machine with %.0f times the work that it can do".formatted(load));
        } else {
            breakPromise("well only after %.0f s".formatted(log.now() - healed));
        }
        return late;
    }

    /** A member may still be restarted by what an operator has asked for; then it is looked at again. */
    private void compare(Host seen) {
        clients.silence();
        var primary = Optional.of(seen);
        for (int attempt = 1; ; attempt++) {
            try {
                comparison.compare(primary.orElse(seen)).forEach(this::breakPromise);
                break;
            } catch (SQLException e) {
                log.detail("cannot compare: " + e.getMessage());
                if (attempt == COMPARISONS) {
                    breakPromise("members cannot be compared: " + e.getMessage());
                    break;
                }
                primary = clusterHealth.await(Double.NEGATIVE_INFINITY, LIMIT);
            }
        }
        clients.speak();
    }

    private void findDoubleWriters() {
        ledger.newDoubleWriters()
                .forEach(pair ->
                        log.say("TWO SERVERS: %s on timeline %d told of %d commits after %s on timeline %d had begun to"
                                .formatted(
                                        pair.former().server(),
                                        pair.former().timeline(),
                                        ledger.toldBeside(pair),
                                        pair.latter().server(),
                                        pair.latter().timeline())));
    }

    private void breakPromise(String what) {
        broken.add("round %d: %s".formatted(rounds, what));
        log.say("BROKEN: " + what);
    }

    /** Ends everything. The logs stay. */
    @Override
    public void close() {
        clients.end();
        addressClient.end();
        watch.close();
        hosts.forEach(Host::remove);
        addresses.close();
        log.close();
        Shell.run("rm", "-rf", folder.toString());
    }
}
