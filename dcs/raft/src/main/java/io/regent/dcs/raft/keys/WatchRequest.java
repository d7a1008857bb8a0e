package io.regent.dcs.raft.keys;

import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.Map;

/**
 * The question what changed.
 *
 * @param since the revision after which a change counts
 * @param atMost how long to wait for one
 */
public record WatchRequest(String prefix, long since, Duration atMost) {

    /** As JSON. */
    public String write() {
        return Json.compact(Map.of("prefix", prefix, "since", since, "wait", atMost.toMillis()));
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws IllegalArgumentException when it is something else
     */
    public static WatchRequest read(String text) {
        Map<String, Object> fields = Json.parseObject(text).orElse(Map.of());
        if (fields.get("prefix") instanceof String prefix
                && fields.get("since") instanceof Number since
                && fields.get("wait") instanceof Number wait) {
            return new WatchRequest(prefix, since.longValue(), Duration.ofMillis(wait.longValue()));
        }
        throw new IllegalArgumentException("invalid watch request: " + text);
    }
}
