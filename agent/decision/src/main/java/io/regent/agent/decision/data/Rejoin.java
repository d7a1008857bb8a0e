package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Replacement;
import io.regent.agent.view.Settings;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Divergence;
import java.util.Optional;

/**
 * How a diverged member rejoins: by pg_rewind if that is enabled and possible, otherwise by reinitializing if Patroni's settings or
 * {@link AutoReinitialize} allow that. A standby cluster
 * never removes a data directory, because the only other copy may be at another site.
 */
public final class Rejoin {

    private Rejoin() {}

    /** Empty if neither pg_rewind nor reinitializing is possible. */
    public static Optional<Decision> decide(View view, DataSource dataSource) {
        if (DataRefusals.current(view)
                .filter(refusal -> refusal.replacement() != Replacement.SELF_REPAIR
                        || refusal.kept().isPresent())
                .isPresent()) {
            return Decisions.waits(Rule.DATA_KEPT);
        }
        boolean rewindFailedOrUnusable = rewindFailed(view) || !shouldRewind(view);
        Optional<Decision> reinitialize =
                rewindFailedOrUnusable && !mayRemoveData(view) ? AutoReinitialize.decide(view) : Decisions.none();
        if (reinitialize.isPresent()) {
            return reinitialize;
        }
        if (shouldRewind(view)) {
            return rewind(view, dataSource, dataSource instanceof DataSource.Peer ? Rule.REWIND : Rule.REWIND_REMOTE);
        }
        return mayRemoveData(view)
                ? CloneSource.choose(view, false)
                        .map(source -> new Action.Reinitialize(Replacement.SETTING, source))
                        .flatMap(replace -> whenFirstInQueue(view, replace))
                : Decisions.none();
    }

    /** The data are measured only when it is this member's turn. */
    private static Optional<Decision> whenFirstInQueue(View view, Action.Reinitialize replace) {
        Optional<Decision> next = ReinitializeQueue.decide(view, new Decision(replace, Rule.REINITIALIZE_DIVERGED));
        return next.filter(decision -> decision.action() instanceof Action.Wait)
                .or(() -> DataRefusals.preview(view, replace))
                .or(() -> next);
    }

    /**
     * Whether to use pg_rewind. A run that failed is retried, unless the settings ask for reinitializing instead. The
     * retry is safe because that run changed no file; otherwise the data directory would be marked as unfinished. It
     * can succeed because the cause, such as a missing privilege or WAL segment, can be fixed.
     */
    public static boolean shouldRewind(View view) {
        return view.settings().rewindAllowed() && !isIneffective(view) && !(rewindFailed(view) && mayRemoveData(view));
    }

    private static boolean isIneffective(View view) {
        return view.memory().replication().rewind().ineffective()
                || rewindChangedNothing(view)
                || divergedWithinTimeline(view);
    }

    /** Whether a rewind has failed, or would not help. */
    public static boolean rewindFailed(View view) {
        return view.rewindFailure().isPresent() || rewindChangedNothing(view) || divergedWithinTimeline(view);
    }

    /**
     * Whether the WAL differs within one timeline ID. pg_rewind compares timeline histories only, and would find
     * nothing to do.
     */
    public static boolean divergedWithinTimeline(View view) {
        return view.divergence().orElse(null) instanceof Divergence.TimelineConflict;
    }

    /** Whether the diverged data directory may be removed and cloned again. */
    public static boolean mayRemoveData(View view) {
        Settings settings = view.settings();
        boolean wanted =
                settings.removeDivergedData() || (settings.removeDataAfterFailedRewind() && rewindFailed(view));
        return wanted && !view.isStandbyCluster();
    }

    /** Whether pg_rewind has just succeeded and the timelines still diverge. Repeating it would not help. */
    public static boolean rewindChangedNothing(View view) {
        return view.hasSucceeded(Task.REWIND) && view.divergence().orElse(null) instanceof Divergence.Diverged;
    }

    /**
     * Runs pg_rewind, or waits for the leader's first checkpoint after its promotion. Until that checkpoint, pg_rewind
     * would find the old timeline in the leader's control file. A remote primary was checked when the timeline
     * histories were compared.
     */
    static Optional<Decision> rewind(View view, DataSource dataSource, Rule rule) {
        return isSourceReady(view, dataSource)
                ? Decisions.of(new Action.Rewind(dataSource), rule)
                : Decisions.waits(Rule.REWIND_LATER);
    }

    /** Whether the server is ready to be the source of pg_rewind. */
    public static boolean isSourceReady(View view, DataSource dataSource) {
        return switch (dataSource) {
            case DataSource.Peer(MemberName leader) ->
                view.cluster()
                        .member(leader)
                        .filter(Member::isRunning)
                        .filter(member -> !member.needsCheckpoint())
                        .isPresent();
            case DataSource.Remote _ -> true;
        };
    }
}
