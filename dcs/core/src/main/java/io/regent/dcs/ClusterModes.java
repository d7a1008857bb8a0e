package io.regent.dcs;

import java.util.Optional;

/**
 * The modes of a cluster, read straight from a reading of it, for answers that must be as fresh as that reading. What the document says wrongly
 * is off.
 *
 * @param synchronous whom commits wait for; nobody in a standby cluster, which has no commits of its own
 */
public record ClusterModes(boolean paused, boolean standbyCluster, boolean writeHold, SynchronousMode synchronous) {

    /** The modes in the dynamic configuration of the reading; everything is off when there is none. */
    public static ClusterModes of(Cluster cluster) {
        DynamicConfig config = cluster.config().map(Versioned::value).orElse(DynamicConfig.EMPTY);
        boolean standbyCluster = config.isStandbyCluster();
        return new ClusterModes(
                config.isPaused(),
                standbyCluster,
                config.holdsWrites(),
                standbyCluster
                        ? SynchronousMode.OFF
                        : Optional.ofNullable(config.document().get("synchronous_mode"))
                                .flatMap(SynchronousMode::parse)
                                .orElse(SynchronousMode.OFF));
    }
}
