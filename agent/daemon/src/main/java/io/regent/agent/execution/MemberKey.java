package io.regent.agent.execution;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.data.ReinitializeQueue;
import io.regent.agent.decision.race.LocalPromotionObstacles;
import io.regent.agent.decision.server.StandbyRestartQueue;
import io.regent.agent.decision.slots.LogicalSlots;
import io.regent.agent.member.PublishedTags;
import io.regent.agent.member.ServerAddress;
import io.regent.agent.member.StateNames;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.cluster.SelfReportedObstacle;
import io.regent.dcs.BackupStatus;
import io.regent.dcs.Cluster;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Damage;
import io.regent.dcs.DivergedCommits;
import io.regent.dcs.Fitness;
import io.regent.dcs.HostPort;
import io.regent.dcs.MemberData;
import io.regent.dcs.MemberName;
import io.regent.dcs.PrimaryService;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.SurvivalGoal;
import io.regent.dcs.Tags;
import io.regent.dcs.Unprotected;
import io.regent.postgres.PendingRestart;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WorkProgress;
import io.regent.restapi.status.PublishedValues;
import io.regent.settings.PostgresqlSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Collects the value of this member's key from the view and from the parts of the agent. */
public final class MemberKey {

    /**
     * What the work outside the HA loop publishes.
     *
     * @param restore the progress of a restore that runs while PostgreSQL keeps running
     * @param largePacketLoss the members of a cluster to or from which the network drops large packets
     */
    public record Background(
            Optional<BackupStatus> backup,
            FitnessReport fitness,
            Optional<WorkProgress> restore,
            Function<Cluster, List<MemberName>> largePacketLoss) {}

    /**
     * The results of the fitness checks.
     *
     * @param collations the collation versions of this host
     * @param cannotFollow why this leader could not replicate from a standby, by the standby's name
     */
    public record FitnessReport(
            Map<String, String> collations,
            Map<String, String> cannotFollow,
            Optional<PrimaryService> service,
            Optional<Unprotected> unprotected,
            Optional<Damage> damage,
            Fitness fitness) {}

    /** What this member is doing, or is about to do, that only one standby may do at a time. */
    enum Announcement {
        NONE,
        REINITIALIZATION,
        RESTART;

        /** The announcement at the end of an HA cycle with this decision. */
        static Announcement after(View view, Decision decision) {
            if (ReinitializeQueue.isAnnounced(view, decision)) {
                return REINITIALIZATION;
            }
            return StandbyRestartQueue.isAnnounced(view, decision) ? RESTART : NONE;
        }
    }

    private final AgentComponents agentComponents;
    private final BooleanSupplier needsCheckpoint;
    private final Supplier<Background> background;
    private final SlotAlarm slotAlarm;
    private final PublishedConditions conditions;
    private final Supplier<Optional<DivergedCommits>> discardedCommits;
    private final Function<View, Optional<Long>> syncGeneration;

    MemberKey(
            AgentComponents agentComponents,
            BooleanSupplier needsCheckpoint,
            Supplier<Background> background,
            SlotAlarm slotAlarm,
            Supplier<Optional<DivergedCommits>> discardedCommits,
            Function<View, Optional<Long>> syncGeneration) {
        this.syncGeneration = syncGeneration;
        this.discardedCommits = discardedCommits;
        this.agentComponents = agentComponents;
        this.needsCheckpoint = needsCheckpoint;
        this.background = background;
        this.slotAlarm = slotAlarm;
        this.conditions = new PublishedConditions(agentComponents);
    }

    /** The value for a write before the end of the HA cycle. */
    MemberData beforeEndOfCycle(View view, Announcement announcement) {
        return of(view, PublishedTags.of(agentComponents.settings().tags(), false), progress(view), announcement);
    }

