package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Monitors replication on the Raft leader. It makes the leader step down if pending entries are not being committed, or if its own disk delays them. It
 * also tracks the followers that lag.
 *
 * <p>Ratis checks for a quorum only after an election timeout without any event, and each write is an event. Under steady writes, a leader without a
 * quorum therefore stays the leader: it answers reads, refuses its vote to the voters that reach it, and lets every write time out. An election also
 * restarts the replication to each follower from scratch.
 */
final class CommitWatchdog implements AutoCloseable {

    /**
     * The number of checks without a commit after which the Raft leader steps down. Together they last two election
     * timeouts. Checks are counted, not time, so that a pause of this process does not count as a stall.
     */
    private static final int STALLED_CHECKS = 4;

    private final RatisServer raftServer;
    private final Duration interval;
    private final LaggingVoters lagging = new LaggingVoters();
    private final Thread thread = Thread.ofVirtual().name("raft-commits").unstarted(this::watch);
    private volatile boolean closed;

    /**
     * The indexes of the Raft log, as the Raft leader knows them.
     *
     * @param last the last entry in the leader's memory
     * @param stored the last entry on the leader's disk
     * @param replicated the last entry on the disk of any follower
     * @param followers the commit index of each follower
     */
    record Replication(long last, long stored, long replicated, long committed, Map<HostPort, Long> followers) {

        /** The value on a member that is not the Raft leader. */
        static final Replication NONE = new Replication(-1, -1, -1, -1, Map.of());

        OptionalLong firstUncommitted() {
            return committed < last ? OptionalLong.of(committed + 1) : OptionalLong.empty();
        }
    }

    CommitWatchdog(RatisServer raftServer, ElectionTimeouts elections) {
        this.raftServer = raftServer;
        this.interval = elections.longest().dividedBy(2);
    }

    void start() {
        thread.start();
    }

    /** The followers that do not keep up; empty unless this member is the Raft leader. */
    List<HostPort> lagging() {
        return lagging.list();
    }

    @Override
    public void close() {
        closed = true;
    }

    private void watch() {
        var disk = new SlowLeaderDisk();
        OptionalLong before = OptionalLong.empty();
        int stalled = 0;
        while (!closed) {
            Replication now = raftServer.replication();
            lagging.check(now.committed(), now.followers(), interval);
            OptionalLong waiting = now.firstUncommitted();
            stalled = waiting.isPresent() && waiting.equals(before) ? stalled + 1 : 0;
            before = waiting;
            if (stalled == STALLED_CHECKS) {
                raftServer.stepDown(interval.multipliedBy(STALLED_CHECKS));
                stalled = 0;
            } else if (disk.check(now.stored(), now.replicated())) {
                raftServer.transferLeadershipForSlowDisk(interval);
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }
}
