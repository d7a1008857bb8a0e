package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.CrossSiteRestriction;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.Sites;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.agent.view.WriteCheck;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.Cluster;
import io.regent.dcs.ConditionType;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Status;
import io.regent.dcs.Unprotected;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Whether another member could be promoted now, like Patroni's {@code is_failover_possible}. */
public enum FailoverCheck {
    /** The peers have not been queried in this HA cycle yet. */
    UNKNOWN,
    YES,
    NO;

    /** Queries the peers if that is needed, and then returns the decision for a possible failover; empty if none is possible. */
    public Optional<Decision> then(View view, Supplier<Optional<Decision>> whenPossible) {
        return switch (this) {
            case UNKNOWN -> MemberSelection.query(view, Rule.CHECK_CANDIDATES);
            case YES -> whenPossible.get();
            case NO -> Decisions.none();
        };
    }

    /** Whether any member can be promoted. */
    public static FailoverCheck possible(View view) {
        return possible(view, Optional.empty());
    }

    /** Whether the request's candidate can be promoted, or any member if it names none. */
    public static FailoverCheck possible(View view, FailoverRequest request) {
        return possible(view, Optional.of(request));
    }

    private static FailoverCheck possible(View view, Optional<FailoverRequest> request) {
        return switch (view.peers()) {
            case Peers.NotAsked _ -> UNKNOWN;
            case Peers.Asked peers -> hasSuccessor(view, peers, request) ? YES : NO;
        };
    }

    /**
     * Whether a member can be promoted and the sync key allows that. A member that cannot be the successor because of
     * its site or the virtual IP still counts towards the quorum. Without a request, a lagging member counts too.
     */
    private static boolean hasSuccessor(View view, Peers.Asked peers, Optional<FailoverRequest> request) {
        List<MemberName> healthy = healthy(view, peers, request);
        List<MemberName> promotable = promotableMembers(view, peers, request);
        List<MemberName> voters = request.isPresent()
                ? healthy
                : peers.membersMatching(
                        peer -> obstaclesExceptLag(view, peer).findAny().isEmpty());
        return SyncEligibility.allowsSuccessor(view, voters, request)
                && (promotable.equals(voters)
                        || promotable.stream().anyMatch(member -> SyncEligibility.mayBeNextLeader(view, member)));
    }

    /**
     * Whether a failover is quick and loses nothing, for a leader that could also recover by itself. It is judged by the synchronous standbys with the
     * most WAL, because one of them wins the leader race.
     */
    public static FailoverCheck possibleAtOnceWithoutLoss(View view) {
        if (!losesNothing(view)) {
            return NO;
        }
        if (!(view.peers() instanceof Peers.Asked peers)) {
            return UNKNOWN;
        }
        List<MemberName> synchronous = peers.answers().keySet().stream()
                .filter(member -> SyncEligibility.mayBeNextLeader(view, member))
                .toList();
        boolean winnerIsReady = promotableMembers(view, peers, Optional.empty()).stream()
                .filter(member -> synchronous.contains(member) && hasMostWal(peers, member, synchronous))
                .anyMatch(member -> isReady(view, member, peers.of(member).orElseThrow()));
        return winnerIsReady ? possible(view) : NO;
    }

    /** Whether all commits wait for a standby, as far as the settings of the server, the roles and the subscriptions show. */
    public static boolean losesNothing(View view) {
        Unprotected unprotected = Unprotected.in(view.cluster());
        return Synchronous.isOn(view)
                && Synchronous.syncState(view).isPresent()
                && unprotected.asyncSubscriptions() == 0
                && unprotected.asyncDefaults() == 0;
    }

    private static boolean hasMostWal(Peers.Asked peers, MemberName member, List<MemberName> rivals) {
        Lsn end = peers.of(member).orElseThrow().position();
        return rivals.stream()
                .flatMap(rival -> peers.of(rival).stream())
                .noneMatch(rival -> rival.position().isAfter(end));
    }

