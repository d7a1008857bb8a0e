package io.regent.agent.decision.race;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.server.FormerPrimary;
import io.regent.agent.decision.server.WalInDoubt;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.View;
import io.regent.postgres.ControlData;
import io.regent.postgres.ServerFacts;
import java.util.Optional;

/**
 * Lets a {@link FormerPrimary} take part in the leader race while it stays stopped, because a failover may discard the end of its WAL. The rules are
 * those of any standby. If no member wins for {@code ttl}, the server is started after all: a standby may need its WAL and its vote, or an operator
 * may want to fail over to it. With a short lease, 20 seconds are used instead of {@code ttl}.
 */
final class StoppedCandidate {
    private StoppedCandidate() {}

    static Optional<Decision> decide(View view, ControlData control) {
        if (view.isLeaderlessForTtl()) {
            return Decisions.of(new Action.StartStandby(Optional.empty()), Rule.START_WAL_IN_DOUBT);
        }
        return FormerPrimary.nextWalCheck(view)
                .or(() -> race(view, control))
                .or(() -> Decisions.waits(Rule.WAL_IN_DOUBT));
    }

    /**
     * Runs the leader race as if the stopped server were a standby with the same WAL. A server that has just failed to
     * start does not take part, because it would hold the lease without being able to use it.
     */
    private static Optional<Decision> race(View view, ControlData control) {
        return WalInDoubt.localWalEnd(view)
                .filter(_ -> FailedWork.current(view).isEmpty())
                .map(end -> ServerFacts.ofStandbyAt(control.system(), end, view.wallClock()))
                .flatMap(facts -> Candidacy.decide(view, facts))
                .filter(decision -> decision.action() instanceof Action.AcquireLease
                        || decision.action() instanceof Action.Recheck);
    }
}
