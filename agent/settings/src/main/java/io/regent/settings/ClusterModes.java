package io.regent.settings;

import io.regent.dcs.Cluster;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Versioned;
import io.regent.settings.SynchronousSettings.Mode;
import java.util.Optional;

/**
 * The modes of a cluster, read straight from a reading of it, for answers that must be as fresh as that reading. What the document says wrongly
 * is off.
 *
 * @param synchronous whom commits wait for; nobody in a standby cluster, which has no commits of its own
 */
public record ClusterModes(boolean paused, boolean standbyCluster, Mode synchronous) {

    /** The modes in the dynamic configuration of the reading; everything is off when there is none. */
    public static ClusterModes of(Cluster cluster) {
        DynamicConfig config = cluster.config().map(Versioned::value).orElse(DynamicConfig.EMPTY);
        boolean standbyCluster = config.isStandbyCluster();
        return new ClusterModes(
                config.isPaused(),
                standbyCluster,
                standbyCluster
                        ? Mode.OFF
                        : Optional.ofNullable(config.document().get("synchronous_mode"))
                                .flatMap(SynchronousSettings::mode)
                                .orElse(Mode.OFF));
    }
}
