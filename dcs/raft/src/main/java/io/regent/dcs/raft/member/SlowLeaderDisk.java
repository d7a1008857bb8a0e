package io.regent.dcs.raft.member;

/**
 * Detects a Raft leader whose disk delays the commits. A commit waits for the leader's disk even when a quorum of
 * followers has the entries. The disk counts as slow only if a follower's is faster by the time between two checks. Voters on
 * the same slow storage take turns at being a little ahead, and the election of a transfer would stop their writes for seconds.
 */
final class SlowLeaderDisk {

    private static final int CHECKS_IN_WINDOW = 8;
    private static final int SLOW_CHECKS_THRESHOLD = 3;

    private long previouslyReplicated = -1;
    /** One bit for each of the last checks. */
    private int history;

    /**
     * Returns whether the Raft leader should transfer its leadership. A check counts as slow if the leader's disk lacks an entry that a follower
     * had stored at the previous check.
     *
     * @param stored the last entry on the leader's disk
     * @param replicated the last entry on the disk of any follower
     */
    boolean check(long stored, long replicated) {
        boolean isSlow = stored < previouslyReplicated;
        previouslyReplicated = replicated;
        history = ((history << 1) | (isSlow ? 1 : 0)) & ((1 << CHECKS_IN_WINDOW) - 1);
        if (Integer.bitCount(history) < SLOW_CHECKS_THRESHOLD) {
            return false;
        }
        history = 0;
        return true;
    }
}
