package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.Abandonment;
import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.leaderchange.EarlyLeaseRelease;
import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.leaderchange.NamedSuccessor;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.outage.CrashRestarts;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/** Decides while the data directory is usable and PostgreSQL is stopped. */
public final class NotRunning {

    private NotRunning() {}

    public static Optional<Decision> decide(View view) {
        if (!(view.postgres() instanceof Stopped(ControlData control, boolean _))) {
            return Decisions.none();
        }
        return Abandonment.ofFormerPrimary(view, control).or(() -> whileStopped(view, control));
    }

    private static Optional<Decision> whileStopped(View view, ControlData control) {
        boolean holdsLease = view.lease() instanceof Lease.Held;
        if (view.paused()) {
            return crashedInPause(view, control)
                    .or(() -> holdsLease ? withLeaseInPause(view, control) : stoppedInPause(view, control));
        }
        return holdsLease ? withLease(view, control) : withoutLease(view, control);
    }

    /**
     * Restarts the server in its role, as PostgreSQL would after a crash. {@code commit_wait_timeout} keeps it from that, because the agent must lock clients
     * out first.
     */
    private static Optional<Decision> crashedInPause(View view, ControlData control) {
        boolean isDue = view.postgres() instanceof Stopped stopped
                && stopped.afterCrash()
                && view.settings().failover().restartsAfterCrash()
                && !view.memory().server().releasingLease();
        if (!isDue) {
            return Decisions.none();
        }
        if (control.isFromPrimary()) {
            return view.wantsPrimary() ? StartOnRequest.asPrimary(view, Rule.RESTART_CRASHED) : Decisions.none();
        }
        return StartOnRequest.asStandby(view, control);
    }

    private static Optional<Decision> withLeaseInPause(View view, ControlData control) {
        Optional<Decision> releaseToSuccessor =
                view.memory().server().releasingLease() ? EarlyLeaseRelease.afterStop(view, control) : Decisions.none();
        return releaseToSuccessor.or(
                () -> Decisions.of(new Action.ReleaseLease(StartInPlace.finalLsn(view)), Rule.RELEASE_STOPPED_PAUSED));
    }

    /**
     * Whether the agent has begun a demotion, clone or restart and has not started PostgreSQL again yet. Such work is completed even if the cluster
     * is paused.
     */
    public static boolean mayRejoinPaused(View view, Decision decision) {
        boolean stopsServer = switch (decision.action()) {
            case Action.Demote _, Action.Clone _, Action.Reinitialize _, Action.Restart _, Action.RestartStandby _ ->
                true;
            case Action.Question _, Action.Command _ -> false;
        };
        boolean down = view.isBusy() || !(view.postgres() instanceof PostgresState.Running);
        return stopsServer || (view.memory().server().mayRejoinPaused() && down);
    }

    /** While the cluster is paused, a server is started only if this agent stopped it, and only once another member is the leader. */
    private static Optional<Decision> stoppedInPause(View view, ControlData control) {
        return MemberSelection.leader(view)
                .filter(leader -> view.memory().server().mayRejoinPaused())
                .flatMap(leader -> startAsStandby(view, control, Rule.START_AS_STANDBY))
                .or(() -> Decisions.waits(Rule.STOPPED_PAUSED));
    }

    private static Optional<Decision> withLease(View view, ControlData control) {
        if (view.memory().server().releasingLease()) {
            return EarlyLeaseRelease.afterStop(view, control)
                    .or(() -> Decisions.of(
                            new Action.ReleaseLease(StartInPlace.finalLsn(view)), Rule.RELEASE_AFTER_DEMOTION));
        }
        if (view.hasFailed(Task.START_PRIMARY, Task.START_STANDBY)) {
            return Decisions.of(new Action.ReleaseLease(StartInPlace.finalLsn(view)), Rule.RELEASE_AFTER_FAILED_START);
        }
        if (view.isStandbyCluster() && DataRefusals.keptCommits(view).isPresent()) {
            return Decisions.releasesLease(Rule.RELEASE_AFTER_FAILED_START);
        }
        if (!view.wantsPrimary()) {
            return needsRecovery(view, control)
                    ? Decisions.of(new Action.RecoverCrash(), Rule.RECOVER)
                    : startAsStandby(
                            view, control, view.hasWriteHold() ? Rule.HOLD_START : Rule.START_AS_STANDBY_LEADER);
        }
        boolean crashed = CrashRestarts.hasCrashed(view);
        if (crashed && view.settings().primaryStartTimeout().isZero()) {
            return failOverAtOnce(view);
        }
        if (crashed) {
            return CrashRestarts.decide(view);
        }
        return needsRecovery(view, control)
                ? Decisions.of(new Action.RecoverCrash(), Rule.RECOVER)
                : Decisions.of(new Action.StartStandby(Optional.empty()), Rule.START_READ_ONLY);
    }

    private static Optional<Decision> failOverAtOnce(View view) {
        var release = new Decision(new Action.ReleaseLease(Optional.empty()), Rule.RELEASE_INSTEAD_OF_START);
        return FailoverCheck.possible(view)
                .then(view, () -> FailoverCheck.afterTestWrite(view, release))
                .or(() -> StartInPlace.decide(view, Rule.RESTART_CRASHED));
    }

