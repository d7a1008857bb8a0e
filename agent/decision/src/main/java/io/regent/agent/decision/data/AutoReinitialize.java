package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataRefusal;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Replacement;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberState;
import io.regent.dcs.operation.OperationKind;
import java.util.Optional;

/**
 * Decides whether a member is reinitialized automatically after pg_rewind or fetching WAL from the backup repository
 * could not repair it (decision 62). It asks {@link DataGate} only if no {@link #obstacle} applies, and only after
 * it has announced that in the DCS and has read the other members' keys again.
 */
public final class AutoReinitialize {

    private AutoReinitialize() {}

    /** The next step towards the reinitialization; empty if the data stay. */
    public static Optional<Decision> decide(View view) {
        if (!SelfRepair.isAllowed(view)) {
            return Decisions.none();
        }
        boolean announced = ReinitializeQueue.hasAnnounced(view);
        Optional<DataSource> source = CloneSource.choose(view, false);
        if (obstacle(view).isPresent() || source.isEmpty()) {
            return announced ? Decisions.waits(Rule.AUTO_REINITIALIZE_LATER) : Decisions.none();
        }
        var replace = new Action.Reinitialize(Replacement.SELF_REPAIR, source.get());
        return DataRefusals.preview(view, replace)
                .or(() -> announced
                        ? Decisions.of(replace, Rule.AUTO_REINITIALIZE)
                        : Decisions.of(new Action.AnnounceReinitialize(), Rule.ANNOUNCE_REINITIALIZE));
    }

    /** Why the data must stay; empty if nothing that is known in this HA cycle speaks against replacing them. */
    public static Optional<String> obstacle(View view) {
        return obstacleInSyncKey(view)
                .or(() -> obstacleInOtherMembers(view))
                .or(() -> DataRefusals.current(view).map(DataRefusal::reason));
    }

    private static Optional<String> obstacleInSyncKey(View view) {
        boolean isNotSyncStandbyOfLeader = Synchronous.syncKey(view)
                .filter(sync -> view.cluster().isLedBy(sync.leader()) && !sync.isStandby(view.me()))
                .isPresent();
        return isNotSyncStandbyOfLeader || !Synchronous.isOn(view)
                ? Optional.empty()
                : Optional.of("the leader may still count it as a synchronous standby");
    }

    private static Optional<String> obstacleInOtherMembers(View view) {
        if (view.cluster()
                .leaderMember()
                .filter(AutoReinitialize::isHealthyPrimary)
                .isEmpty()) {
            return Optional.of("the primary is not healthy");
        }
        if (view.dueFailoverRequest().isPresent()
                || !OperationKind.describeOpenOperations(view.cluster()).isEmpty()) {
            return Optional.of("a switchover or another operation is in progress");
        }
        return view.otherMembers()
                .filter(member -> !member.has(ConditionType.CLONE_FAILS))
                .filter(member -> member.replacesData() || member.isIn(MemberState.CREATING_REPLICA))
                .map(member -> member.name() + " is being reinitialized or cloned")
                .findFirst()
                .or(() -> Optional.of("it waits for another standby to become healthy")
                        .filter(_ -> ReinitializeQueue.awaitsHealthyStandby(view)));
    }

    private static boolean isHealthyPrimary(Member leader) {
        return leader.isRunningPrimary()
                && !leader.needsCheckpoint()
                && leader.problem().isEmpty()
                && leader.writesBlocked().isEmpty();
    }

    /**
     * The sentence that explains why the member is not reinitialized automatically, to append to the message of a
     * failed repair. It is an empty string unless self-repair is allowed, the other repairs have failed, and an
     * obstacle applies.
     */
    public static String refusalText(View view) {
        return SelfRepair.whyNothingCheaper(view)
                .filter(_ -> SelfRepair.isAllowed(view))
                .flatMap(_ -> obstacle(view).or(() -> DataRefusals.after(view).map(DataRefusal::reason)))
                .map(". It is not reinitialized automatically, because "::concat)
                .orElse("");
    }
}
