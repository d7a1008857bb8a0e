package io.regent.it.torture;

import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import io.regent.postgres.PostgresVersions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Entry point of {@code ./test torture}. Runs as root, with a network and mounts of its own ({@code .ci/isolated}), in which {@code /mnt} is free for hosts.
 */
@Command(
        name = "./test torture",
        sortOptions = false,
        exitCodeOnExecutionException = 2,
        description =
                "Hosts made of namespaces, clients that write, and faults. During a fault writes must resume within its bound, the"
                        + " primary must not stop needlessly, reports must be true, and commits must have their copies. Afterwards every acknowledged commit"
                        + " must be on all members, no two servers may have acknowledged commits at the same time, and the cluster must be healthy"
                        + " within " + TortureRun.HEALTHY_TIMEOUT + " seconds.",
        footer =
                "%nExit code: 0 when all held, 1 when not, 2 when it could not run, 77 when this machine does not allow it.")
public final class Torture implements Callable<Integer> {

    static final Path HOSTS = Path.of("/mnt/hosts");
    static final Path LOGS = Path.of("/mnt/logs");

    private static final int MAX_MINUTES_OR_ROUNDS = 10_000;

    @Spec
    private CommandSpec commandSpec = CommandSpec.create();

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "for all clusters together; each gets one round at least (${DEFAULT-VALUE})")
    private int minutes = 30;

    @Option(names = "--seed", paramLabel = "N", description = "repeats the faults and settings of a run")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(
            names = "--settings",
            paramLabel = "SETTINGS",
            description =
                    "default: those of regent init; patroni: Patroni's defaults on etcd; drawn: the seed chooses them, for"
                            + " each store and mode (${DEFAULT-VALUE})")
    private Profile profile = Profile.DEFAULT;

    @Option(names = "--store", paramLabel = "STORE", description = "raft or etcd3; by default as --settings has it")
    private List<TortureDcs> dcsTypes = List.of();

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "sync, quorum or async; by default as --settings has it")
    private List<Mode> modes = List.of();

    @Option(
            names = "--faults",
            paramLabel = "SCRIPT",
            converter = ScriptConverter.class,
            description =
                    "FAULT[:TARGET[:DELAY[:SECONDS]]], with commas between faults and semicolons between rounds, in place of what chance"
                            + " chooses; as each round shows it")
    private Optional<FaultScript> script = Optional.empty();

    @Option(
            names = "--one-host",
            description = "each round is one fault of one host or its links, and outlasts the bound of that fault")
    private boolean oneHost;

    @Option(names = "--agent", paramLabel = "AGENT", description = "regent or patroni, Debian's (${DEFAULT-VALUE})")
    private Product product = Product.REGENT;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "of the clusters, from 3 on; by default as --settings has it")
    private Optional<Integer> ttl = Optional.empty();

    @Option(
            names = "--members",
            paramLabel = "MEMBERS",
            description =
                    "three, nofailover, witness, five or sites; by default three, or one of the first four with drawn settings")
    private Optional<Topology> topology = Optional.empty();

    @Option(
            names = "--route",
            paramLabel = "ROUTE",
            description = "libpq, haproxy, pgbouncer or vip; by default all, but drawn settings may have no PgBouncer")
    private List<Route> routes = List.of();

    @Option(
            names = "--postgresql",
            paramLabel = "VERSION",
            description = "a major version that .ci/postgres-versions has unpacked; by default the installed one")
    private Optional<Integer> version = Optional.empty();

    @Option(
            names = "--consumer-rounds",
            paramLabel = "N",
            description =
                    "so many switchovers and power cuts with a subscriber and Debezium, in place of --minutes and --faults")
    private Optional<Integer> consumerRounds = Optional.empty();

    @Option(
            names = "--ignore-bounds",
            description =
                    "reports missed time bounds, but does not fail for them: for a shared machine. Safety invariants still count")
    private boolean ignoreBounds;

    @Option(names = "--go-on", description = "goes on with the next round after a broken promise")
    private boolean continueAfterViolation;

    @Option(
            names = "--prove",
            description = "breaks each promise on purpose, and tells whether that is found; no faults")
    private boolean prove;

    @Option(
            names = {"-v", "--verbose"},
            description = "shows everything that happens")
    private boolean verbose;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "this text")
    @SuppressWarnings("UnusedVariable") // Picocli reads this field.
    private boolean help;

    /** Parses the value of {@code --faults}. */
    static final class ScriptConverter implements ITypeConverter<FaultScript> {
        @Override
        public FaultScript convert(String text) {
            try {
                return FaultScript.parse(text);
            } catch (IllegalArgumentException e) {
                throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    private Torture() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Torture())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((usageError, _) -> {
                    System.err.println("./test torture: " + usageError.getMessage());
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        dcsTypes = dcsTypes.isEmpty() ? profile.dcsTypes() : dcsTypes;
        modes = modes.isEmpty() ? profile.modes() : modes;
        check();
        var verdicts = new ArrayList<TortureVerdict>();
        var network = new Network();
        System.out.println("seed " + seed);
        try (var _ = new DiskGuard(HOSTS)) {
            for (TortureDcs dcsType : dcsTypes) {
                for (Mode mode : modes) {
                    verdicts.add(run(TortureSetup.of(product, profile, dcsType, mode, seed, ttl), network));
                }
            }
        }
        System.out.println();
        verdicts.forEach(System.out::println);
        return verdicts.stream().allMatch(TortureVerdict::isPassed) ? 0 : 1;
    }

    private void check() {
        if (minutes < 0 || minutes > MAX_MINUTES_OR_ROUNDS) {
            refuse("--minutes: %d is not allowed, it must be a whole number up to %d"
                    .formatted(minutes, MAX_MINUTES_OR_ROUNDS));
        }
        if (ttl.filter(seconds -> seconds < 3 || seconds > TortureRun.HEALTHY_TIMEOUT)
                .isPresent()) {
            refuse("--ttl: %d is not allowed, it must be a whole number from 3 to %d"
                    .formatted(ttl.orElseThrow(), TortureRun.HEALTHY_TIMEOUT));
        }
        if (!routes.stream().allMatch(route -> route.worksWith(product))) {
            refuse("--route: %s is not allowed with --agent patroni, it must be libpq or haproxy".formatted(routes));
        }
        if (version.filter(wanted -> !PostgresVersions.present().containsKey(wanted))
                .isPresent()) {
            refuse("--postgresql: %d is not on this machine, it must be one of %s; .ci/postgres-versions unpacks more"
                    .formatted(version.orElseThrow(), PostgresVersions.present().keySet()));
        }
        if (consumerRounds
                .filter(count -> count < 1 || count > MAX_MINUTES_OR_ROUNDS)
                .isPresent()) {
            refuse("--consumer-rounds: %d is not allowed, it must be a whole number from 1 to %d"
                    .formatted(consumerRounds.orElseThrow(), MAX_MINUTES_OR_ROUNDS));
        }
        if (consumerRounds.isPresent() && (profile != Profile.DEFAULT || modes.contains(Mode.ASYNC))) {
            refuse("--consumer-rounds: it needs --settings default and a synchronous mode");
        }
        if (oneHost && (script.isPresent() || consumerRounds.isPresent())) {
            refuse("--one-host: it draws the faults, so it is not allowed with --faults or --consumer-rounds");
        }
        boolean hasSites = topology.equals(Optional.of(Topology.SITES));
        if (!hasSites
                && script.stream()
                        .flatMap(faultScript -> faultScript.rounds().stream())
                        .flatMap(List::stream)
                        .anyMatch(planned -> TortureFault.SITE_FAULTS.contains(planned.fault())
                                || Network.SITES.contains(planned.target().toString()))) {
            refuse("--faults: the faults and targets of sites need --members sites");
        }
        if (hasSites && product == Product.PATRONI) {
            refuse("--members sites: Patroni 4.1 has no sites; choose five");
        }
        if (prove && topology.equals(Optional.of(Topology.WITNESS))) {
            refuse("--members witness: --prove needs two standbys; choose three, nofailover or five");
        }
        if (product == Product.PATRONI && profile == Profile.DEFAULT) {
            refuse("--agent patroni: it cannot run the settings of regent init; add --settings patroni");
        }
        if (product == Product.PATRONI && dcsTypes.contains(TortureDcs.RAFT)) {
            refuse("--agent patroni: it does not know the store raft; add --store etcd3");
        }
    }

    private void refuse(String usageError) {
        throw new CommandLine.ParameterException(commandSpec.commandLine(), usageError);
    }

    private TortureVerdict run(TortureSetup setup, Network network) throws Exception {
        System.out.printf("%n%s%n", setup);
        var logs = LOGS.resolve(setup.toString());
        Shell.run("rm", "-rf", logs.toString()).orFail();
        Shell.run("mkdir", "-p", logs.toString()).orFail();
        var random = setup.random();
        var variedSettings = VariedSettings.of(
                setup, random, prove ? topology.or(() -> Optional.of(Topology.THREE)) : topology, routes);
        try (var run = new TortureRun(
                setup,
                variedSettings,
                version.map(PostgresVersions::server).orElseGet(PostgresBinaries::folder),
                network,
                HOSTS,
                logs,
                verbose)) {
            run.start();
            if (prove) {
                return run.prove();
            }
            if (consumerRounds.isPresent()) {
                run.tortureConsumers(ConsumerRound.randomRounds(random, consumerRounds.get()), continueAfterViolation);
                return run.verdict();
            }
            var impossible = setup.inapplicableFaults(variedSettings.topology());
            run.torture(
                    oneHost ? FaultPlan.ofOneHost(random, impossible) : new FaultPlan(random, script, impossible),
                    Duration.ofMinutes(minutes).dividedBy((long) dcsTypes.size() * modes.size()),
                    continueAfterViolation,
                    ignoreBounds);
            return run.verdict();
        }
    }
}
