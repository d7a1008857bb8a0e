package io.regent.agent.decision.takeover;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.SyncEntitlement;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WalSender;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Who gets the last records of this primary if it is stopped. A stopping server sends them to whoever streams from it at that moment, and to nobody
 * else; so before a switchover somebody has to stream who can take over. Right after a restart of the primary nobody does, because a standby looks
 * for its primary every {@code wal_retrieve_retry_interval}.
 */
final class Followers {

    /** Twice the usual {@code wal_retrieve_retry_interval}. */
    private static final Duration COMING_BACK = Duration.ofSeconds(10);

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    private Followers() {}

    /**
     * Waits for a member that can take over, streams and has no large replay lag, while the server goes on; the request is dropped if there is none.
     * Empty when there is one. A server that does not say who streams from it is believed to have somebody; the stop will show it.
     */
    static Optional<Decision> await(View view, FailoverRequest request) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts))
                || !(view.peers() instanceof Peers.Asked asked)) {
            return Decisions.nothing();
        }
        List<MemberName> streaming = Takeover.fit(view, asked, Optional.of(request)).stream()
                .filter(member -> SyncEntitlement.mayBeNext(view, member))
                .filter(member -> streams(facts, asked, member, asked.answers().size()))
                .toList();
        if (streaming.isEmpty()) {
            return waitOrRefuse(view, Rule.AWAIT_FOLLOWER, Rule.REQUEST_UNFOLLOWED);
        }
        return asked.those(peer -> peer.replayLag().isEmpty()).stream().anyMatch(streaming::contains)
                ? Decisions.nothing()
                : waitOrRefuse(view, Rule.AWAIT_REPLAY, Rule.REQUEST_UNREPLAYED);
    }

    private static Optional<Decision> waitOrRefuse(View view, Rule waiting, Rule refusal) {
        boolean over = view.memory()
                .leadership()
                .successorAwaitedSince()
                .filter(since -> view.now() - since >= COMING_BACK.toNanos())
                .isPresent();
        return over
                ? Decisions.does(new Action.ClearFailover(), refusal)
                : Decisions.looksAgain(BETWEEN_LOOKS, waiting);
    }

    /**
     * Whether the member streams from this server, or from one that does.
     *
     * @param others how many there may be in between
     */
    private static boolean streams(ServerFacts facts, Peers.Asked asked, MemberName member, int others) {
        return isSentTo(facts, member)
                || (others > 0
                        && asked.of(member)
                                .flatMap(peer -> peer.tags().replicatefrom())
                                .filter(upstream -> streams(facts, asked, upstream, others - 1))
                                .isPresent());
    }

    /** Whether the member is connected to this server and gets its log. */
    static boolean isSentTo(ServerFacts facts, MemberName member) {
        return facts.senders().stream().filter(WalSender::isStreaming).anyMatch(sender -> sender.isTo(member.value()));
    }
}
