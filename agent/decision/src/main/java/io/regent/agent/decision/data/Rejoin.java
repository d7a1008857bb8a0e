package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Settings;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Divergence;
import java.util.Optional;

/**
 * How a member whose history diverged comes back (T8): by rewind where allowed and possible, else by a new copy where allowed. In a standby cluster
 * nothing is removed: the only other copy may be the one that is on another site.
 */
public final class Rejoin {

    private Rejoin() {}

    /** Empty when nothing is allowed. */
    public static Optional<Decision> decide(View view, DataSource dataSource) {
        if (isRewound(view)) {
            return rewind(view, dataSource, dataSource instanceof DataSource.Peer ? Rule.REWIND : Rule.REWIND_REMOTE);
        }
        return mayRemove(view)
                ? KnownMembers.cloneSource(view, false)
                        .map(source -> new Decision(new Action.Clone(source), Rule.CLONE_DIVERGED))
                        .flatMap(copy -> Replacement.decide(view, copy))
                : Decisions.nothing();
    }

    /**
     * Whether a rewind is the way back. One that failed has changed no file, or else the data directory would be marked; its cause, such as a
     * missing privilege or WAL segment, can be fixed. So it is retried unless the operator prefers a clone.
     */
    public static boolean isRewound(View view) {
        return view.settings().rewindAllowed() && !isFutile(view) && !(rewindFailed(view) && mayRemove(view));
    }

    private static boolean isFutile(View view) {
        return view.memory().log().rewind().futile() || changedNothing(view) || isBlindTo(view);
    }

    /** Whether a rewind has failed, or would not help. */
    public static boolean rewindFailed(View view) {
        return view.memory().log().rewind().failed().isPresent() || changedNothing(view) || isBlindTo(view);
    }

    /** Whether a rewind, which goes by the numbers of timelines, would believe that there is nothing to do. */
    public static boolean isBlindTo(View view) {
        return view.divergence().orElse(null) instanceof Divergence.Irreconcilable;
    }

    /** Whether the diverged data may be thrown away for a new copy. */
    public static boolean mayRemove(View view) {
        Settings settings = view.settings();
        boolean wanted =
                settings.removeDivergedData() || (settings.removeDataAfterFailedRewind() && rewindFailed(view));
        return wanted && !view.isStandbyCluster();
    }

    /** A rewind that ended well, and the histories still differ: it would do so for ever. */
    public static boolean changedNothing(View view) {
        return view.work() instanceof BackgroundWork.Succeeded(Task task)
                && task == Task.REWIND
                && view.divergence().orElse(null) instanceof Divergence.Diverged;
    }

    /**
     * Before its first checkpoint after a promotion the leader still looks like its past. What a remote primary looks
     * like was seen when the histories were compared.
     */
    static Optional<Decision> rewind(View view, DataSource dataSource, Rule rule) {
        return isReady(view, dataSource)
                ? Decisions.does(new Action.Rewind(dataSource), rule)
                : Decisions.waits(Rule.REWIND_LATER);
    }

    /** Whether the origin can be rewound from. */
    public static boolean isReady(View view, DataSource dataSource) {
        return switch (dataSource) {
            case DataSource.Peer(MemberName leader) ->
                view.cluster()
                        .member(leader)
                        .filter(Member::isRunning)
                        .filter(member -> !member.owesCheckpoint())
                        .isPresent();
            case DataSource.Remote _ -> true;
        };
    }
}
