package io.regent.agent.decision.race;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeRules;
import io.regent.agent.decision.leaderchange.NamedSuccessor;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.CrossSiteRestriction;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.members.Sites;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.outage.OutageLimits;
import io.regent.agent.decision.server.StandbyLeader;
import io.regent.agent.decision.slots.LogicalSlots;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Initialization;
import io.regent.dcs.MemberName;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether this running standby may acquire the vacant leader lease. */
public final class Candidacy {

    /**
     * How long the other standbys wait for a named candidate. It is longer than the candidate needs to acquire the
     * lease.
     */
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    /**
     * How long a member with a large replay lag waits for a peer without one. It is longer than that peer takes to
     * query the others and to acquire the lease, even if one of them is unreachable.
     */
    private static final Duration REPLAYED_HEAD_START = Duration.ofSeconds(3);

    private Candidacy() {}

    static Optional<Decision> decide(View view, ServerFacts facts) {
        return exclusions(view).findFirst().flatMap(Decisions::waits).or(() -> switch (view.peers()) {
            case Peers.NotAsked _ ->
                headStart(view)
                        .or(() -> Decisions.of(
                                new Action.QueryPeers(NamedSuccessor.peersToQuery(view, facts)), Rule.QUERY_PEERS));
            case Peers.Asked peers -> race(view, facts, peers, view.dueFailoverRequest());
        });
    }

    /**
     * Waits briefly if the failover key names another candidate, so that this member's status requests do not slow that
     * candidate down.
     */
    private static Optional<Decision> headStart(View view) {
        boolean another = view.dueFailoverRequest()
                .flatMap(FailoverRequest::candidate)
                .filter(namedCandidate -> !namedCandidate.equals(view.me()))
                .flatMap(view.cluster()::member)
                .isPresent();
        Duration left = HEAD_START.minus(view.leaderless());
        return another && left.isPositive()
                ? NamedSuccessor.idleDuringPromotion(view, left, Rule.AWAIT_CANDIDATE)
                : Decisions.none();
    }

    /**
     * Decides with the peers' responses. Even a named candidate waits while another member reports being a primary, or while the former leader's
     * lease may still be valid.
     */
    private static Optional<Decision> race(
            View view, ServerFacts facts, Peers.Asked peers, Optional<FailoverRequest> request) {
        if (peers.hasPrimary()) {
            return Decisions.waits(Rule.PRIMARY_ALIVE);
        }
        return awaitFormerLeaderLease(view, facts, peers)
                .or(() -> isNamedCandidate(view) ? Decisions.none() : UnfencedPrimary.decide(view, facts, peers))
                .or(() -> request.isPresent()
                        ? SyncEligibility.obstacle(view, facts, peers, request)
                                .<Optional<Decision>>map(Decisions::waits)
                                .orElseGet(() -> onRequest(view, facts, peers, request.orElseThrow()))
                        : CatchUp.decide(view, facts, peers).or(() -> automaticFailover(view, facts, peers)));
    }

    /**
     * Waits while the former leader may still rely on its lease. The wait is skipped if that leader has shut down and
     * named this member as its successor.
     */
    private static Optional<Decision> awaitFormerLeaderLease(View view, ServerFacts facts, Peers.Asked peers) {
        return NamedSuccessor.isNamed(view, facts) ? Decisions.none() : DeletedLeaderKey.decide(view, peers);
    }

    private static boolean isNamedCandidate(View view) {
        return view.dueFailoverRequest()
                .flatMap(FailoverRequest::candidate)
                .filter(view.me()::equals)
                .isPresent();
    }

