package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.wire.Wire;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One rolling restart in the journal. */
public record RolloutRun(StoredFields fields) implements OperationRecord<RolloutRun> {

    private static final String COUNT = "synchronous_node_count";

    /** How far it is. */
    public enum State {
        RUNNING,
        DONE,
        /** By a step that failed. */
        STOPPED,
        /** By an operator. */
        ABORTED
    }

    /** What a running one does next. */
    public enum Stage {
        /** Derives the remaining steps from the cluster. */
        PLAN,
        /** Waits until the next step is safe. */
        PREPARE,
        /** Sends its request. */
        ACT,
        /** Waits for its effect. */
        VERIFY
    }

    /**
     * What it is for: that no restart is pending, perhaps after a change of parameters; or that all agents have a version.
     *
     * @param parameters each like {@code max_connections=200}
     * @param agents the version that they get
     * @param home who is to be the leader in the end
     */
    public record Goal(List<String> parameters, Optional<String> agents, Optional<MemberName> home) {}

    /** A temporary {@code synchronous_node_count}, and the value that it replaces. */
    public record RaisedCount(int meanwhile, Optional<Object> before) {}

    /** The last one. Where there was none, one with the number 0 that is not open. */
    public static RolloutRun in(Cluster cluster) {
        return Rollouts.in(cluster).last().orElse(new RolloutRun(StoredFields.EMPTY));
    }

    /**
     * The one that follows this one. It inherits a raised count that is still to be undone.
     *
     * @param what the goal in words
     * @param wayBack the command that reverts the parameters
     */
    public RolloutRun followedBy(Goal goal, String what, Optional<String> wayBack, String by, OffsetDateTime at) {
        return new RolloutRun(StoredFields.EMPTY
                        .with("number", number() + 1)
                        .with("by", by)
                        .with("began", time(at))
                        .with("what", what)
                        .with("state", State.RUNNING)
                        .withOptional(
                                "parameters", Optional.of(goal.parameters()).filter(given -> !given.isEmpty()))
                        .withOptional("way_back", wayBack)
                        .withOptional("agents", goal.agents())
                        .withOptional("home", goal.home()))
                .withRaisedCount(raisedCount());
    }

    @Override
    public String stored(Cluster cluster) {
        return Rollouts.in(cluster).textWith(this);
    }

    @Override
    public Execution execution() {
        Execution execution = Execution.in(fields);
        return is(State.STOPPED) ? execution.failed(reason()) : execution;
    }

    @Override
    public RolloutRun with(Execution execution) {
        return new RolloutRun(execution.into(fields));
    }

    public long number() {
        return fields.number("number").longValue();
    }

    public String by() {
        return fields.text("by");
    }

    public Optional<String> resumedBy() {
        return fields.optional("resumed_by");
    }

    @Override
    public String lastBy() {
        return resumedBy().orElse(by());
    }

    public String what() {
        return fields.text("what");
    }

    public String began() {
        return fields.text("began");
    }

    public Optional<String> endedAt() {
        return fields.optional("ended");
    }

    /** Why it has stopped, or who has aborted it. */
    public String reason() {
        return fields.text("reason");
    }

    public String stateWord() {
        return fields.text("state");
    }

    public boolean is(State state) {
        return stateWord().equals(StoredFields.word(state));
    }

    @Override
    public boolean isOpen() {
        return is(State.RUNNING) || is(State.STOPPED);
    }

    @Override
    public boolean hasWork() {
        return is(State.RUNNING) || raisedCount().isPresent();
    }

    @Override
    public boolean isExclusive() {
        return is(State.RUNNING);
    }

    @Override
    public Optional<String> underWay() {
        if (!isOpen()) {
            return Optional.empty();
        }
        return Optional.of(
                is(State.RUNNING)
                        ? "A rolling restart by %s is in progress (%s).".formatted(lastBy(), what())
                        : "A rolling restart by %s has stopped (%s): %s.".formatted(lastBy(), what(), reason()));
    }

