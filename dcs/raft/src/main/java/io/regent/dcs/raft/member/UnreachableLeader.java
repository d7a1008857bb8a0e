package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds a Raft leader that this follower cannot reach. Raft needs only the connections that the leader opens, so a leader whose own port is blocked or slow
 * stays the leader, and the clients on other hosts have no DCS. A follower that reaches a majority without it then asks for the leadership.
 */
final class UnreachableLeader {

    /** One probe may meet a pooled connection that a firewall has forgotten. */
    private static final int PROBES = 2;

    /** How long a request for the leadership stands, and delays the next one, in probe timeouts. Each transfer blocks all writes for a moment. */
    private static final int REQUEST_TIMEOUTS = 7;

    private final HostPort self;
    private final Supplier<List<HostPort>> voters;
    private final Predicate<HostPort> answers;
    private final Duration timeout;
    private final LongSupplier clock;
    private final AtomicBoolean checking = new AtomicBoolean();
    private final AtomicReference<Optional<HostPort>> found = new AtomicReference<>(Optional.empty());
    private volatile long lastAppend;
    private volatile boolean hasPaused;

    /** @param answers whether a member answers within {@code timeout} */
    UnreachableLeader(
            HostPort self,
            Supplier<List<HostPort>> voters,
            Predicate<HostPort> answers,
            Duration timeout,
            LongSupplier clock) {
        this.self = self;
        this.voters = voters;
        this.answers = answers;
        this.timeout = timeout;
        this.clock = clock;
        this.lastAppend = clock.getAsLong();
    }

    static UnreachableLeader over(
            MemberConnections connections, HostPort self, Supplier<List<HostPort>> voters, ElectionTimeouts elections) {
        Duration timeout = elections.longest().dividedBy(2);
        var probe = RaftRequest.of(RequestKind.STATE, timeout, new byte[0]);
        return new UnreachableLeader(
                self, voters, member -> answers(connections, member, probe), timeout, System::nanoTime);
    }

    private static boolean answers(MemberConnections connections, HostPort member, RaftRequest probe) {
        try {
            var _ = connections.send(member, probe);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Checks the leader in the background, because a client has turned to this follower. So an idle cluster sends no probe. */
    void suspect(HostPort leader) {
        if (!leader.equals(self) && checking.compareAndSet(false, true)) {
            Thread.ofVirtual().name("raft-leader-check").start(() -> check(leader));
        }
    }

    /** Records a request of that leader, and returns whether to answer by asking for the leadership. True once for each finding. */
    boolean onAppend(HostPort leader) {
        if (isPausing()) {
            hasPaused = true;
        }
        lastAppend = clock.getAsLong();
        Optional<HostPort> current = found.get();
        return current.equals(Optional.of(leader)) && found.compareAndSet(current, Optional.empty());
    }

    private boolean isPausing() {
        return clock.getAsLong() - lastAppend > timeout.toNanos();
    }

    private void check(HostPort leader) {
        try {
            if (shouldBeReplaced(leader)) {
                found.set(Optional.of(leader));
                Thread.sleep(timeout.multipliedBy(REQUEST_TIMEOUTS));
            } else {
                Thread.sleep(timeout);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            found.set(Optional.empty());
            checking.set(false);
        }
    }

    /**
     * Steady heartbeats show that neither host is overloaded, when a transfer would only delay the renewal of leases further. The majority shows that the fault
     * is not this member's own, and that it could win the election.
     */
    boolean shouldBeReplaced(HostPort leader) throws InterruptedException {
        hasPaused = false;
        for (int probe = 0; probe < PROBES; probe++) {
            long begun = clock.getAsLong();
            if (answers.test(leader)) {
                return false;
            }
            Thread.sleep(timeout.minusNanos(clock.getAsLong() - begun));
        }
        List<HostPort> all = voters.get();
        return !hasPaused
                && !isPausing()
                && all.contains(self)
                && all.stream()
                                .filter(voter -> voter.equals(self) || (!voter.equals(leader) && answers.test(voter)))
                                .count()
                        > all.size() / 2;
    }
}