    /**
     * The whole value. Every change of it costs a write to the DCS.
     *
     * @param tags as they are published
     * @param progress of the work that keeps the server down
     */
    MemberData of(View view, Tags tags, Optional<WorkProgress> progress, Announcement announcement) {
        LiveSettings settings = agentComponents.settings();
        PostgresqlSettings local = settings.file().postgresql();
        String connUrl =
                ServerAddress.url(view, settings, agentComponents.postgres().listen());
        Optional<ServerFacts> server = view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                ? Optional.of(facts)
                : Optional.empty();
        Optional<ServerFacts> factsWithStableLsn = server.filter(_ -> hasStableLsn(view));
        Optional<ReplayProgress> replay = factsWithStableLsn.flatMap(ServerFacts::replay);
        List<PendingRestart> pending = server.map(ServerFacts::pendingRestart).orElse(List.of());
        Background work = background.get();
        List<Condition> found = conditions.update(view, work);
        return new MemberData(
                /* connUrl= */ Optional.of(connUrl),
                /* proxyUrl= */ local.proxyAddress().map(proxy -> "postgres://" + proxy + "/" + local.database()),
                /* apiUrl= */ Optional.of(settings.file().restapi().apiUrl()),
                /* pgbouncer= */ pgbouncer(settings, connUrl),
                /* vip= */ agentComponents.virtualIps().current(),
                /* state= */ Optional.of(StateNames.state(view).text()),
                /* role= */ Optional.of(StateNames.role(view).word()),
                /* version= */ Optional.of(RegentVersion.COMPATIBLE),
                /* regent= */ Optional.of(RegentVersion.current()),
                /* site= */ view.settings().site(),
                /* knowsSurvive= */ SurvivalGoal.of(view.cluster()).isPresent(),
                /* knowsDefaults= */ true,
                /* shortLease= */ settings.leaseChoice().offersShortLease(settings.cluster()),
                /* xlogLocation= */ factsWithStableLsn.map(
                        facts -> facts.position().lsn()),
                /* receiveLsn= */ replay.map(ReplayProgress::received),
                /* replayLsn= */ replay.map(ReplayProgress::replayed),
                /* replayDelay= */ replay.flatMap(ReplayProgress::delay),
                /* replayPaused= */ replay.filter(ReplayProgress::paused).isPresent(),
                /* replicationState= */ factsWithStableLsn.flatMap(ServerFacts::replicationState),
                /* timeline= */ factsWithStableLsn.map(ServerFacts::timeline),
                /* missingSlots= */ server.filter(_ -> !view.isPrimary())
                        .map(facts -> List.copyOf(LogicalSlots.notCopied(view, facts)))
                        .orElse(List.of()),
                /* logicalSlots= */ server.filter(_ -> !view.isPrimary())
                        .flatMap(facts -> LogicalSlots.usable(view, facts)),
                /* slotConcerns= */ slotAlarm.concerns(view),
                /* pendingRestart= */ !pending.isEmpty(),
                /* pendingRestartReason= */ PublishedValues.pendingChanges(pending),
                /* conditions= */ Optional.of(found),
                /* stuck= */ Condition.detailOf(ConditionType.STUCK, found),
                /* failoverObstacles= */ LocalPromotionObstacles.of(view)
                        .map(obstacles -> obstacles.stream()
                                .map(SelfReportedObstacle::word)
                                .toList()),
                /* problem= */ Condition.detailOf(ConditionType.PROBLEM, found),
                /* connectionsProblem= */ Condition.detailOf(ConditionType.CONNECTIONS_EXHAUSTED, found),

                /* checkpointAfterPromote= */ needsCheckpoint.getAsBoolean() ? Optional.of(false) : Optional.empty(),
                /* syncGeneration= */ syncGeneration.apply(view),
                /* replacesData= */ announcement == Announcement.REINITIALIZATION,
                /* divergedCommits= */ DataRefusals.keptCommits(view).or(discardedCommits),
                /* restartAnnounced= */ announcement == Announcement.RESTART,
                /* progress= */ progress.map(PublishedValues::progress),
                /* scheduledRestart= */ agentComponents
                        .requests()
                        .scheduled()
                        .map(plan -> PublishedValues.schedule(plan.restart(), plan.postmasterStart())),
                /* tags= */ tags.values(),
                /* pause= */ view.paused(),
                /* vipProblem= */ Condition.detailOf(ConditionType.VIP_PROBLEM, found),
                /* cannotHoldVip= */ Condition.detailOf(ConditionType.CANNOT_HOLD_VIP, found)
                        .isPresent(),
                /* backup= */ work.backup(),
                /* collations= */ work.fitness().collations(),
                /* service= */ work.fitness().service(),
                /* unprotected= */ work.fitness().unprotected(),
                /* damage= */ work.fitness().damage().filter(_ -> !isBeingReplaced(view)),
                /* unfit= */ work.fitness().fitness().fields(),
                /* restore= */ work.restore().map(PublishedValues::progress),
                /* pgbouncerProblem= */ Condition.detailOf(ConditionType.PGBOUNCER_PROBLEM, found),
                /* unknown= */ Map.of());
    }