    /** The local conditions that exclude this member from the leader race. The first one is logged. */
    public static Stream<Rule> exclusions(View view) {
        boolean isNamed = isNamedCandidate(view);
        boolean promotionFailedRecently = view.promotionFailedAt().isPresent();
        return Stream.of(
                        when(!view.isOfThisCluster() && !mayLeadWipedDcs(view), Rule.SYSTEM_ID_UNKNOWN),
                        when(isUnhealthy(view), Rule.UNHEALTHY_STANDBY),
                        when(promotionFailedRecently && !isNamed, Rule.PROMOTION_FAILED),
                        when(!view.settings().tags().allowsPromotion(), Rule.NOFAILOVER),
                        when(
                                MemberSelection.isRuledOutByIndexes(view, view.me(), view.dueFailoverRequest()),
                                Rule.OUTDATED_INDEXES),
                        CrossSiteRestriction.obstacleFor(view, view.me()),
                        FailsafeRules.promotionObstacle(view),
                        when(WatchdogArming.isRequiredButUnusable(view), Rule.WITHOUT_WATCHDOG),
                        when(
                                view.paused() && !isNamed && !StandbyLeader.mayReacquireLease(view),
                                Rule.NO_LEADER_PAUSED))
                .flatMap(Optional::stream);
    }

    static boolean isUnhealthy(View view) {
        return OutageLimits.isUnhealthy(view) || view.health().postmasterStopped();
    }

    private static boolean mayLeadWipedDcs(View view) {
        return view.cluster().initialization() instanceof Initialization.Absent
                && StandbyLeader.mayReacquireLease(view);
    }

    private static Optional<Rule> when(boolean condition, Rule rule) {
        return condition ? Optional.of(rule) : Optional.empty();
    }

    /**
     * The leader race after a switchover or failover request: the named candidate has priority, and the demoted leader
     * is the last resort.
     */
    private static Optional<Decision> onRequest(
            View view, ServerFacts facts, Peers.Asked peers, FailoverRequest request) {
        if (isNamedCandidate(view)) {
            return Decisions.of(new Action.AcquireLease(), Rule.RACE_ON_REQUEST);
        }
        boolean candidateIsFit = request.candidate()
                .flatMap(peers::of)
                .filter(PeerAnswer.Reached::isElectable)
                .flatMap(_ -> request.candidate())
                .filter(candidate -> canRace(view, candidate) && SyncEligibility.mayBeNextLeader(view, candidate))
                .filter(candidate ->
                        !request.isSwitchover() || SyncEligibility.reachesQuorum(view, facts, peers, candidate))
                .isPresent();
        boolean isDemotedLeader = request.leader().filter(view.me()::equals).isPresent();
        boolean mayReacquire = isDemotedLeader && hasSwitchoverTimedOut(view);
        if (candidateIsFit && !mayReacquire) {
            return Decisions.waits(Rule.AWAIT_CANDIDATE);
        }
        List<MemberName> others = peers
                .membersMatching(peer -> peer.isElectable()
                        && !peer.isOnOlderTimeline(view.cluster().history().current())
                        && !peer.isOnOlderTimeline(view.timeline()))
                .stream()
                .filter(member -> canRace(view, member))
                .toList();
        boolean anotherIsEligible = SyncEligibility.allowsOneOf(view, others)
                && others.stream()
                        .anyMatch(member -> CrossSiteRestriction.permits(view, member)
                                && SyncEligibility.mayBeNextLeader(view, member));
        if (isDemotedLeader && anotherIsEligible && !mayReacquire) {
            return Decisions.waits(Rule.DEMOTED_AWAIT_LEADER);
        }
        if (NewerHistory.exists(view)) {
            return Decisions.waits(Rule.BEHIND_TIMELINE);
        }
        if (isDemotedLeader) {
            return Decisions.of(new Action.AcquireLease(), Rule.RACE_AS_OLD_LEADER);
        }
        return waitForBetterCandidate(view, facts, peers, request.leader())
                .or(() -> Decisions.of(new Action.AcquireLease(), Rule.RACE_ON_REQUEST));
    }

