package io.regent.agent.decision.sync;

import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Moves synchronous replication to its target state, one safe step at a time.
 *
 * <p>{@code synchronous_standby_names} and the sync key cannot be changed together atomically. The invariant is that
 * commits always wait for enough of the standbys in the sync key ({@link CommitGuarantee#backs}), so every member
 * eligible for promotion has all acknowledged commits. There is no fixed order of steps: each is chosen because it
 * preserves the invariant. New standbys are added before old ones are removed.
 *
 * @param inForce {@code synchronous_standby_names} as PostgreSQL reports it
 * @param syncState the content of the sync key, if any
 * @param confirmed the synchronous standbys that also have all commits from before they became synchronous, by
 *     {@link SyncNames#lowerCase} name
 */
public record SyncChange(
        MemberName me, SyncNames inForce, Optional<SyncState> syncState, Set<String> confirmed, SyncTarget target) {

    public SyncChange {
        confirmed = Set.copyOf(confirmed);
    }

    /**
     * The change by which a leader that has not accepted writes yet makes other members eligible for promotion.
     *
     * @param stored the sync state that this leader wrote
     * @param membersWithAllCommits the members that have all acknowledged commits; at least one
     */
    public static SyncChange forSuccessors(
            Collection<MemberName> membersWithAllCommits,
            MemberName me,
            SyncModeSettings wantedSync,
            SyncNames inForce,
            SyncState stored) {
        SyncTarget syncTarget = SyncTarget.successors(me, wantedSync, membersWithAllCommits);
        return new SyncChange(
                me, inForce, Optional.of(stored), CommitGuarantee.caseFolded(membersWithAllCommits), syncTarget);
    }

    /** The next step. */
    public SyncStep next() {
        if (syncState.filter(stored -> stored.isLeader(me)).isEmpty()) {
            return new SyncStep.WriteSyncKey(SyncTarget.withoutStandbys(me));
        }
        SyncState stored = syncState.orElseThrow();
        if (!CommitGuarantee.of(inForce).backs(stored)) {
            return new SyncStep.WriteSyncKey(SyncTarget.withoutStandbys(me));
        }
        boolean waitsForTarget = target.names().isEquivalentTo(inForce);
        if (isSame(stored, target.syncState())) {
            return waitsForTarget ? new SyncStep.Settled() : new SyncStep.SetNames(target.names());
        }
        if (mayReplace(stored, target.syncState())) {
            return new SyncStep.WriteSyncKey(target.syncState());
        }
        if (waitsForTarget) {
            return new SyncStep.AwaitStandbys();
        }
        return CommitGuarantee.of(target.names()).backs(stored)
                ? new SyncStep.SetNames(target.names())
                : throughUnion(stored);
    }

    /**
     * The next step while the sync key cannot be written. Commits must keep waiting for the standbys that it lists,
     * even if one is gone and clients block.
     */
    public SyncStep nextWithoutKeyWrite() {
        return syncState
                .filter(stored -> stored.isLeader(me))
                .filter(stored -> !CommitGuarantee.of(inForce).backs(stored))
                .<SyncStep>map(stored -> new SyncStep.SetNames(SyncTarget.namesFor(stored, false)))
                .orElseGet(SyncStep.Settled::new);
    }

    /**
     * An intermediate step over the union of old and new standbys: commits wait for all of them or, in quorum mode, the
     * quorum is raised.
     */
    private SyncStep throughUnion(SyncState stored) {
        var both = new TreeSet<>(stored.standbys());
        both.addAll(target.syncState().standbys());
        if (target.syncState().quorum() == 0) {
            SyncNames all = target.names() instanceof SyncNames.Listed listed && listed.method() == SyncNames.Method.ANY
                    ? SyncNames.anyOf(both.size(), SyncTarget.standbyNames(both))
                    : SyncNames.allOf(SyncTarget.standbyNames(both));
            return all.isEquivalentTo(inForce) ? new SyncStep.AwaitStandbys() : new SyncStep.SetNames(all);
        }
        Set<String> voters = CommitGuarantee.caseFolded(stored.standbys());
        int added = CommitGuarantee.without(CommitGuarantee.caseFolded(both), voters)
                .size();
        int afterwards = CommitGuarantee.caseFolded(both).size()
                - CommitGuarantee.of(target.names()).acknowledgements();
        return new SyncStep.WriteSyncKey(new SyncState(me, both, Math.max(stored.quorum() + added, afterwards)));
    }

    /**
     * Whether the sync key may change from {@code old} to {@code other}. Future commits are safe if
     * {@code synchronous_standby_names} backs the new value. Past commits are on the confirmed standbys and on any
     * winner under the old value. So any winner under the new value must have compared its LSN with a confirmed
     * standby, or with enough old voters to win under the old value.
     */
    private boolean mayReplace(SyncState old, SyncState other) {
        Set<String> unconfirmed = CommitGuarantee.without(CommitGuarantee.caseFolded(other.standbys()), confirmed);
        Set<String> newUnconfirmed = CommitGuarantee.without(unconfirmed, CommitGuarantee.caseFolded(old.standbys()));
        boolean seesConfirmed = other.quorum() + 1 > unconfirmed.size();
        boolean winsUnderOld = other.quorum() >= old.quorum() + newUnconfirmed.size();
        return CommitGuarantee.of(inForce).backs(other) && (seesConfirmed || winsUnderOld);
    }

    private static boolean isSame(SyncState one, SyncState other) {
        return one.quorum() == other.quorum()
                && new HashSet<>(CommitGuarantee.caseFolded(one.standbys()))
                        .equals(new HashSet<>(CommitGuarantee.caseFolded(other.standbys())));
    }
}
