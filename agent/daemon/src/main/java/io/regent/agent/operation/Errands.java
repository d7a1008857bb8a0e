package io.regent.agent.operation;

import io.regent.postgres.server.Program;
import io.regent.restapi.Errand;
import io.regent.restapi.ErrandAnswer;
import io.regent.restapi.ErrandAnswer.Failed;
import io.regent.restapi.ErrandAnswer.Report;
import io.regent.transport.json.Json;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs {@code regentctl} for the console, in a process of its own: it needs more memory than the agent has, and asks what an agent never does.
 * The cluster is the one of the configuration.
 */
final class Errands {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** The doctor ends with more when it has found something. */
    private static final int WORST_FINDING = 5;

    private static final int NOTICES = 3;

    private final Optional<Path> configuration;
    private final Map<String, String> settings;
    private final Path regentctl;

    private final Set<Errand> underWay = ConcurrentHashMap.newKeySet();

    /**
     * @param configuration of this member; empty when it is in the environment
     * @param environment of the agent
     * @param regentctl the program; it need not be there
     */
    Errands(Optional<Path> configuration, Map<String, String> environment, Path regentctl) {
        this.configuration = configuration;
        this.settings = settingsIn(environment);
        this.regentctl = regentctl;
    }

    /** No other program gets these. The options for Java are the agent's alone. */
    private static Map<String, String> settingsIn(Map<String, String> environment) {
        var settings = new HashMap<>(environment);
        settings.keySet().removeIf(name -> !name.matches("(PATRONI|REGENT|KUBERNETES)_.*"));
        settings.remove("REGENT_JAVA_OPTS");
        return settings;
    }

    /**
     * Where the installation has it that this agent runs from.
     *
     * @param classPath of the agent, whose first entry lies in the folder {@code lib} of the installation
     */
    static Path programBeside(String classPath) {
        Path library = Path.of(classPath.split(File.pathSeparator, 2)[0]).toAbsolutePath();
        return library.resolve("../../bin/regentctl").normalize();
    }

    ErrandAnswer run(Errand errand) {
        if (!Files.isExecutable(regentctl)) {
            return new Failed("regentctl is not installed with this agent: cannot execute " + regentctl);
        }
        if (!underWay.add(errand)) {
            return new Failed(name(errand) + " is already running for another request. Try again later");
        }
        try {
            return finish(errand, program(errand).within(LIMIT));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Failed("the agent is shutting down");
        }
    }

    private ErrandAnswer finish(Errand errand, Program program) throws InterruptedException {
        try {
            return answer(errand, program.run());
        } finally {
            underWay.remove(errand);
        }
    }

    private Program program(Errand errand) {
        var command = new ArrayList<>(List.of(regentctl.toString()));
        configuration.ifPresent(file -> command.addAll(List.of("-c", file.toString())));
        command.addAll(words(errand));
        return Program.of(command).with(settings).inOwnLocale();
    }

    private static List<String> words(Errand errand) {
        return switch (errand) {
            case DOCTOR -> List.of("doctor", "-f", "json");
            case CLUSTERS -> List.of("clusters", "-f", "json");
        };
    }

    private static String name(Errand errand) {
        return "regentctl "
                + String.join(
                        " ",
                        words(errand).stream()
                                .takeWhile(word -> !word.startsWith("-"))
                                .toList());
    }

    private static ErrandAnswer answer(Errand errand, Program.Result result) {
        boolean found = errand == Errand.DOCTOR && result.exitCode() >= NOTICES && result.exitCode() <= WORST_FINDING;
        if (!result.succeeded() && !found) {
            return new Failed(name(errand) + " failed: " + result.lastWords());
        }
        return Json.parseObject(result.output())
                .<ErrandAnswer>map(Report::new)
                .orElseGet(() ->
                        new Failed(name(errand) + " returned no valid output. Run the command in a shell to see why"));
    }
}
