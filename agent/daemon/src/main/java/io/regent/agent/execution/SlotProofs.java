package io.regent.agent.execution;

import io.regent.agent.decision.slots.UnprovenSlots;
import io.regent.agent.decision.sync.Subscriptions;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.View;
import io.regent.dcs.SlotRegistry;
import io.regent.dcs.operation.SwitchRecord;
import io.regent.postgres.ControlData;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresState;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.util.Optional;
import java.util.function.Supplier;

/** Holds the {@link UnprovenSlots}, and collects the evidence that a promotion loses nothing which their consumers or a publisher rely on. */
final class SlotProofs {

    private final Postgres postgres;

    /** Where this member's WAL ended when it last was the primary. It is measured once, because crash recovery and a rewind change the WAL. */
    private volatile Optional<WalPosition> endAsPrimary = Optional.empty();

    /** The timeline on which this member last was the primary. */
    private volatile Optional<Timeline> ownTimeline = Optional.empty();

    /** Whether a cluster switch was announced to this standby leader. The request for the promotion removes the announcement, and follows the last WAL. */
    private volatile boolean switchAnnounced;

    SlotProofs(Postgres postgres) {
        this.postgres = postgres;
    }

    /** Updates the held slots. They stay held while PostgreSQL restarts or does not respond, and while the DCS cannot be read. */
    void onCycleEnd(View view) {
        if (view.postgres() instanceof PostgresState.Running && view.dcs() instanceof DcsView.Seen) {
            postgres.slots().hold(UnprovenSlots.held(view));
        }
        if (view.isPrimary()
                || (view.postgres() instanceof PostgresState.Stopped(ControlData control, boolean _)
                        && control.isFromPrimary())) {
            ownTimeline = view.timeline();
        }
        switchAnnounced =
                view.isReadOnlyLeader() && (switchAnnounced || (view.isStandbyCluster() && isSwitchAnnounced(view)));
        if (view.isPrimary() || view.startsAsPrimary()) {
            endAsPrimary = Optional.empty();
        } else if (endAsPrimary.isEmpty()) {
            endAsPrimary = view.shutdownCheckpointLsn()
                    .flatMap(checkpoint -> view.timeline().map(timeline -> new WalPosition(timeline, checkpoint)));
        }
    }

    /** Begins to hold the slots before the promotion does. */
    void beforePromotion(View view) {
        postgres.slots().hold(UnprovenSlots.held(view));
    }

    /** Runs the promotion so that no subscription continues over a gap. */
    Outcome guardSubscriptions(View view, Supplier<Outcome> promotion) {
        return Subscriptions.atPromotion(view, ownTimeline)
                .filter(_ -> !switchAnnounced || isSwitchAnnounced(view))
                .map(risk -> postgres.slots().guardSubscriptions(risk, promotion))
                .orElseGet(promotion);
    }

    private static boolean isSwitchAnnounced(View view) {
        return SwitchRecord.in(view.cluster()).isAnnounced();
    }

    /** Reads the end of the WAL, before crash recovery appends a checkpoint that no consumer can have received. This blocks. */
    void beforeCrashRecovery(View view) {
        if (!SlotRegistry.in(view.cluster()).slots().isEmpty()) {
            endAsPrimary = postgres.endOfWal();
        }
    }

    /** The slot registry without the gaps that this member can disprove; empty if there are none. */
    Optional<SlotRegistry> withoutDisproven(View view) {
        return UnprovenSlots.withoutDisproven(
                view, endAsPrimary, postgres.slots().subscriberStarts());
    }
}
