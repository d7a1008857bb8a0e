package io.regent.dcs.adapter;

import java.time.Duration;

/** For how long a lease that was prolonged does for a member's record, whose end nobody relies on: within one turn, and not in the next. */
public final class Freshness {

    private static final Duration LONGEST = Duration.ofSeconds(1);

    private Freshness() {}

    /** A second of an ordinary lease, and as much less of a short one as that is shorter. */
    public static Duration of(Duration ttl) {
        Duration part = ttl.dividedBy(20);
        return part.compareTo(LONGEST) < 0 ? part : LONGEST;
    }
}
