package io.regent.agent.decision.sync;

import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.StandbyName;
import io.regent.postgres.SyncNames;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The target values of {@code synchronous_standby_names} and the sync key. Commits always wait for enough standbys
 * to make a failover by that sync key lossless.
 *
 * @param blocked whether commits block because strict mode is on and no standby is available
 */
public record SyncTarget(SyncNames names, SyncState syncState, boolean blocked) {

    /** The standby name that blocks commits in strict mode when there is no standby. No member may have this name. */
    public static final String PLACEHOLDER = "__patroni_strict_sync_replica_placeholder__";

    /**
     * The target for a running primary.
     *
     * @param syncState the current content of the sync key, if any
     * @param standbys the candidates, best first
     */
    public static SyncTarget of(
            MemberName me,
            SyncModeSettings wantedSync,
            Optional<SyncState> syncState,
            List<StreamingStandby> standbys) {
        if (standbys.isEmpty()) {
            return wantedSync.strict() ? strictWithoutStandbys(me, wantedSync, syncState) : asynchronous(me);
        }
        return wantedSync.quorum() ? quorum(me, wantedSync, standbys) : priorityBased(me, wantedSync, standbys);
    }

    /** A target in which commits wait for all the given members, so that each can be promoted without the others. */
    static SyncTarget successors(
            MemberName me, SyncModeSettings wantedSync, Collection<MemberName> membersWithAllCommits) {
        var syncState = new SyncState(me, new TreeSet<>(membersWithAllCommits), 0);
        return new SyncTarget(namesFor(syncState, wantedSync.quorum()), syncState, false);
    }

    private static SyncTarget priorityBased(
            MemberName me, SyncModeSettings wantedSync, List<StreamingStandby> standbys) {
        SortedSet<MemberName> names =
                names(standbys.stream().limit(wantedSync.count()).toList());
        return new SyncTarget(SyncNames.allOf(standbyNames(names)), new SyncState(me, names, 0), false);
    }

    /** The target in quorum mode. A standby whose tags forbid its promotion is listed only if there are too few other standbys. */
    private static SyncTarget quorum(MemberName me, SyncModeSettings wantedSync, List<StreamingStandby> standbys) {
        List<StreamingStandby> electable =
                standbys.stream().filter(StreamingStandby::isElectable).toList();
        SortedSet<MemberName> names = names(
                electable.size() >= wantedSync.count()
                        ? electable
                        : standbys.stream()
                                .limit(Math.max(wantedSync.count(), 1))
                                .toList());
        int number = Math.min(wantedSync.count(), names.size());
        return new SyncTarget(
                SyncNames.anyOf(number, standbyNames(names)), new SyncState(me, names, names.size() - number), false);
    }

    private static SyncTarget asynchronous(MemberName me) {
        return new SyncTarget(new SyncNames.Nobody(), withoutStandbys(me), false);
    }

    /**
     * Strict mode with no streaming standby. The standbys in the sync key have all commits, so they stay listed. If
     * there are none, commits wait for the placeholder.
     */
    private static SyncTarget strictWithoutStandbys(
            MemberName me, SyncModeSettings wantedSync, Optional<SyncState> syncState) {
        return syncState
                .filter(stored -> stored.isLeader(me))
                .filter(stored -> !stored.standbys().isEmpty())
                .map(stored -> new SyncTarget(namesFor(stored, wantedSync.quorum()), stored, true))
                .orElseGet(() -> new SyncTarget(placeholder(wantedSync), withoutStandbys(me), true));
    }

    /** A sync state without synchronous standbys. */
    public static SyncState withoutStandbys(MemberName me) {
        return new SyncState(me, new TreeSet<>(), 0);
    }

    /**
     * The {@code synchronous_standby_names} that waits for just enough standbys, but at least one, to make a failover
     * under the sync state lossless.
     */
    static SyncNames namesFor(SyncState syncState, boolean quorum) {
        SortedSet<String> standbyNames = standbyNames(syncState.standbys());
        int number = Math.max(1, standbyNames.size() - syncState.quorum());
        return quorum || syncState.quorum() > 0 ? SyncNames.anyOf(number, standbyNames) : SyncNames.allOf(standbyNames);
    }

    /** The {@code synchronous_standby_names} for strict mode without a standby. */
    public static SyncNames placeholder(SyncModeSettings wantedSync) {
        List<String> reserved = List.of(PLACEHOLDER);
        return wantedSync.quorum() ? SyncNames.anyOf(1, reserved) : SyncNames.allOf(reserved);
    }

    /** The members' standby names in PostgreSQL. */
    static SortedSet<String> standbyNames(Collection<MemberName> members) {
        var standbyNames = new TreeSet<String>();
        members.forEach(member -> standbyNames.add(StandbyName.of(member.value())));
        return standbyNames;
    }

    private static SortedSet<MemberName> names(List<StreamingStandby> standbys) {
        var names = new TreeSet<MemberName>();
        standbys.forEach(streamingStandby -> names.add(streamingStandby.name()));
        return names;
    }
}
