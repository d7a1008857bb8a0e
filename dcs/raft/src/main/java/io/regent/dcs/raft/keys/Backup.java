package io.regent.dcs.raft.keys;

import io.regent.dcs.ClusterKey;
import io.regent.transport.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a cluster cannot find out anew: its identity, its dynamic configuration and its history. Who is synchronous, whose turn is next and how
 * far everybody is are true for a moment only; an old answer to that could have the wrong server promoted.
 */
public final class Backup {

    private static final String FORMAT = "regent-raft-backup";

    private Backup() {}

    /** The part of the keys that lasts, as JSON. */
    public static String write(KeyListing keyListing) {
        var keys = new TreeMap<String, String>();
        keyListing.keys().forEach((key, item) -> {
            if (holds(key)) {
                keys.put(key, item.value().value());
            }
        });
        return Json.compact(Map.of("format", FORMAT, "version", 1, "keys", keys));
    }

    /** Reads what {@link #write} wrote; empty when it is something else. */
    public static Optional<Map<String, String>> read(String text) {
        Map<String, Object> backup = Json.parseObject(text).orElse(Map.of());
        if (!FORMAT.equals(backup.get("format")) || !(backup.get("keys") instanceof Map<?, ?> saved)) {
            return Optional.empty();
        }
        var keys = new TreeMap<String, String>();
        saved.forEach((key, value) -> keys.put(String.valueOf(key), String.valueOf(value)));
        keys.keySet().removeIf(key -> !holds(key));
        return Optional.of(keys);
    }

    /** Whether a key, given with its full path, belongs into a backup. */
    static boolean holds(String key) {
        return Stream.of(ClusterKey.INITIALIZE, ClusterKey.CONFIG, ClusterKey.HISTORY)
                .anyMatch(lasting -> key.endsWith("/" + lasting.path()));
    }
}
