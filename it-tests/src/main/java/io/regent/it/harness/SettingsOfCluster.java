package io.regent.it.harness;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What a scenario may choose about its cluster.
 *
 * @param ttl seconds until the lease of a silent leader ends; Patroni allows no less than 20
 * @param loopWait seconds between two cycles
 * @param retryTimeout seconds that a call to the DCS or PostgreSQL may be tried for
 * @param replicates the port of another cluster's primary, for a standby cluster
 * @param programs where PostgreSQL's programs are; empty for those that are installed
 * @param likeInit quorum commit and failsafe mode, as {@code regent init} sets them, in place of Patroni's defaults
 */
public record SettingsOfCluster(
        int ttl,
        int loopWait,
        int retryTimeout,
        Optional<Integer> replicates,
        Optional<Path> programs,
        boolean likeInit) {

    /** A cluster of its own. */
    public SettingsOfCluster(int ttl, int loopWait, int retryTimeout) {
        this(ttl, loopWait, retryTimeout, Optional.empty(), Optional.empty(), false);
    }

    /** The same for a cluster that replicates the server on the port. */
    public SettingsOfCluster replicating(int port) {
        return new SettingsOfCluster(ttl, loopWait, retryTimeout, Optional.of(port), programs, likeInit);
    }

    /** The same with another version of PostgreSQL. */
    public SettingsOfCluster with(Path otherPrograms) {
        return new SettingsOfCluster(ttl, loopWait, retryTimeout, replicates, Optional.of(otherPrograms), likeInit);
    }

    /** The same with quorum commit and failsafe mode. */
    public SettingsOfCluster asInitMakesIt() {
        return new SettingsOfCluster(ttl, loopWait, retryTimeout, replicates, programs, true);
    }

    /** As short as both products allow, so that tests do not wait for nothing. */
    public static final SettingsOfCluster QUICK = new SettingsOfCluster(20, 2, 5);

    /** For a test in which no lease has to expire: the leader keeps it on an overloaded machine, also while its agent is restarted. */
    public static final SettingsOfCluster LONG_LEASE = new SettingsOfCluster(60, 2, 5);

    /** What a cluster has when nobody says otherwise. */
    public static final SettingsOfCluster DEFAULTS = new SettingsOfCluster(30, 10, 10);
}
