package io.regent.agent.decision.server;

import io.regent.agent.view.View;
import java.time.Duration;

/** How long to wait before work that failed is tried again: twice as long each time, and a minute at the most. */
final class RetryBackoff {

    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final int MOST_DOUBLINGS = 6;

    private RetryBackoff() {}

    /** The first pause is one turn of the loop. */
    static Duration after(int pausesBefore, View view) {
        return after(pausesBefore, view.settings().unhurried().loopWait());
    }

    static Duration after(int pausesBefore, Duration first) {
        Duration pause = first.multipliedBy(1L << Math.min(pausesBefore, MOST_DOUBLINGS));
        return pause.compareTo(LONGEST) > 0 ? LONGEST : pause;
    }
}
