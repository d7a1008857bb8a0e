package io.regent.agent.decision.outage;

import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.leaderchange.StreamingCandidates;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.agent.view.WriteCheck;
import io.regent.cluster.Candidate;
import io.regent.cluster.Candidates;
import io.regent.cluster.PromotionPurpose;
import io.regent.dcs.ConditionType;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says whether a safe candidate could end an {@link Outage}. A leader that is down anyway needs only an eligible one. A leader that may still serve some
 * clients needs one that has {@linkplain OutageEvidence just proved} that it lacks the fault. That proof comes through the DCS, so it needs no link
 * between the two.
 */
final class OutageSuccessors {

    /** The free space that a successor needs. A standby with less would soon be as full as the primary. */
    private static final long ENOUGH_BYTES = 1L << 30;

    private OutageSuccessors() {}

    static FailoverCheck check(View view, Outage outage) {
        return switch (outage) {
            case DISK_HANGS, NOT_PRIMARY -> orReady(view, FailoverCheck.possibleDuringOutage(view));
            case NO_RESPONSE -> ofUnresponsiveServer(view);
            case CRASH_RECOVERY ->
                areAllReadyAtOnce(view) ? FailoverCheck.YES : FailoverCheck.possibleAtOnceWithoutLoss(view);
            case CRASHED_REPEATEDLY -> FailoverCheck.possible(view);
            case DEMOTED_REPEATEDLY -> ask(view, peers -> hasOneWithStableLink(view, peers));
            case DISK_FULL ->
                view.cluster().members().stream().anyMatch(OutageSuccessors::hasSpace)
                        ? ask(view, _ -> switchoverToFreeSpace(view).isPresent() || hasUnreachableOneWithSpace(view))
                        : FailoverCheck.NO;
            case SESSIONS_FAIL ->
                answer(
                        Episodes.sessionsKeepFailing(view)
                                ? ready(view).findAny().isPresent()
                                : hasReachableOne(view));
            // If only the link between two members has failed, each of them can continue alone.
            case UNREACHABLE -> answer(hasReachableOne(view));
            case UNCONFIRMED ->
                answer(ready(view)
                        .filter(candidate -> view.settings().boundsOutages() || reachesMoreMembers(view, candidate))
                        .flatMap(candidate -> followers(view, candidate))
                        .anyMatch(name -> !name.equals(view.me())));
            case ISOLATED ->
                ask(
                        view,
                        peers -> !MemberSelection.others(view).isEmpty()
                                && peers.reached().findAny().isEmpty());
        };
    }

    /** The request for a switchover to the eligible standby with the most free space. It overwrites only a scheduled one, which a failover cancels anyway. */
    static Optional<FailoverRequest> switchoverToFreeSpace(View view) {
        boolean mayWrite =
                view.answers().writeCheck() instanceof WriteCheck.NotMade && !FailoverCheck.dcsRejectsWrites(view);
        return Candidates.of(view.cluster(), PromotionPurpose.FULL_DISK).all().stream()
                .map(Candidate::member)
                .filter(member ->
                        mayWrite && hasNoDueRequest(view) && !member.name().equals(view.me()) && hasSpace(member))
                .map(member ->
                        new FailoverRequest(Optional.of(view.me()), Optional.of(member.name()), Optional.empty()))
                .filter(request -> FailoverCheck.possible(view, request) == FailoverCheck.YES)
                .filter(request -> StreamingCandidates.await(view, request).isEmpty())
                .findFirst();
    }

    private static boolean hasReachableOne(View view) {
        return ready(view)
                .anyMatch(candidate ->
                        followers(view, candidate).findAny().isPresent() || couldServeAlone(view, candidate));
    }

    /** Only where this member cannot test the candidate, a witness's connection takes the place of a follower's. It shows less, because it is no session. */
    private static boolean couldServeAlone(View view, Member candidate) {
        boolean untested = candidate.findsPortBlocked(view.me())
                || view.health()
                        .readiness()
                        .filter(own -> own.closedPorts().contains(candidate.name()))
                        .isPresent();
        return untested
                && candidate.has(ConditionType.REACHED_BY_WITNESS, view.me())
                && !Synchronous.settings(view).strict();
    }

    private static boolean hasNoDueRequest(View view) {
        return view.cluster().failover().isEmpty()
                || view.failoverRequest().flatMap(FailoverRequest::scheduledAt).isPresent();
    }

