package io.regent.agent.operation;

import io.regent.postgres.server.Program;
import io.regent.restapi.Errand;
import io.regent.restapi.ErrandAnswer;
import io.regent.restapi.ErrandAnswer.Failed;
import io.regent.restapi.ErrandAnswer.Report;
import io.regent.restapi.ErrandAnswer.Said;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code regentctl} for the console, in a process of its own: it needs more memory than the agent has, and asks what an agent never does.
 * The cluster is the one of the configuration.
 */
final class Errands {

    private static final Logger LOG = LoggerFactory.getLogger(Errands.class);

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    /** The doctor ends with more when it has found something. */
    private static final int WORST_FINDING = 5;

    private static final int NOTICES = 3;

    private final Optional<Path> configuration;
    private final Map<String, String> settings;
    private final Path regentctl;
    private final Supplier<Optional<String>> rollouts;
    private final Set<Errand> underWay = ConcurrentHashMap.newKeySet();

    /**
     * @param configuration of this member; empty when it is in the environment
     * @param environment of the agent
     * @param regentctl the program; it need not be there
     * @param rollouts what the store has of them now; empty when it does not answer
     */
    Errands(
            Optional<Path> configuration,
            Map<String, String> environment,
            Path regentctl,
            Supplier<Optional<String>> rollouts) {
        this.configuration = configuration;
        this.settings = settingsIn(environment);
        this.regentctl = regentctl;
        this.rollouts = rollouts;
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
            return new Failed("regentctl is not installed beside this agent: there is no " + regentctl);
        }
        if (!underWay.add(errand)) {
            return new Failed(name(errand) + " runs already, for somebody else");
        }
        try {
            return errand == Errand.RUN_ROLLOUT || errand == Errand.RESUME_ROLLOUT
                    ? begin(errand)
                    : finish(errand, program(errand).within(LIMIT));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Failed("this member is being stopped");
        }
    }

    private ErrandAnswer finish(Errand errand, Program program) throws InterruptedException {
        try {
            return answer(errand, program.run());
        } finally {
            underWay.remove(errand);
        }
    }

    /** A roll-out may take hours, and does not end with the request. It has begun when its record changes; a refusal comes before that. */
    private ErrandAnswer begin(Errand errand) throws InterruptedException {
        Optional<String> before = rollouts.get();
        var task = new FutureTask<>(() -> {
            ErrandAnswer answer = finish(errand, program(errand));
            LOG.info("{}, which was ordered at the console, has ended: {}", name(errand), answer);
            return answer;
        });
        Thread.ofVirtual().name("roll-out").start(task);
        for (long look = 0; look < LIMIT.dividedBy(BETWEEN_LOOKS); look++) {
            try {
                return task.get(BETWEEN_LOOKS.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                Optional<String> now = rollouts.get();
                if (before.isEmpty() || now.isEmpty()) {
                    break;
                }
                if (!now.equals(before)) {
                    return new Said("The roll-out is under way. It goes on when this page is closed.");
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        return new Said(name(errand) + " runs. The store does not tell yet whether the roll-out has begun.");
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
            case PLAN_ROLLOUT -> List.of("rollout", "plan");
            case RUN_ROLLOUT -> List.of("rollout", "run", "--force");
            case RESUME_ROLLOUT -> List.of("rollout", "resume", "--force");
            case ABORT_ROLLOUT -> List.of("rollout", "abort", "--force");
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
        return words(errand).contains("json")
                ? Json.parseObject(result.output())
                        .<ErrandAnswer>map(Report::new)
                        .orElseGet(() -> new Failed(name(errand) + " said nothing that can be read"))
                : new Said(result.output().stripTrailing());
    }
}
