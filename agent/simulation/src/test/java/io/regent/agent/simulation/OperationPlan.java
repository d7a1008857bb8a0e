package io.regent.agent.simulation;

import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * One operation and what happens to it. Steps are those of {@code OperationLog}, counted from 1.
 *
 * @param abortAt the step from which the operator wants to abort
 * @param accidents by the step at which each strikes
 */
record OperationPlan(Goal goal, OptionalInt abortAt, Map<Integer, Accident> accidents) {

    /** What the operator begins. */
    enum Goal {
        RESTORE,
        RESTORE_BESIDE,
        ROLLING_RESTART,
        ROLLING_RESTART_AND_BACK
    }

    static OperationPlan of(Goal goal) {
        return new OperationPlan(goal, OptionalInt.empty(), Map.of());
    }

    OperationPlan abortedAt(int step) {
        return new OperationPlan(goal, OptionalInt.of(step), accidents);
    }

    OperationPlan with(Accident accident, int step) {
        var more = new TreeMap<>(accidents);
        more.put(step, accident);
        return new OperationPlan(goal, abortAt, more);
    }
}
