package io.regent.agent.trace;

import io.regent.agent.decision.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * One turn of the loop: what was seen and decided at each step, in order.
 *
 * @param steps at least one
 * @param elapsed from the observation to the last decision
 */
public record Cycle(List<DecisionStep> steps, Duration elapsed) {

    public Cycle {
        steps = List.copyOf(steps);
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("a cycle has at least one step");
        }
    }

    /** One that has waited for nothing. */
    public Cycle(List<DecisionStep> steps) {
        this(steps, Duration.ZERO);
    }

    /** The step that ended the turn, whose view holds all that was learned in it. */
    public DecisionStep end() {
        return steps.getLast();
    }

    /** When the state was observed. A demotion is dated by its start, because clients commit while the HA cycle waits for the DCS. */
    public Instant time() {
        Instant observed = steps.getFirst().view().wallClock().toInstant();
        return end().decision().action() instanceof Action.Demote ? observed.plusMillis(elapsed.toMillis()) : observed;
    }
}
