package io.regent.dcs.raft;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.DcsUnavailable;
import io.regent.dcs.adapter.RequestRefused;
import io.regent.dcs.adapter.ServerRotation;
import io.regent.dcs.adapter.TimeBudget;
import io.regent.dcs.raft.keys.KeyCommandJson;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.dcs.raft.member.PartnerStates;
import io.regent.transport.net.ConnectionFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The client side of the embedded DCS. It tries the members in order, beginning with the last one that worked, until one responds or the time is up. A
 * request that is retried is applied only once.
 */
final class RaftDcsClient implements AutoCloseable {

    private final UUID clientId = UUID.randomUUID();
    private final AtomicLong calls = new AtomicLong();
    private final List<HostPort> configured;
    private final MemberConnections memberConnections;
    /** The order in which the members are tried. */
    private final List<HostPort> order;

    private volatile boolean closed;

    RaftDcsClient(List<HostPort> configured, MemberConnections memberConnections) {
        this.configured = List.copyOf(configured);
        this.order = new ArrayList<>(configured);
        this.memberConnections = memberConnections;
    }

    /** The ID of this client, which the DCS records as the owner of a lease. */
    String clientId() {
        return clientId.toString();
    }

    /** Updates the list of members from the DCS. The configured members always stay in the list. */
    void updateMembers(List<HostPort> members) {
        synchronized (order) {
            order.removeIf(member -> !members.contains(member) && !configured.contains(member));
            members.stream().filter(member -> !order.contains(member)).forEach(order::add);
        }
    }

    /** The member that answered last: after a read, the Raft leader. */
    HostPort lastResponder() {
        return inOrder().getFirst();
    }

    /** Queries the state of all members. */
    PartnerStates queryStates() {
        return PartnerStates.query(inOrder(), memberConnections);
    }

    /** Sends the request to all members at once, and returns the bodies of the successful replies. */
    List<byte[]> sendToAll(RaftRequest request) {
        List<HostPort> members = inOrder();
        return members.stream()
                .gather(Gatherers.mapConcurrent(members.size(), member -> send(member, request)))
                .flatMap(reply -> reply instanceof RaftReply.Done(byte[] body) ? Stream.of(body) : Stream.empty())
                .toList();
    }

    private RaftReply send(HostPort member, RaftRequest request) {
        try {
            return memberConnections.send(member, request);
        } catch (IOException e) {
            return new RaftReply.Failed(ConnectionFailure.describe(e));
        }
    }

    /** Sends a request; each member gets a share of the time. */
    byte[] execute(RequestKind requestKind, byte[] body, Duration totalTimeout) throws DcsUnavailable {
        return execute(requestKind, body, totalTimeout, Duration.ZERO);
    }

    /**
     * Sends a request that may be slow by design.
     *
     * @param minAttemptTimeout the minimum timeout for each member, even if its share of the time is shorter
     * @throws DcsUnavailable if no member responds in time
     */
    byte[] execute(RequestKind requestKind, byte[] body, Duration totalTimeout, Duration minAttemptTimeout)
            throws DcsUnavailable {
        if (requestKind == RequestKind.WRITE && body.length > KeyCommandJson.MAX_COMMAND_BYTES) {
            throw new RequestRefused(
                    "a value of %,d bytes exceeds the embedded DCS's limit of %,d; if it is the timeline history, set max_timelines_history"
                            .formatted(body.length, KeyCommandJson.MAX_COMMAND_BYTES));
        }
        var request = new Request(requestKind, body, TimeBudget.of(totalTimeout), minAttemptTimeout);
        return request.rotation
                .firstResult(request::sendTo)
                .orElseThrow(() -> new DcsUnavailable(closed ? "the DCS client is closed" : request.cause));
    }

    /** The state of one request across its attempts on the members. */
    private final class Request {

        private final RequestKind requestKind;
        private final byte[] body;
        private final TimeBudget budget;
        private final Duration minAttemptTimeout;
        private final ServerRotation<HostPort> rotation;
        private final long call = calls.incrementAndGet();
        private final Map<HostPort, String> failures = new HashMap<>();
        private String cause = "";
        private boolean redirected;

        Request(RequestKind requestKind, byte[] body, TimeBudget budget, Duration minAttemptTimeout) {
            this.requestKind = requestKind;
            this.body = body;
            this.budget = budget;
            this.minAttemptTimeout = minAttemptTimeout;
            this.rotation = new ServerRotation<>(RaftDcsClient.this::inOrder, budget, () -> closed);
        }

        Optional<byte[]> sendTo(HostPort member, TimeBudget attemptBudget) {
            Duration timeout =
                    attemptBudget.left().compareTo(minAttemptTimeout) < 0 ? minAttemptTimeout : attemptBudget.left();
            var attempt = new LeaderAttempt(
                    memberConnections, member, new RaftRequest(requestKind, timeout, clientId, call, body));
            RaftReply reply = runAttempt(member, attempt, possibleSuccessors(member));
            Optional<HostPort> successor = attempt.successor();
            if (successor.isPresent() && !budget.isExhausted()) {
                redirected = true;
                return sendTo(successor.get(), budget);
            }
            switch (reply) {
                case RaftReply.Done(byte[] answer) -> {
                    return Optional.of(answer);
                }
                case RaftReply.NotLeader(Optional<HostPort> leader) -> {
                    cause = leader.filter(other -> !other.equals(member))
                            .map(this::failureOf)
                            .orElse(
                                    "the embedded DCS has no Raft leader (an election is running, or its quorum is lost)");
                    leader.ifPresent(rotation::prefer);
                }
                case RaftReply.Failed(String reason) -> {
                    // Keep an earlier cause if the last attempt may have failed only because no time was left.
                    if (cause.isEmpty() || !budget.isExhausted()) {
                        cause = member.text() + ": " + reason;
                        failures.put(member, reason);
                    }
                }
            }
            return Optional.empty();
        }

        /**
         * The members to poll for a new Raft leader while the reply is overdue. That is done only for reads and writes, because other requests are slow
         * by design. One redirection is the limit, because two addresses may lead to the same slow member.
         */
        private List<HostPort> possibleSuccessors(HostPort member) {
            boolean isUrgent = requestKind == RequestKind.READ || requestKind == RequestKind.WRITE;
            return isUrgent && !redirected
                    ? inOrder().stream().filter(other -> !other.equals(member)).toList()
                    : List.of();
        }

        /**
         * The error message for a failed request to the Raft leader. It names that leader instead of reporting a lost
         * quorum, because the leader may only be slow, or unreachable from this host alone.
         */
        private String failureOf(HostPort leader) {
            return "the Raft leader %s: %s".formatted(leader.text(), failures.getOrDefault(leader, "timed out"));
        }
    }

    private RaftReply runAttempt(HostPort member, LeaderAttempt attempt, List<HostPort> others) {
        try {
            RaftReply raftReply = attempt.run(others);
            if (raftReply instanceof RaftReply.Done) {
                move(member, 0);
            }
            return raftReply;
        } catch (IOException e) {
            move(member, Integer.MAX_VALUE);
            return new RaftReply.Failed(ConnectionFailure.describe(e));
        }
    }

    private List<HostPort> inOrder() {
        synchronized (order) {
            return List.copyOf(order);
        }
    }

    private void move(HostPort member, int position) {
        synchronized (order) {
            order.remove(member);
            order.add(Math.min(position, order.size()), member);
        }
    }

    @Override
    public void close() {
        closed = true;
        memberConnections.close();
    }
}