    /**
     * Whether the demoted leader may stop waiting for a successor. A successor can appear healthy and still never acquire the lease, for example if
     * its own requests to the peers fail. The candidate gets one {@code ttl} to acquire it, and the other standbys a second one. Only the demoted
     * leader stops waiting, because only it is certain to have all WAL. With a short lease, 20 seconds are used instead of {@code ttl}.
     */
    private static boolean hasSwitchoverTimedOut(View view) {
        return view.leaderless()
                        .compareTo(view.settings().atLeastNormalLease().ttl().multipliedBy(2))
                >= 0;
    }

    private static Optional<Decision> automaticFailover(View view, ServerFacts facts, Peers.Asked peers) {
        return automaticFailoverExclusions(view, facts)
                .findFirst()
                .or(() -> SyncEligibility.obstacle(view, facts, peers, Optional.empty()))
                .flatMap(Decisions::waits)
                .or(() -> waitForBetterCandidate(view, facts, peers, Optional.empty()))
                .or(() -> FitnessRanking.decide(view, facts, peers))
                .or(() -> yieldToLowerReplayLag(view, facts, peers))
                .or(() -> Decisions.of(
                        new Action.AcquireLease(), lag(view, facts).isPresent() ? Rule.RACE_DESPITE_LAG : Rule.RACE));
    }

    /**
     * Waits briefly if this member has a large replay lag, and a peer with the same LSN and priority has none. A
     * promotion first replays all received WAL, so that peer would accept writes sooner. The peer just races as usual,
     * so this also works if it runs Patroni. If it does not acquire the lease during the wait, this member does.
     */
    private static Optional<Decision> yieldToLowerReplayLag(View view, ServerFacts facts, Peers.Asked peers) {
        Duration left = REPLAYED_HEAD_START.minus(view.leaderless());
        boolean lags = facts.replay()
                .flatMap(replay -> PromotionObstacle.replayLag(facts.position().lsn(), replay.replayed()))
                .isPresent();
        if (!lags || !left.isPositive() || view.isStandbyCluster()) {
            return Decisions.none();
        }
        boolean faster = peers
                .membersMatching(peer -> peer.isElectable()
                        && peer.compareTo(facts.position()) == 0
                        && peer.tags().failoverPriority()
                                == view.settings().tags().failoverPriority()
                        && peer.replayed().isPresent()
                        && peer.replayLag().isEmpty())
                .stream()
                .anyMatch(member -> SyncEligibility.mayBeNextLeader(view, member));
        return faster ? Decisions.rechecksWithin(left, Rule.PEER_REPLAYED) : Decisions.none();
    }

    /** The conditions that exclude this member from an automatic failover, but not from a requested one. */
    public static Stream<Rule> automaticFailoverExclusions(View view, ServerFacts facts) {
        boolean lags = lag(view, facts).isPresent() && !mayLeadDespiteLag(view);
        return Stream.of(
                        when(NewerHistory.exists(view), Rule.BEHIND_TIMELINE),
                        when(LeaderOutage.defersToOthers(view), Rule.DEFER_AFTER_OUTAGES),
                        when(lags, Rule.LAGGING))
                .flatMap(Optional::stream);
    }

    /** The lag behind the last leader's published LSN, if it exceeds {@code maximum_lag_on_failover}. */
    public static Optional<PromotionObstacle> lag(View view, ServerFacts facts) {
        return PromotionObstacle.lag(
                facts.position().lsn(),
                view.cluster().failoverReferenceLsn(),
                view.settings().maximumLagOnFailover());
    }

    /**
     * Whether the cluster has had no leader for the configured time after which {@code maximum_lag_on_failover} is
     * ignored.
     */
    private static boolean mayLeadDespiteLag(View view) {
        return view.settings()
                .failover()
                .despiteLagAfter()
                .filter(limit -> view.leaderless().compareTo(limit) >= 0)
                .isPresent();
    }

