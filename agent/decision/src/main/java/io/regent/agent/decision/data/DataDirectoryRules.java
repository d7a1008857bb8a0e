package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.SyncStandbyRemoval;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.OperatorRequest;
import io.regent.agent.view.Replacement;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberRole;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import io.regent.postgres.Role;
import io.regent.postgres.wal.SystemIdentifier;
import java.util.Optional;

/** Handles a data directory that is missing, unreadable, incomplete or from another cluster. */
public final class DataDirectoryRules {

    private DataDirectoryRules() {}

    public static Optional<Decision> decide(View view) {
        return switch (view.postgres()) {
            case NoData _, UnreadableData _, Unfinished _ ->
                view.lease() instanceof Lease.Held ? giveUpLease(view) : withoutData(view, view.postgres());
            case Stopped _, Starting _, Running _, Unresponsive _ ->
                view.cluster().initialization() instanceof Initialization.Done(SystemIdentifier clusterSystemId)
                        ? withRecordedIdentifier(view, clusterSystemId)
                        : withoutRecordedIdentifier(view);
        };
    }

    /**
     * Whether PostgreSQL may be running although its data directory is unusable. That is assumed until this agent has
     * stopped it. In a paused cluster, a server that this agent has never seen is left to the operator.
     */
    public static boolean mayStillRun(View view) {
        boolean notStopped =
                view.hasFailed(Task.DEMOTE) || !view.memory().server().releasingLease();
        return view.isPrimary() || ((view.memory().server().lastRole().isPresent() || !view.paused()) && notStopped);
    }

    /** Whether a clone destroys nothing: the data directory is empty, or has only the remains of an unfinished clone. */
    public static boolean isEmpty(View view) {
        return view.postgres() instanceof NoData || view.postgres().equals(new Unfinished(Unfinished.Work.CLONE));
    }

    private static Optional<Decision> giveUpLease(View view) {
        return mayStillRun(view)
                ? Decisions.demotes(Demotion.IMMEDIATE, Rule.STOP_WITHOUT_DATA)
                : Decisions.releasesLease(Rule.RELEASE_WITHOUT_DATA);
    }

