package io.regent.agent.forecast;

import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/** The state in which a cluster settles after a {@link AssumedFailure}, without an operator. */
public sealed interface Prediction {

    /** The effect on clients that commit. */
    enum Commits {
        CONTINUE,
        /** Commits wait until the primary has replaced or removed a lost synchronous standby. */
        PAUSE,
        /** Commits wait until a synchronous standby returns. */
        BLOCK
    }

    /** The leader keeps its role. */
    record LeaderStays(MemberName leader, Commits commits) implements Prediction {}

    /**
     * Another member acquires the leader lease.
     *
     * @param alternatives the members that win in its place if they have received more WAL at the moment of the failure
     * @param within the longest time until the lease is acquired; the promotion adds the time to replay
     * @param replayBytes the WAL that the new leader has received and not replayed
     * @param lostBytes the WAL that the new leader lacks, which may contain acknowledged commits; empty if no such
     *     commit can be lost
     * @param blocked the possible leaders that would find no synchronous standby, so that their commits wait
     */
    record Failover(
            MemberName leader,
            List<MemberName> alternatives,
            Duration within,
            long replayBytes,
            OptionalLong lostBytes,
            List<MemberName> blocked)
            implements Prediction {

        /** The effect with the worst of the possible leaders. */
        public Commits commits() {
            return blocked.isEmpty() ? Commits.CONTINUE : Commits.BLOCK;
        }
    }

    /**
     * No member leads.
     *
     * @param reasons what each remaining member would log
     */
    record NoLeader(SortedMap<MemberName, String> reasons) implements Prediction {}
}
