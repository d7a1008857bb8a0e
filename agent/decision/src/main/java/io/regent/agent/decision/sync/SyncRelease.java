package io.regent.agent.decision.sync;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.SyncState;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;

/**
 * A synchronous standby asks the leader to be released before its server stops, so that no commit waits for it; not for
 * long, and neither without the DCS nor in a write hold. Empty when it may stop now.
 */
public final class SyncRelease {

    private SyncRelease() {}

    public static Optional<Decision> decide(View view) {
        boolean standby = view.postgres() instanceof Running(ServerFacts facts) && facts.role() == Role.STANDBY;
        boolean relied = Synchronous.isOn(view)
                && !view.holdsWrites()
                && view.dcs() instanceof DcsView.Seen
                && view.lease() instanceof Lease.Theirs
                && Synchronous.recorded(view).map(SyncState::standbys).orElse(Collections.emptySortedSet()).stream()
                        .anyMatch(
                                name -> name.value().equalsIgnoreCase(view.me().value()));
        Duration patience = view.settings().unhurried().loopWait().multipliedBy(2);
        boolean waitedLongEnough = view.memory()
                .sync()
                .releaseAskedAt()
                .filter(since -> view.now() - since >= patience.toNanos())
                .isPresent();
        return standby && relied && !waitedLongEnough ? Decisions.waits(Rule.ASK_RELEASE) : Decisions.nothing();
    }

    /** Whether this member publishes that it wants to be released, after a turn that ended like this. */
    public static boolean isAsked(View view, Decision decision) {
        return askedAt(view, decision).isPresent();
    }

    /** Since when this member asks to be no synchronous standby any more, after a turn that ended like this. */
    public static Optional<Long> askedAt(View view, Decision decision) {
        boolean going = view.work() instanceof BackgroundWork.Running
                || decision.action() instanceof Action.Restart
                || decision.action() instanceof Action.Demote;
        Optional<Long> before = view.memory().sync().releaseAskedAt();
        if (decision.rule() == Rule.ASK_RELEASE) {
            return Optional.of(before.orElse(view.now()));
        }
        return going ? before : Optional.empty();
    }
}
