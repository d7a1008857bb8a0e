package io.regent.agent.observation;

import io.regent.postgres.ServerProcess.Activity;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells a postmaster that hangs from one that is slow. A client that connects wakes it, so that from then on it waits for a processor, or has
 * run. One that does neither hangs, and no load looks like that; only a wait for a disk or for memory does, which is given more time.
 *
 * @param before what the postmaster did before the client connected
 * @param seenAt when it was last seen to stand still, in nanoseconds of the monotonic clock
 * @param time for how long it was seen to
 */
record PostmasterStandstill(Activity before, long seenAt, Duration time) {
    /** For a postmaster that sleeps, however short the lease is, and for one that is stopped, however long. */
    private static final Duration LONGEST = Duration.ofSeconds(10);

    /** How often the postmaster is looked at in the time for which it may stand still. */
    private static final int GLANCES = 10;

    /** Empty for a postmaster that runs, or waits for a processor. */
    static Optional<PostmasterStandstill> beginning(Optional<Activity> activity, long now) {
        return activity.filter(seen -> seen.state() != Activity.State.RUNNABLE)
                .map(seen -> new PostmasterStandstill(seen, now, Duration.ZERO));
    }

    /** Empty when it has moved. Time in which the agent stood still itself does not count: its client may not have connected yet. */
    Optional<PostmasterStandstill> goingOn(Optional<Activity> activity, long now, Duration ttl) {
        long watched = Math.min(now - seenAt, 2 * betweenGlances(ttl).toNanos());
        return activity.filter(before::equals)
                .map(same -> new PostmasterStandstill(same, now, time.plusNanos(watched)));
    }

    /** Whether it would stand still without any client, too. */
    boolean isStopped() {
        return before.isStopped();
    }

    static Duration betweenGlances(Duration ttl) {
        return share(ttl).dividedBy(GLANCES);
    }

    /** A third of the lease: so much may have passed before the client came, and the rest is for the successor. */
    static Duration share(Duration ttl) {
        Duration third = ttl.dividedBy(3);
        return third.compareTo(LONGEST) < 0 ? third : LONGEST;
    }

    boolean isHang(Duration ttl) {
        return time.compareTo(isStopped() ? share(ttl) : LONGEST) >= 0;
    }
}
