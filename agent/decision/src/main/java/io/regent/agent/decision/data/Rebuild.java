package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.RebuildRefusal;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.operation.OperationKind;
import io.regent.postgres.PostgresState;
import io.regent.postgres.RebuildCheck;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a member is reinitialized automatically after pg_rewind or fetching WAL from the backup repository
 * could not repair it (decision 62). The member deletes its data only if no {@link #obstacle} applies, and only after
 * it has announced that in the DCS and has read the other members' keys again.
 */
public final class Rebuild {

    /** After a check of the local files has ruled out a reinitialization, how long until they are checked again. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    private Rebuild() {}

    /** The next step towards the reinitialization; empty if the data stay. */
    static Optional<Decision> decide(View view) {
        if (!SelfRepair.isAllowed(view)) {
            return Decisions.none();
        }
        boolean announced = ReinitializeQueue.hasAnnounced(view);
        Optional<DataSource> source = CloneSource.choose(view, false);
        if (obstacle(view).isPresent() || source.isEmpty()) {
            return announced ? Decisions.waits(Rule.REBUILD_LATER) : Decisions.none();
        }
        if (view.answers().rebuildCheck().isEmpty()) {
            return Decisions.of(new Action.CheckRebuild(view.cluster().leader().orElseThrow()), Rule.CHECK_REBUILD);
        }
        return announced
                ? Decisions.of(new Action.Clone(source.get()), Rule.REBUILD)
                : Decisions.of(new Action.AnnounceReplacement(), Rule.ANNOUNCE_REPLACEMENT);
    }

    /** Why the data must stay; empty if nothing that is known in this HA cycle speaks against replacing them. */
    public static Optional<String> obstacle(View view) {
        return obstacleInCommits(view).or(() -> obstacleInOtherMembers(view)).or(() -> obstacleInLocalFiles(view));
    }

    /**
     * The obstacle if this member may have acknowledged commits that the leader lacks. Once the leader has removed its
     * old WAL, the two members' WAL cannot be compared byte by byte, so only the timeline histories remain. Equal
     * histories prove enough only in synchronous mode: an asynchronous failover can discard acknowledged commits, and
     * reuse the ID of their timeline.
     */
    private static Optional<String> obstacleInCommits(View view) {
        if (!Synchronous.isOn(view)) {
            return Optional.of("without synchronous_mode it may have acknowledged commits that the leader lacks");
        }
        boolean isNotSyncStandbyOfLeader = Synchronous.syncKey(view)
                .filter(sync -> view.cluster().isLedBy(sync.leader()) && !sync.isStandby(view.me()))
                .isPresent();
        return isNotSyncStandbyOfLeader
                ? Optional.empty()
                : Optional.of("the leader may still count it as a synchronous standby");
    }

    private static Optional<String> obstacleInOtherMembers(View view) {
        if (view.cluster().leaderMember().filter(Rebuild::isHealthyPrimary).isEmpty()) {
            return Optional.of("the primary is not healthy");
        }
        if (view.dueFailoverRequest().isPresent()
                || !OperationKind.describeOpenOperations(view.cluster()).isEmpty()) {
            return Optional.of("a switchover or another operation is in progress");
        }
        return view.cluster().members().stream()
                .filter(member -> !member.name().equals(view.me()))
                .filter(member -> member.replacesData() || member.isIn(MemberState.CREATING_REPLICA))
                .map(member -> member.name() + " is being reinitialized or cloned")
                .findFirst()
                .or(() -> Optional.of("it waits for another standby to become healthy")
                        .filter(_ -> ReinitializeQueue.awaitsHealthyStandby(view)));
    }

    private static boolean isHealthyPrimary(Member leader) {
        return leader.isRunning()
                && leader.role().equals(Optional.of(MemberRole.PRIMARY))
                && !leader.needsCheckpoint()
                && leader.problem().isEmpty()
                && leader.writesBlocked().isEmpty();
    }

    private static Optional<String> obstacleInLocalFiles(View view) {
        return refusalAfter(view)
                .filter(refusal -> view.now() - refusal.at() < RECHECK_INTERVAL.toNanos())
                .map(RebuildRefusal::reason);
    }

    /** The refusal to remember for the next HA cycle, so that the local WAL is not read in each one. */
    public static Optional<RebuildRefusal> refusalAfter(View view) {
        Optional<RebuildCheck> check = view.answers().rebuildCheck();
        return check.isPresent()
                ? refusal(check.get()).map(reason -> new RebuildRefusal(reason, view.now()))
                : view.memory().log().rebuildRefusal().filter(_ -> !isStreaming(view));
    }

    private static boolean isStreaming(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.replay().filter(ReplayProgress::streaming).isPresent();
    }

    private static Optional<String> refusal(RebuildCheck check) {
        if (check.delayed()) {
            return Optional.of("it is a delayed standby");
        }
        return check.rebuiltRecently()
                ? Optional.of(
                        "that was already done within the last %d hours".formatted(RebuildCheck.INTERVAL.toHours()))
                : check.ownCommits().map("it may have commits that the leader lacks: "::concat);
    }

    /**
     * The sentence that explains why the member is not reinitialized automatically, to append to the message of a
     * failed repair. It is an empty string unless self-repair is allowed, the other repairs have failed, and an
     * obstacle applies.
     */
    public static String refusalText(View view) {
        return SelfRepair.whyNothingCheaper(view)
                .filter(_ -> SelfRepair.isAllowed(view))
                .flatMap(_ -> obstacle(view))
                .map(". It is not reinitialized automatically, because "::concat)
                .orElse("");
    }
}
