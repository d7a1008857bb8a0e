package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.transport.json.JsonBinding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The long operations. Each has a key of its own, because older agents read it there. */
public enum OperationKind {
    RESTORE,
    SWITCH,
    ROLLOUT,
    UPGRADE;

    public String word() {
        return EnumWords.word(this);
    }

    public ClusterKey key() {
        return switch (this) {
            case SWITCH -> ClusterKey.SWITCH;
            case RESTORE -> ClusterKey.RESTORE;
            case ROLLOUT -> ClusterKey.ROLLOUT;
            case UPGRADE -> ClusterKey.UPGRADE;
        };
    }

    /** The last operation of this kind. Where there was none, a record that is not open. */
    public OperationRecord<?> in(Cluster cluster) {
        return switch (this) {
            case SWITCH -> SwitchRecord.in(cluster);
            case RESTORE -> RestoreRecord.in(cluster);
            case ROLLOUT -> RolloutRun.in(cluster);
            case UPGRADE -> UpgradeRecord.in(cluster);
        };
    }

    /** Empty without the key, so that {@code regentctl} spends no time on binding a record that the cluster does not have. */
    <T> Optional<T> read(Cluster cluster, Class<T> type) {
        return Optional.ofNullable(cluster.others().get(key()))
                .flatMap(stored -> JsonBinding.lenient(stored.value(), type));
    }

    /** A sentence for each open operation. */
    public static List<String> openIn(Cluster cluster) {
        return Stream.of(values())
                .flatMap(kind -> kind.in(cluster).underWay().stream())
                .toList();
    }
}
