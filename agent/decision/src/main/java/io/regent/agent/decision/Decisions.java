package io.regent.agent.decision;

import io.regent.agent.view.Demotion;
import java.time.Duration;
import java.util.Optional;

/** Factory methods for the result of a rule: a decision, or empty if the rule does not apply. */
public final class Decisions {

    private Decisions() {}

    public static Optional<Decision> of(Action action, Rule rule) {
        return Optional.of(new Decision(action, rule));
    }

    public static Optional<Decision> waits(Rule rule) {
        return of(new Action.Wait(), rule);
    }

    public static Optional<Decision> rechecksWithin(Duration within, Rule rule) {
        return of(new Action.Recheck(within), rule);
    }

    public static Optional<Decision> demotes(Demotion kind, Rule rule) {
        return of(new Action.Demote(kind), rule);
    }

    /** Releases the lease without publishing a final LSN. */
    public static Optional<Decision> releasesLease(Rule rule) {
        return of(new Action.ReleaseLease(Optional.empty()), rule);
    }

    public static Optional<Decision> none() {
        return Optional.empty();
    }
}
