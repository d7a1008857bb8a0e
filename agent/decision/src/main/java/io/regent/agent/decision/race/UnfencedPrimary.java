package io.regent.agent.decision.race;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Prevents split brain after a pause. A paused agent disarms fencing. If the leader's agent never saw the pause end,
 * its primary may therefore keep running after its lease has expired. The leader race waits while that agent is
 * unreachable and its server still runs as a primary. There are two kinds of evidence for that:
 *
 * <ul>
 *   <li>This agent last saw that leader paused, and still streams from it. After the loss of its host, that lasts until
 *       {@code wal_receiver_timeout}.
 *   <li>This standby or a peer is set to follow a server without a reachable agent, and that server answers as a
 *       primary. This also works for an agent that has started since the lease expired, and so knows nothing of the
 *       pause.
 * </ul>
 *
 * <p>In synchronous mode the standbys can fence that server themselves. They do so by detaching, which means removing
 * their upstream. The sync key guarantees that each acknowledged commit is on at least one of any {@code quorum + 1} of
 * its standbys. Once that many are detached, the server can acknowledge nothing, and a member that is behind none of
 * them has every commit. Only an agent with the leader lease relaxes {@code synchronous_standby_names}, so this holds
 * without strict mode, too. A detached standby stays so until there is a leader to follow.
 */
public final class UnfencedPrimary {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private UnfencedPrimary() {}

    /** Empty if nothing suggests that the former leader still runs a primary, or if that primary can acknowledge no commit any more. */
    static Optional<Decision> decide(View view, ServerFacts facts, Peers.Asked peers) {
        Optional<Member> paused = lastSeenPaused(view)
                .filter(formerLeader -> peers.of(formerLeader.name()).isEmpty());
        if (paused.isEmpty() && !hasSeenNoLeader(view)) {
            return Decisions.none();
        }
        boolean streams = paused.filter(formerLeader -> streamsFrom(view, facts, formerLeader))
                .isPresent();
        List<Upstream.Address> unmanaged = upstreamsWithoutAgent(view, facts, peers);
        if (!streams && !unmanaged.isEmpty() && view.answers().foundPrimary().isEmpty()) {
            return Decisions.of(new Action.ProbeServers(unmanaged), Rule.PROBE_UPSTREAMS);
        }
        boolean primaryRuns = streams || view.answers().foundPrimary().orElse(false);
        if (primaryRuns || paused.isPresent()) {
            return fence(view, facts, peers, primaryRuns);
        }
        return isAwaitedByDetachedPeer(view, facts, peers) ? detach(facts) : Decisions.none();
    }

    /**
     * Whether this agent has started since the lease expired. Always false in a standby cluster or write hold: a
     * standby leader is meant to follow a primary outside the cluster, so finding one proves nothing.
     */
    private static boolean hasSeenNoLeader(View view) {
        return view.lastWithLeader().isEmpty() && view.wantsPrimary();
    }

    /** The upstreams of this standby and its peers, except the servers of the members that have answered. */
    private static List<Upstream.Address> upstreamsWithoutAgent(View view, ServerFacts facts, Peers.Asked peers) {
        List<Upstream.Address> managed = view.cluster().members().stream()
                .filter(member -> member.name().equals(view.me())
                        || peers.of(member.name()).isPresent())
                .flatMap(member -> addressOf(member).stream())
                .toList();
        return Stream.concat(
                        facts.upstreamAddress().stream(), peers.reached().flatMap(peer -> peer.upstream().stream()))
                .filter(address -> !managed.contains(address))
                .distinct()
                .toList();
    }

    /**
     * Whether a detached peer may be waiting for this standby to detach too. That peer is at least as good a candidate,
     * but has not acquired the lease for {@code ttl}. It may know of a pause that this agent has not seen. Unless this
     * standby detaches, each would wait for the other forever.
     */
    private static boolean isAwaitedByDetachedPeer(View view, ServerFacts facts, Peers.Asked peers) {
        return Synchronous.isOn(view)
                && facts.upstream().isPresent()
                && view.isLeaderlessForTtl()
                && peers.reached()
                        .anyMatch(peer ->
                                isDetached(peer) && peer.isElectable() && peer.compareTo(facts.position()) >= 0);
    }