    /** Whether the standby can accept writes at once, and serves clients and logical slots as the leader does. */
    private static boolean isReady(View view, MemberName member, PeerAnswer.Reached peer) {
        return peer.replayed().isPresent() && peer.replayLag().isEmpty() && servesAtOnce(view, member);
    }

    /** The part of that which the member key shows. */
    public static boolean servesAtOnce(View view, MemberName member) {
        return CrossSiteRestriction.permits(view, member)
                && canHoldVip(view, member)
                && !Fitness.isUnfit(view.cluster(), member)
                && view.cluster()
                        .member(member)
                        .filter(key -> key.has(ConditionType.FAILSAFE_WAIT))
                        .isEmpty()
                && EarlyLeaseRelease.missingSlotCount(view).applyAsInt(member) == 0;
    }

    /** Whether any member can be promoted, for a leader on which no client can commit. An unreachable member counts too, judged by its member key. */
    public static FailoverCheck possibleDuringOutage(View view) {
        return unreachableSuccessors(view).isEmpty() ? possible(view) : YES;
    }

    /**
     * The members that did not answer this leader and could be promoted according to their member keys. That is weaker
     * evidence than an answer, so only a leader whose clients cannot commit anyway may act on it. A standby whose
     * server hangs publishes no LSN. One that is isolated reports itself as stuck, and can still be promoted. The
     * leader race checks each member again.
     */
    public static List<Member> unreachableSuccessors(View view) {
        if (!(view.peers() instanceof Peers.Asked peers)) {
            return List.of();
        }
        List<Member> promotable = view.cluster().members().stream()
                .filter(member -> peers.answers().get(member.name()) instanceof PeerAnswer.Unreached)
                .filter(member -> member.walLsn().isPresent())
                .filter(member -> PromotionObstacle.inMemberKey(
                                member,
                                lagReferenceLsn(view, Optional.empty()),
                                view.settings().maximumLagOnFailover())
                        .allMatch(PromotionObstacle.Stuck.class::isInstance))
                .toList();
        return SyncEligibility.allowsOneOf(
                        view, promotable.stream().map(Member::name).toList())
                ? promotable.stream()
                        .filter(member -> mayLeadByKey(view, member))
                        .toList()
                : List.of();
    }

    /** Whether the sync key, the member's site and its indexes allow an automatic failover to it. */
    public static boolean mayLeadByKey(View view, Member member) {
        return SyncEligibility.mayBeNextLeader(view, member.name())
                && CrossSiteRestriction.permitsEventually(view, member.name())
                && !Fitness.hasOutdatedIndexes(view.cluster(), member.name());
    }

    /**
     * Returns the given release or demotion once a test write to the DCS has succeeded. Empty if the DCS rejects
     * writes, because no member could then acquire the lease.
     */
    public static Optional<Decision> afterTestWrite(View view, Decision giveUpLease) {
        return dcsRejectsWrites(view) ? Decisions.none() : tryWrite(view).or(() -> Optional.of(giveUpLease));
    }

    /** Makes a test write to the DCS; empty if this HA cycle has already made one. */
    static Optional<Decision> tryWrite(View view) {
        return view.answers().writeCheck() instanceof WriteCheck.NotMade
                ? Decisions.of(new Action.CheckDcsWrite(), Rule.CHECK_DCS_WRITE)
                : Decisions.none();
    }

    /** Whether the DCS rejects writes, so that no member could acquire the lease. */
    public static boolean dcsRejectsWrites(View view) {
        return dcsWriteError(view).isPresent();
    }

    /** The error with which the DCS rejected a write. */
    public static Optional<String> dcsWriteError(View view) {
        return view.answers().writeCheck() instanceof WriteCheck.Refused(String cause)
                ? Optional.of(cause)
                : view.answers().refusal();
    }

