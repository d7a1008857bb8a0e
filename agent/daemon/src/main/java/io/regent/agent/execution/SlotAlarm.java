package io.regent.agent.execution;

import io.regent.agent.decision.slots.IdleSlots;
import io.regent.agent.view.View;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells an operator of each replication slot that needs one, once for as long as it does, and once more when a pause
 * begins or ends, because what comes of the slot is another thing then.
 */
final class SlotAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(SlotAlarm.class);

    private Set<String> told = Set.of();
    private boolean paused;

    void look(View view) {
        news(view).forEach((slot, concern) -> LOG.warn("Replication slot {} {}", slot, concern));
    }

    /** What has not been told yet, a sentence by each slot's name. */
    SortedMap<String, String> news(View view) {
        SortedMap<String, String> concerns = IdleSlots.concerns(view);
        var news = new TreeMap<>(concerns);
        if (view.paused() == paused) {
            news.keySet().removeAll(told);
        }
        paused = view.paused();
        told = Set.copyOf(concerns.keySet());
        return news;
    }
}
