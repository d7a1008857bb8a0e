package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.transport.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object of the journal. It keeps the fields that another version of Regent has written. Only this package accesses fields by name; everybody
 * else uses the typed records. A missing field, or one of another type, reads as empty, false or zero.
 */
public record StoredFields(Map<String, Object> json) {

    static final StoredFields EMPTY = new StoredFields(Map.of());

    public StoredFields {
        json = Collections.unmodifiableMap(new LinkedHashMap<>(json));
    }

    static StoredFields in(Cluster cluster, ClusterKey key) {
        return Optional.ofNullable(cluster.others().get(key))
                .flatMap(stored -> Json.parseObject(stored.value()))
                .map(StoredFields::new)
                .orElse(EMPTY);
    }

    static StoredFields of(@Nullable Object value) {
        var json = new LinkedHashMap<String, Object>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, field) -> json.put(String.valueOf(name), field));
        }
        return new StoredFields(json);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean has(String name) {
        return json.containsKey(name);
    }

    String text(String name) {
        return json.get(name) instanceof String text ? text : "";
    }

    Optional<String> optional(String name) {
        return Optional.of(text(name)).filter(text -> !text.isBlank());
    }

    <E extends Enum<E>> Optional<E> constant(String name, Class<E> type) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> word(constant).equals(text(name)))
                .findFirst();
    }

    boolean flag(String name) {
        return Boolean.TRUE.equals(json.get(name));
    }

    Number number(String name) {
        return json.get(name) instanceof Number number ? number : 0;
    }

    List<String> texts(String name) {
        return list(name).stream().map(String::valueOf).toList();
    }

    List<MemberName> members(String name) {
        return texts(name).stream().map(MemberName::new).toList();
    }

    StoredFields object(String name) {
        return of(json.get(name));
    }

    List<StoredFields> objects(String name) {
        return list(name).stream()
                .filter(Map.class::isInstance)
                .map(StoredFields::of)
                .toList();
    }

    private List<?> list(String name) {
        return json.get(name) instanceof List<?> list ? list : List.of();
    }

    StoredFields with(String name, Object value) {
        var changed = new LinkedHashMap<>(json);
        changed.put(name, plain(value));
        return new StoredFields(changed);
    }

    StoredFields withOptional(String name, Optional<?> value) {
        return value.map(present -> with(name, present)).orElseGet(() -> without(name));
    }

    StoredFields without(String... names) {
        var changed = new LinkedHashMap<>(json);
        List.of(names).forEach(changed::remove);
        return new StoredFields(changed);
    }

    private static Object plain(Object value) {
        return switch (value) {
            case StoredFields fields -> fields.json;
            case MemberName member -> member.value();
            case Enum<?> constant -> word(constant);
            case List<?> list -> list.stream().map(StoredFields::plain).toList();
            default -> value;
        };
    }
}
