package io.regent.operation.model;

import io.regent.dcs.MemberName;
import io.regent.dcs.operation.OperationKind;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What an operator wants of an operation. */
public sealed interface Order {

    /** Orders for a cluster switch. */
    sealed interface ForSwitch extends Order {}

    /** Orders for a restore. */
    sealed interface ForRestore extends Order {}

    /** Orders for a rolling restart. */
    sealed interface ForRollout extends Order {}

    /** Orders for a major upgrade. */
    sealed interface ForUpgrade extends Order {}

    /** What follows a successful check of a recovery target. */
    enum AfterCheck {
        /** Nothing, so nothing that stands in the way of a restore refuses it. */
        NOTHING,
        /** The operator is asked. */
        ASK,
        RESTORE
    }

    /**
     * Starts a cluster switch: this cluster and its standby cluster exchange their roles.
     *
     * @param url the REST API of one of that cluster's members
     */
    record StartSwitch(String url, boolean recreateLogicalSlots) implements ForSwitch {
        public StartSwitch {
            if (!url.matches("https?://[\\w.:\\[\\]-]+(/\\w*)?")) {
                throw OperationFailure.invalid(
                        "to: %s is not allowed, it must be a URL without credentials, like https://10.1.0.11:8008"
                                .formatted(url.replaceFirst("//.*@", "//")));
            }
        }
    }

    /** From the primary cluster, before it demotes itself: refused unless this one could take over from that system identifier. */
    record AnnounceSwitch(String system) implements ForSwitch {}

    /** From the demoted cluster: this one has all WAL, and is to be promoted with these permanent slots. */
    record TakeOver(Map<String, Object> slots) implements ForSwitch {}

    /** Decisions about the open cluster switch. */
    enum OnSwitch implements ForSwitch {
        RESUME,
        ABORT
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

    /**
     * Begins a major upgrade.
     *
     * @param keep the standby that stays on the old version, or {@link #KEEP_NONE}; empty to have one chosen
     */
    record StartUpgrade(int to, String mode, Optional<String> binDir, Optional<String> keep) implements ForUpgrade {
        public static final String KEEP_NONE = "none";
    }

    /** Returns to the old version by promoting this member, or else the kept standby. */
    record RollBackUpgrade(Optional<MemberName> member) implements ForUpgrade {}

    /** Decisions about the open upgrade. */
    enum OnUpgrade implements ForUpgrade {
        RESUME,
        ABORT,
        FINISH
    }

    default OperationKind kind() {
        return switch (this) {
            case ForSwitch _ -> OperationKind.SWITCH;
            case ForRestore _ -> OperationKind.RESTORE;
            case ForRollout _ -> OperationKind.ROLLOUT;
            case ForUpgrade _ -> OperationKind.UPGRADE;
        };
    }
}
