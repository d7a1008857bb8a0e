package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.simulation.mutant.Covered;
import io.regent.agent.simulation.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the oracles are not blind (docs/contributors/simulation.md, "Mutants"). Method: agents that are broken in one way each; one seed
 * in which the right oracle complains is enough. The same history must be sound when
 * nothing is broken. {@code mutants.seeds} remembers where each was caught last, and {@code -Dgolden=rewrite} brings it up to date: a
 * wrong seed there costs nothing but the time to find another.
 */
class MutantsTest {

    private static final long SEEDS = 200;
    private static final long COVERED_SEEDS = FullRun.count(1, 3);
    private static final boolean REWRITE = "rewrite".equals(System.getProperty("golden"));

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("regent.sim.mutants", ".*"));
    private static final Path REMEMBERED = Path.of("src/test/resources/io/regent/agent/simulation/mutants.seeds");

    /** The seeds by the mutants that are caught in them. */
    private static final Map<Mutant, Long> CAUGHT = new HashMap<>();

    @BeforeAll
    static void runAllSideBySide() throws ExecutionException, InterruptedException, IOException {
        Map<String, Long> remembered = Files.readAllLines(REMEMBERED).stream()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(words -> words[0], words -> Long.valueOf(words[1])));
        try (var threads = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            var trials = new HashMap<Mutant, Future<OptionalLong>>();
            for (Mutant mutant : mutants()) {
                trials.put(mutant, threads.submit(() -> caughtIn(mutant, remembered.get(mutant.name()))));
            }
            for (var trial : trials.entrySet()) {
                trial.getValue().get().ifPresent(seed -> CAUGHT.put(trial.getKey(), seed));
            }
        }
        if (REWRITE) {
            Files.write(
                    REMEMBERED,
                    Mutant.all().stream()
                            .flatMap(mutant -> Stream.ofNullable(
                                            isSelected(mutant) ? CAUGHT.get(mutant) : remembered.get(mutant.name()))
                                    .map(seed -> mutant.name() + " " + seed))
                            .toList());
        }
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void a_mutant_is_caught_by_its_oracle(Mutant mutant) {
        assertThat(CAUGHT).describedAs(mutant.broken()).containsKey(mutant);
    }

    @ParameterizedTest
    @MethodSource("covered")
    void a_covered_fault_breaks_no_invariant(Covered fault) {
        try (var trial = new MutantTrial(fault.name(), fault.experiment())) {
            List<MutantTrial.Complaint> complaints = LongStream.rangeClosed(1, COVERED_SEEDS)
                    .mapToObj(trial::broken)
                    .flatMap(Optional::stream)
                    .toList();
            assertThat(complaints).describedAs(fault.reason()).isEmpty();
        }
    }

    /** A mutant that patches the production code has to compile it and load the agent again, which is left to the suite. */
    static List<Mutant> mutants() {
        return Mutant.all().stream()
                .filter(MutantsTest::isSelected)
                .filter(mutant -> FullRun.isOn()
                        || REWRITE
                        || mutant.experiment().patches().isEmpty())
                .toList();
    }

    private static boolean isSelected(Mutant mutant) {
        return SELECTED.matcher(mutant.name()).matches();
    }

    static List<Covered> covered() {
        return Covered.all();
    }

    private static OptionalLong caughtIn(Mutant mutant, @Nullable Long remembered) {
        // The run without the fault is the longer one. For a remembered seed it has passed before, and the suite
        // repeats it.
        LongPredicate trusted = seed -> !FullRun.isOn() && !REWRITE && remembered != null && seed == remembered;
        try (var trial = new MutantTrial(mutant.name(), mutant.experiment())) {
            return LongStream.concat(
                            remembered == null ? LongStream.empty() : LongStream.of(remembered),
                            LongStream.rangeClosed(1, SEEDS))
                    .filter(seed -> trial.broken(seed)
                            .filter(found -> found.what().startsWith(mutant.oracle() + ":"))
                            .filter(_ -> trusted.test(seed) || trial.isSound(seed))
                            .isPresent())
                    .findFirst();
        }
    }
}
