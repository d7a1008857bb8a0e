package io.regent.agent.decision.sync;

import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.WalPosition;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which members the sync key allows to be promoted. */
public final class SyncEligibility {

    private SyncEligibility() {}

    /**
     * Why the sync state forbids promoting this standby; empty if it does not. A manual failover to this member skips
     * the check, at the operator's risk.
     *
     * @param request the switchover or failover request, if any
     */
    public static Optional<Rule> obstacle(
            View view, ServerFacts facts, Peers.Asked peers, Optional<FailoverRequest> request) {
        boolean forced = request.filter(wanted -> !wanted.isSwitchover())
                .flatMap(FailoverRequest::candidate)
                .filter(view.me()::equals)
                .isPresent();
        return syncState(view)
                .filter(stored -> !forced)
                .filter(stored -> !provesAllCommits(view, facts, peers, stored))
                .filter(stored -> !isOutdated(view, facts, peers, stored))
                .map(stored -> isByQuorum(view, stored) ? Rule.TOO_FEW_VOTES : Rule.NOT_SYNC);
    }

    /** Whether the sync key in the DCS proves that this standby has every acknowledged commit. */
    public static boolean isProvenBySyncKey(View view, Peers.Asked peers) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && Synchronous.syncKey(view)
                        .filter(stored -> provesAllCommits(view, facts, peers, stored))
                        .isPresent();
    }

    private static boolean provesAllCommits(View view, ServerFacts facts, Peers.Asked peers, SyncState stored) {
        return SyncVotes.provesAllCommits(
                stored, Synchronous.settings(view), view.me(), notAhead(view, facts.position(), peers));
    }

    /**
     * Whether this standby must yield to the member if that one is ahead. Outside quorum mode only synchronous standbys
     * count. The former leader does not count, because its extra WAL was never acknowledged to a client. If the DCS has
     * missed a failover, the sync key is stale and every member counts.
     */
    public static boolean countsAsCompetitor(View view, ServerFacts facts, MemberName member) {
        return syncState(view)
                .filter(_ -> !isDcsHistoryStale(view, facts))
                .map(stored -> !stored.isLeader(member) && (isByQuorum(view, stored) || stored.includes(member)))
                .orElse(true);
    }

    /**
     * Whether the requested candidate reaches the quorum with its LSN; always true outside quorum mode. One that does
     * not can never win, so the others must not wait for it.
     */
    public static boolean reachesQuorum(View view, ServerFacts facts, Peers.Asked peers, MemberName requested) {
        Optional<WalPosition> end = peers.of(requested)
                .map(answer -> new WalPosition(answer.timeline().orElse(facts.timeline()), answer.position()));
        return syncState(view)
                .filter(stored -> isByQuorum(view, stored))
                .map(stored -> end.filter(candidateEnd -> SyncVotes.provesAllCommits(
                                stored,
                                Synchronous.settings(view),
                                requested,
                                Stream.concat(
                                                notAhead(view, candidateEnd, peers).stream(),
                                                Stream.of(view.me())
                                                        .filter(_ ->
                                                                facts.position().compareTo(candidateEnd) <= 0))
                                        .toList()))
                        .isPresent())
                .orElse(true);
    }

    /** Whether the sync key names another known member as the leader, which means that this primary was replaced. */
    public static boolean isSuperseded(View view) {
        return syncState(view)
                .map(SyncState::leader)
                .filter(leader -> !leader.value().equalsIgnoreCase(view.me().value()))
                .filter(leader -> view.cluster().member(leader).isPresent()
                        || view.lastWithLeader()
                                .flatMap(cluster -> cluster.member(leader))
                                .isPresent())
                .isPresent();
    }

    /**
     * Whether the sync state allows one of the healthy members to succeed this leader.
     *
     * @param request the switchover or failover request, if any
     */
    public static boolean allowsSuccessor(View view, List<MemberName> fit, Optional<FailoverRequest> request) {
        Optional<MemberName> candidate = request.flatMap(FailoverRequest::candidate);
        boolean manualFailover = candidate.isPresent()
                && request.filter(FailoverRequest::isSwitchover).isEmpty();
        boolean namedCandidate = candidate.isPresent() && needsQuorum(view);
        return !fit.isEmpty() && (manualFailover || namedCandidate || allowsOneOf(view, fit));
    }

    /**
     * Whether these members include a synchronous standby or, in quorum mode, enough voters. Without a sync state any
     * member will do.
     */
    public static boolean allowsOneOf(View view, List<MemberName> fit) {
        return syncState(view)
                .map(stored -> listedInSyncKey(stored, fit).size() > (isByQuorum(view, stored) ? stored.quorum() : 0))
                .orElse(!fit.isEmpty());
    }

    /**
     * Whether the sync state and the failover key allow this member to be the next leader, provided that it has all
     * WAL.
     */
    public static boolean mayBeNextLeader(View view, MemberName member) {
        Optional<FailoverRequest> request = view.failoverRequest();
        boolean requested = request.flatMap(FailoverRequest::candidate)
                .filter(member::equals)
                .isPresent();
        boolean exemptFromSyncKey =
                requested && (request.filter(FailoverRequest::isSwitchover).isEmpty() || needsQuorum(view));
        return exemptFromSyncKey
                || syncState(view).map(stored -> stored.includes(member)).orElse(true);
    }

    /** Whether quorum rules apply, so that a candidate must compare its LSN with those of its peers. */
    public static boolean needsQuorum(View view) {
        return syncState(view).filter(stored -> isByQuorum(view, stored)).isPresent();
    }

    /** Whether the sync key lists more standbys than a commit waits for, so that a candidate needs the votes of others. */
    public static boolean hasSpareStandby(View view) {
        return syncState(view).filter(stored -> stored.quorum() > 0).isPresent();
    }

    private static Optional<SyncState> syncState(View view) {
        return Synchronous.isOn(view) ? Synchronous.syncState(view) : Optional.empty();
    }

    private static boolean isByQuorum(View view, SyncState stored) {
        return Synchronous.settings(view).quorum() || stored.quorum() > 0;
    }

    private static List<MemberName> listedInSyncKey(SyncState stored, Collection<MemberName> members) {
        return members.stream().filter(stored::includes).toList();
    }

    /** The reachable, promotable peers that are not ahead of {@code end}, and have not {@linkplain LostWal lost WAL}. */
    private static List<MemberName> notAhead(View view, WalPosition end, Peers.Asked peers) {
        List<MemberName> lostWal = LostWal.peers(view, peers);
        return peers.answers().keySet().stream()
                .filter(member -> !lostWal.contains(member))
                .filter(member -> peers.of(member)
                        .filter(PeerAnswer.Reached::isElectable)
                        .filter(peer -> peer.compareTo(end) <= 0)
                        .isPresent())
                .toList();
    }

    /**
     * Whether a stale sync key may be ignored. If the DCS shows an older timeline than this member's, the key may
     * predate a failover. This member may then be promoted if all other members, including all in the sync key, are
     * reachable and not ahead of it.
     */
    private static boolean isOutdated(View view, ServerFacts facts, Peers.Asked peers, SyncState stored) {
        boolean all = MemberSelection.others(view).stream().allMatch(member -> isNotAhead(facts, peers, member));
        return isDcsHistoryStale(view, facts)
                && all
                && listedMembers(stored)
                        .filter(member -> !member.equals(view.me()))
                        .allMatch(member -> isNotAhead(facts, peers, member));
    }

    /** Whether the history key ends on an older timeline than this member's, as after a restore of the DCS. */
    private static boolean isDcsHistoryStale(View view, ServerFacts facts) {
        return view.publishedTimeline().isBefore(facts.timeline());
    }

    private static boolean isNotAhead(ServerFacts facts, Peers.Asked peers, MemberName member) {
        return peers.of(member)
                .filter(peer -> peer.compareTo(facts.position()) <= 0)
                .isPresent();
    }

    private static Stream<MemberName> listedMembers(SyncState stored) {
        return Stream.concat(Stream.of(stored.leader()), stored.standbys().stream());
    }
}
