package io.regent.agent.decision.sync;

import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The sync key and the {@code synchronous_standby_names} that a new leader sets before it accepts writes.
 *
 * @param syncState the value for the sync key, which names the new leader
 */
public record SyncAtPromotion(SyncState syncState, SyncNames names) {

    /**
     * Computes both values for the winner of the leader race.
     *
     * <p>The list keeps the other standbys and adds the former leader, so that the first commits wait for a standby, too.
     * In quorum mode it is unknown which of them have a given commit, so the quorum is not lowered.
     *
     * @param before the sync state under which the member won, if any
     * @param allowed whether a member's site lets it be a synchronous standby of the winner
     */
    public static SyncAtPromotion forNewLeader(
            MemberName me, SyncModeSettings wantedSync, Optional<SyncState> before, Predicate<MemberName> allowed) {
        SyncState syncState = before.map(stored -> syncState(me, wantedSync, stored, allowed))
                .orElseGet(() -> SyncTarget.withoutStandbys(me));
        return new SyncAtPromotion(syncState, standbyNamesFor(syncState, wantedSync));
    }

    /** The {@code synchronous_standby_names} that makes commits wait for the standbys in the given sync state. */
    public static SyncNames standbyNamesFor(SyncState syncState, SyncModeSettings wantedSync) {
        if (syncState.standbys().isEmpty()) {
            return wantedSync.strict() ? SyncTarget.placeholder(wantedSync) : new SyncNames.Nobody();
        }
        return SyncTarget.namesFor(syncState, wantedSync.quorum());
    }

    private static SyncState syncState(
            MemberName me, SyncModeSettings wantedSync, SyncState before, Predicate<MemberName> allowed) {
        boolean byQuorum = wantedSync.quorum() || before.quorum() > 0;
        if (before.isLeader(me)) {
            return new SyncState(me, before.standbys(), before.quorum());
        }
        var standbys = new TreeSet<>(before.standbys());
        standbys.add(before.leader());
        standbys.removeIf(name -> name.value().equalsIgnoreCase(me.value()) || !allowed.test(name));
        int needed = Math.max(1, before.standbys().size() - before.quorum());
        int quorum = byQuorum ? Math.max(before.quorum(), standbys.size() - needed) : 0;
        return new SyncState(me, standbys, quorum);
    }
}