    private static Optional<Decision> withoutData(View view, PostgresState postgres) {
        boolean reinitialize = view.request().orElse(null) instanceof OperatorRequest.Reinitialize;
        if (view.isPrimary() && (reinitialize || !view.paused())) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STOP_WITHOUT_DATA);
        }
        if (view.request().isPresent()) {
            // OperatorRequests handles it, and rejects a restart at once so that the caller does
            // not wait.
            return Decisions.none();
        }
        if (view.paused() && !isUnfinished(view)) {
            return Decisions.waits(postgres instanceof UnreadableData ? Rule.DATA_UNREADABLE : Rule.NO_DATA_PAUSED);
        }
        return switch (postgres) {
            case NoData _ ->
                view.cluster().leader().isPresent()
                        ? cloneOrWait(view, Rule.CLONE)
                        : cloneWithoutLeader(view).or(() -> bootstrapIfAllowed(view));
            case Unfinished(Unfinished.Work work) -> repeatUnfinishedWork(view, work);
            case UnreadableData _, Stopped _, Starting _, Running _, Unresponsive _ ->
                Decisions.waits(Rule.DATA_UNREADABLE);
        };
    }

    /**
     * Whether a task that an operator requested has failed and left no usable data directory. It is retried even while
     * the cluster is paused.
     */
    private static boolean isUnfinished(View view) {
        return view.memory().server().mayRejoinPaused()
                && view.cluster().leader().isPresent()
                && FailedWork.current(view).isPresent();
    }

    /**
     * Bootstraps a new cluster on the one member that wins the initialize key. A member that has ever seen a leader
     * does not bootstrap, even if the DCS was wiped. Nor does one during a write hold, which shows that the cluster has data.
     */
    private static Optional<Decision> bootstrapIfAllowed(View view) {
        boolean mayBootstrap = view.cluster().initialization() instanceof Initialization.Absent
                && view.lease() instanceof Lease.Vacant
                && view.lastWithLeader().isEmpty()
                && !view.hasWriteHold()
                && view.settings().mayBootstrap()
                && view.settings().tags().allowsPromotion();
        return switch (view.initializeClaim()) {
            case NOT_MADE -> mayBootstrap ? claimBootstrap(view) : Decisions.waits(Rule.WAIT_FOR_LEADER);
            case WON ->
                view.isStandbyCluster()
                        ? Decisions.of(new Action.Clone(new DataSource.Remote()), Rule.BOOTSTRAP_STANDBY_CLUSTER)
                        : Decisions.of(new Action.Bootstrap(), Rule.BOOTSTRAP);
            case LOST -> Decisions.waits(Rule.BOOTSTRAP_LOST);
            case CHECKING_BACKUPS -> Decisions.waits(Rule.CHECKING_BACKUPS);
            case BACKUPS_EXIST -> Decisions.waits(Rule.BACKUPS_EXIST);
            case BACKUPS_UNKNOWN -> Decisions.waits(Rule.BACKUPS_UNKNOWN);
        };
    }

    /**
     * Claims the bootstrap, unless the watchdog is required but unusable. Such a member could not become the leader, so
     * it leaves the bootstrap to another.
     */
    private static Optional<Decision> claimBootstrap(View view) {
        return WatchdogArming.isRequiredButUnusable(view)
                ? Decisions.waits(Rule.CLAIM_WITHOUT_WATCHDOG)
                : Decisions.of(new Action.ClaimBootstrap(), Rule.CLAIM_BOOTSTRAP);
    }

    private static Optional<Decision> cloneOrWait(View view, Rule rule) {
        boolean bootstrapped = view.cluster().initialization() instanceof Initialization.Done;
        return CloneSource.choose(view, false)
                .filter(source -> bootstrapped && !leaderAwaitsPromotion(view))
                .flatMap(source -> SyncStandbyRemoval.awaitRemoval(view)
                        .or(() -> Decisions.of(
                                isEmpty(view)
                                        ? new Action.Clone(source)
                                        : new Action.Reinitialize(Replacement.SETTING, source),
                                rule)))
                .or(() -> isEmpty(view) ? cloneWithoutLeader(view) : Decisions.none())
                .or(() -> Decisions.waits(Rule.WAIT_FOR_LEADER));
    }

    /**
     * Whether the leader has yet to complete its promotion. A clone waits for that: a base backup fails if its source
     * is promoted meanwhile, and {@code pg_basebackup} reports that only after it has copied everything.
     */
    private static boolean leaderAwaitsPromotion(View view) {
        return view.wantsPrimary()
                && !view.paused()
                && view.cluster()
                        .leaderMember()
                        .flatMap(Member::role)
                        .filter(role -> role == MemberRole.REPLICA || role == MemberRole.PROMOTED)
                        .isPresent();
    }

    /**
     * While an existing cluster has no leader, a replica may be created from a backup. This waits until the DCS has the
     * dynamic configuration. Before that, the first leader is still starting, and may have been restored to a point
     * before the backup. The new replica would then be ahead of it. A member that the sync key lists restores nothing,
     * because it would then vouch for commits that it no longer has.
     */
    private static Optional<Decision> cloneWithoutLeader(View view) {
        boolean possible = view.cluster().initialization() instanceof Initialization.Done
                && view.lease() instanceof Lease.Vacant
                && view.cluster().config().isPresent()
                && view.settings().mayCloneWithoutLeader();
        if (!possible) {
            return Decisions.none();
        }
        return CloneSource.isListedInSyncKey(view)
                ? Decisions.waits(Rule.BACKUP_MAY_LACK_COMMITS)
                : Decisions.of(new Action.CloneWithoutLeader(), Rule.CLONE_WITHOUT_LEADER);
    }

    /**
     * PostgreSQL is never started after an unfinished clone or rewind. The task is repeated, or the member is
     * reinitialized.
     */
    private static Optional<Decision> repeatUnfinishedWork(View view, Unfinished.Work work) {
        boolean canRewind = view.settings().rewindAllowed();
        boolean giveUpRewind =
                mayReplaceHalfRewound(view) && view.rewindFailure().isPresent();
        return switch (work) {
            case UPGRADE -> Decisions.waits(Rule.UPGRADE_STOPPED);
            case CLONE -> cloneOrWait(view, Rule.CLONE);
            case REWIND -> {
                if (DataRefusals.current(view).isPresent()) {
                    yield Decisions.waits(Rule.DATA_KEPT);
                }
                if (giveUpRewind && MemberSelection.leader(view).isPresent()) {
                    yield cloneOrWait(view, Rule.REINITIALIZE_AFTER_REWIND);
                }
                yield FollowTarget.historySource(view)
                        .filter(historySource -> canRewind)
                        .flatMap(historySource -> Rejoin.rewind(view, historySource, Rule.FINISH_REWIND))
                        .or(() -> Decisions.waits(Rule.REWIND_UNFINISHED));
            }
        };
    }

    /**
     * Whether the settings allow a clone to replace the data directory after a failed {@code pg_rewind}. A half-rewound
     * data directory can never be started, and its diverged WAL was saved before the first change. So a clone destroys
     * nothing that a successful rewind would have kept.
     */
    private static boolean mayReplaceHalfRewound(View view) {
        return view.settings().removeDataAfterFailedRewind()
                || (view.settings().rejoining().removeHalfRewound() && !view.isStandbyCluster());
    }

    private static Optional<Decision> withRecordedIdentifier(View view, SystemIdentifier clusterSystemId) {
        if (view.isOfThisCluster()) {
            return view.lease() instanceof Lease.Held && view.cluster().config().isEmpty()
                    ? Decisions.of(new Action.WriteConfig(), Rule.RESTORE_CONFIG)
                    : Decisions.none();
        }
        if (view.paused()) {
            return view.lease() instanceof Lease.Held
                    ? Decisions.releasesLease(Rule.RELEASE_FOREIGN_DATA)
                    : Decisions.waits(Rule.FOREIGN_DATA_PAUSED);
        }
        return stopForeignPrimary(view).or(() -> exit(view, clusterSystemId));
    }

    /**
     * Before the agent exits on a system ID mismatch, stops a primary if this cluster has a leader, and releases the
     * lease if this member holds it.
     */
    private static Optional<Decision> stopForeignPrimary(View view) {
        boolean cannotAcceptWrites = view.postgres() instanceof Stopped || !(view.isPrimary() || isUnresponsive(view));
        return switch (view.lease()) {
            case Lease.Held _ ->
                cannotAcceptWrites
                        ? Decisions.releasesLease(Rule.RELEASE_BEFORE_EXIT)
                        : Decisions.demotes(Demotion.IMMEDIATE, Rule.STOP_FOREIGN_PRIMARY);
            case Lease.HeldByOther _, Lease.Lost _ ->
                view.isPrimary()
                        ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STOP_FOREIGN_PRIMARY)
                        : Decisions.none();
            case Lease.Vacant _, Lease.Claimed _, Lease.Unknown _ -> Decisions.none();
        };
    }

    private static boolean isUnresponsive(View view) {
        return view.postgres() instanceof Unresponsive;
    }

    private static Optional<Decision> exit(View view, SystemIdentifier clusterSystemId) {
        String localSystemId = view.system().map(SystemIdentifier::digits).orElse("unknown");
        return Decisions.of(
                new Action.Exit(
                        1,
                        "the data directory has system ID " + localSystemId + ", the cluster in the DCS has "
                                + clusterSystemId),
                Rule.FOREIGN_DATA);
    }

    /** The DCS has no system identifier. Only the leader may write it, or a primary while the lease is vacant. */
    private static Optional<Decision> withoutRecordedIdentifier(View view) {
        return switch (view.lease()) {
            case Lease.Held _ -> writeSystemIdentifier(view, Rule.RESTORE_SYSTEM_ID);
            case Lease.Vacant _ -> {
                boolean fromPrimary = view.isPrimary()
                        || (view.postgres() instanceof Stopped(ControlData control, boolean _)
                                && control.isFromPrimary());
                if (fromPrimary && !view.paused() && !MemberSelection.isAnotherBootstrapping(view)) {
                    yield writeSystemIdentifier(view, Rule.ADOPT_SYSTEM_ID);
                }
                boolean firstObservation = view.memory().server().lastRole().isEmpty();
                boolean standby = view.factsAs(Role.STANDBY).isPresent();
                yield standby && firstObservation && !view.paused()
                        ? Decisions.of(
                                new Action.Exit(1, "start the agent of the primary first"),
                                Rule.STANDBY_OF_UNKNOWN_CLUSTER)
                        : Decisions.none();
            }
            case Lease.Lost _, Lease.HeldByOther _, Lease.Claimed _, Lease.Unknown _ -> Decisions.none();
        };
    }

    private static Optional<Decision> writeSystemIdentifier(View view, Rule rule) {
        return view.system().map(system -> new Decision(new Action.WriteInitialize(system), rule));
    }
}
