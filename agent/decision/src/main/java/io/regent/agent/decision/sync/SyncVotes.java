package io.regent.agent.decision.sync;

import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The check in the leader race that prevents the loss of acknowledged commits. */
public final class SyncVotes {

    private SyncVotes() {}

    /**
     * Whether the candidate provably has all acknowledged commits. The leader in the sync key does. In quorum mode, so
     * does a member that is not behind {@code quorum + 1} of the listed members, itself included. Otherwise only the
     * listed synchronous standbys do.
     *
     * @param notAhead the other members that responded, may vote, and are not ahead of the candidate
     */
    public static boolean provesAllCommits(
            SyncState syncState, SyncModeSettings wantedSync, MemberName candidate, Collection<MemberName> notAhead) {
        if (syncState.isLeader(candidate)) {
            return true;
        }
        if (!wantedSync.quorum() && syncState.quorum() == 0) {
            return syncState.includes(candidate);
        }
        Set<String> listed = new TreeSet<>(folded(syncState.standbys()));
        listed.addAll(folded(Set.of(syncState.leader())));
        Set<String> votes = new TreeSet<>(folded(notAhead));
        votes.addAll(folded(Set.of(candidate)));
        votes.retainAll(listed);
        return votes.size() > syncState.quorum();
    }

    /** The member names in lower case. Votes are counted by member name, not by the standby name in PostgreSQL. */
    private static Set<String> folded(Collection<MemberName> members) {
        return members.stream().map(MemberName::value).map(SyncNames::lowerCase).collect(Collectors.toSet());
    }
}
