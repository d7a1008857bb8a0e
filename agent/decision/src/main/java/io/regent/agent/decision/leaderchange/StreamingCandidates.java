package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.ReconnectingStandbys;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks before a switchover that a candidate is streaming. A primary that shuts down sends its last WAL only to the
 * standbys connected at that time. Just after a restart of the primary there are none, because standbys reconnect only
 * every {@code wal_retrieve_retry_interval}.
 */
public final class StreamingCandidates {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private StreamingCandidates() {}

    /**
     * Delays the switchover until a candidate streams and has no large replay lag, and no member runs pg_rewind against
     * this primary. After a timeout the request is deleted. If the primary's disk is full, the switchover does not wait
     * for a rewind. Empty if the primary may stop. Also empty if PostgreSQL cannot be queried: the check after the
     * shutdown then decides.
     */
    public static Optional<Decision> await(View view, FailoverRequest request) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))
                || !(view.peers() instanceof Peers.Asked peers)) {
            return Decisions.none();
        }
        if (view.cluster().rewindInProgressFrom(view.me()).isPresent()
                && !view.health().isDiskFull()) {
            return waitOrRefuse(view, Rule.AWAIT_REWIND, Rule.REQUEST_DURING_REWIND);
        }
        List<MemberName> streaming = FailoverCheck.promotableMembers(view, peers, Optional.of(request)).stream()
                .filter(member -> SyncEligibility.mayBeNextLeader(view, member))
                .filter(member -> streams(facts, peers, member, peers.answers().size()))
                .toList();
        if (streaming.isEmpty()) {
            return waitOrRefuse(view, Rule.AWAIT_STREAMING_CANDIDATE, Rule.REQUEST_NOT_STREAMING);
        }
        return peers.membersMatching(peer -> peer.replayLag().isEmpty()).stream()
                        .anyMatch(streaming::contains)
                ? Decisions.none()
                : waitOrRefuse(view, Rule.AWAIT_REPLAY, Rule.REQUEST_UNREPLAYED);
    }

    private static Optional<Decision> waitOrRefuse(View view, Rule waiting, Rule refusal) {
        return view.hasLasted(
                        view.memory().leadership().successorAwaitedSince(), ReconnectingStandbys.RECONNECT_TIMEOUT)
                ? Decisions.of(new Action.ClearFailover(), refusal)
                : Decisions.rechecksWithin(POLL_INTERVAL, waiting);
    }

    /**
     * Whether the member streams from this server, directly or by cascading replication.
     *
     * @param maxHops the maximum number of intermediate standbys
     */
    private static boolean streams(ServerFacts facts, Peers.Asked peers, MemberName member, int maxHops) {
        return ReconnectingStandbys.streams(facts, member)
                || (maxHops > 0
                        && peers.of(member)
                                .flatMap(peer -> peer.tags().replicatefrom())
                                .filter(upstream -> streams(facts, peers, upstream, maxHops - 1))
                                .isPresent());
    }
}