    /**
     * The members that can be promoted, disregarding the sync key. If the request names a candidate, at most that one.
     */
    public static List<MemberName> promotableMembers(View view, Peers.Asked peers, Optional<FailoverRequest> request) {
        return healthy(view, peers, request).stream()
                .filter(member -> !MemberSelection.isRuledOutByIndexes(view, member, request))
                .filter(member -> Sites.satisfies(view, member, request))
                .filter(member -> request.isPresent()
                        ? CrossSiteRestriction.permits(view, member)
                        : CrossSiteRestriction.permitsEventually(view, member))
                .filter(member -> request.filter(FailoverCheck::needsVip).isEmpty() || canHoldVip(view, member))
                .toList();
    }

    private static List<MemberName> healthy(View view, Peers.Asked peers, Optional<FailoverRequest> request) {
        Optional<MemberName> candidate = request.flatMap(FailoverRequest::candidate);
        return peers
                .membersMatching(
                        peer -> obstacles(view, peer, request).findAny().isEmpty())
                .stream()
                .filter(member -> candidate.map(member::equals).orElse(true))
                .toList();
    }

    /**
     * Whether the successor must be able to hold the virtual IP. An immediate switchover to a named candidate is exempt: the REST API has already
     * checked an operator's request, and a switchover for a full disk is better without the virtual IP than not at all.
     */
    private static boolean needsVip(FailoverRequest request) {
        return request.isSwitchover()
                && (request.candidate().isEmpty() || request.scheduledAt().isPresent());
    }

    /** Whether the member reports no problem with the leader's virtual IP; true also if none is configured. */
    static boolean canHoldVip(View view, MemberName member) {
        return view.cluster().member(member).flatMap(Member::leaderVipProblem).isEmpty();
    }

    /** All reasons why a reachable member cannot be promoted. */
    public static Stream<PromotionObstacle> obstacles(View view, PeerAnswer.Reached peer) {
        return obstacles(view, peer, view.failoverRequest());
    }

    private static Stream<PromotionObstacle> obstacles(
            View view, PeerAnswer.Reached peer, Optional<FailoverRequest> request) {
        return Stream.concat(
                obstaclesExceptLag(view, peer),
                PromotionObstacle.lag(
                        peer.position(),
                        lagReferenceLsn(view, request),
                        view.settings().maximumLagOnFailover())
                        .stream());
    }

    /** The reasons why a reachable member cannot be promoted that do not depend on its LSN. */
    static Stream<PromotionObstacle> obstaclesExceptLag(View view, PeerAnswer.Reached peer) {
        Optional<PromotionObstacle> accepting =
                peer.accepting() ? Optional.of(new PromotionObstacle.Accepting()) : Optional.empty();
        return Stream.of(peer.promotionObstacle(), accepting, olderTimeline(view, peer))
                .flatMap(Optional::stream);
    }

    private static Optional<PromotionObstacle> olderTimeline(View view, PeerAnswer.Reached peer) {
        return view.timeline()
                .filter(_ -> peer.isOnOlderTimeline(view.timeline()))
                .map(wanted ->
                        new PromotionObstacle.OlderTimeline(peer.timeline().orElse(wanted), wanted));
    }

    /**
     * The LSN against which lag is measured: the last published one, or the local one if that is known and higher. For a switchover or failover
     * request, unacknowledged WAL counts too, because the shutdown waits until the candidate has all WAL.
     */
    private static Lsn lagReferenceLsn(View view, Optional<FailoverRequest> request) {
        Cluster cluster = view.cluster();
        if (view.postgres() instanceof PostgresState.Running(ServerFacts facts)) {
            Status now = cluster.status()
                    .withOptime(facts.position().lsn().max(cluster.status().optime()));
            cluster = cluster.with(
                    facts.role() == Role.PRIMARY
                            ? now.acknowledgedUpTo(WaitingCommits.acknowledged(view, facts))
                            : now);
        }
        return request.isPresent() ? cluster.status().optime() : cluster.failoverReferenceLsn();
    }
}
