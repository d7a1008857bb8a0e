package io.regent.agent.simulation;

import io.regent.agent.simulation.mutant.Experiment;
import io.regent.agent.simulation.mutant.Mutant;
import io.regent.agent.simulation.mutant.PatchedCode;
import io.regent.agent.simulation.world.Wiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;

/** Lets agents that are broken in one way live through histories, with the production code changed where the experiment wants that. */
public final class MutantTrial implements AutoCloseable {

    static final Duration LENGTH = Duration.ofMinutes(10);

    /** What was wrong, and how old the cluster was then. */
    record Complaint(String what, Duration at) {}

    private final Experiment experiment;
    private final Optional<PatchedCode> code;
    private final String name;

    /** @param name by which the changed code finds the experiment again */
    MutantTrial(String name, Experiment experiment) {
        this.name = name;
        this.experiment = experiment;
        this.code =
                experiment.patches().isEmpty() ? Optional.empty() : Optional.of(PatchedCode.with(experiment.patches()));
    }

    /** What goes wrong in the history of a seed. */
    Optional<Complaint> broken(long seed) {
        return code.map(changed -> told(changed, seed))
                .orElseGet(() -> complaint(name, experiment, experiment.broken(), seed));
    }

    /** Whether it takes the fault to break a promise in the history of this seed. */
    boolean isSound(long seed) {
        return complaint(name, experiment, experiment.sound(), seed).isEmpty();
    }

    /** Called in the changed code: the complaint, and the seconds until then, or nothing. */
    public static String[] tell(String name, long seed) {
        Experiment experiment = Mutant.experiment(name);
        return complaint(name, experiment, experiment.broken(), seed)
                .map(found -> new String[] {found.what(), found.at().toString()})
                .orElseGet(() -> new String[0]);
    }

    private Optional<Complaint> told(PatchedCode changed, long seed) {
        try {
            Method tell = changed.loadClass(MutantTrial.class.getName()).getMethod("tell", String.class, long.class);
            var words = (String[]) tell.invoke(null, name, seed);
            return words.length == 0
                    ? Optional.empty()
                    : Optional.of(new Complaint(words[0], Duration.parse(words[1])));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(name, e);
        }
    }

    private static Optional<Complaint> complaint(String name, Experiment experiment, Wiring wiring, long seed) {
        SimulationVerdict verdict = new Histories(
                        experiment.members(), LENGTH, experiment.faults(), wiring, () -> Mutant.oracles(name))
                .of(seed);
        return verdict.complaint().map(what -> new Complaint(what, verdict.length()));
    }

    @Override
    public void close() {
        code.ifPresent(changed -> {
            try {
                changed.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
