package io.regent.operation.model;

import io.regent.dcs.MemberName;
import io.regent.dcs.operation.OperationKind;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.Timeline;
import java.util.List;
import java.util.Optional;

/** What an operator wants of an operation. */
public sealed interface Order {

    /** Orders for a restore. */
    sealed interface ForRestore extends Order {}

    /** Orders for a rolling restart. */
    sealed interface ForRollout extends Order {}

    /** What follows a successful check of a recovery target. */
    enum AfterCheck {
        /** Nothing, so nothing that stands in the way of a restore refuses it. */
        NOTHING,
        /** The operator is asked. */
        ASK,
        RESTORE
    }

    /** Begins a restore, or gives the open one another recovery target. */
    record StartRestore(
            RestoreTarget target,
            Optional<Timeline> timeline,
            Optional<MemberName> member,
            boolean beside,
            AfterCheck then)
            implements ForRestore {}

    /** Deletes the old data that members keep of a restore. */
    record RemoveOldData(String restore) implements ForRestore {}

    /** Decisions about the open restore. */
    enum OnRestore implements ForRestore {
        /** Makes the copy after the check. */
        PROCEED,
        /** Returns to the state before the check. */
        DISMISS,
        CONFIRM,
        RESUME,
        ABORT
    }

    /**
     * Begins a rolling restart.
     *
     * @param parameters each like {@code max_connections=200}
     * @param agents the version that all agents are to have
     * @param steps the names of the steps that the operator has approved; any other plan is refused
     */
    record StartRollout(
            List<String> parameters, Optional<String> agents, boolean switchBack, Optional<List<String>> steps)
            implements ForRollout {}

    /** Decisions about the open rolling restart. */
    enum OnRollout implements ForRollout {
        RESUME,
        ABORT
    }

    default OperationKind kind() {
        return switch (this) {
            case ForRestore _ -> OperationKind.RESTORE;
            case ForRollout _ -> OperationKind.ROLLOUT;
        };
    }
}
