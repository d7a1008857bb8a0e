package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.transport.net.ConnectionFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * How other members see the store.
 *
 * @param answers by address
 * @param silent why the others did not answer, by address
 */
public record PartnerViews(Map<String, RaftMemberState> answers, Map<String, String> silent) {

    /** With the handshake of a new connection, which can take a second on a busy machine. */
    public static final Duration TO_ANSWER = Duration.ofSeconds(3);

    private static final byte[] NOBODY = {};

    /** Asks all of them at once. */
    public static PartnerViews ask(List<HostPort> members, MemberConnections memberConnections) {
        return ask(members, memberConnections, TO_ANSWER, NOBODY);
    }

    /**
     * Asks all of them at once.
     *
     * @param introduction who asks, as {@link UnknownPartners} hears it; nothing for a client
     */
    static PartnerViews ask(List<HostPort> members, MemberConnections memberConnections, byte[] introduction) {
        return ask(members, memberConnections, TO_ANSWER, introduction);
    }

    /** Asks all of them at once, for somebody who cannot wait for those that are away. */
    public static PartnerViews ask(List<HostPort> members, MemberConnections memberConnections, Duration atMost) {
        return ask(members, memberConnections, atMost, NOBODY);
    }

    private static PartnerViews ask(
            List<HostPort> members, MemberConnections memberConnections, Duration atMost, byte[] introduction) {
        var partnerViews = new PartnerViews(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
        var question = RaftRequest.of(RequestKind.STATE, atMost, introduction);
        try (var questions = Executors.newVirtualThreadPerTaskExecutor()) {
            members.forEach(member -> questions.execute(() -> partnerViews.learn(member, memberConnections, question)));
        }
        return partnerViews;
    }

    /** Whether a partner belongs to a DCS that was recovered from this one. */
    boolean knowSuccessorOf(StoreIdentity store) {
        return answers.values().stream()
                .flatMap(partner -> partner.store().stream())
                .anyMatch(theirs -> theirs.supersedes(store));
    }

    /**
     * Why a member must not take part: it was removed while it was down. Empty when it may.
     *
     * @param self its address
     * @param storeIdentity to which it belongs
     */
    Optional<String> membershipObstacle(String self, StoreIdentity storeIdentity) {
        for (Map.Entry<String, RaftMemberState> partner : answers.entrySet()) {
            Optional<StoreIdentity> theirs = partner.getValue().store();
            if (theirs.filter(same -> same.id().equals(storeIdentity.id())).isPresent()
                    && partner.getValue().leadsWithout(partner.getKey(), self)) {
                return Optional.of("this member was removed: run regentctl raft add %s to make it a voter, or stop it"
                        .formatted(self));
            }
        }
        return Optional.empty();
    }

    /** The members that did not reply, each with the cause. */
    public String failures() {
        return silent.entrySet().stream()
                .map(member -> member.getKey() + ": " + member.getValue())
                .collect(Collectors.joining("; "));
    }

    private void learn(HostPort member, MemberConnections memberConnections, RaftRequest question) {
        try {
            answers.put(member.text(), ask(member, memberConnections, question));
        } catch (IOException e) {
            silent.put(member.text(), ConnectionFailure.describe(e));
        }
    }

    /** Asks one member. */
    public static RaftMemberState ask(HostPort member, MemberConnections memberConnections) throws IOException {
        return ask(member, memberConnections, RaftRequest.of(RequestKind.STATE, TO_ANSWER, NOBODY));
    }

    private static RaftMemberState ask(HostPort member, MemberConnections memberConnections, RaftRequest question)
            throws IOException {
        return switch (memberConnections.ask(member, question)) {
            case RaftReply.Done(byte[] body) -> RaftMemberState.read(body);
            case RaftReply.Failed(String cause) -> throw new IOException(cause);
            case RaftReply.Elsewhere _ -> throw new IOException("the peer sent an unexpected reply");
        };
    }
}
