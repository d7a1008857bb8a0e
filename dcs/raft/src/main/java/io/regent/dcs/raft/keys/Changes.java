package io.regent.dcs.raft.keys;

import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a watch is told.
 *
 * @param revision from which to watch on
 * @param keys that changed; nothing when too much has happened to tell
 */
public record Changes(long revision, Optional<Set<String>> keys) {

    /** As JSON. */
    public String write() {
        var fields = new LinkedHashMap<String, Object>(Map.of("revision", revision));
        keys.ifPresent(changed -> fields.put("keys", List.copyOf(changed)));
        return Json.compact(fields);
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws IllegalArgumentException when it is something else
     */
    public static Changes read(String text) {
        Map<String, Object> fields = Json.parseObject(text).orElse(Map.of());
        if (!(fields.get("revision") instanceof Number revision)) {
            throw new IllegalArgumentException("invalid list of changes: " + text);
        }
        return new Changes(
                revision.longValue(),
                fields.get("keys") instanceof List<?> keys
                        ? Optional.of(
                                Set.copyOf(keys.stream().map(String::valueOf).toList()))
                        : Optional.empty());
    }
}
