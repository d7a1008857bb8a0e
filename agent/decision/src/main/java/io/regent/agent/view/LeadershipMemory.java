package io.regent.agent.view;

import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import java.util.Optional;

/**
 * What is remembered of leases and leaders.
 *
 * @param lastLed the cluster as last seen with a leader
 * @param leaseWon whether this member has the lease because it has won the race for it
 * @param otherLeader who led before this member was named as the leader without having won the lease
 * @param confirmedUntil the end of the lease, or of the members' consent, as last confirmed; empty when it is known not to be
 *     ours
 * @param promotionFailedAt when the last promotion failed, or the lease was given up to a member that can make better use of it, in nanoseconds of the monotonic clock
 * @param releasedAt when the lease was given up on purpose, in nanoseconds of the monotonic clock
 * @param leaderlessSince since when nobody has led, in nanoseconds of the monotonic clock; empty while somebody leads
 * @param promotionAwaitedSince since when a new leader has been let alone so that it can become the primary, in nanoseconds of the monotonic clock
 * @param successorAwaitedSince since when a switchover waits for somebody who gets all of this server's log, be it before the stop or after it, in
 *     nanoseconds of the monotonic clock
 * @param leaseUnusedSince since when this member has the lease and accepts no writes, without a stop that is under way, in nanoseconds of the
 *     monotonic clock
 * @param dcsFailures when the DCS did not answer
 */
@Inlined
public record LeadershipMemory(
        Optional<Cluster> lastLed,
        boolean leaseWon,
        Optional<OtherLeader> otherLeader,
        Optional<Deadline> confirmedUntil,
        Optional<Long> promotionFailedAt,
        Optional<Long> releasedAt,
        Optional<Long> leaderlessSince,
        Optional<Long> promotionAwaitedSince,
        Optional<Long> successorAwaitedSince,
        Optional<Long> leaseUnusedSince,
        DcsFailures dcsFailures) {

    /** Nothing is known yet. */
    public static final LeadershipMemory NEW = new LeadershipMemory(
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            DcsFailures.NONE);
}