    /** What is left of the goal. Parameters are changed once only, because an operator may have reverted them for a reason. */
    public Goal goal() {
        return new Goal(
                fields.flag("changed") ? List.of() : fields.texts("parameters"),
                fields.optional("agents"),
                fields.optional("home").map(MemberName::new));
    }

    public RolloutRun parametersChanged() {
        return new RolloutRun(fields.with("changed", true));
    }

    /** The command that reverts the parameters, once they are changed. */
    public Optional<String> wayBack() {
        return fields.optional("way_back").filter(_ -> fields.flag("changed"));
    }

    /** The parameters of the goal that members are expected to report as a pending restart. */
    public List<String> restartParameters() {
        return fields.texts("restart_parameters");
    }

    public Optional<RaisedCount> raisedCount() {
        StoredFields note = fields.object(COUNT);
        return note.has("meanwhile")
                ? Optional.of(new RaisedCount(
                        note.number("meanwhile").intValue(),
                        Optional.ofNullable(note.json().get("before"))))
                : Optional.empty();
    }

    public RolloutRun withRaisedCount(Optional<RaisedCount> count) {
        return new RolloutRun(fields.withOptional(
                COUNT,
                count.map(raised -> StoredFields.EMPTY
                        .with("meanwhile", raised.meanwhile())
                        .withOptional("before", raised.before()))));
    }

    public Stage stage() {
        return fields.constant("stage", Stage.class).orElse(Stage.PLAN);
    }

    public RolloutRun at(Stage stage) {
        return new RolloutRun(fields.with("stage", stage));
    }

    /** The steps, done or not, in their order. */
    public List<RecordedStep> steps() {
        return fields.objects("steps").stream().map(RecordedStep::new).toList();
    }

    public Optional<RecordedStep> first(RecordedStep.State state) {
        return steps().stream().filter(step -> step.is(state)).findFirst();
    }

    /** How long its steps have taken in all. */
    public double seconds() {
        return steps().stream().mapToDouble(step -> step.seconds().orElse(0.0)).sum();
    }

    public RolloutRun resumed(String by) {
        return new RolloutRun(
                fields.with("state", State.RUNNING).without("reason", "ended").with("resumed_by", by));
    }

    /** The same with other steps in place of those that wait. */
    public RolloutRun planned(List<RecordedStep> plan, List<String> restartParameters) {
        Stream<RecordedStep> past = stepEnded(RecordedStep.State.LEFT, Optional.empty()).steps().stream()
                .filter(step -> !step.is(RecordedStep.State.WAITING));
        return new RolloutRun(fields.with("restart_parameters", restartParameters))
                .withSteps(Stream.concat(past, plan.stream()).toList());
    }

    /** The same with its next step begun, while there are this many synchronous standbys. */
    public RolloutRun stepBegun(OffsetDateTime at, int synchronous) {
        return withFirst(RecordedStep.State.WAITING, step -> step.begun(time(at), synchronous));
    }

    public RolloutRun stepEnded(RecordedStep.State how, Optional<Double> seconds) {
        return withFirst(RecordedStep.State.RUNNING, step -> step.ended(how, seconds));
    }

    public RolloutRun ended(State how, Optional<String> reason, OffsetDateTime at) {
        return new RolloutRun(fields.with("state", how)
                .with("ended", time(at))
                .withOptional("reason", reason)
                .without("stage", "restart_parameters"));
    }

    private RolloutRun withFirst(RecordedStep.State state, UnaryOperator<RecordedStep> change) {
        var steps = new ArrayList<>(steps());
        first(state).ifPresent(step -> steps.set(steps.indexOf(step), change.apply(step)));
        return withSteps(steps);
    }

    private RolloutRun withSteps(List<RecordedStep> steps) {
        return new RolloutRun(
                fields.with("steps", steps.stream().map(RecordedStep::fields).toList()));
    }

    private static String time(OffsetDateTime at) {
        return Wire.timestamp(at.truncatedTo(ChronoUnit.SECONDS));
    }
}
