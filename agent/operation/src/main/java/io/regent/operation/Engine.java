package io.regent.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.Execution;
import io.regent.dcs.operation.OperationKind;
import io.regent.dcs.operation.OperationRecord;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.RolloutRun;
import io.regent.dcs.operation.SwitchRecord;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.operation.clusterswitch.ClusterSwitch;
import io.regent.operation.clusterswitch.SwitchAdmission;
import io.regent.operation.model.Facts;
import io.regent.operation.model.Operation;
import io.regent.operation.model.OperationFailure;
import io.regent.operation.model.Order;
import io.regent.operation.model.Submission;
import io.regent.operation.restore.Restore;
import io.regent.operation.restore.RestoreAdmission;
import io.regent.operation.rollout.Rollout;
import io.regent.operation.rollout.RolloutAdmission;
import io.regent.operation.rollout.RolloutPreview;
import io.regent.operation.upgrade.Upgrade;
import io.regent.operation.upgrade.UpgradeAdmission;
import io.regent.operation.upgrade.UpgradePlan;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Admits orders into the journal, and runs what the journal holds. Every method may throw {@link OperationFailure}. */
public record Engine(EngineHost host) {

    private static final ClusterSwitch SWITCH = new ClusterSwitch();
    private static final Restore RESTORE = new Restore();
    private static final Rollout ROLLOUT = new Rollout();
    private static final Upgrade UPGRADE = new Upgrade();

    /** Refuses an order as {@link #submit} would, and writes nothing. For before the operator is asked. */
    public void check(Submission submission, Cluster cluster) {
        switch (submission.order()) {
            case Order.ForSwitch order -> admit(order, submission, cluster);
            case Order.ForRestore order -> admit(order, submission, cluster);
            case Order.ForRollout order -> admit(order, submission, cluster);
            case Order.ForUpgrade order -> admit(order, submission, cluster);
        }
    }

    /**
     * Records an order, with this host as the owner. The previous runner ends before its next move.
     *
     * @return what to {@link #run}; empty when the journal has this order already
     */
    public Optional<Execution> submit(Submission submission) {
        return switch (submission.order()) {
            case Order.ForSwitch order -> submit(SWITCH, submission, cluster -> admit(order, submission, cluster));
            case Order.ForRestore order -> submit(RESTORE, submission, cluster -> admit(order, submission, cluster));
            case Order.ForRollout order -> submit(ROLLOUT, submission, cluster -> admit(order, submission, cluster));
            case Order.ForUpgrade order -> submit(UPGRADE, submission, cluster -> admit(order, submission, cluster));
        };
    }

    private <S extends OperationRecord<S>> Optional<Execution> submit(
            Operation<S> operation, Submission submission, Function<Cluster, S> admit) {
        return new OperationJournal<>(operation, host)
                .update((state, cluster) -> {
                    String last = state.execution().order();
                    if (last.equals(submission.id())) {
                        return Optional.empty();
                    }
                    if (!submission.after().orElse(last).equals(last)) {
                        throw OperationFailure.refused(
                                "Nothing was changed: another command has changed the operation meanwhile. See regentctl operation status "
                                        + host.clusterName());
                    }
                    return Optional.of(admit.apply(cluster));
                })
                .map(OperationRecord::execution);
    }

    /** What a rolling restart would do now. */
    public RolloutPreview preview(Order.StartRollout order, Cluster cluster) {
        return RolloutPreview.of(order, facts(cluster), majorVersion(cluster));
    }

    /** What a major upgrade would do now. */
    public UpgradePlan plan(Order.StartUpgrade order, Cluster cluster) {
        return UpgradePlan.of(order, facts(cluster), majorVersion(cluster));
    }

    /** Whether this agent, which runs nothing of the operation, should take it over: it is the owner and has restarted, or the owner's member key has expired. */
    public boolean isOrphaned(OperationRecord<?> state, Cluster cluster) {
        Optional<MemberName> owner = state.execution().owner();
        return state.hasWork()
                && owner.isPresent()
                && host.member().flatMap(cluster::member).isPresent()
                && (owner.equals(host.member())
                        || owner.flatMap(cluster::member).isEmpty());
    }

    /**
     * Makes this agent the owner of an orphaned operation.
     *
     * @param seen the execution that was found orphaned
     * @return what to {@link #run}; empty when another runner was faster
     */
    public Optional<Execution> takeOver(OperationKind kind, Execution seen) {
        return takeOver(operation(kind), seen);
    }

    private <S extends OperationRecord<S>> Optional<Execution> takeOver(Operation<S> operation, Execution seen) {
        return new OperationJournal<>(operation, host)
                .update((state, cluster) -> host.member()
                        .filter(_ -> state.execution().driver().equals(seen.driver()) && isOrphaned(state, cluster))
                        .map(me -> operation
                                .recovered(state)
                                .with(state.execution()
                                        .takenOverBy(me)
                                        .say("The agent of %s continues the operation".formatted(me)))))
                .map(OperationRecord::execution);
    }

    /**
     * Returns when the operation has ended, has stopped, waits for the operator, or has another runner. Fails when the DCS is unavailable for the timeout.
     *
     * @param listener gets the execution after each move
     */
    public void run(OperationKind kind, Execution mine, Consumer<Execution> listener) throws InterruptedException {
        new Runner<>(operation(kind), host, mine).run(listener);
    }

    private static Operation<?> operation(OperationKind kind) {
        return switch (kind) {
            case SWITCH -> SWITCH;
            case RESTORE -> RESTORE;
            case ROLLOUT -> ROLLOUT;
            case UPGRADE -> UPGRADE;
        };
    }

    private SwitchRecord admit(Order.ForSwitch order, Submission submission, Cluster cluster) {
        return new SwitchAdmission(facts(cluster), submission.by(), execution(submission, cluster)).admit(order);
    }

    private RestoreRecord admit(Order.ForRestore order, Submission submission, Cluster cluster) {
        return new RestoreAdmission(
                        facts(cluster),
                        submission.by(),
                        execution(submission, cluster),
                        () -> new MemberCalls(host).survey(cluster))
                .admit(order);
    }

    private RolloutRun admit(Order.ForRollout order, Submission submission, Cluster cluster) {
        return new RolloutAdmission(
                        facts(cluster), submission.by(), execution(submission, cluster), majorVersion(cluster))
                .admit(order);
    }

    private UpgradeRecord admit(Order.ForUpgrade order, Submission submission, Cluster cluster) {
        return new UpgradeAdmission(
                        facts(cluster), submission.by(), execution(submission, cluster), majorVersion(cluster))
                .admit(order);
    }

    private Execution execution(Submission submission, Cluster cluster) {
        return Execution.begin(
                submission.id(),
                host.member(),
                submission.timeout(),
                submission.zone(),
                facts(cluster).members());
    }

    private IntSupplier majorVersion(Cluster cluster) {
        return () -> new MemberCalls(host).probeLeader(cluster).majorVersion(cluster);
    }

    private Facts facts(Cluster cluster) {
        return new Facts(host.clusterName(), cluster, host.now(), Duration.ZERO);
    }
}
