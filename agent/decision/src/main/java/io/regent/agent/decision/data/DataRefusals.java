package io.regent.agent.decision.data;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataPreview;
import io.regent.agent.view.DataRefusal;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.AbandonedTimelines.Branch;
import io.regent.dcs.DivergedCommits;
import io.regent.postgres.PostgresState;
import java.time.Duration;
import java.util.Optional;

/** Remembers a refusal of {@link DataGate}, so that the data are not measured, and the server is not stopped, in every HA cycle. */
public final class DataRefusals {

    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    /** A failed measurement is repeated sooner, because its usual cause is a leader that was unreachable for a moment. */
    private static final Duration REMEASURE_INTERVAL = Duration.ofSeconds(5);

    private DataRefusals() {}

    /** The refusal to remember for the next HA cycle. An operator's request gets its refusal as the answer. */
    public static Optional<DataRefusal> after(View view) {
        Optional<DataRefusal> found = view.work() instanceof BackgroundWork.Refused(var _, DataRefusal refusal)
                ? Optional.of(refusal)
                : Optional.empty();
        boolean isObsolete = followsAgain(view) || view.isPrimary() || view.hasSucceeded(Task.CLONE, Task.REWIND);
        return previewed(view)
                .or(() -> found)
                .filter(refusal -> !refusal.replacement().isRequested())
                .or(() -> view.memory()
                        .replication()
                        .dataRefusal()
                        .filter(_ -> !isObsolete)
                        .filter(refusal ->
                                refusal.kept().isPresent() ? !view.historiesAgree() : !view.leaderChanged()));
    }

    private static boolean followsAgain(View view) {
        return view.isStreaming() && (view.divergence().isEmpty() || view.historiesAgree());
    }

    /** The refusal that keeps the data now. Kept commits of a stopped server need no new measurement. */
    public static Optional<DataRefusal> current(View view) {
        return after(view)
                .filter(refusal -> refusal.kept()
                        .map(kept -> view.postgres() instanceof PostgresState.Stopped
                                && DataGate.keepsOnlyCopy(view, kept.range(), kept.syncKey(), true))
                        .orElseGet(() -> view.isWithin(
                                refusal.at(), refusal.unmeasured() ? REMEASURE_INTERVAL : RECHECK_INTERVAL)));
    }

    /** The commits for which this member stays stopped. */
    public static Optional<DivergedCommits> keptCommits(View view) {
        return current(view)
                .flatMap(DataRefusal::kept)
                .map(kept -> new DivergedCommits(
                        kept.transactions(),
                        true,
                        Optional.of(Branch.of(kept.range())),
                        kept.readCommand(),
                        Optional.empty()));
    }

    /** The text that the message of a diverged member adds; an empty string without a refusal. */
    public static String text(View view) {
        return after(view)
                .map(refusal -> "; its data are not replaced, because " + refusal.reason())
                .orElse("");
    }

    /** The refusal that the measurement of this HA cycle has led to. */
    public static Optional<DataRefusal> previewed(View view) {
        return view.answers().dataPreview().orElse(null) instanceof DataPreview.Refused(DataRefusal refusal)
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /** The decision to measure the data for this reinitialization; empty once they are measured. */
    public static Optional<Decision> preview(View view, Action.Reinitialize replace) {
        return view.answers().dataPreview().isPresent()
                ? Decisions.none()
                : Decisions.of(
                        new Action.CheckReinitialize(replace.replacement(), replace.source()),
                        replace.replacement().isRequested() ? Rule.CHECK_LEADER_WAL : Rule.CHECK_REINITIALIZE);
    }
}