    /**
     * The progress of the running rewind, clone, start or recovery. A rewind is reported from the cycle that starts it,
     * before it has any progress, because the leader postpones a planned stop while a member rewinds from it. So is crash recovery in single-user mode,
     * because a new leader's commits do not wait for such a member.
     */
    Optional<WorkProgress> progress(View view) {
        if (view.isRunning(Task.RECOVER)) {
            return progressOfServer(view)
                    .or(() -> Optional.of(new WorkProgress(
                            WorkProgress.Work.RECOVERY, Optional.empty(), "crash recovery", Optional.empty())));
        }
        if (!(view.work() instanceof BackgroundWork.Running running && running.task() == Task.REWIND)) {
            return progressOfServer(view);
        }
        Optional<String> source = view.cluster()
                .leader()
                .filter(leader -> !leader.equals(view.me()))
                .map(MemberName::value);
        return agentComponents
                .postgres()
                .progress()
                .filter(progress -> progress.work() == WorkProgress.Work.REWIND)
                .or(() ->
                        Optional.of(new WorkProgress(WorkProgress.Work.REWIND, source, "preparing", Optional.empty())));
    }

    /** The progress of a start, recovery or clone. A standby that is up reports only a catch-up from the repository, because its WAL replay never ends. */
    private Optional<WorkProgress> progressOfServer(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running _, PostgresState.Unresponsive _, PostgresState.UnreadableData _ ->
                view.work() instanceof BackgroundWork.Running running && running.task() == Task.FETCH_WAL
                        ? agentComponents
                                .postgres()
                                .progress()
                                .filter(progress -> progress.work() == WorkProgress.Work.CATCH_UP)
                        : Optional.empty();
            case PostgresState.Starting _,
                    PostgresState.Stopped _,
                    PostgresState.NoData _,
                    PostgresState.Unfinished _ -> agentComponents.postgres().progress();
        };
    }

    /** Whether the data that were found damaged are gone, or are being overwritten. */
    private static boolean isBeingReplaced(View view) {
        return view.postgres() instanceof PostgresState.NoData || view.postgres() instanceof PostgresState.Unfinished;
    }

    /** The address of this host's PgBouncer. It also shows the other members that this member manages poolers. */
    private static Optional<String> pgbouncer(LiveSettings settings, String connUrl) {
        return settings.file()
                .pgbouncer()
                .flatMap(section ->
                        HostPort.ofUrl(connUrl).map(server -> new HostPort(server.host(), section.port()).text()));
    }

    /**
     * Whether the server's LSNs may be published: not during a background task that may move them. A promotion, a WAL
     * fetch and a slot copy are exceptions. A standby keeps streaming through a slot copy, which may be retried for a
     * long time.
     */
    private static boolean hasStableLsn(View view) {
        return !(view.work() instanceof BackgroundWork.Running running)
                || running.task() == Task.PROMOTE
                || running.task() == Task.COPY_SLOTS
                || running.task() == Task.FETCH_WAL;
    }
}
