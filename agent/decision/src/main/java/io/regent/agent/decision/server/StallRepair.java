package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.AutoReinitialize;
import io.regent.agent.decision.data.SelfRepair;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.View;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/** The steps of {@link SelfRepair} for a running standby that makes no progress for no known cause. */
public final class StallRepair {

    private StallRepair() {}

    /**
     * Whether the running standby has made no progress for a minute, and nothing outside it explains that. Its history is then compared with the
     * leader's, which also proves that it can connect there. WAL that is received and not replayed waits for a query, which a restart would end.
     */
    public static boolean isStuckWithoutCause(View view) {
        ServerHealth health = view.health();
        return SelfRepair.isAllowed(view)
                && StuckStandby.stalledReplay(view).isPresent()
                && !health.walRemoved()
                && !health.isDiskFull()
                && health.refusal().isEmpty()
                && health.receiverFault().isEmpty()
                && health.blockedLeader().isEmpty()
                && health.leaderFault().isEmpty()
                && view.replay()
                        .filter(replay -> replay.received().isAfter(replay.replayed()))
                        .isEmpty()
                && view.settings().tags().replicatefrom().isEmpty();
    }

    /** The next step for a standby that {@linkplain #isStuckWithoutCause is stuck}: a restart, and a reinitialization if it stops at the same LSN again. */
    public static Optional<Decision> decide(View view) {
        if (!isStuckWithoutCause(view) || !view.historiesAgree()) {
            return Decisions.none();
        }
        return SelfRepair.restartFailure(view).isPresent()
                ? AutoReinitialize.decide(view)
                : StandbyRestartQueue.decide(view, new Decision(new Action.RestartStandby(), Rule.RESTART_STUCK));
    }

    /** The LSN of the restart, to remember for the next HA cycle. Another leader or a clone gets another restart. */
    public static Optional<Lsn> restartedAt(View view, Decision decision) {
        if (decision.rule() == Rule.RESTART_STUCK) {
            return view.memory().replication().replayStall().at();
        }
        boolean isOver = view.leaderChanged()
                || decision.action() instanceof Action.Reinitialize
                || RunningStandby.streamsFromLeader(view);
        return view.memory().replication().restartedAt().filter(_ -> !isOver);
    }
}
