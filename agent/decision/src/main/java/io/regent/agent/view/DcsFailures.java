package io.regent.agent.view;

import java.util.List;
import java.util.Optional;

/**
 * The HA cycles in which the DCS did not answer this member, in nanoseconds of the monotonic clock.
 *
 * @param dcsFailedAt the last of them
 * @param dcsFailing whether the previous cycle was one, and failsafe mode did not cover it
 * @param dcsOutagesAt when such a failure kept this member from serving as the primary under its leader lease, oldest first
 */
@Inlined
public record DcsFailures(Optional<Long> dcsFailedAt, boolean dcsFailing, List<Long> dcsOutagesAt) {

    /** The DCS has always answered. */
    public static final DcsFailures NONE = new DcsFailures(Optional.empty(), false, List.of());

    public DcsFailures {
        dcsOutagesAt = List.copyOf(dcsOutagesAt);
    }
}
