package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Speeds up a switchover: the demoted leader writes its final LSN, and a member that has received it, to the failover key. That member acquires the
 * lease without querying its peers, because no primary is left and no member can have more WAL.
 *
 * <p>The entry cannot become stale, because every leader removes it before accepting writes.
 */
public final class NamedSuccessor {

    /** How long a stopped member waits for the new leader's promotion. It is longer than most promotions take. */
    public static final Duration TIME_TO_PROMOTE = Duration.ofSeconds(1);

    /**
     * How long a running standby waits for the new leader's promotion. The wait is shorter, because such a standby puts
     * little load on the new leader, and may follow it before it is promoted.
     */
    public static final Duration HEAD_START = Duration.ofMillis(300);

    private NamedSuccessor() {}

    /**
     * Writes the successor to the failover key. Empty if that is done, or if the cluster is to have no primary. A
     * manual failover request is not turned into a switchover request, because it also exempts its candidate from some
     * checks.
     */
    static Optional<Decision> writeSuccessor(View view, MemberName successor, ShutdownCheckpoint shutDownAt) {
        var end = Optional.of(new WalPosition(shutDownAt.timeline(), shutDownAt.end()));
        boolean done = view.failoverRequest().flatMap(FailoverRequest::finalLsn).equals(end);
        if (done || !view.wantsPrimary() || (isManualFailover(view) && !endsFailsafeWait(view))) {
            return Decisions.none();
        }
        Optional<MemberName> me = Optional.of(view.me());
        FailoverRequest named = isManualFailover(view)
                ? new FailoverRequest(Optional.empty(), Optional.of(successor), Optional.empty(), end)
                        .withStoppedLeader(me)
                : new FailoverRequest(me, Optional.of(successor), Optional.empty(), end);
        return Decisions.of(new Action.NameSuccessor(named), Rule.NAME_SUCCESSOR);
    }

    /**
     * Whether a manual failover needs the final LSN in the failover key. In failsafe mode, a candidate whose agent has just started would otherwise
     * wait for {@code ttl}. False while the cluster is paused, because the request then outlives the promotion, and the LSN could become stale.
     */
    static boolean endsFailsafeWait(View view) {
        return isManualFailover(view)
                && view.failoverRequest().flatMap(FailoverRequest::candidate).isPresent()
                && view.settings().failsafe()
                && !view.paused();
    }

    private static boolean isManualFailover(View view) {
        return view.failoverRequest().filter(request -> !request.isSwitchover()).isPresent();
    }

    /**
     * Removes the final LSN from the failover key before the old primary accepts writes again, because the successor
     * will then no longer have all WAL. An ordinary request remains. Empty if the key has no LSN.
     */
    static Optional<Decision> removeFinalLsn(View view) {
        return view.failoverRequest()
                .filter(request -> request.finalLsn().isPresent())
                .map(request -> new FailoverRequest(request.leader(), request.candidate(), request.scheduledAt()))
                .flatMap(request -> view.answers().refusal().isPresent()
                        ? waitWhileFinalLsnRemains(view)
                        : Decisions.of(new Action.NameSuccessor(request), Rule.WITHDRAW_SUCCESSOR));
    }

    /**
     * Decides after the DCS has refused to change the failover key. This member must not accept writes while the key has a final LSN, because new WAL
     * would make that LSN false. Empty if the key has none.
     */
    public static Optional<Decision> waitWhileFinalLsnRemains(View view) {
        return view.failoverRequest().flatMap(FailoverRequest::finalLsn).isPresent()
                ? Decisions.waits(Rule.SUCCESSOR_KEPT)
                : Decisions.none();
    }

    /** The peers to query before acquiring the vacant lease; none if this standby is the named successor. */
    public static SortedSet<MemberName> peersToQuery(View view, ServerFacts facts) {
        return isNamed(view, facts) ? Collections.emptySortedSet() : MemberSelection.others(view);
    }

    /**
     * Whether the last leader named this standby, and the standby has its final LSN. Always false in quorum mode, where
     * the peers' LSNs must be compared.
     */
    public static boolean isNamed(View view, ServerFacts facts) {
        return view.failoverRequest()
                        .filter(request ->
                                request.candidate().filter(view.me()::equals).isPresent())
                        .filter(request ->
                                request.leader().isPresent() && request.leader().equals(view.lastLeader()))
                        .flatMap(FailoverRequest::finalLsn)
                        .filter(end -> end.timeline().equals(facts.timeline()) && end.compareTo(facts.position()) <= 0)
                        .isPresent()
                && !SyncEligibility.needsQuorum(view);
    }

    /**
     * Waits briefly for a new leader's promotion, so that this member's requests do not slow it down. Empty if there is
     * nothing to wait for, and with synchronous replication, where the first commit needs a standby.
     */
    public static Optional<Decision> awaitPromotion(View view, Duration atMost) {
        Optional<Long> since = view.leaderChanged()
                ? Optional.of(view.now())
                : view.memory().leadership().promotionAwaitedSince();
        return since.map(waitStart -> atMost.minusNanos(view.now() - waitStart))
                .filter(left -> left.isPositive()
                        && !MemberSelection.isLeaderPromoted(view)
                        && view.wantsPrimary()
                        && !Synchronous.commitsWait(view))
                .flatMap(left -> idleDuringPromotion(view, left, Rule.AWAIT_PROMOTION));
    }

    /**
     * How long the demoted leader stays idle before restarting PostgreSQL, to leave CPU and DCS capacity to its
     * successor.
     */
    static Duration idleTimeAfterRelease(View view) {
        return view.stopping() || !view.wantsPrimary() || Synchronous.commitsWait(view)
                ? Duration.ZERO
                : TIME_TO_PROMOTE;
    }

    /**
     * Waits while another member is promoted, and ignores DCS changes meanwhile. With synchronous replication they still wake the HA loop, because
     * the new leader's first commit needs a standby.
     */
    public static Optional<Decision> idleDuringPromotion(View view, Duration atMost, Rule rule) {
        return Synchronous.commitsWait(view)
                ? Decisions.rechecksWithin(atMost, rule)
                : Decisions.of(new Action.SuspendWatch(atMost), rule);
    }
}
