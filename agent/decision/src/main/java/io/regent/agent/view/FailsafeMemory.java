package io.regent.agent.view;

import io.regent.dcs.MemberName;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The failsafe state kept between HA cycles.
 *
 * @param firstCycleAt the time of this agent's first HA cycle, in nanoseconds of the monotonic clock; empty before
 * @param noEarlierFailsafe whether no primary can rely on a failsafe check accepted before the agent restarted: the agent shut
 *     down cleanly with none in effect, or that primary has released its lease
 * @param unconfirmedMembers the members in unconfirmed writes of the failsafe topology; they may be able to enter the leader
 *     race, so the failsafe check must include them
 */
public record FailsafeMemory(
        Optional<Long> firstCycleAt, boolean noEarlierFailsafe, SortedMap<String, String> unconfirmedMembers) {

    /** The initial state if the previous agent process may have accepted a failsafe check that is still in effect. */
    static final FailsafeMemory UNKNOWN = new FailsafeMemory(Optional.empty(), false, Collections.emptySortedMap());

    /** The initial state if no accepted failsafe check can be in effect. */
    static final FailsafeMemory NO_EARLIER_FAILSAFE =
            new FailsafeMemory(Optional.empty(), true, Collections.emptySortedMap());

    public FailsafeMemory {
        unconfirmedMembers = Collections.unmodifiableSortedMap(new TreeMap<>(unconfirmedMembers));
    }

    /**
     * Whether it is known that no primary relies on a failsafe check that this member accepted before its agent restarted. Only the last leader could
     * rely on such a check, because no member acquires the lease while one is in effect. That leader stops relying on it when it releases the lease.
     */
    public static boolean hasNoEarlierFailsafe(View view) {
        Optional<MemberName> released = FailsafeNotice.leaderThatReleased(view.cluster());
        return view.memory().failsafe().noEarlierFailsafe()
                || (released.isPresent() && released.equals(view.lastLeader()));
    }

    /** The time of this agent's first HA cycle, which may be the current one. */
    public static long firstCycleAt(View view) {
        return view.memory().failsafe().firstCycleAt().orElse(view.now());
    }
}
