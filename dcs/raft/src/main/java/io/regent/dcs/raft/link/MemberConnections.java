package io.regent.dcs.raft.link;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.Budget;
import io.regent.transport.net.Dialer;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Connections to members, kept for the next request. */
public final class MemberConnections implements AutoCloseable {

    private final Security security;
    private final ConnectionTimeouts connectionTimeouts = new ConnectionTimeouts("raft-deadlines");
    private final Map<HostPort, Deque<MemberConnection>> idle = new ConcurrentHashMap<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public MemberConnections(Security security) {
        this.security = security;
    }

    /**
     * Asks a member. An interrupt ends the request at once, on any kind of thread.
     *
     * @throws IOException when it does not answer within the request's patience, or is no member
     */
    public RaftReply ask(HostPort member, RaftRequest raftRequest) throws IOException {
        Budget budget = Budget.of(raftRequest.patience());
        Deque<MemberConnection> kept = idle.computeIfAbsent(member, _ -> new ConcurrentLinkedDeque<>());
        for (MemberConnection memberConnection = kept.pollFirst();
                memberConnection != null;
                memberConnection = kept.pollFirst()) {
            try {
                return ask(memberConnection, raftRequest, budget, kept);
            } catch (IOException e) {
                // the member may have been restarted since; a new connection tells
                if (budget.isSpent()) {
                    throw silent(raftRequest.patience());
                }
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
        return ask(open(member, budget), raftRequest, budget, kept);
    }

    private RaftReply ask(
            MemberConnection memberConnection, RaftRequest raftRequest, Budget budget, Deque<MemberConnection> kept)
            throws IOException {
        try (var watch = connectionTimeouts.closing(memberConnection, budget.left())) {
            RaftReply raftReply = memberConnection.ask(raftRequest);
            if (watch.isInTime()) {
                kept.addFirst(memberConnection);
            }
            return raftReply;
        } catch (IOException e) {
            open.remove(memberConnection.socket());
            memberConnection.close();
            throw budget.isSpent() ? silent(raftRequest.patience()) : e;
        }
    }

    private MemberConnection open(HostPort member, Budget budget) throws IOException {
        Duration patience = budget.left();
        Socket socket = Dialer.connectChannel(member.host(), member.port(), budget.left())
                .socket();
        open.add(socket);
        try (var _ = connectionTimeouts.closing(socket, budget.left())) {
            if (closed) {
                throw new IOException("the DCS client is closed");
            }
            return MemberConnection.over(socket, security, true);
        } catch (IOException e) {
            open.remove(socket);
            socket.close();
            throw budget.isSpent() ? silent(patience) : e;
        }
    }

    private static IOException silent(Duration patience) {
        return new IOException("timed out after %.1f s".formatted(patience.toMillis() / 1000.0));
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(ConnectionTimeouts::close);
        connectionTimeouts.close();
    }
}
