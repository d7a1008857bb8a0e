package io.regent.agent.decision.race;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.agent.view.WalArrival;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The leader key is gone, but neither released nor expired: somebody deleted it. A leader that releases says first in its
 * record that its server stops, and a record expires together with the lease, so a record that still tells of a running server
 * belongs to a lease that may go on, be it a primary's or that of a standby which is about to be promoted. If that member cannot be
 * asked, nobody races before its lease must have ended.
 */
public final class VanishedLeader {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration A_MOMENT = Duration.ofMillis(30);

    private VanishedLeader() {}

    /** Empty when the former leader has let go, as far as can be known. */
    static Optional<Decision> decide(View view, Peers.Asked asked) {
        boolean mayLead = formerLeader(view)
                .filter(former -> asked.of(former).isEmpty())
                .flatMap(view.cluster()::member)
                .filter(Member::isRunning)
                .isPresent();
        Duration left = view.settings().unhurried().ttl().minus(view.leaderless());
        return mayLead && left.isPositive()
                ? Decisions.looksAgain(
                        Collections.min(List.of(left, SOON, untilTheRecordEnds(view))), Rule.LEADER_VANISHED)
                : revokedEarly(view, asked);
    }

    /**
     * An etcd leader that stalls can revoke a lease, with both keys, that its holder has renewed elsewhere. A short lease leaves no time to wait
     * for the former leader's answer, so the WAL stream decides: a lost host has sent nothing for two thirds of the ttl when its lease expires,
     * and a fenced server has closed the stream. One that has sent WAL within the last half may still commit.
     */
    private static Optional<Decision> revokedEarly(View view, Peers.Asked asked) {
        Duration ttl = view.settings().ttl();
        long lately = view.now() - view.leaderless().plus(ttl.dividedBy(2)).toNanos();
        boolean mayLead = view.settings().timing().isShort()
                && formerLeader(view)
                        .filter(former -> asked.of(former).isEmpty())
                        .filter(former -> view.cluster().member(former).isEmpty())
                        .isPresent()
                && WalArrival.of(view)
                        .flatMap(WalArrival::notBefore)
                        .filter(time -> time >= lately)
                        .isPresent();
        Duration left = ttl.minus(view.leaderless());
        return mayLead && left.isPositive()
                ? Decisions.looksAgain(Collections.min(List.of(left, SOON)), Rule.LEADER_VANISHED)
                : Decisions.nothing();
    }

    /** Where a record has a lease of its own, that ends a moment after the leader key's. Beside a short lease a second would count. */
    private static Duration untilTheRecordEnds(View view) {
        return view.settings().timing().isShort() ? view.leaderless().plus(A_MOMENT) : SOON;
    }

    /** The store names this member, which has not won the lease: it was put back, and whoever led may not know yet. */
    public static Optional<Decision> beforePromotion(View view, Peers.Asked asked) {
        if (view.hasWonLease()) {
            return Decisions.nothing();
        }
        return view.memory()
                .leadership()
                .otherLeader()
                .filter(other -> asked.of(other.name()).isEmpty())
                .map(other -> view.settings().unhurried().ttl().minusNanos(view.now() - other.seenAt()))
                .filter(Duration::isPositive)
                .flatMap(left -> Decisions.looksAgain(left.compareTo(SOON) < 0 ? left : SOON, Rule.UNEARNED_LEASE));
    }

    private static Optional<MemberName> formerLeader(View view) {
        return view.memory().leadership().lastLed().flatMap(Cluster::leader).filter(name -> !name.equals(view.me()));
    }
}
