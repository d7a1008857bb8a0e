package io.regent.agent.decision.sync;

import io.regent.agent.view.SyncMemory;
import io.regent.agent.view.View;
import io.regent.dcs.SyncState;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Versioned;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SyncNames;
import io.regent.settings.SynchronousSettings;
import java.util.Optional;

/** Whether commits of this cluster wait for standbys, and what is promised about them. */
public final class Synchronous {

    private Synchronous() {}

    /** A standby cluster has no commits of its own. */
    public static boolean isOn(View view) {
        return view.settings().sync().mode() != SynchronousMode.OFF
                && view.settings().standbyCluster().isEmpty();
    }

    /** Whether a commit waits for a standby, be it by the operator's own parameter. */
    public static boolean commitsWait(View view) {
        return isOn(view) || view.settings().failover().commitsWait();
    }

    public static WantedSync wish(View view) {
        SynchronousSettings sync = view.settings().sync();
        return new WantedSync(sync.mode() == SynchronousMode.QUORUM, sync.strict(), sync.nodeCount());
    }

    /** The promise of the store, or else the last one that was read. */
    public static Optional<SyncState> promise(View view) {
        return recorded(view).or(() -> view.memory().sync().promise());
    }

    /** The promise of the store. */
    public static Optional<SyncState> recorded(View view) {
        return view.cluster().sync().map(Versioned::value);
    }

    /** Whether another promise can be made in this turn: nobody else has just made one, and the store takes writes. */
    static boolean mayPromise(View view) {
        return !view.answers().sync().failed() && view.answers().refusal().isEmpty();
    }

    /** Whom a running server's commits wait for, or a stopped server's will when it is started. */
    static Optional<SyncNames> inForce(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                ? Optional.of(facts.sync().names())
                : view.answers().sync().last();
    }

    /** Since when commits wait for the names in force; what was known before is worth nothing once they were changed. */
    public static Optional<SyncMemory.Change> change(View view) {
        if (!(view.postgres() instanceof PostgresState.Running(ServerFacts facts)) || facts.role() != Role.PRIMARY) {
            return Optional.empty();
        }
        var inForce = facts.sync().names();
        boolean changed = !view.answers().sync().given().isEmpty();
        return view.memory()
                .sync()
                .change()
                .filter(known -> !changed && known.names().equals(inForce))
                .or(() -> Optional.of(new SyncMemory.Change(inForce, facts.flushed())));
    }
}
