package io.regent.restapi;

import io.regent.dcs.SynchronousMode;
import java.time.Duration;

/**
 * The cluster-wide settings in force on this node.
 *
 * @param standbyCluster whether the leader of this cluster follows another cluster
 * @param failsafeMode whether {@code failsafe_mode} is configured
 * @param maximumLagOnFailover in bytes
 */
public record SettingsInForce(
        boolean paused,
        boolean standbyCluster,
        SynchronousMode synchronous,
        boolean failsafeMode,
        Duration loopWait,
        long maximumLagOnFailover) {}
