package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.StreamingStandby;
import io.regent.agent.decision.sync.SyncBeforeWriting;
import io.regent.agent.decision.sync.SyncChange;
import io.regent.agent.decision.sync.SyncSites;
import io.regent.agent.decision.sync.SyncStep;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.WalPosition;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes a failover possible when the winner of the leader race cannot be promoted. It has already rewritten the sync
 * key ({@link SyncBeforeWriting}), which now lists no standby or only lost ones, so no other member could use a
 * released lease.
 *
 * <p>The winner was eligible, so it has all acknowledged commits, and there have been none since. Any member with all
 * of its WAL can therefore be listed. The promotion may still finish at any time, so the order is: set
 * {@code synchronous_standby_names}, verify that PostgreSQL is still in recovery, write the sync key.
 */
public final class SyncBeforeLeaseRelease {

    private SyncBeforeLeaseRelease() {}

    /** Whether the sync key names this member as the leader while PostgreSQL is still in recovery. */
    public static boolean applies(View view) {
        return Synchronous.isOn(view)
                && view.factsAs(Role.STANDBY).isPresent()
                && syncStateOfThisLeader(view).isPresent();
    }

    /**
     * The next step towards a sync key that lists exactly the members with all WAL. Empty if there are none, or if the
     * step has to wait.
     *
     * @param whenEligible what to do once they are eligible for promotion
     */
    public static Optional<Decision> decide(View view, Supplier<Optional<Decision>> whenEligible) {
        return switch (view.peers()) {
            case Peers.NotAsked _ -> MemberSelection.query(view, Rule.CHECK_CANDIDATES);
            case Peers.Asked peers -> decide(view, peers, whenEligible);
        };
    }

    private static Optional<Decision> decide(View view, Peers.Asked peers, Supplier<Optional<Decision>> whenEligible) {
        ServerFacts facts = view.factsAs(Role.STANDBY).orElseThrow();
        List<MemberName> membersWithAllWal = membersWithAllWal(view, peers, facts);
        if (membersWithAllWal.isEmpty() || view.answers().sync().failed()) {
            return Decisions.none();
        }
        var change = SyncChange.forSuccessors(
                membersWithAllWal,
                view.me(),
                Synchronous.settings(view),
                facts.sync().names(),
                syncStateOfThisLeader(view).orElseThrow());
        return switch (change.next()) {
            case SyncStep.SetNames(var names) ->
                Decisions.of(new Action.SetSyncNames(Optional.of(names)), Rule.SYNC_BEFORE_RELEASE);
            case SyncStep.WriteSyncKey(var syncState) -> writeSyncKey(view, syncState);
            case SyncStep.AwaitStandbys _ -> Decisions.none();
            case SyncStep.Settled _ -> whenEligible.get();
        };
    }

    /**
     * Writes the sync key, unless a promotion that still finishes could acknowledge commits that the listed members lack. During a promotion this
     * waits one HA cycle after a change of {@code synchronous_standby_names}, so that the server is seen in recovery after every process has reloaded
     * the value. It also waits while the value is pending, because commits may not wait for it yet. Strict mode needs no such wait, because it starts
     * no promotion while the value is pending.
     */
    private static Optional<Decision> writeSyncKey(View view, SyncState syncState) {
        boolean changedNow = !view.answers().sync().given().isEmpty();
        boolean commitsMayNotWait =
                Synchronous.isPending(view) && !Synchronous.settings(view).strict();
        return commitsMayNotWait || (changedNow && view.isBusy())
                ? Decisions.none()
                : Decisions.of(new Action.WriteSync(Optional.of(syncState)), Rule.SYNC_BEFORE_RELEASE);
    }

    /** The members that can be promoted, may be synchronous standbys, and have all local WAL. */
    private static List<MemberName> membersWithAllWal(View view, Peers.Asked peers, ServerFacts facts) {
        if (!facts.knowsEndOfWal()) {
            return List.of();
        }
        WalPosition end = facts.position();
        List<Member> members = view.cluster().members();
        List<MemberName> fit = FailoverCheck.promotableMembers(view, peers, Optional.empty());
        return members.stream()
                .filter(member -> StreamingStandby.mayBeSynchronous(member, view.me(), members))
                .map(Member::name)
                .filter(member -> fit.contains(member) && SyncSites.allows(view, member))
                .filter(member ->
                        peers.of(member).filter(peer -> peer.hasAllWal(end)).isPresent())
                .toList();
    }

    private static Optional<SyncState> syncStateOfThisLeader(View view) {
        return Synchronous.syncKey(view).filter(stored -> stored.isLeader(view.me()));
    }
}
