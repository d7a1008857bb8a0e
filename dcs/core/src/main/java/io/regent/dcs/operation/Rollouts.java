package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.transport.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/** The last rolling restarts of a cluster, as the key {@code rollout} has them. */
public record Rollouts(StoredFields fields) {

    private static final int KEPT = 10;
    private static final String RUNS = "rollouts";

    public static Rollouts in(Cluster cluster) {
        return new Rollouts(StoredFields.in(cluster, ClusterKey.ROLLOUT));
    }

    /** The oldest first. */
    public List<RolloutRun> runs() {
        return fields.objects(RUNS).stream().map(RolloutRun::new).toList();
    }

    public Optional<RolloutRun> last() {
        return runs().reversed().stream().findFirst();
    }

    /** All fields for a program to read, also when there is no rolling restart. */
    public Map<String, Object> listed() {
        return fields.has(RUNS) ? fields.json() : Map.of(RUNS, List.of());
    }

    /** The steps that were completed, the oldest first. */
    private List<RecordedStep> doneSteps() {
        return runs().stream()
                .flatMap(run -> run.steps().stream())
                .filter(step -> step.is(RecordedStep.State.DONE))
                .toList();
    }

    /** How many seconds the step of this name took when it was last done. */
    public Optional<Double> lastTime(String name) {
        return doneSteps().reversed().stream()
                .filter(step -> step.name().equals(name))
                .findFirst()
                .flatMap(RecordedStep::seconds);
    }

    /** An estimate: each open step takes as long as last time, or else as long as the average step. Empty before any step is done. */
    public OptionalDouble secondsLeft(RolloutRun run) {
        OptionalDouble average = doneSteps().stream()
                .mapToDouble(step -> step.seconds().orElse(0.0))
                .average();
        if (average.isEmpty()) {
            return average;
        }
        return OptionalDouble.of(run.steps().stream()
                .filter(step -> step.is(RecordedStep.State.RUNNING) || step.is(RecordedStep.State.WAITING))
                .mapToDouble(step -> lastTime(step.name()).orElse(average.getAsDouble()))
                .sum());
    }

    /** The value of the key with this run as the last one. Earlier ones lose their messages. */
    String textWith(RolloutRun last) {
        var runs = new ArrayList<StoredFields>();
        runs().stream()
                .filter(run -> run.number() != last.number())
                .forEach(run -> runs.add(run.fields().without(Execution.FIELD)));
        runs.add(last.fields());
        StoredFields versioned = fields.has("version") ? fields : fields.with("version", 1);
        return Json.compact(versioned
                .with(RUNS, runs.subList(Math.max(0, runs.size() - KEPT), runs.size()))
                .json());
    }
}
