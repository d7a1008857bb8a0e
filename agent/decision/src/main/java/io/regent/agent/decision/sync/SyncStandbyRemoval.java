package io.regent.agent.decision.sync;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.postgres.Role;
import java.time.Duration;
import java.util.Optional;

/**
 * Before a synchronous standby stops PostgreSQL, it asks the leader to remove it from the synchronous standbys, so that
 * commits do not block. It does the same before it replaces its data, so that it may use any source. It waits for at
 * most twice {@code loop_wait}, and not at all without the DCS or during a write hold.
 */
public final class SyncStandbyRemoval {

    private SyncStandbyRemoval() {}

    public static Optional<Decision> decide(View view) {
        return view.factsAs(Role.STANDBY).flatMap(_ -> awaitRemoval(view));
    }

    /** Waits while the sync key lists this member as a standby, whether or not its server runs. */
    public static Optional<Decision> awaitRemoval(View view) {
        boolean isSynchronous = Synchronous.isOn(view)
                && !view.hasWriteHold()
                && view.dcs() instanceof DcsView.Seen
                && view.lease() instanceof Lease.HeldByOther
                && Synchronous.syncKey(view)
                        .filter(key -> key.isStandby(view.me()))
                        .isPresent();
        Duration maxWait = view.settings().atLeastNormalLease().loopWait().multipliedBy(2);
        boolean waitedLongEnough = view.hasLasted(view.memory().sync().removalRequestedAt(), maxWait);
        return isSynchronous && !waitedLongEnough ? Decisions.waits(Rule.AWAIT_SYNC_REMOVAL) : Decisions.none();
    }

    /** Whether the member key has to carry the request for removal after this decision. */
    public static boolean isRequested(View view, Decision decision) {
        return requestedAt(view, decision).isPresent();
    }

    /** When this member first requested its removal; empty if it no longer does after this decision. */
    public static Optional<Long> requestedAt(View view, Decision decision) {
        boolean stopping = view.isBusy()
                || decision.action() instanceof Action.Restart
                || decision.action() instanceof Action.Clone
                || decision.action() instanceof Action.Reinitialize
                || decision.action() instanceof Action.Demote;
        Optional<Long> before = view.memory().sync().removalRequestedAt();
        if (decision.rule() == Rule.AWAIT_SYNC_REMOVAL) {
            return Optional.of(before.orElse(view.now()));
        }
        return stopping ? before : Optional.empty();
    }
}
