package io.regent.agent.decision.sync;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Maintains {@code synchronous_standby_names} and the sync key on a primary with a confirmed lease. This continues while the cluster is paused,
 * because commits would otherwise wait for a standby that is gone.
 */
public final class SyncMaintenance {

    /** The poll interval in the first second of the wait for a standby, within which most standbys reconnect. */
    private static final Duration FAST_POLL = Duration.ofMillis(250);

    private static final Duration SLOW_POLL = Duration.ofSeconds(1);

    /** The poll interval while standbys record the sync key. A change of their member keys does not start an HA cycle. */
    private static final Duration RECEIPT_POLL = Duration.ofMillis(500);

    private SyncMaintenance() {}

    public static Optional<Decision> decide(View view) {
        return view.factsAs(Role.PRIMARY)
                .filter(_ -> !view.answers().sync().failed())
                .flatMap(facts -> Synchronous.isOn(view)
                        ? removeBypassedStandbys(view, facts).or(() -> maintain(view, facts))
                        : turnOff(view, facts));
    }

    /**
     * Removes the standbys from the sync key if commits are known not to wait for them, so that they may lack
     * acknowledged commits. Patroni and Regent 0.3 can leave such a key. If it is merely unknown whether commits wait,
     * the standbys stay listed: otherwise an agent restart on a hung disk would prevent the failover.
     */
    private static Optional<Decision> removeBypassedStandbys(View view, ServerFacts facts) {
        boolean listsStandbys = Synchronous.syncKey(view)
                .filter(stored -> !stored.standbys().isEmpty())
                .isPresent();
        return facts.sync().bypassed() && listsStandbys && Synchronous.mayWriteSyncKey(view)
                ? Decisions.of(
                        new Action.WriteSync(Optional.of(SyncTarget.withoutStandbys(view.me()))), Rule.SYNC_BYPASSED)
                : Decisions.none();
    }

    private static Optional<Decision> maintain(View view, ServerFacts facts) {
        Optional<SyncState> syncState = Synchronous.syncKey(view);
        SortedSet<MemberName> reconnecting = ReconnectingStandbys.of(view, facts);
        SyncTarget syncTarget = SyncTarget.of(
                view.me(),
                Synchronous.settings(view),
                syncState.filter(stored -> SyncSites.mayKeep(view, stored)),
                candidates(view, facts, reconnecting));
        if (!reconnecting.isEmpty() && wouldRequireFewerStandbys(view, facts, syncTarget)) {
            return awaitReconnect(view, reconnecting);
        }
        reconnecting.removeIf(standby -> StalledConsumers.stalls(view, standby));
        if (wouldShrinkQuorum(view, facts, syncTarget, reconnecting)) {
            return Decisions.none();
        }
        Set<String> confirmed = Synchronous.change(view)
                .map(since -> StreamingStandby.confirmed(facts, since.end()))
                .orElse(Set.of());
        var change = new SyncChange(view.me(), facts.sync().names(), syncState, confirmed, syncTarget);
        return switch (next(view, change)) {
            case SyncStep.SetNames(var names)
            when SyncKeyReceipts.delay(view, facts.sync().names(), names, syncTarget.syncState()) ->
                syncTarget.blocked()
                        ? Decisions.waits(Rule.LEAD_BLOCKED)
                        : Decisions.rechecksWithin(RECEIPT_POLL, Rule.AWAIT_STANDBYS);
            case SyncStep.SetNames(var names) ->
                Decisions.of(new Action.SetSyncNames(Optional.of(names)), Rule.SET_SYNC_NAMES);
            case SyncStep.WriteSyncKey(var other) ->
                Decisions.of(new Action.WriteSync(Optional.of(other)), Rule.WRITE_SYNC);
            case SyncStep.AwaitStandbys _ -> awaitNames(view).or(() -> Decisions.waits(Rule.AWAIT_STANDBYS));
            case SyncStep.Settled _ ->
                syncTarget.blocked() ? awaitNames(view).or(() -> Decisions.waits(Rule.LEAD_BLOCKED)) : Decisions.none();
        };
    }

    /**
     * The standbys that may be synchronous, best first. Where nobody has asked for strict mode, writes do not stop while any standby streams: one that
     * its tags, lag or site exclude serves until a proper one is back.
     */
    private static List<StreamingStandby> candidates(View view, ServerFacts facts, Set<MemberName> reconnecting) {
        List<Member> members = view.cluster().members();
        Set<MemberName> inSyncKey = Synchronous.syncKey(view)
                .map(SyncState::standbys)
                .map(Set::copyOf)
                .orElse(Set.of());
        List<StreamingStandby> proper = StalledConsumers.withoutStalling(
                view,
                SyncSites.choose(
                        view,
                        withoutStalled(
                                view,
                                facts,
                                StreamingStandby.of(
                                        view.me(),
                                        facts,
                                        members,
                                        inSyncKey,
                                        view.settings().sync().maximumLag()))));
        if (!proper.isEmpty() || !reconnecting.isEmpty() || !Synchronous.isStrictByDefault(view)) {
            return proper;
        }
        return WaitingCommits.withUnresponsiveLast(view, StreamingStandby.all(view.me(), facts, members, inSyncKey))
                .stream()
                .limit(1)
                .toList();
    }

