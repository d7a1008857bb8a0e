package io.regent.it.torture;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What may be lost. Where commits wait for a standby: nothing. In an asynchronous cluster the end of a timeline, as far as {@code maximum_lag_on_failover} goes,
 * counted from the last position that the store knew.
 */
final class Loss {

    /** The log between a row and the record of its commit, to which others may have added meanwhile. */
    private static final long BEFORE_THE_COMMIT = 65_536;

    private final Setup setup;

    /** In seconds: a lease and one HA cycle, in which the DCS hears nothing new. */
    private final int silence;

    Loss(Setup setup) {
        this.setup = setup;
        silence = Math.max(setup.ttl(), Setup.ORDINARY_TTL) + setup.loopWait();
    }

    /**
     * @param gone commits of one reign that are not there
     * @param all every commit that clients were told of
     * @param ends where each former timeline ended
     */
    boolean isAllowed(Reign reign, List<Commit> gone, Collection<Commit> all, Map<Integer, Long> ends) {
        Long end = ends.get(reign.timeline());
        if (!setup.mode().mayLose() || end == null) {
            return false;
        }
        long first = gone.stream().mapToLong(Commit::position).min().orElseThrow();
        long last = gone.stream().mapToLong(Commit::position).max().orElseThrow();
        double lastTold = gone.stream().mapToDouble(Commit::told).max().orElseThrow();
        OptionalLong known = all.stream()
                .filter(commit -> commit.reign().equals(reign) && commit.told() < lastTold - silence)
                .mapToLong(Commit::position)
                .max();
        long allowed = setup.maximumLag() + last - known.orElse(end);
        return first > end - BEFORE_THE_COMMIT && last - end <= allowed;
    }
}
