package io.regent.dcs.raft.member;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a Raft leader step down that has entries to commit and commits none.
 *
 * <p>Ratis checks for a quorum only after an election timeout without any event, and each write is one. Under steady writes a leader without a
 * quorum therefore stays the leader: it answers reads, refuses its vote to the voters that reach it, and lets every write time out. An election
 * also starts the replication to each follower from scratch.
 */
final class CommitWatchdog implements AutoCloseable {

    /** Two election timeouts. Checks are counted, not time, so that a pause of this process does not count as a stall. */
    private static final int STALLED_CHECKS = 4;

    private final Consensus consensus;
    private final Duration interval;
    private final Thread thread = Thread.ofVirtual().name("raft-commits").unstarted(this::watch);
    private volatile boolean closed;

    CommitWatchdog(Consensus consensus, Elections elections) {
        this.consensus = consensus;
        this.interval = elections.longest().dividedBy(2);
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() {
        closed = true;
    }

    private void watch() {
        OptionalLong before = OptionalLong.empty();
        int stalled = 0;
        while (!closed) {
            OptionalLong waiting = consensus.firstUncommitted();
            stalled = waiting.isPresent() && waiting.equals(before) ? stalled + 1 : 0;
            before = waiting;
            if (stalled == STALLED_CHECKS) {
                consensus.stepDown(interval.multipliedBy(STALLED_CHECKS));
                stalled = 0;
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }
}
