package io.regent.dcs.kubernetes;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.dcs.adapter.Watch;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Follows the objects of one kind. Each stream begins with all objects as they are, so that what was changed while there was none is told
 * as well, and an expired revision (410) means no more than another stream.
 */
final class ObjectWatch implements Watch.Source {

    /** After that the server ends the stream, so that a connection that died in silence is noticed. */
    private static final Duration STREAM = Duration.ofMinutes(1);

    private final ApiObjects objects;
    private final String selector;
    private final Function<ApiObject, Map<ClusterKey, String>> keysOf;
    private final BiConsumer<ApiObject, Watch> observer;
    private final Map<String, Map<ClusterKey, String>> known = new HashMap<>();
    private boolean broken = true;

    /**
     * @param keysOf what an object holds
     * @param observer gets each object as it is told
     */
    ObjectWatch(
            ApiObjects objects,
            String selector,
            Function<ApiObject, Map<ClusterKey, String>> keysOf,
            BiConsumer<ApiObject, Watch> observer) {
        this.objects = objects;
        this.selector = selector;
        this.keysOf = keysOf;
        this.observer = observer;
    }

    @Override
    public void follow(Watch watch) throws StoreUnavailable {
        if (broken) {
            watch.tell(ClusterKey.LEADER);
        }
        broken = true;
        objects.follow(selector, STREAM, line -> Json.parseObject(line).ifPresent(event -> event(event, watch)));
        broken = false;
    }

    /** An event without an object tells of an error, after which the server ends the stream. */
    private void event(Map<String, Object> event, Watch watch) {
        boolean isError = "ERROR".equals(event.get("type"));
        if (isError || !(event.get("object") instanceof Map<?, ?> map)) {
            return;
        }
        ApiObject object = ApiObject.of(map);
        observer.accept(object, watch);
        Map<ClusterKey, String> now = "DELETED".equals(event.get("type")) ? Map.of() : keysOf.apply(object);
        Map<ClusterKey, String> before = Objects.requireNonNullElse(known.put(object.name(), now), Map.of());
        var keys = new HashSet<>(before.keySet());
        keys.addAll(now.keySet());
        keys.stream()
                .filter(key -> !Objects.equals(before.get(key), now.get(key)))
                .forEach(watch::tell);
    }
}
