package io.regent.agent.decision.race;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.agent.view.WalArrival;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Prevents split brain after the leader key was deleted from outside, for example by an operator. Normally the former
 * leader's member key does not say "running" once the leader key is gone: a leader that releases its lease first marks
 * its server as stopping, and when a lease expires, the member key expires with it. So if the member key still says
 * "running", the former leader may believe that it holds the lease, as a primary or during its promotion. If it is also
 * unreachable, the leader race waits until its lease must have expired.
 */
public final class DeletedLeaderKey {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(30);

    private DeletedLeaderKey() {}

    /** Empty if nothing suggests that the former leader still relies on its lease. */
    static Optional<Decision> decide(View view, Peers.Asked peers) {
        boolean mayLead = formerLeader(view)
                .filter(former -> peers.of(former).isEmpty())
                .flatMap(view.cluster()::member)
                .filter(Member::isRunning)
                .isPresent();
        Duration left = view.settings().atLeastNormalLease().ttl().minus(view.leaderless());
        return mayLead && left.isPositive()
                ? Decisions.rechecksWithin(
                        Collections.min(List.of(left, POLL_INTERVAL, memberKeyPollInterval(view))),
                        Rule.LEADER_KEY_DELETED)
                : waitIfRevokedEarly(view, peers);
    }

    /**
     * Waits if the DCS may have revoked a short lease early. An etcd leader that stalls can revoke a lease, and with it
     * the leader key and the member key, although the holder has renewed it through another etcd member. A short lease
     * leaves no time to wait for the former leader's response, so this standby checks whether WAL still arrives from
     * it. After a real expiry none does: a failed host has sent nothing for two thirds of the ttl by then, and a fenced
     * server has closed the stream. If the stream is still open, and WAL arrived in the last half of the ttl before the
     * lease became vacant, the former leader may still commit.
     */
    private static Optional<Decision> waitIfRevokedEarly(View view, Peers.Asked peers) {
        Duration ttl = view.settings().ttl();
        long recentSince = view.now() - view.leaderless().plus(ttl.dividedBy(2)).toNanos();
        boolean mayLead = view.settings().timing().isShort()
                && formerLeader(view)
                        .filter(former -> peers.of(former).isEmpty())
                        .filter(former -> view.cluster().member(former).isEmpty())
                        .isPresent()
                && WalArrival.of(view)
                        .flatMap(WalArrival::notBefore)
                        .filter(time -> time >= recentSince)
                        .isPresent();
        Duration left = ttl.minus(view.leaderless());
        return mayLead && left.isPositive()
                ? Decisions.rechecksWithin(Collections.min(List.of(left, POLL_INTERVAL)), Rule.LEADER_KEY_DELETED)
                : Decisions.none();
    }

    /**
     * How soon to check again whether the former leader's member key has expired. In some DCSs that key has its own
     * lease, which expires just after the leader key. With a short ttl the interval therefore starts small and grows,
     * because a whole second would add noticeably to the failover time.
     */
    private static Duration memberKeyPollInterval(View view) {
        return view.settings().timing().isShort() ? view.leaderless().plus(MIN_POLL_INTERVAL) : POLL_INTERVAL;
    }

    /**
     * Delays the promotion if the DCS names this member without a leader race, as after a restore of the DCS. An unreachable former leader may rely
     * on its lease for up to {@code ttl}. The wait is at least 20 seconds, because that leader may not have had a short lease.
     */
    public static Optional<Decision> beforePromotion(View view, Peers.Asked peers) {
        if (view.hasWonLease()) {
            return Decisions.none();
        }
        return view.memory()
                .leadership()
                .otherLeader()
                .filter(other -> peers.of(other.name()).isEmpty())
                .map(other -> view.settings().atLeastNormalLease().ttl().minusNanos(view.now() - other.seenAt()))
                .filter(Duration::isPositive)
                .flatMap(left -> Decisions.rechecksWithin(
                        left.compareTo(POLL_INTERVAL) < 0 ? left : POLL_INTERVAL, Rule.LEASE_WITHOUT_RACE));
    }

    private static Optional<MemberName> formerLeader(View view) {
        return view.lastLeader().filter(name -> !name.equals(view.me()));
    }
}
