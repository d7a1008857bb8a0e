package io.regent.dcs.raft;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * One request to the presumed Raft leader, which is abandoned as soon as another member is the Raft leader. A failed
 * host does not close its connections, so the request would otherwise wait for its timeout. A short leader lease could
 * expire during a Raft election plus that timeout.
 */
final class LeaderAttempt {

    /** A healthy Raft leader responds within this time, so the other members are normally not polled. */
    private static final Duration POLL_START_DELAY = Duration.ofMillis(200);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final MemberConnections connections;
    private final FutureTask<RaftReply> reply;
    private final RaftRequest leaderCheck;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile Optional<HostPort> leader = Optional.empty();

    LeaderAttempt(MemberConnections connections, HostPort member, RaftRequest request) {
        this.connections = connections;
        this.reply = new FutureTask<>(() -> connections.send(member, request));
        this.leaderCheck = request.leaderCheck();
    }

    /** Sends the request on the calling thread, and polls the others while its reply is overdue. */
    RaftReply run(List<HostPort> others) throws IOException {
        Future<?> polls = connections.schedule(
                () -> others.forEach(other -> Thread.startVirtualThread(() -> poll(other))), POLL_START_DELAY);
        reply.run();
        polls.cancel(false);
        ended.countDown();
        if (reply.isCancelled()) {
            // Cancelling the request has interrupted this thread. Clear the flag, so that the next request is not
            // interrupted too.
            var _ = Thread.interrupted();
            throw new IOException("another member is the Raft leader");
        }
        if (reply.state() == Future.State.SUCCESS) {
            return reply.resultNow();
        }
        if (reply.exceptionNow() instanceof IOException failure) {
            throw failure;
        }
        throw new IllegalStateException(reply.exceptionNow());
    }

    /** The Raft leader for which the request was abandoned. */
    Optional<HostPort> successor() {
        return leader.filter(_ -> reply.isCancelled());
    }

    private void poll(HostPort other) {
        try {
            for (Duration wait = Duration.ZERO;
                    !ended.await(wait.toNanos(), TimeUnit.NANOSECONDS);
                    wait = POLL_INTERVAL) {
                if (connections.send(other, leaderCheck) instanceof RaftReply.Done) {
                    leader = Optional.of(other);
                    reply.cancel(true);
                }
            }
        } catch (IOException _) {
            // An unreachable member cannot be the new Raft leader. Its failure is reported if the request tries it
            // later.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
