package io.regent.restapi.summary;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** How far the last roll-out is, as {@code regentctl rollout} has recorded it. */
public final class RolloutProgress {

    private static final String STATE = "state";
    private static final String SECONDS = "seconds";

    private final List<Map<?, ?>> runs;
    private final Map<?, ?> last;

    private RolloutProgress(List<Map<?, ?>> runs) {
        this.runs = runs;
        this.last = runs.getLast();
    }

    /** Empty when nothing was rolled out, or the key holds something else. */
    public static Optional<RolloutProgress> of(Cluster cluster) {
        return Optional.ofNullable(cluster.others().get(ClusterKey.ROLLOUT))
                .flatMap(key -> Json.parseObject(key.value()))
                .map(document -> objects(document, "rollouts").toList())
                .filter(runs -> !runs.isEmpty())
                .map(RolloutProgress::new);
    }

    /** Whether a step has failed, and nobody has gone on or ended it since. */
    boolean hasStopped() {
        return text(last, STATE).equals("stopped");
    }

    /** Whether somebody is at it, as far as the record tells. */
    public boolean isRunning() {
        return text(last, STATE).equals("running");
    }

    String what() {
        return text(last, "what");
    }

    String reason() {
        return text(last, "reason");
    }

    /** What is shown of it. */
    public Map<String, Object> fields() {
        var fields = some(last, "what", STATE, "by", "resumed_by", "began", "ended", "reason");
        fields.put(
                "steps",
                steps(last).map(step -> some(step, "what", STATE, SECONDS)).toList());
        secondsLeft().ifPresent(seconds -> fields.put("seconds_left", Math.round(seconds)));
        return fields;
    }

    /** For the step under way and those that wait: each takes as long as it did last time, or else as long as steps do on average. */
    private OptionalDouble secondsLeft() {
        List<Map<?, ?>> done = runs.stream()
                .flatMap(RolloutProgress::steps)
                .filter(step -> text(step, STATE).equals("done"))
                .toList();
        OptionalDouble usual =
                done.stream().mapToDouble(RolloutProgress::seconds).average();
        if (!isRunning() || usual.isEmpty()) {
            return OptionalDouble.empty();
        }
        return OptionalDouble.of(steps(last)
                .filter(step -> List.of("running", "waiting").contains(text(step, STATE)))
                .mapToDouble(step -> done.reversed().stream()
                        .filter(before -> text(before, "name").equals(text(step, "name")))
                        .mapToDouble(RolloutProgress::seconds)
                        .findFirst()
                        .orElse(usual.getAsDouble()))
                .sum());
    }

    private static Stream<Map<?, ?>> steps(Map<?, ?> run) {
        return objects(run, "steps");
    }

    private static double seconds(Map<?, ?> step) {
        return step.get(SECONDS) instanceof Number number ? number.doubleValue() : 0;
    }

    private static Stream<Map<?, ?>> objects(Map<?, ?> object, String field) {
        return object.get(field) instanceof List<?> list
                ? list.stream().filter(Map.class::isInstance).map(element -> (Map<?, ?>) element)
                : Stream.empty();
    }

    private static String text(Map<?, ?> object, String field) {
        return object.get(field) instanceof String text ? text : "";
    }

    private static Map<String, Object> some(Map<?, ?> object, String... names) {
        var fields = new LinkedHashMap<String, Object>();
        for (String name : names) {
            Optional.ofNullable(object.get(name)).ifPresent(value -> fields.put(name, value));
        }
        return fields;
    }
}
