package io.regent.ctl.doctor.observation;

import io.regent.dcs.BooleanText;
import io.regent.dcs.Secrets;
import io.regent.settings.Maps;
import io.regent.settings.values.ScalarText;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Settings as they are written, of a file or of the DCS, read by their path: {@code restapi.certfile}. A value of the wrong type
 * counts as not given; to complain of it is the work of {@code regent --validate-config}.
 */
public record Document(Map<String, Object> values) {

    /** What stands for a password in the samples. */
    public static final String PLACEHOLDER = "change-me";

    public static final Document EMPTY = new Document(Map.of());

    public Document {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Values can be passwords. */
    @Override
    public String toString() {
        return "Document" + values.keySet();
    }

    /** Whether there is a value, even an empty map. */
    public boolean has(String path) {
        return value(path).isPresent();
    }

    /** A text or a number; empty when it is blank. */
    public Optional<String> text(String path) {
        return value(path).flatMap(ScalarText::of).filter(text -> !text.isBlank());
    }

    /** Whether a switch is on. */
    public boolean flag(String path, boolean otherwise) {
        return value(path).flatMap(BooleanText::parse).orElse(otherwise);
    }

    /** A list, or one text with commas between its entries. */
    public List<String> texts(String path) {
        return value(path)
                .map(value -> value instanceof List<?> list
                        ? list.stream().map(String::valueOf).toList()
                        : Arrays.asList(value.toString().split(",")))
                .orElse(List.of())
                .stream()
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .toList();
    }

    /** Whether a secret is written somewhere in it. */
    public boolean holdsSecret() {
        return secrets().values().stream().anyMatch(secret -> !secret.equals(PLACEHOLDER));
    }

    /** All secrets that are written in it, by their paths. */
    public SortedMap<String, String> secrets() {
        var secrets = new TreeMap<String, String>();
        for (String key : values.keySet()) {
            if (Secrets.isLine(key) || key.equals("auth_data")) {
                text(key).ifPresent(secret -> secrets.put(key, secret));
            }
            below(key).secrets().forEach((path, secret) -> secrets.put(key + "." + path, secret));
        }
        return secrets;
    }

    /** What is below a path. */
    public Document below(String path) {
        return value(path).orElse(null) instanceof Map<?, ?> map ? new Document(Maps.withTextKeys(map)) : EMPTY;
    }

    private Optional<Object> value(String path) {
        int dot = path.indexOf('.');
        return dot < 0
                ? Optional.ofNullable(values.get(path))
                : below(path.substring(0, dot)).value(path.substring(dot + 1));
    }
}