    /** A decision to wait if another member is the better candidate; empty if none is. */
    private static Optional<Decision> waitForBetterCandidate(
            View view, ServerFacts facts, Peers.Asked peers, Optional<MemberName> demotedLeader) {
        return peers.answers().keySet().stream()
                .flatMap(member -> whyPeerIsBetter(view, facts, peers, member, demotedLeader).stream())
                .findFirst()
                .flatMap(Decisions::waits);
    }

    /**
     * Whether the peer can be expected to acquire the lease. A member that has lost the DCS, or whose HA loop hangs, still responds to its peers but
     * never acquires the lease. It is recognized by its expired member key. All keys expire during a DCS outage, though, so a missing key counts only
     * after the lease has been vacant, and the DCS reachable, for {@code ttl}. With a short lease, 20 seconds are used instead of {@code ttl}.
     */
    private static boolean canRace(View view, MemberName member) {
        boolean backFromOutage = view.isWithin(
                view.memory().leadership().dcsFailedAt(),
                view.settings().atLeastNormalLease().ttl());
        return view.cluster().member(member).isPresent() || !view.isLeaderlessForTtl() || backFromOutage;
    }

    /**
     * Whether the peer exceeds {@code maximum_lag_on_failover} while this member does not. A higher timeline ID does
     * not make such a peer the better candidate.
     */
    private static boolean onlyPeerExceedsMaximumLag(View view, ServerFacts facts, PeerAnswer.Reached peer) {
        return NewerHistory.exceedsMaximumLag(view, peer.position())
                && lag(view, facts).isEmpty();
    }

    /** Why the given member is a better candidate than this one; empty if it is not. */
    public static Optional<Rule> whyPeerIsBetter(
            View view, ServerFacts facts, Peers.Asked peers, MemberName member, Optional<MemberName> demotedLeader) {
        Optional<PeerAnswer.Reached> competitor = peers.of(member)
                .filter(PeerAnswer.Reached::isElectable)
                .filter(_ -> canRace(view, member) && SyncEligibility.countsAsCompetitor(view, facts, member))
                .filter(_ -> CrossSiteRestriction.permits(view, member))
                .filter(_ -> !demotedLeader.filter(member::equals).isPresent())
                .filter(peer -> view.dueFailoverRequest().isPresent() || !onlyPeerExceedsMaximumLag(view, facts, peer));
        if (competitor.isEmpty()) {
            return Optional.empty();
        }
        int comparison = competitor.orElseThrow().compareTo(facts.position());
        return comparison == 0
                ? breakTie(view, member, competitor.orElseThrow())
                : when(comparison > 0, Rule.PEER_AHEAD);
    }

    /**
     * Breaks a tie between equal LSNs: by fitness for promotion, then logical slots, then site, then {@code failover_priority}. The former leader
     * never wins a tie. A member that is preferred for its slots or its site may respond and still not acquire the lease, so it is waited for only
     * for {@code ttl} plus {@code primary_race_backoff}. With a short lease, 20 seconds are used instead of {@code ttl}.
     */
    private static Optional<Rule> breakTie(View view, MemberName member, PeerAnswer.Reached peer) {
        boolean formerLeader = view.lastLeader().equals(Optional.of(member));
        if (formerLeader || FitnessRanking.outranks(view, member)) {
            return Optional.empty();
        }
        Duration maxWait = view.settings()
                .atLeastNormalLease()
                .ttl()
                .plus(view.settings().failover().raceBackoff());
        boolean mayWait = view.leaderless().compareTo(maxWait) < 0;
        int slots = LogicalSlots.extraMissingSlots(view, member);
        if (slots != 0) {
            return when(slots > 0 && mayWait, Rule.PEER_HAS_SLOTS);
        }
        boolean inSite = Sites.isPreferred(view, member);
        if (inSite != Sites.isPreferred(view, view.me())) {
            return when(inSite && mayWait, Rule.PEER_IN_SITE);
        }
        return when(peer.tags().failoverPriority() > view.settings().tags().failoverPriority(), Rule.PEER_PREFERRED);
    }
}
