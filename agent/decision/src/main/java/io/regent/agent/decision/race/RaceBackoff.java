package io.regent.agent.decision.race;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays the leader race while the former primary may only have lost its agent ({@code primary_race_backoff}). Only
 * arriving WAL counts as a sign of life, and the delay is bounded, so a primary with a dead disk does not block the
 * failover.
 */
public final class RaceBackoff {

    private RaceBackoff() {}

    /** A decision to delay the leader race; empty if {@code primary_race_backoff} requires no delay. */
    static Optional<Decision> decide(View view) {
        Duration limit = view.settings().failover().raceBackoff();
        if (limit.isZero()
                || !applies(view)
                || view.memory().replication().lastLsn().isEmpty()) {
            return Decisions.none();
        }
        Duration leaderless = view.leaderless();
        Duration firstCycleLeft = view.settings().loopWait().minus(leaderless);
        if (firstCycleLeft.isPositive()) {
            return Decisions.rechecksWithin(firstCycleLeft, Rule.RACE_LATER);
        }
        Duration left = limit.minus(leaderless);
        if (left.isPositive() && view.isLastLsnTooRecent()) {
            return Decisions.rechecksWithin(Duration.ofSeconds(1), Rule.RACE_LATER);
        }
        return left.isPositive() && receivesWal(view)
                ? Decisions.rechecksWithin(left, Rule.RACE_LATER)
                : Decisions.none();
    }

    private static boolean applies(View view) {
        boolean hasNamedCandidate =
                view.failoverRequest().flatMap(FailoverRequest::candidate).isPresent();
        return !hasNamedCandidate && !view.paused() && view.wantsPrimary();
    }

    /** Whether this standby is streaming and its LSN has advanced since the previous HA cycle. */
    public static boolean receivesWal(View view) {
        return view.isStreaming() && view.hasLsnAdvanced();
    }
}
