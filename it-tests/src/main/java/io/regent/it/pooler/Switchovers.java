package io.regent.it.pooler;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Entry point of {@code ./test switchovers}. */
@Command(
        name = "./test switchovers",
        sortOptions = false,
        exitCodeOnExecutionException = 2,
        description =
                "Switchovers in a row, while clients write through two real PgBouncers: no transaction may fail or be lost. Then agents and"
                        + " poolers are killed in the middle of some more: no pooler may hold its clients back for ever.",
        footer = "%nExit code: 0 when all held, 1 when not, 2 when it could not run.")
public final class Switchovers implements Callable<Integer> {

    private static final int LONGEST = 100_000;
    private static final int LATEST_DEATH = 1500;
    private static final int BETWEEN_RESTARTS = 10;

    @Spec
    private CommandSpec commands = CommandSpec.create();

    @Option(names = "--count", paramLabel = "N", description = "how many (${DEFAULT-VALUE})")
    private int count = 100;

    @Option(
            names = "--accidents",
            paramLabel = "N",
            description = "in how many more somebody is killed (${DEFAULT-VALUE})")
    private int accidents = 9;

    @Option(names = "--seed", paramLabel = "N", description = "repeats who is killed, and when")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "this text")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean help;

    private Switchovers() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Switchovers())
                .setParameterExceptionHandler((misuse, _) -> {
                    System.err.println("./test switchovers: " + misuse.getMessage());
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (count < 1 || count > LONGEST || accidents < 0 || accidents > LONGEST) {
            throw new CommandLine.ParameterException(
                    commands.commandLine(),
                    "--count and --accidents must be whole numbers up to %d, and one switchover is the least"
                            .formatted(LONGEST));
        }
        try (var workspace = new Workspace(Distribution.top().resolve("target/switchovers"))) {
            var cluster = PooledCluster.start(workspace, SettingsOfCluster.QUICK);
            var series = Series.of(cluster, workspace, wanted(), number -> {
                System.out.print(number % 10 == 0 ? " " + number : ".");
                System.out.flush();
            });
            var waits = series.waits().stream().sorted().toList();
            System.out.printf(
                    "%n%d switchovers, and %d restarts of servers and agents between them: %d transactions committed, %d faults; a client waited %d ms at most, %d ms in the median case%n",
                    count,
                    series.waits().size() - count,
                    series.transactions(),
                    series.faults().size(),
                    waits.getLast().toMillis(),
                    waits.get(waits.size() / 2).toMillis());
            series.faults().forEach(System.out::println);
            killSomebody(cluster);
            return series.faults().isEmpty() ? 0 : 1;
        }
    }

    /** After every tenth switchover a server is restarted, or an agent is. */
    private List<HandOver> wanted() {
        return IntStream.rangeClosed(1, count)
                .boxed()
                .flatMap(number -> number % BETWEEN_RESTARTS > 0
                        ? Stream.of(HandOver.SWITCHOVER)
                        : Stream.of(
                                HandOver.SWITCHOVER,
                                number % (2 * BETWEEN_RESTARTS) > 0
                                        ? HandOver.RESTART_OF_THE_SERVER
                                        : HandOver.RESTART_OF_THE_AGENT))
                .toList();
    }

    private void killSomebody(PooledCluster cluster) {
        System.out.println("seed " + seed);
        var chance = new Random(seed);
        var kinds = List.of(Accident.values());
        for (int number = 0; number < accidents; number++) {
            var accident = kinds.get(number % kinds.size());
            var after = Duration.ofMillis(chance.nextInt(LATEST_DEATH));
            System.out.printf(
                    "%s killed %d ms after the request: every pooler lets its clients go on %d ms later%n",
                    accident.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    after.toMillis(),
                    accident.happens(cluster, after).toMillis());
        }
    }
}
