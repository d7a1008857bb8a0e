package io.regent.agent.decision.sync;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.View;
import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;
import java.time.Duration;
import java.util.Optional;

/**
 * Sets up synchronous replication before a server accepts its first commit. Each method returns the next step, or empty
 * when done.
 */
public final class SyncBeforeWriting {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private SyncBeforeWriting() {}

    /** The next step before a promotion. The sync key is written first, so that it names the winner of this race as the leader. */
    public static Optional<Decision> beforePromotion(View view) {
        return Synchronous.isOn(view) ? prepareNewLeader(view).or(() -> whilePending(view)) : Decisions.none();
    }

    /** The next step before a crashed primary is restarted. Its sync key stays valid, so its synchronous standbys remain eligible for promotion. */
    public static Optional<Decision> beforeRestart(View view) {
        boolean isPrepared = Synchronous.inForce(view)
                .filter(names -> SyncKeyReceipts.keepAtRestart(view, names))
                .isPresent();
        if (!Synchronous.isOn(view) || isPrepared) {
            return Decisions.none();
        }
        return Synchronous.syncKey(view)
                .filter(syncState -> syncState.isLeader(view.me()))
                .map(syncState ->
                        setSyncNames(view, SyncAtPromotion.standbyNamesFor(syncState, Synchronous.settings(view))))
                .orElseGet(() -> prepareNewLeader(view));
    }

    /** The next step before a new cluster gets its leader key. In strict mode even the first commit must wait for a standby. */
    public static Optional<Decision> beforeBootstrap(View view) {
        boolean strict = Synchronous.isOn(view) && view.settings().sync().strict();
        return strict
                ? setSyncNames(view, SyncTarget.placeholder(Synchronous.settings(view)))
                        .or(() -> whilePending(view))
                : Decisions.none();
    }

    /**
     * Handles a {@code synchronous_standby_names} that PostgreSQL has not applied yet, so that the first commits might not wait for a standby. Strict
     * mode waits until it is applied. Otherwise the standbys are removed from the sync key, and {@link SyncMaintenance} adds them again once commits
     * wait for them.
     */
    private static Optional<Decision> whilePending(View view) {
        if (!Synchronous.isPending(view)) {
            return Decisions.none();
        }
        return Synchronous.settings(view).strict()
                ? Decisions.rechecksWithin(POLL_INTERVAL, Rule.SYNC_PENDING_STRICT)
                : writeSyncKey(view, SyncTarget.withoutStandbys(view.me()), Rule.SYNC_PENDING);
    }

    private static Optional<Decision> prepareNewLeader(View view) {
        var wanted = SyncAtPromotion.forNewLeader(
                view.me(),
                Synchronous.settings(view),
                Synchronous.syncState(view),
                member -> SyncSites.allows(view, member));
        return writeSyncKey(view, wanted.syncState(), Rule.SYNC_BEFORE_WRITING)
                .or(() -> setSyncNames(view, wanted.names()));
    }

    private static Optional<Decision> writeSyncKey(View view, SyncState syncState, Rule rule) {
        if (Synchronous.syncKey(view).filter(syncState::isSameAs).isPresent()) {
            return Decisions.none();
        }
        return Synchronous.mayWriteSyncKey(view)
                ? Decisions.of(new Action.WriteSync(Optional.of(syncState)), rule)
                : Decisions.waits(Rule.SYNC_POSTPONED);
    }

    private static Optional<Decision> setSyncNames(View view, SyncNames names) {
        if (view.answers().sync().failed()) {
            return Decisions.waits(Rule.SYNC_POSTPONED);
        }
        return Synchronous.inForce(view).filter(names::isEquivalentTo).isPresent()
                ? Decisions.none()
                : Decisions.of(new Action.SetSyncNames(Optional.of(names)), Rule.SYNC_BEFORE_WRITING);
    }
}
