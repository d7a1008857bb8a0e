package io.regent.dcs.operation;

import io.regent.dcs.MemberName;
import java.util.List;
import java.util.Optional;

/** One step of a rolling restart in the journal. */
public record RecordedStep(StoredFields fields) {

    /** What is done. */
    public enum Action {
        CHANGE_PARAMETERS,
        RESTART_STANDBY,
        RESTART_LEADER,
        SWITCH_OVER,
        SWITCH_BACK,
        REPLACE_AGENT
    }

    /** How far it is. */
    public enum State {
        WAITING,
        RUNNING,
        DONE,
        STOPPED,
        /** It had begun when the remaining steps were planned again. */
        LEFT
    }

    /**
     * A step that waits.
     *
     * @param name by which the same step of another rolling restart is found
     * @param members on whom it acts; for a switchover the leader, then the candidate
     */
    public static RecordedStep planned(String name, String what, Action action, List<MemberName> members) {
        return new RecordedStep(StoredFields.EMPTY
                .with("name", name)
                .with("what", what)
                .with("state", State.WAITING)
                .with("action", action)
                .with("members", members));
    }

    public String name() {
        return fields.text("name");
    }

    public String what() {
        return fields.text("what");
    }

    /** Only of a step that this version has planned; every resume plans again. */
    public Action action() {
        return fields.constant("action", Action.class).orElseThrow();
    }

    public MemberName member() {
        return fields.members("members").getFirst();
    }

    public MemberName candidate() {
        return fields.members("members").getLast();
    }

    public String stateWord() {
        return fields.text("state");
    }

    public boolean is(State state) {
        return stateWord().equals(StoredFields.word(state));
    }

    /** Empty until it has ended. */
    public Optional<Double> seconds() {
        return fields.has("seconds") ? Optional.of(fields.number("seconds").doubleValue()) : Optional.empty();
    }

    /** How many synchronous standbys there were when it began. */
    public int synchronousBefore() {
        return fields.number("synchronous").intValue();
    }

    RecordedStep begun(String time, int synchronous) {
        return new RecordedStep(
                fields.with("state", State.RUNNING).with("began", time).with("synchronous", synchronous));
    }

    RecordedStep ended(State how, Optional<Double> seconds) {
        return new RecordedStep(
                fields.with("state", how).withOptional("seconds", seconds).without("action", "members", "synchronous"));
    }
}
