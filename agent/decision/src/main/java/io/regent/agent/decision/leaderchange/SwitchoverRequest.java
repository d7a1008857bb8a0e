package io.regent.agent.decision.leaderchange;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.View;
import io.regent.cluster.SwitchoverSlotWait;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.SlotRegistry;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Optional;

/** Handles the failover key on the leader. */
public final class SwitchoverRequest {

    private SwitchoverRequest() {}

    /**
     * Empty if there is nothing to do. A request that cannot be deleted because the DCS rejects writes is skipped, so
     * that it does not block the leader's other work.
     */
    public static Optional<Decision> decide(View view) {
        if (view.answers().refusal().isPresent()) {
            return Decisions.none();
        }
        if (view.invalidScheduledTime().isPresent()) {
            return Decisions.of(new Action.ClearFailover(), Rule.REQUEST_UNREADABLE);
        }
        return view.failoverRequest()
                .flatMap(request -> request.scheduledAt()
                        .map(at -> handleScheduledRequest(view, request, at))
                        .orElseGet(() -> handleDueRequest(view, request)));
    }

    private static Optional<Decision> handleScheduledRequest(View view, FailoverRequest request, OffsetDateTime at) {
        Duration lateness = Duration.between(at, view.wallClock());
        if (lateness.isNegative() || view.paused()) {
            return Decisions.none();
        }
        boolean hasSlots = !SlotRegistry.in(view.cluster()).slots().isEmpty();
        Duration slotWait = hasSlots ? SwitchoverSlotWait.LIMIT : Duration.ZERO;
        if (lateness.compareTo(slotWait) < 0
                && SwitchoverSlotWait.reason(view.cluster(), request).isPresent()) {
            return Decisions.none();
        }
        Duration tolerated =
                view.settings().atLeastNormalLease().loopWait().multipliedBy(3).dividedBy(2);
        return lateness.compareTo(tolerated.plus(slotWait)) > 0
                ? Decisions.of(new Action.ClearFailover(), Rule.REQUEST_STALE)
                : handleDueRequest(view, request);
    }

    private static Optional<Decision> handleDueRequest(View view, FailoverRequest request) {
        boolean forAnother =
                request.leader().filter(name -> !name.equals(view.me())).isPresent();
        boolean candidateIsMe = request.candidate().filter(view.me()::equals).isPresent();
        if (forAnother || candidateIsMe) {
            return Decisions.of(new Action.ClearFailover(), Rule.REQUEST_MISDIRECTED);
        }
        if (view.paused() && request.candidate().isEmpty()) {
            return Decisions.of(new Action.ClearFailover(), Rule.REQUEST_NEEDS_CANDIDATE);
        }
        return switch (FailoverCheck.possible(view, request)) {
            case UNKNOWN -> MemberSelection.query(view, Rule.CHECK_REQUEST);
            case YES -> demoteOrRelease(view, request);
            case NO -> Decisions.of(new Action.ClearFailover(), Rule.REQUEST_IMPOSSIBLE);
        };
    }

    /** Demotes a primary. A read-only leader has no commits to lose, so it only releases the lease. */
    private static Optional<Decision> demoteOrRelease(View view, FailoverRequest request) {
        Decision giveUpLease = view.isPrimary()
                ? new Decision(new Action.Demote(Demotion.GRACEFUL), Rule.DEMOTE_ON_REQUEST)
                : new Decision(
                        new Action.ReleaseLease(Optional.empty()),
                        view.hasWriteHold() ? Rule.HOLD_SWITCHOVER : Rule.DEMOTE_ON_REQUEST_STANDBY_LEADER);
        return (request.isSwitchover() && view.isPrimary()
                        ? StreamingCandidates.await(view, request)
                        : Decisions.none())
                .or(() -> FailoverCheck.afterTestWrite(view, giveUpLease))
                .or(() -> Decisions.of(new Action.ClearFailover(), Rule.REQUEST_REFUSED));
    }
}