    private static boolean hasUnreachableOneWithSpace(View view) {
        boolean isolated = view.peers() instanceof Peers.Asked peers
                && peers.reached().findAny().isEmpty();
        return hasNoDueRequest(view)
                && Stream.concat(
                                FailoverCheck.unreachableSuccessors(view).stream()
                                        .filter(_ -> isolated),
                                readyWithoutLoss(view))
                        .anyMatch(OutageSuccessors::hasSpace);
    }

    private static boolean hasSpace(Member member) {
        return member.spareBytes().orElse(0L) >= ENOUGH_BYTES;
    }

    /** A server that is not yet a primary is killed even without a successor: it may be the only eligible one, and can be promoted after a restart. */
    private static FailoverCheck ofUnresponsiveServer(View view) {
        if (!OutageLimits.postmasterHangs(view)) {
            return FailoverCheck.possible(view);
        }
        if (view.wantsPrimary() && !Episodes.mayAcceptWrites(view)) {
            return FailoverCheck.YES;
        }
        boolean serves = view.isPrimary() && !view.isBusy();
        return orReady(view, serves ? FailoverCheck.possibleDuringOutage(view) : FailoverCheck.possible(view));
    }

    /** It must have all local WAL, so that no commit is lost and it does not yield to this member in the leader race. */
    private static boolean hasOneWithStableLink(View view, Peers.Asked peers) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && FailoverCheck.possible(view) == FailoverCheck.YES
                && FailoverCheck.promotableMembers(view, peers, Optional.empty()).stream()
                        .filter(member -> SyncEligibility.mayBeNextLeader(view, member))
                        .flatMap(member -> peers.of(member).stream())
                        .anyMatch(peer -> peer.dcsStable() && peer.compareTo(facts.position()) >= 0);
    }

    /** Without their answers it is unknown which synchronous standby wins the leader race, so each must serve as well as this member. */
    private static boolean areAllReadyAtOnce(View view) {
        List<MemberName> ready = readyWithoutLoss(view)
                .map(Member::name)
                .filter(name -> FailoverCheck.servesAtOnce(view, name))
                .toList();
        return !ready.isEmpty()
                && ready.containsAll(Synchronous.syncState(view).orElseThrow().standbys());
    }

    private static FailoverCheck orReady(View view, FailoverCheck byAnswers) {
        return readyWithoutLoss(view).findAny().isPresent() ? FailoverCheck.YES : byAnswers;
    }

    private static Stream<Member> readyWithoutLoss(View view) {
        return view.settings().boundsOutages() && FailoverCheck.losesNothing(view) ? ready(view) : Stream.empty();
    }

    /** The members that have proved their readiness, and can win the leader race with the votes of the standbys that they reach. */
    private static Stream<Member> ready(View view) {
        return view.otherMembers()
                .filter(member -> member.has(ConditionType.READY_TO_LEAD, view.me()))
                .filter(member ->
                        member.failoverObstacles().filter(List::isEmpty).isPresent())
                .filter(member -> member.tags().allowsPromotion() && FailoverCheck.mayLeadByKey(view, member))
                .filter(member -> member.timeline()
                        .flatMap(its -> view.timeline().filter(its::isBefore))
                        .isEmpty())
                .filter(member -> SyncEligibility.allowsOneOf(
                        view,
                        Stream.concat(Stream.of(member.name()), member.subjectsOf(ConditionType.CAN_FOLLOW).stream())
                                .toList()));
    }

    /** With Patroni's defaults, the leader gives way only to the larger side of a partition. A standby that is slow or lost is waited for or replaced. */
    private static boolean reachesMoreMembers(View view, Member candidate) {
        return isCutOff(view, candidate)
                && followers(view, candidate)
                                .filter(name -> !name.equals(view.me()))
                                .count()
                        > view.otherMembers()
                                .filter(member -> !isCutOff(view, member))
                                .count();
    }

    private static boolean isCutOff(View view, Member member) {
        return member.findsPortBlocked(view.me()) || member.largePacketLoss().contains(view.me());
    }

    /** The members that could confirm the candidate's commits. */
    private static Stream<MemberName> followers(View view, Member candidate) {
        return view.cluster().members().stream()
                .filter(member -> member.has(ConditionType.CAN_FOLLOW, candidate.name()))
                .filter(member -> view.settings().sync().crossSite().allows(candidate.site(), member.site()))
                .map(Member::name);
    }

    private static FailoverCheck ask(View view, Predicate<Peers.Asked> hasSuccessor) {
        return view.peers() instanceof Peers.Asked peers ? answer(hasSuccessor.test(peers)) : FailoverCheck.UNKNOWN;
    }

    private static FailoverCheck answer(boolean hasSuccessor) {
        return hasSuccessor ? FailoverCheck.YES : FailoverCheck.NO;
    }
}
