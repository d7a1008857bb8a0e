package io.regent.dcs.raft.link;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.TimeBudget;
import io.regent.transport.net.TcpConnector;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A pool of connections to the members of the embedded DCS. */
public final class MemberConnections implements AutoCloseable {

    private final ConnectionSecurity security;
    private final ConnectionTimeouts connectionTimeouts = new ConnectionTimeouts("raft-deadlines");
    private final Map<HostPort, Deque<MemberConnection>> idle = new ConcurrentHashMap<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public MemberConnections(ConnectionSecurity security) {
        this.security = security;
    }

    /**
     * Sends a request to a member. An interrupt ends the request immediately, on a platform thread as on a virtual one.
     *
     * @throws IOException if the request fails or times out, or the peer is not a member of this DCS
     */
    public RaftReply send(HostPort member, RaftRequest raftRequest) throws IOException {
        TimeBudget budget = TimeBudget.of(raftRequest.timeout());
        Deque<MemberConnection> idleConnections = idle.computeIfAbsent(member, _ -> new ConcurrentLinkedDeque<>());
        for (MemberConnection memberConnection = idleConnections.pollFirst();
                memberConnection != null;
                memberConnection = idleConnections.pollFirst()) {
            try {
                return send(memberConnection, raftRequest, budget, idleConnections);
            } catch (IOException e) {
                // The member may have restarted since this pooled connection was opened, so try the next or a new one.
                if (budget.isExhausted()) {
                    throw timedOut(raftRequest.timeout());
                }
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
        return send(open(member, budget, idleConnections), raftRequest, budget, idleConnections);
    }

    /** Runs a task that does not block on the timer of these connections, unless the caller cancels it first. */
    public Future<?> schedule(Runnable task, Duration delay) {
        return connectionTimeouts.schedule(task, delay);
    }

    private RaftReply send(
            MemberConnection memberConnection,
            RaftRequest raftRequest,
            TimeBudget budget,
            Deque<MemberConnection> idleConnections)
            throws IOException {
        try (var runningTimeout = connectionTimeouts.closeAfter(memberConnection, budget.left())) {
            RaftReply raftReply = memberConnection.send(raftRequest);
            if (runningTimeout.tryCancel()) {
                idleConnections.addFirst(memberConnection);
            }
            return raftReply;
        } catch (IOException e) {
            open.remove(memberConnection.socket());
            memberConnection.close();
            throw budget.isExhausted() ? timedOut(raftRequest.timeout()) : e;
        }
    }

    /**
     * Opens a connection. If the request times out, the handshake continues, and the connection is pooled for the next request. On a busy host a
     * handshake can take longer than an election or a short lease allows, so attempts that each started a new one would never succeed.
     */
    private MemberConnection open(HostPort member, TimeBudget budget, Deque<MemberConnection> idleConnections)
            throws IOException {
        Duration timeout = budget.left();
        Socket socket = TcpConnector.connectChannel(member.host(), member.port(), timeout)
                .socket();
        open.add(socket);
        var handshake = new CompletableFuture<MemberConnection>();
        Thread.ofPlatform()
                .name("raft-handshake")
                .daemon()
                .start(() -> runHandshake(socket, timeout.plus(MemberListener.HANDSHAKE_TIMEOUT), handshake));
        try {
            return handshake.get(budget.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            var _ = handshake.thenAccept(idleConnections::addFirst);
            throw timedOut(timeout);
        } catch (InterruptedException e) {
            var _ = handshake.thenAccept(idleConnections::addFirst);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    private void runHandshake(Socket socket, Duration timeLimit, CompletableFuture<MemberConnection> handshake) {
        try (var _ = connectionTimeouts.closeAfter(socket, timeLimit)) {
            if (closed) {
                throw new IOException("the DCS client is closed");
            }
            handshake.complete(MemberConnection.over(socket, security, true));
        } catch (IOException | RuntimeException e) {
            open.remove(socket);
            ConnectionTimeouts.close(socket);
            handshake.completeExceptionally(e);
        }
    }

    private static IOException timedOut(Duration timeout) {
        return new IOException("timed out after %.1f s".formatted(timeout.toMillis() / 1000.0));
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(ConnectionTimeouts::close);
        connectionTimeouts.close();
    }
}
