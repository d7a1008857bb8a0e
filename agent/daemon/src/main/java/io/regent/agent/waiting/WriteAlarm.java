package io.regent.agent.waiting;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.WriteAnswer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells what the store does not write, and why, once for each key, and when it has written one of them again. Safe for use by several threads. */
final class WriteAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(WriteAlarm.class);

    private final Set<ClusterKey> refused = ConcurrentHashMap.newKeySet();

    /** The answer to a request that writes, or finds what it would write. */
    void refused(ClusterKey key, WriteAnswer answer) {
        if (answer instanceof WriteAnswer.Rejected(String cause) && refused.add(key)) {
            LOG.warn("Cannot write {} to the DCS; the stored value remains in effect: {}", key, cause);
        }
    }

    /** The answer to a request that always writes. */
    void written(ClusterKey key, WriteAnswer answer) {
        refused(key, answer);
        if (answer instanceof WriteAnswer.Done && refused.contains(key)) {
            refused.clear();
            LOG.info("The DCS accepts writes of {} again", key);
        }
    }
}
