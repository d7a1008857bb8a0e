package io.regent.dcs;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How one document of settings is laid over another. Maps are merged, everything else is replaced. */
public final class DocumentPatch {

    private DocumentPatch() {}

    /**
     * The document with the patch applied. A null in the patch removes the key; maps are merged recursively, and one that is new is put in as
     * it is, nulls included; other values are replaced, unless both read the same as text: {@code 100} and {@code "100"} are no
     * change, and the old one stays. Hence the result equals the document exactly when the patch changes nothing. The order of keys is
     * kept, new ones come last.
     */
    public static Map<String, Object> apply(Map<String, Object> document, Map<String, Object> patch) {
        Map<String, Object> result = new LinkedHashMap<>(document);
        patch.forEach((key, value) -> {
            if (value == null) {
                result.remove(key);
            } else if (value instanceof Map<?, ?> nested) {
                Map<String, Object> above = withTextKeys(nested);
                result.put(key, result.get(key) instanceof Map<?, ?> old ? apply(withTextKeys(old), above) : above);
            } else {
                Object old = result.get(key);
                result.put(key, old != null && readsSame(old, value) ? old : value);
            }
        });
        return Collections.unmodifiableMap(result);
    }

    /** Whether two values say the same: numbers and booleans count as their text, and the order of keys does not count. */
    public static boolean readsSame(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> second) {
            return map.keySet().equals(second.keySet())
                    && map.keySet().stream().allMatch(key -> readsSame(map.get(key), second.get(key)));
        }
        if (one instanceof List<?> list && other instanceof List<?> second) {
            return list.size() == second.size()
                    && IntStream.range(0, list.size()).allMatch(at -> readsSame(list.get(at), second.get(at)));
        }
        boolean plain = Stream.of(one, other).noneMatch(value -> value instanceof Map || value instanceof List);
        return plain && one.toString().equals(other.toString());
    }

    private static Map<String, Object> withTextKeys(Map<?, ?> map) {
        Map<String, Object> result = new LinkedHashMap<>();
        map.forEach((key, value) -> result.put(String.valueOf(key), value));
        return result;
    }

    /** The document with one value set, or removed by null. Maps on the path are created where missing, and removed when left empty. */
    public static Map<String, Object> set(Map<?, ?> document, List<String> path, @Nullable Object value) {
        var changed = withTextKeys(document);
        String key = path.getFirst();
        Object below = value;
        if (path.size() > 1) {
            Map<?, ?> inner = changed.get(key) instanceof Map<?, ?> map ? map : Map.of();
            Map<String, Object> filled = set(inner, path.subList(1, path.size()), value);
            below = filled.isEmpty() ? null : filled;
        }
        if (below == null) {
            changed.remove(key);
        } else {
            changed.put(key, below);
        }
        return changed;
    }
}
