package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Initialization;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.dcs.operation.UpgradeRecord.Step;
import io.regent.postgres.PostgresState;
import io.regent.postgres.wal.SystemIdentifier;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides which servers may run during and after a major upgrade. These rules come before the leader race, so a member that they keep stopped is
 * never promoted, and cannot be a synchronous standby. They also apply while the cluster is paused. The upgrade of the data directory itself is not
 * decided here.
 */
final class DuringUpgrade {

    private static final Duration REPLAY_POLL = Duration.ofMillis(200);

    private DuringUpgrade() {}

    static Optional<Decision> decide(View view) {
        UpgradeRecord upgrade = UpgradeRecord.in(view.cluster());
        if (!upgrade.exists()) {
            return Decisions.none();
        }
        return whyStopped(view, upgrade)
                .map(rule -> keepStopped(view, upgrade, rule))
                .orElseGet(() -> repairSystemIdentifier(view, upgrade).or(() -> start(view, upgrade)));
    }

    /** Why PostgreSQL must not run on this member; empty if it may. */
    private static Optional<Rule> whyStopped(View view, UpgradeRecord upgrade) {
        if (upgrade.isRollbackStandby(view.me())) {
            return Optional.of(Rule.UPGRADE_KEPT);
        }
        boolean stopped = upgrade.stopsAll()
                || (upgrade.isAt(Step.STOPPING) && leadsUpgrade(view, upgrade))
                || (upgrade.isAt(Step.RETURNING) && !upgrade.rollbackMember().equals(view.me()))
                || (isDataBeingUpgraded(view) && leadsUpgrade(view, upgrade));
        return stopped
                ? Optional.of(Rule.UPGRADE_STOPPED)
                : view.system().flatMap(upgrade::findReplacing).map(_ -> Rule.UPGRADE_REPLACED_DATA);
    }

    private static Optional<Decision> keepStopped(View view, UpgradeRecord upgrade, Rule rule) {
        if (view.work() instanceof BackgroundWork.Running running && running.task() == Task.DEMOTE) {
            return DemotionEscalation.isDue(view, running)
                    ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.DEMOTE_FASTER)
                    : Decisions.waits(Rule.UPGRADE_STOP);
        }
        if (mayRun(view)) {
            return stop(view, upgrade);
        }
        if (view.lease() instanceof Lease.Held && !leadsUpgrade(view, upgrade)) {
            return Decisions.releasesLease(Rule.UPGRADE_RELEASE);
        }
        return view.request().isPresent()
                ? Decisions.of(
                        new Action.RefuseRequest(
                                "a major upgrade keeps PostgreSQL stopped; see regentctl upgrade status"),
                        Rule.REFUSE_REQUEST)
                : Decisions.waits(rule);
    }

    private static Optional<Decision> stop(View view, UpgradeRecord upgrade) {
        boolean mayWrite = view.isPrimary() || view.startsAsPrimary();
        if (mayWrite && !(view.lease() instanceof Lease.Held)) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.UPGRADE_STOP);
        }
        boolean replays = !mayWrite
                && upgrade.isAt(Step.UPGRADING)
                && view.replay()
                        .filter(replay ->
                                !replay.replayed().isAfter(upgrade.checkpoint().lsn()))
                        .isPresent();
        return replays
                ? Decisions.rechecksWithin(REPLAY_POLL, Rule.UPGRADE_REPLAY)
                : Decisions.demotes(Demotion.FOR_UPGRADE, Rule.UPGRADE_STOP);
    }

    /**
     * Corrects an outdated system identifier in the DCS. An agent that stalled while it ran the upgrade can write the identifier of its step long
     * after that step has ended. Every agent would then exit because of the mismatch.
     */
    private static Optional<Decision> repairSystemIdentifier(View view, UpgradeRecord upgrade) {
        boolean outdated = view.cluster().initialization() instanceof Initialization.Done(SystemIdentifier recorded)
                && upgrade.findReplacing(recorded).isPresent();
        return outdated
                ? Decisions.of(new Action.WriteInitialize(upgrade.validSystem()), Rule.RESTORE_SYSTEM_ID)
                : Decisions.none();
    }

    /**
     * Shortens the outage at the end of an upgrade; the general rules would also start the servers, but more slowly. The primary starts without a
     * promotion. Standbys wait for it, because one that starts before its replication slot exists retries only after
     * {@code wal_retrieve_retry_interval}.
     */
    private static Optional<Decision> start(View view, UpgradeRecord upgrade) {
        boolean idle = view.work() instanceof BackgroundWork.Idle || view.work() instanceof BackgroundWork.Succeeded;
        if (!idle || !view.isOfThisCluster() || !(view.postgres() instanceof PostgresState.Stopped)) {
            return Decisions.none();
        }
        boolean stoppedAsPrimary = view.shutdownCheckpointLsn().isPresent()
                && !view.memory().server().releasingLease()
                && view.wasPrimary();
        if (leadsUpgrade(view, upgrade) && stoppedAsPrimary && view.wantsPrimary()) {
            return StartInPlace.decide(view, Rule.UPGRADE_START);
        }
        return upgrade.isAt(Step.STARTING)
                        && view.lease() instanceof Lease.HeldByOther
                        && view.cluster().runningPrimary().isEmpty()
                ? Decisions.waits(Rule.UPGRADE_STOPPED)
                : Decisions.none();
    }

    /** Whether the upgrade runs on this member and it holds the lease. It keeps the lease while its primary is stopped, so that no other member can commit. */
    private static boolean leadsUpgrade(View view, UpgradeRecord upgrade) {
        return view.lease() instanceof Lease.Held
                && upgrade.isOn(view.me())
                && upgrade.isAt(Step.STOPPING, Step.UPGRADING, Step.SWITCHING, Step.STARTING, Step.ABORTING);
    }

    private static boolean isDataBeingUpgraded(View view) {
        return view.postgres().equals(new PostgresState.Unfinished(PostgresState.Unfinished.Work.UPGRADE));
    }

    private static boolean mayRun(View view) {
        boolean down = view.postgres() instanceof PostgresState.Stopped
                || isDataBeingUpgraded(view)
                || (view.isWithoutData() && !view.isPrimary());
        return !down || view.isBusy();
    }
}