    private static Optional<Decision> withoutLease(View view, ControlData control) {
        Optional<MemberName> leader = MemberSelection.leader(view);
        if (leader.isEmpty() && hasJustReleasedLease(view)) {
            return NamedSuccessor.idleDuringPromotion(view, NamedSuccessor.TIME_TO_PROMOTE, Rule.STOPPED_AWAIT_LEADER);
        }
        boolean worthRecovering = leader.isEmpty() || view.settings().rewindAllowed();
        if (worthRecovering && needsRecovery(view, control)) {
            return Decisions.of(new Action.RecoverCrash(), Rule.RECOVER);
        }
        return NamedSuccessor.awaitPromotion(view, NamedSuccessor.TIME_TO_PROMOTE)
                .or(() -> FormerPrimary.racesWhileStopped(view)
                        ? Decisions.none()
                        : startAsStandby(view, control, Rule.START_AS_STANDBY));
    }

    /**
     * Starts the server as a standby. If it may have diverged and there is a primary to compare with, the timeline histories are compared first, and
     * a diverged server is rewound or reinitialized where the settings allow it.
     */
    static Optional<Decision> startAsStandby(View view, ControlData control, Rule rule) {
        var start = new Action.StartStandby(FollowTarget.of(view).upstream());
        Optional<DataSource> historySource = FollowTarget.historySource(view);
        boolean inDoubt = WalInDoubt.exists(view);
        boolean anotherLeads = view.lease() instanceof Lease.Lost || view.lease() instanceof Lease.HeldByOther;
        if (inDoubt && anotherLeads && historySource.isEmpty()) {
            return Decisions.waits(Rule.WAIT_TO_COMPARE);
        }
        if (historySource.isEmpty() || !(view.memory().replication().divergenceDue() || inDoubt)) {
            return Decisions.of(start, rule);
        }
        if (view.divergence().isEmpty()) {
            return Decisions.of(new Action.CheckDivergence(historySource.orElseThrow()), Rule.COMPARE_BEFORE_START);
        }
        return switch (view.divergence().orElseThrow()) {
            case Divergence.Follows _ -> Decisions.of(start, rule);
            case Divergence.Inconclusive _ -> withoutComparison(view, control, start, rule);
            case Divergence.TimelineConflict _ ->
                Rejoin.decide(view, historySource.orElseThrow()).or(() -> Decisions.waits(Rule.TIMELINE_CONFLICT));
            case Divergence.Diverged _ ->
                Rejoin.decide(view, historySource.orElseThrow())
                        .or(() -> inDoubt
                                ? Decisions.waits(Rule.DIVERGED_STAYS_STOPPED)
                                : Decisions.of(
                                        // with an upstream, it would confirm commits that it lacks
                                        Synchronous.commitsWait(view)
                                                ? new Action.StartStandby(Optional.empty())
                                                : start,
                                        view.memory().replication().rewind().ineffective()
                                                ? Rule.START_UNREWOUND
                                                : Rule.START_DIVERGED));
        };
    }

    /**
     * Decides when the timeline histories could not be compared. A running standby can be compared later, so the server usually starts, but without
     * an upstream if streaming from that upstream is safe only after a comparison.
     */
    private static Optional<Decision> withoutComparison(
            View view, ControlData control, Action.StartStandby start, Rule rule) {
        if (mustWait(view, control) || DataRefusals.keptCommits(view).isPresent()) {
            return Decisions.waits(Rule.WAIT_TO_COMPARE);
        }
        return RunningStandby.needsDivergenceCheck(view) && !needsMoreWal(control)
                ? Decisions.of(new Action.StartStandby(Optional.empty()), Rule.START_UNCOMPARED)
                : Decisions.of(start, rule);
    }

    /**
     * Whether the server must stay stopped until its history can be compared. A cleanly stopped primary must, because a start would overwrite the
     * control file that shows where its WAL ended. So must a server whose WAL a failover may discard, and a rewound one that needs an upstream. A
     * crashed primary starts, because the end of its WAL can be compared only after recovery. A member of a standby cluster never waits: the remote
     * server may itself be a standby, and may be promoted only much later.
     */
    private static boolean mustWait(View view, ControlData control) {
        boolean stoppedCleanly = control.isFromPrimary() && !control.isUncleanPrimary();
        boolean inDoubt = WalInDoubt.exists(view) && !control.isUncleanPrimary();
        return (stoppedCleanly || inDoubt || needsMoreWal(control)) && !view.isStandbyCluster();
    }

    /**
     * Whether a rewound data directory still needs WAL that its source may not have flushed at the time of the rewind. Started without an upstream,
     * the server would never become consistent, and so would never be compared again.
     */
    private static boolean needsMoreWal(ControlData control) {
        return control.backupLabel() && control.recoveryEnd().lsn().isAfter(Lsn.NONE);
    }

    static boolean needsRecovery(View view, ControlData control) {
        return control.isUncleanPrimary()
                && !view.hasSucceeded(Task.CLONE)
                && !view.memory().server().recoveryUsed();
    }

    private static boolean hasJustReleasedLease(View view) {
        return view.isWithin(
                view.memory().leadership().releasedAt(), view.settings().loopWait());
    }
}