    /**
     * A standby without progress does not become synchronous, and stays so only while commits may still wait for it. Two HA cycles can be milliseconds
     * apart, so a standby that commits need is left out only when its stream has stalled.
     */
    private static List<StreamingStandby> withoutStalled(
            View view, ServerFacts facts, List<StreamingStandby> standbys) {
        if (!ReconnectingStandbys.mayDropStalled(view)) {
            return standbys;
        }
        boolean mayWait = !ReconnectingStandbys.haveHadTheirTime(view);
        Predicate<StreamingStandby> isUsable =
                standby -> StalledStreams.advances(view, standby) || (mayWait && standby.isInSyncKey());
        boolean needsMore = mayWait
                && standbys.stream().filter(isUsable).count()
                        < CommitGuarantee.of(facts.sync().names()).acknowledgements();
        Set<MemberName> stalled = StalledStreams.of(view).keySet();
        return standbys.stream()
                .filter(isUsable.or(standby -> needsMore && !stalled.contains(standby.name())))
                .toList();
    }

    private static Optional<Decision> awaitNames(View view) {
        return Synchronous.isPending(view)
                ? Decisions.rechecksWithin(SLOW_POLL, Rule.AWAIT_SYNC_NAMES)
                : Decisions.none();
    }

    /** Whether commits would wait for fewer standbys than they do now, and than {@code synchronous_node_count}. */
    private static boolean wouldRequireFewerStandbys(View view, ServerFacts facts, SyncTarget target) {
        int current = CommitGuarantee.of(facts.sync().names()).acknowledgements();
        return isSyncKeyBacked(view, facts)
                && CommitGuarantee.of(target.names()).acknowledgements()
                        < Math.min(current, Synchronous.settings(view).count());
    }

    /** Whether the change would only shrink the quorum, and remove a standby that will be added again in a moment. */
    private static boolean wouldShrinkQuorum(
            View view, ServerFacts facts, SyncTarget target, SortedSet<MemberName> reconnecting) {
        CommitGuarantee current = CommitGuarantee.of(facts.sync().names());
        CommitGuarantee planned = CommitGuarantee.of(target.names());
        Set<String> dropped = CommitGuarantee.without(current.names(), planned.names());
        return isSyncKeyBacked(view, facts)
                && current.acknowledgements() == planned.acknowledgements()
                && current.names().containsAll(planned.names())
                && CommitGuarantee.caseFolded(reconnecting).stream().anyMatch(dropped::contains);
    }

    /**
     * Whether the sync key names this leader, and {@code synchronous_standby_names} makes a failover by that key
     * lossless. If not, the key is corrected without waiting for any standby.
     */
    private static boolean isSyncKeyBacked(View view, ServerFacts facts) {
        return Synchronous.syncKey(view)
                .filter(stored -> stored.isLeader(view.me()))
                .filter(CommitGuarantee.of(facts.sync().names())::backs)
                .isPresent();
    }

    /**
     * Waits for disconnected standbys. A member key remains for a while after its host has failed, so the standbys are queried to see whether they
     * are alive, unless the key expires soon anyway.
     */
    private static Optional<Decision> awaitReconnect(View view, SortedSet<MemberName> reconnecting) {
        var registered = new TreeSet<>(reconnecting);
        registered.removeIf(name -> view.cluster().member(name).isEmpty());
        if (view.peers() instanceof Peers.NotAsked
                && !registered.isEmpty()
                && !ReconnectingStandbys.continuesAloneSoon(view)) {
            return Decisions.of(new Action.QueryPeers(registered), Rule.CHECK_DISCONNECTED_STANDBYS);
        }
        boolean waitJustStarted =
                ReconnectingStandbys.waited(view, reconnecting).compareTo(SLOW_POLL) < 0;
        return Decisions.rechecksWithin(waitJustStarted ? FAST_POLL : SLOW_POLL, Rule.AWAIT_RECONNECT);
    }

    /**
     * The next step of the change. If the sync key cannot be written, only steps are taken that keep a failover
     * lossless under the key's current value.
     */
    private static SyncStep next(View view, SyncChange change) {
        SyncStep next = change.next();
        return next instanceof SyncStep.WriteSyncKey && !Synchronous.mayWriteSyncKey(view)
                ? change.nextWithoutKeyWrite()
                : next;
    }

    /**
     * Turns synchronous mode off. The sync key is cleared first, so that no failover relies on standbys that commits no
     * longer wait for.
     */
    private static Optional<Decision> turnOff(View view, ServerFacts facts) {
        if (Synchronous.syncKey(view).isPresent()) {
            return clearSyncKey(view);
        }
        return facts.sync().managed()
                ? Decisions.of(new Action.SetSyncNames(Optional.empty()), Rule.SET_SYNC_NAMES)
                : Decisions.none();
    }

    /** Clears the sync key, because synchronous mode is off or the cluster has become a standby cluster. */
    public static Optional<Decision> clearSyncKey(View view) {
        return Synchronous.syncKey(view).isPresent() && Synchronous.mayWriteSyncKey(view)
                ? Decisions.of(new Action.WriteSync(Optional.empty()), Rule.WRITE_SYNC)
                : Decisions.none();
    }
}
