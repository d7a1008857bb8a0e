package io.regent.agent.decision.explanation;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.FailsafeMemory;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.Role;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds the log message for the decision of an HA cycle. */
public final class DecisionMessage {

    private static final String PAUSE = "PAUSE: ";

    private DecisionMessage() {}

    /** The message of the decision's rule, with its placeholders filled in and any details appended. While the cluster is paused, it begins with "PAUSE: ". */
    public static String of(View view, Decision decision) {
        String sentence = fillPlaceholders(view, decision.rule());
        String reason = reason(view, decision);
        String message = reason.isEmpty() ? sentence : sentence + ": " + reason;
        return view.paused() && !message.startsWith(PAUSE) ? PAUSE + message : message;
    }

    /** Why another member was promoted instead of this standby. Present only in the HA cycle that first sees the new leader. */
    public static Optional<String> whyAnotherWasPromoted(View view) {
        boolean wasEligible = !view.paused()
                && view.settings().tags().allowsPromotion()
                && SyncEligibility.mayBeNextLeader(view, view.me());
        return view.factsAs(Role.STANDBY)
                .filter(_ -> wasEligible && view.leaderChanged())
                .flatMap(facts ->
                        view.cluster().leaderMember().flatMap(leader -> RuleDetails.whyPreferred(view, facts, leader)));
    }

    /** The message of the rule, with its placeholders filled in from the view. */
    static String fillPlaceholders(View view, Rule rule) {
        return rule.sentence()
                .replace("{me}", view.me().value())
                .replace(
                        "{leader}",
                        view.cluster().leader().map(MemberName::value).orElse("nobody"))
                .replace("{request}", request(view))
                .replace("{watchdog}", watchdog(view.watchdog()))
                .replace("{refusals}", refusals(view.answers().votes()))
                .replace("{no session}", connectionFailure(view))
                .replace("{failsafe wait}", failsafeWait(view))
                .replace("{task}", task(view.work()));
    }

    /** What the failover key requests, in the words of Patroni's log. */
    private static String request(View view) {
        return view.failoverRequest()
                .map(request -> request.isSwitchover() ? "switchover" : "manual failover")
                .orElse("failover");
    }

    static String connectionFailure(View view) {
        return view.loginFailure().map(LoginFailure::message).orElse("PostgreSQL does not answer");
    }

    /** The seconds left of the wait after an agent restart, rounded up. */
    private static String failsafeWait(View view) {
        Duration left =
                view.settings().atLeastNormalLease().ttl().minusNanos(view.now() - FailsafeMemory.firstCycleAt(view));
        return Long.toString(left.plusSeconds(1).minusNanos(1).toSeconds());
    }

    private static String refusals(FailsafeVotes votes) {
        return votes instanceof FailsafeVotes.Refused(var reasons) && !reasons.isEmpty()
                ? " (%s)"
                        .formatted(reasons.entrySet().stream()
                                .map(refusal -> refusal.getKey() + ": " + refusal.getValue())
                                .collect(Collectors.joining("; ")))
                : "";
    }

    private static String task(BackgroundWork work) {
        return switch (work) {
            case BackgroundWork.Running(Task task, var _, var _, var _) -> task.displayName();
            case BackgroundWork.Succeeded(Task task) -> task.displayName();
            case BackgroundWork.NotReady(Task task, String _) -> task.displayName();
            case BackgroundWork.Failed(Task task, String _) -> task.displayName();
            case BackgroundWork.Impossible(Task task, String _) -> task.displayName();
            case BackgroundWork.Refused(Task task, var _) -> task.displayName();
            case BackgroundWork.Idle _ -> "background work";
        };
    }

    private static String watchdog(WatchdogState state) {
        return switch (state) {
            case WatchdogState.Unusable(String reason) -> reason;
            case WatchdogState.Failed(String reason) -> reason;
            case WatchdogState.Off _ -> "off";
            case WatchdogState.Ready _ -> "not running";
            case WatchdogState.Armed(Duration timeout) -> "running, " + timeout.toSeconds() + " s";
        };
    }

    private static String reason(View view, Decision decision) {
        return switch (decision.action()) {
            case Action.Exit(int _, String reason) -> reason;
            case Action.AbortBootstrap(String reason) -> reason;
            case Action.RefuseRequest(String reason) -> reason;
            case Action.Reinitialize(var _, DataSource source) -> "from " + source.displayName();
            case Action.Clone(DataSource source) -> "from " + source.displayName();
            case Action.Question _, Action.Command _ -> RuleDetails.of(view, decision.rule());
        };
    }
}
