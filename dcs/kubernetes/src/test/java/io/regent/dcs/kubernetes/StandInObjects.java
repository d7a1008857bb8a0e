package io.regent.dcs.kubernetes;

import io.regent.transport.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** The objects of a {@link ApiServerStandIn}, by their paths, with one revision for all of them. */
final class StandInObjects {

    /** How a request ended. */
    record Said(int status, Map<String, Object> body) {

        static Said failure(int status, String message) {
            return new Said(status, Map.of("kind", "Status", "status", "Failure", "message", message, "code", status));
        }
    }

    /** Whoever follows the objects of a collection that have some labels. */
    private record Follower(String collection, Map<String, String> labels, BlockingQueue<String> events) {}

    private final Map<String, Map<String, Object>> objects = new TreeMap<>();
    private final List<Follower> followers = new ArrayList<>();
    private long revision = 100;

    synchronized Said get(String path) {
        return Optional.ofNullable(objects.get(path))
                .map(object -> new Said(200, object))
                .orElseGet(() -> Said.failure(404, path + " not found"));
    }

    synchronized Said list(String collection, Map<String, String> labels) {
        return new Said(
                200,
                Map.of(
                        "metadata",
                        Map.of("resourceVersion", String.valueOf(revision)),
                        "items",
                        in(collection, labels)));
    }

    synchronized Said create(String collection, Map<String, Object> object) {
        String path = collection + "/" + metadata(object).get("name");
        if (objects.containsKey(path)) {
            return Said.failure(409, path + " already exists");
        }
        return new Said(201, store(path, "ADDED", object));
    }

    /** A patch that changes nothing leaves the revision as it is. */
    synchronized Said patch(String path, Map<String, Object> patch) {
        Map<String, Object> before = objects.get(path);
        if (before == null) {
            return Said.failure(404, path + " not found");
        }
        Object wanted = metadata(patch).get("resourceVersion");
        if (wanted != null && !wanted.equals(metadata(before).get("resourceVersion"))) {
            return Said.failure(409, "the object has been modified; please apply your changes to the latest version");
        }
        Map<String, Object> after = merged(before, patch);
        return new Said(200, after.equals(before) ? before : store(path, "MODIFIED", after));
    }

    synchronized Said delete(String path) {
        Map<String, Object> object = objects.remove(path);
        if (object == null) {
            return Said.failure(404, path + " not found");
        }
        revision++;
        tell(path, "DELETED", object);
        return new Said(200, object);
    }

    /** All objects as they are, in a history that begins anew: so it is after a backup was restored. */
    synchronized void setBack() {
        revision = 1;
        Map.copyOf(objects).forEach((path, object) -> store(path, "MODIFIED", object));
    }

    /** Events as lines, beginning with all objects as they are. */
    synchronized BlockingQueue<String> follow(String collection, Map<String, String> labels) {
        var events = new LinkedBlockingQueue<String>();
        in(collection, labels).forEach(object -> events.add(event("ADDED", object)));
        followers.add(new Follower(collection, labels, events));
        return events;
    }

    private Map<String, Object> store(String path, String type, Map<String, Object> object) {
        revision++;
        var stored = new LinkedHashMap<>(object);
        var metadata = new LinkedHashMap<>(metadata(object));
        metadata.put("resourceVersion", String.valueOf(revision));
        stored.put("metadata", metadata);
        objects.put(path, stored);
        tell(path, type, stored);
        return stored;
    }

    private void tell(String path, String type, Map<String, Object> object) {
        followers.stream()
                .filter(follower -> isIn(path, follower.collection()) && has(object, follower.labels()))
                .forEach(follower -> follower.events().add(event(type, object)));
    }

    private List<Map<String, Object>> in(String collection, Map<String, String> labels) {
        return objects.entrySet().stream()
                .filter(entry -> isIn(entry.getKey(), collection) && has(entry.getValue(), labels))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static String event(String type, Map<String, Object> object) {
        return Json.compact(Map.of("type", type, "object", object));
    }

    private static boolean isIn(String path, String collection) {
        return path.substring(0, path.lastIndexOf('/')).equals(collection);
    }

    private static boolean has(Map<String, Object> object, Map<String, String> labels) {
        Object own = metadata(object).get("labels");
        return labels.entrySet().stream()
                .allMatch(label ->
                        own instanceof Map<?, ?> map && label.getValue().equals(map.get(label.getKey())));
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> metadata(Map<String, Object> object) {
        return (Map<String, Object>) Objects.requireNonNull(object.get("metadata"));
    }

    /** Maps are merged, a null takes away, and anything else is replaced as a whole. */
    private static Map<String, Object> merged(Map<?, ?> before, Map<?, ?> patch) {
        var merged = new LinkedHashMap<String, Object>();
        before.forEach((name, value) -> merged.put(String.valueOf(name), value));
        patch.forEach((name, value) -> {
            @Nullable Object old = before.get(name);
            if (value == null) {
                merged.remove(String.valueOf(name));
            } else if (value instanceof Map<?, ?> map) {
                merged.put(String.valueOf(name), merged(old instanceof Map<?, ?> known ? known : Map.of(), map));
            } else {
                merged.put(String.valueOf(name), value);
            }
        });
        return merged;
    }

    /** {@code a=b,c=d} */
    static Map<String, String> labels(String selector) {
        var labels = new LinkedHashMap<String, String>();
        Arrays.stream(selector.split(","))
                .filter(label -> label.contains("="))
                .forEach(label ->
                        labels.put(label.substring(0, label.indexOf('=')), label.substring(label.indexOf('=') + 1)));
        return labels;
    }
}
