package io.regent.ctl.rollout;

import io.regent.settings.Maps;
import io.regent.transport.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The last roll-outs of a cluster.
 *
 * @param document the value of the key {@code rollout}
 */
public record Rollouts(Map<String, Object> document) {

    private static final int KEPT = 10;
    private static final int VERSION = 1;
    private static final String RUNS = "rollouts";

    public Rollouts {
        document = Collections.unmodifiableMap(new LinkedHashMap<>(document));
    }

    /** Reads the text of the key; empty when it is none of ours. */
    public static Optional<Rollouts> parse(String text) {
        return Json.parseObject(text).map(Rollouts::new);
    }

    /** The text for the key. */
    public String text() {
        return Json.compact(document);
    }

    /** The roll-outs, the last one at the end. */
    public List<RolloutRun> runs() {
        var runs = new ArrayList<RolloutRun>();
        if (document.get(RUNS) instanceof List<?> list) {
            for (Object run : list) {
                if (run instanceof Map<?, ?> map) {
                    runs.add(new RolloutRun(Maps.withTextKeys(map)));
                }
            }
        }
        return runs;
    }

    /** All fields for a program to read, also when there is no roll-out. */
    public Map<String, Object> listed() {
        return document.containsKey(RUNS) ? document : Map.of(RUNS, List.of());
    }

    public Optional<RolloutRun> last() {
        List<RolloutRun> runs = runs();
        return runs.isEmpty() ? Optional.empty() : Optional.of(runs.getLast());
    }

    /** The same with a roll-out in the place of the one of its number, or as the last one. */
    public Rollouts with(RolloutRun run) {
        var runs = new ArrayList<>(runs());
        runs.removeIf(other -> other.number() == run.number());
        runs.add(run);
        var changed = new LinkedHashMap<>(document);
        changed.putIfAbsent("version", VERSION);
        changed.put(
                RUNS,
                runs.stream()
                        .skip(Math.max(0, runs.size() - KEPT))
                        .map(RolloutRun::data)
                        .toList());
        return new Rollouts(changed);
    }

    /** How many seconds the step took when it was last done. */
    OptionalDouble lastTime(RolloutStep step) {
        return runs().reversed().stream()
                .flatMap(run -> run.steps().reversed().stream())
                .filter(done -> RolloutRun.text(done, "name").equals(step.name())
                        && RolloutRun.text(done, "state").equals(RolloutRun.State.DONE.word()))
                .mapToDouble(RolloutRun::seconds)
                .findFirst();
    }
}
