package io.regent.ctl.rollout;

import io.regent.dcs.MemberName;
import io.regent.dcs.wire.Wire;
import io.regent.settings.Maps;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A roll-out as the store has it. What a newer version has written beside the known fields is kept.
 *
 * @param data its fields
 */
public record RolloutRun(Map<String, Object> data) {

    /** How far a roll-out is. */
    public enum State {
        /** Under way, or left by a program that has ended. */
        RUNNING("running"),
        DONE("done"),
        /** By a step that failed. */
        STOPPED("stopped"),
        /** By somebody. */
        ABORTED("aborted");

        private final String word;

        State(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    private static final String STATE = "state";
    private static final String WAITING = "waiting";
    private static final String STEPS = "steps";
    private static final String SECONDS = "seconds";
    private static final double MILLIS = 1_000;

    public RolloutRun {
        data = Collections.unmodifiableMap(new LinkedHashMap<>(data));
    }

    /**
     * One that begins.
     *
     * @param by who has ordered it
     * @param driver the program that does it, unlike any other
     * @param what it is for, in words
     */
    public static RolloutRun begin(long number, String by, String driver, OffsetDateTime at, String what) {
        var data = new LinkedHashMap<String, Object>();
        data.put("number", number);
        data.put("by", by);
        data.put("driver", driver);
        data.put("began", time(at));
        data.put("what", what);
        data.put(STATE, State.RUNNING.word);
        return new RolloutRun(data);
    }

    public long number() {
        return data.get("number") instanceof Number number ? number.longValue() : 0;
    }

    /** A text of it; the empty text when there is none. */
    public String text(String field) {
        return text(data, field);
    }

    static String text(Map<?, ?> data, String field) {
        return data.get(field) instanceof String text ? text : "";
    }

    public boolean is(State state) {
        return text(STATE).equals(state.word);
    }

    /** Whether it has steps to do that somebody may go on with. */
    public boolean isOpen() {
        return is(State.RUNNING) || is(State.STOPPED);
    }

    /** Who has begun it, or was the last to go on with it. */
    public String lastHand() {
        String second = text("resumed_by");
        return second.isEmpty() ? text("by") : second;
    }

    /** Who is to lead in the end. */
    public Optional<MemberName> home() {
        return Optional.of(text("home")).filter(name -> !name.isEmpty()).map(MemberName::new);
    }

    /** The parameters that it changes, as they were given. */
    public List<String> parameters() {
        return data.get("parameters") instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** The steps, done or not, in their order. */
    public List<Map<String, Object>> steps() {
        var steps = new ArrayList<Map<String, Object>>();
        if (data.get(STEPS) instanceof List<?> list) {
            for (Object step : list) {
                if (step instanceof Map<?, ?> map) {
                    steps.add(Maps.withTextKeys(map));
                }
            }
        }
        return steps;
    }

    /** What is done at this moment. */
    public Optional<String> stepUnderWay() {
        return steps().stream()
                .filter(step -> text(step, STATE).equals(State.RUNNING.word))
                .map(step -> text(step, "what"))
                .findFirst();
    }

    /** How long its steps have taken in all. */
    public double seconds() {
        return steps().stream().mapToDouble(RolloutRun::seconds).sum();
    }

    static double seconds(Map<String, Object> step) {
        return step.get(SECONDS) instanceof Number number ? number.doubleValue() : 0;
    }

    /** The same with another value of a field. */
    public RolloutRun with(String field, Object value) {
        var changed = new LinkedHashMap<>(data);
        changed.put(field, value);
        return new RolloutRun(changed);
    }

    /** The same in the hands of another program. */
    public RolloutRun drivenBy(String driver, String by) {
        RolloutRun taken =
                with("driver", driver).with(STATE, State.RUNNING.word).without("reason");
        return taken.with("resumed_by", by);
    }

    private RolloutRun without(String field) {
        var changed = new LinkedHashMap<>(data);
        changed.remove(field);
        return new RolloutRun(changed);
    }

    /** The same with other steps in the place of those that wait. One that a program has left half way is no step that was done. */
    public RolloutRun planned(List<RolloutStep> plan) {
        var steps = new ArrayList<>(steps());
        steps.removeIf(step -> text(step, STATE).equals(WAITING));
        steps.replaceAll(step -> text(step, STATE).equals(State.RUNNING.word) ? with(step, STATE, "left") : step);
        for (RolloutStep step : plan) {
            var added = new LinkedHashMap<String, Object>();
            added.put("name", step.name());
            added.put("what", step.deed());
            added.put(STATE, WAITING);
            steps.add(added);
        }
        return with(STEPS, steps);
    }

    /** The same with its next step begun. */
    public RolloutRun stepBegun(OffsetDateTime at) {
        return changed(WAITING, step -> with(with(step, STATE, State.RUNNING.word), "began", time(at)));
    }

    /** The same with the step under way ended. */
    public RolloutRun stepEnded(State how, long millis) {
        return changed(State.RUNNING.word, step -> with(with(step, STATE, how.word), SECONDS, millis / MILLIS));
    }

    /** The same as it ends. */
    public RolloutRun ended(State how, String reason, OffsetDateTime at) {
        RolloutRun ended = with(STATE, how.word).with("ended", time(at));
        return reason.isEmpty() ? ended : ended.with("reason", reason);
    }

    private RolloutRun changed(String state, UnaryOperator<Map<String, Object>> change) {
        var steps = new ArrayList<>(steps());
        for (int i = 0; i < steps.size(); i++) {
            if (text(steps.get(i), STATE).equals(state)) {
                steps.set(i, change.apply(steps.get(i)));
                break;
            }
        }
        return with(STEPS, steps);
    }

    private static String time(OffsetDateTime at) {
        return Wire.timestamp(at.truncatedTo(ChronoUnit.SECONDS));
    }

    private static Map<String, Object> with(Map<String, Object> step, String field, Object value) {
        var changed = new LinkedHashMap<>(step);
        changed.put(field, value);
        return changed;
    }
}
