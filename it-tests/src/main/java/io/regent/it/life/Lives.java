package io.regent.it.life;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Workspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Entry point of {@code ./test life}. Runs as root, in a network namespace and a PID namespace of its own. */
@Command(
        name = "./test life",
        sortOptions = false,
        exitCodeOnExecutionException = 2,
        description =
                "Sets up a cluster on systemd hosts, and types tasks of the manual in random order. After each task, every member and the"
                        + " subscriber must have all acknowledged commits, and amcheck, WAL archiving, PgBouncer, Prometheus and doctor are checked.",
        footer = "%nExit code: 0 when all lives passed, 1 when one failed, 2 when it could not run.")
public final class Lives implements Callable<Integer> {

    private static final Path LOGS = Distribution.top().resolve("target/life");

    @Spec
    private CommandSpec commands = CommandSpec.create();

    @Option(names = "--seed", paramLabel = "N", description = "of the first life; each further life has the next")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(names = "--tasks", paramLabel = "N", description = "in each life; 10, or as many as --only names")
    private Optional<Integer> tasks = Optional.empty();

    @Option(names = "--lives", paramLabel = "N", description = "one after the other (${DEFAULT-VALUE})")
    private int lives = 1;

    @Option(
            names = "--only",
            paramLabel = "TASK",
            split = ",",
            description = "these tasks, in this order: ${COMPLETION-CANDIDATES}")
    private List<Task> only = List.of();

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "for regent init; raise it on a busy machine")
    private Optional<Integer> ttl = Optional.empty();

    @Option(
            names = "--system",
            paramLabel = "DIR",
            required = true,
            description =
                    "a Debian system with systemd, PostgreSQL 15 and 17, pgBackRest, PgBouncer, nftables and curl; ./test makes one")
    private Path system = Path.of("");

    @Option(
            names = "--package",
            paramLabel = "DEB",
            description = "Regent's package, if the system lacks it; ./test builds it")
    private Optional<Path> deb = Optional.empty();

    @Option(
            names = "--update-from",
            paramLabel = "DEB",
            description = "instead of tasks, update a cluster of this older package; ./test update builds it")
    private Optional<Path> oldDeb = Optional.empty();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "this text")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean help;

    private Lives() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Lives())
                .setParameterExceptionHandler((misuse, _) -> {
                    System.err.println("./test life: " + misuse.getMessage());
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(arguments));
    }

    @Override
    public Integer call() {
        int count = tasks.orElse(only.isEmpty() ? 10 : only.size());
        require(count >= 0, "--tasks: %d is not allowed, it must be 0 or more".formatted(count));
        require(lives >= 1, "--lives: %d is not allowed, it must be 1 or more".formatted(lives));
        require(
                Files.isDirectory(system.resolve("usr/lib/systemd")),
                "--system: %s is not allowed, it must be the root directory of a system with systemd"
                        .formatted(system));
        require(
                oldDeb.isEmpty() || (deb.isPresent() && tasks.isEmpty() && only.isEmpty()),
                "--update-from needs --package, and allows neither --tasks nor --only");
        require(Network.isEmpty(), "this network namespace is in use; start the program with ./test life");
        Network.create();
        int failed = 0;
        try (var workspace = new Workspace(LOGS)) {
            Path installed = oldDeb.or(() -> deb)
                    .map(file -> Lab.install(file, system.toAbsolutePath(), workspace))
                    .orElse(system.toAbsolutePath());
            for (int life = 0; life < lives; life++) {
                failed += passes(seed + life, count, installed) ? 0 : 1;
            }
        }
        System.out.printf("%d passed, %d failed, 0 skipped%n", lives - failed, failed);
        return failed == 0 ? 0 : 1;
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandLine.ParameterException(commands.commandLine(), otherwise);
        }
    }

    private boolean passes(long lifeSeed, int count, Path installed) {
        Path logs = LOGS.resolve(Long.toString(lifeSeed));
        try (var workspace = new Workspace(logs)) {
            var lab = new Lab(installed, workspace);
            Life life =
                    oldDeb.isPresent() ? Life.beforeUpdate(lab, lifeSeed, ttl) : Life.drawn(lab, lifeSeed, ttl, only);
            try {
                lab.transcript().heading("life " + lifeSeed);
                if (oldDeb.isPresent()) {
                    new Update(life, deb.orElseThrow()).perform();
                } else {
                    life.live(count);
                }
                lab.transcript().heading("life %d passed".formatted(lifeSeed));
                return true;
            } catch (Exception | AssertionError failure) {
                if (!workspace.ended()) {
                    lab.transcript().failure(failure);
                    life.checks.recordState();
                    System.out.printf("%nRepeat it with: %s%nLogs: %s%n", repetition(lifeSeed, count), logs);
                }
                return false;
            }
        }
    }

    private String repetition(long lifeSeed, int count) {
        return (oldDeb.isPresent() ? "./test update" : "./test life --seed %d --tasks %d".formatted(lifeSeed, count))
                + ttl.map(seconds -> " --ttl " + seconds).orElse("")
                + (only.isEmpty()
                        ? ""
                        : only.stream().map(Task::toString).collect(Collectors.joining(",", " --only ", "")));
    }
}
