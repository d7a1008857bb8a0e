package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.takeover.Takeover;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Memory;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState.Starting;
import java.time.Duration;
import java.util.Optional;

/**
 * A postmaster runs but does not accept connections yet, and no work of ours is the reason (T3). The moment it does is not ours to
 * choose, so a server that would then accept writes is stopped as soon as the lease is not ours, while it is still harmless.
 */
public final class WhileStarting {

    private WhileStarting() {}

    public static Optional<Decision> decide(View view) {
        if (!(view.postgres() instanceof Starting)) {
            return Decisions.nothing();
        }
        return OperatorRequests.whileStarting(view).or(() -> withoutRequest(view));
    }

    private static Optional<Decision> withoutRequest(View view) {
        if (view.paused()) {
            return Decisions.waits(Rule.STARTING_PAUSED);
        }
        return switch (view.lease()) {
            case Lease.Lost _ -> Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STARTING_LOST);
            case Lease.Mine _ -> withinStartTimeout(view);
            case Lease.Vacant _, Lease.Theirs _ ->
                view.startsAsPrimary()
                        ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STARTING_WITHOUT_LOCK)
                        : Decisions.waits(Rule.STARTING);
            case Lease.Claimed _, Lease.Unanswered _ -> Decisions.waits(Rule.STARTING);
        };
    }

    private static Optional<Decision> withinStartTimeout(View view) {
        if (!takesTooLong(view)) {
            return Decisions.waits(Rule.STARTING);
        }
        return switch (Takeover.possibleDuringOutage(view)) {
            case UNKNOWN -> Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_GIVING_UP);
            case YES ->
                Takeover.onceWritable(view, new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.STARTING_TIMEOUT))
                        .or(() -> Decisions.waits(Rule.STARTING));
            case NO -> Decisions.waits(Rule.STARTING);
        };
    }

    /** Whether the time is over that the server has for its start, be it the operator's for this one restart. */
    public static boolean takesTooLong(View view) {
        Memory memory = view.memory();
        Duration starting =
                Duration.ofNanos(view.now() - memory.server().startingSince().orElse(view.now()));
        Duration limit = memory.server().startLimit().orElse(view.settings().primaryStartTimeout());
        return view.postgres() instanceof Starting && starting.compareTo(limit) >= 0;
    }
}
