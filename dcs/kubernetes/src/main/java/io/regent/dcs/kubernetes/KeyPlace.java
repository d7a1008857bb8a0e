package io.regent.dcs.kubernetes;

import io.regent.dcs.ClusterKey;
import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a key of the cluster is kept: in which object, and as which of its annotations.
 *
 * @param fields of the JSON object that is the key's text, each an annotation; none when one annotation holds the text as it is
 */
record KeyPlace(ClusterKey key, ClusterObject part, List<String> fields) {

    /** The places of all keys but those of members. */
    static final List<KeyPlace> ALL = List.of(
            new KeyPlace(ClusterKey.CONFIG, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.INITIALIZE, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.HISTORY, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.PKI, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.POOLERS, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.CLONE, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.SWITCH, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.REMOVED, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.LOGICAL_SLOTS, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.UPGRADE, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.ROLLOUT, ClusterObject.CONFIG, List.of()),
            new KeyPlace(ClusterKey.RESTORE, ClusterObject.CONFIG, List.of()),
            new KeyPlace(
                    ClusterKey.FAILOVER,
                    ClusterObject.FAILOVER,
                    List.of("leader", "member", "site", "scheduled_at", EndOfLogField.FIELD)),
            new KeyPlace(ClusterKey.SYNC, ClusterObject.SYNC, List.of("leader", "sync_standby", "quorum")),
            new KeyPlace(ClusterKey.AUDIT, ClusterObject.AUDIT, List.of()),
            new KeyPlace(ClusterKey.LEADER, ClusterObject.LEADER, List.of()),
            new KeyPlace(
                    ClusterKey.STATUS,
                    ClusterObject.LEADER,
                    List.of("optime", "slots", "retain_slots", "current_site", "acknowledged")),
            new KeyPlace(ClusterKey.FAILSAFE, ClusterObject.LEADER, List.of()));

    /** Empty for a key that is not kept in Kubernetes. */
    static Optional<KeyPlace> of(ClusterKey key) {
        return ALL.stream().filter(keyPlace -> keyPlace.key.equals(key)).findFirst();
    }

    /**
     * What the annotations are to be when the key has this text; null for one that goes. A field that is not in the list is left out: members of
     * Patroni do not remove with the others what they do not know.
     */
    Map<String, @Nullable String> annotations(String text) {
        if (fields.isEmpty()) {
            return Map.of(key.path(), text);
        }
        Map<String, @Nullable String> annotations = nothing();
        Map<String, Object> object = Json.parseObject(text).orElse(Map.of());
        fields.forEach(field -> annotations.put(field, textOf(object.get(field))));
        return annotations;
    }

    /** What the annotations are to be when there is no such key. */
    Map<String, @Nullable String> nothing() {
        var annotations = new LinkedHashMap<String, @Nullable String>();
        names().forEach(name -> annotations.put(name, null));
        return annotations;
    }

    /** The text of the key; empty when the object does not hold it. */
    Optional<String> read(ApiObject object) {
        if (fields.isEmpty()) {
            return object.annotation(key.path());
        }
        var found = new LinkedHashMap<String, Object>();
        fields.forEach(field -> object.annotation(field)
                .filter(text -> !text.isEmpty())
                .ifPresent(text -> found.put(field, value(text))));
        // what a member of Patroni has left behind asks for nothing
        boolean says = found.keySet().stream().anyMatch(field -> !field.equals(EndOfLogField.FIELD));
        return says ? Optional.of(Json.compact(found)) : Optional.empty();
    }

    private List<String> names() {
        return fields.isEmpty() ? List.of(key.path()) : fields;
    }

    private static @Nullable String textOf(@Nullable Object value) {
        return value == null || value instanceof String ? (String) value : Json.compact(value);
    }

    private static Object value(String text) {
        return Json.parseObject(text)
                .<Object>map(object -> object)
                .or(() -> Json.parseArray(text))
                .orElse(text);
    }
}