    /** Detaches from the former leader if that keeps it from acknowledging commits. Otherwise waits for as long as it runs as a primary. */
    private static Optional<Decision> fence(View view, ServerFacts facts, Peers.Asked peers, boolean primaryRuns) {
        SyncState sync = syncStateForFencing(view, facts, peers).orElse(null);
        if (sync == null) {
            boolean mayCommit = primaryRuns || (facts.detached().orElse(false) && isAcknowledgedByAnother(view, peers));
            return mayCommit
                    ? Decisions.waits(primaryRuns ? Rule.UNFENCED_PRIMARY : Rule.AWAIT_DETACHED)
                    : Decisions.none();
        }
        if (facts.detached().orElseThrow()) {
            return hasQuorumOfStandbys(
                            view, peers, sync, peer -> isDetached(peer) && peer.compareTo(facts.position()) <= 0)
                    ? Decisions.none()
                    : Decisions.rechecksWithin(POLL_INTERVAL, Rule.AWAIT_DETACHED);
        }
        boolean mayRun = primaryRuns || peers.reached().anyMatch(UnfencedPrimary::isDetached);
        // Without enough voters for a promotion, detaching would only block the commits of a primary that still works.
        if (mayRun && hasQuorumOfStandbys(view, peers, sync, _ -> true)) {
            return detach(facts);
        }
        return primaryRuns ? Decisions.rechecksWithin(POLL_INTERVAL, Rule.UNFENCED_PRIMARY) : Decisions.none();
    }

    /**
     * Whether another synchronous standby still streams, and so may acknowledge the former leader's commits. This
     * matters if this standby has already detached, and fencing by detaching has become impossible since, for example
     * because a member that cannot report its detachment has returned. This standby then has no stream of its own to
     * show whether the former leader runs.
     */
    private static boolean isAcknowledgedByAnother(View view, Peers.Asked peers) {
        return Synchronous.syncState(view).filter(_ -> Synchronous.isOn(view)).stream()
                .flatMap(sync -> sync.standbys().stream())
                .filter(standby -> peers.of(standby).isPresent())
                .flatMap(standby -> view.cluster().member(standby).stream())
                .anyMatch(Member::isStreaming);
    }

    /**
     * Removes this standby's upstream. If that is done already, waits for the WAL receiver, which ends a moment later.
     */
    private static Optional<Decision> detach(ServerFacts facts) {
        return facts.upstream().isPresent()
                ? Decisions.of(new Action.Follow(Optional.empty()), Rule.DETACH_FROM_UNFENCED)
                : Decisions.rechecksWithin(POLL_INTERVAL, Rule.AWAIT_DETACHED);
    }

    /**
     * The sync key, if detaching can fence the former leader. Detaching cannot remove a virtual IP from that leader's host, and it requires that all
     * reachable standbys report whether they are detached.
     */
    private static Optional<SyncState> syncStateForFencing(View view, ServerFacts facts, Peers.Asked peers) {
        boolean possible = Synchronous.isOn(view)
                && !mayHoldVip(view)
                && facts.detached().isPresent()
                && peers.reached().allMatch(peer -> peer.detached().isPresent());
        return Synchronous.syncState(view)
                .filter(sync -> possible
                        && formerLeaderName(view)
                                .filter(formerLeader -> sync.isLeader(formerLeader)
                                        && peers.of(formerLeader).isEmpty())
                                .isPresent());
    }

    private static boolean mayHoldVip(View view) {
        return lastSeenPaused(view)
                .map(formerLeader -> !formerLeader.data().vip().isEmpty())
                .orElseGet(() -> view.cluster()
                        .config()
                        .filter(config -> config.value().hasVip())
                        .isPresent());
    }

    /** The name of the former leader. An agent that has never seen it leading finds it in the sync key, if there is one. */
    public static Optional<MemberName> formerLeaderName(View view) {
        return lastSeenPaused(view)
                .map(Member::name)
                .or(() ->
                        Synchronous.syncState(view).map(SyncState::leader).filter(leader -> !leader.equals(view.me())));
    }

    /** Whether more than {@code quorum} standbys of the sync key are this member, or peers that may vote and meet the condition. */
    private static boolean hasQuorumOfStandbys(
            View view, Peers.Asked peers, SyncState sync, Predicate<PeerAnswer.Reached> condition) {
        return Stream.concat(
                                Stream.of(view.me()),
                                peers.membersMatching(condition.and(PeerAnswer.Reached::isElectable)).stream())
                        .filter(sync::isStandby)
                        .count()
                > sync.quorum();
    }

    private static boolean isDetached(PeerAnswer.Reached peer) {
        return peer.detached().orElse(false);
    }

    /** The former leader, if its last member key said that it was paused. */
    private static Optional<Member> lastSeenPaused(View view) {
        return view.lastWithLeader()
                .flatMap(Cluster::leaderMember)
                .filter(formerLeader ->
                        formerLeader.pause() && !formerLeader.name().equals(view.me()) && view.wantsPrimary());
    }

    /** Whether this standby streams from the former leader, directly or through other standbys. */
    private static boolean streamsFrom(View view, ServerFacts facts, Member formerLeader) {
        boolean directly = addressOf(formerLeader)
                .flatMap(address ->
                        facts.upstream().filter(upstream -> upstream.addresses().contains(address)))
                .isPresent();
        return facts.isStreaming() && (directly || view.cluster().hasUpstreamWithoutMemberKey());
    }

    private static Optional<Upstream.Address> addressOf(Member member) {
        return member.address().map(address -> new Upstream.Address(address.host(), address.port()));
    }
}
