package io.regent.settings;

import io.regent.dcs.BooleanText;
import io.regent.dcs.HostPort;
import io.regent.settings.values.ListenAddress;
import io.regent.settings.values.Quantity;
import io.regent.settings.values.ScalarText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * One map of the configuration while it is read. It remembers which keys were asked for; the others are unknown. A key
 * without a value, or with an empty text, counts as not given.
 */
final class Section {

    /** For numbers of which the reader knows more than a limit. */
    static final int NO_MINIMUM = Integer.MIN_VALUE;

    /** Parameters of PostgreSQL that hold a name, which may look like a number. */
    private static final Set<String> TEXT_PARAMETERS = Set.of(
            "application_name",
            "cluster_name",
            "default_tablespace",
            "primary_slot_name",
            "recovery_target_name",
            "synchronous_standby_names",
            "syslog_ident",
            "temp_tablespaces",
            "unix_socket_group");

    private final String path;
    private final Map<String, Object> values;
    private final Problems problems;
    private final Set<String> known;
    private final boolean exact;

    Section(String path, Map<String, Object> values, Problems problems) {
        this(path, values, problems, new TreeSet<>(), false);
    }

    private Section(String path, Map<String, Object> values, Problems problems, Set<String> known, boolean exact) {
        this.path = path;
        this.values = values;
        this.problems = problems;
        this.known = known;
        this.exact = exact;
    }

    /**
     * The same section for numbers in whose place no other will do, such as ports. Otherwise one beyond the limits becomes the nearest that
     * is allowed: Patroni, which has fewer limits, starts with it.
     */
    Section exact() {
        return new Section(path, values, problems, known, true);
    }

    Problems problems() {
        return problems;
    }

    /** The keys that lead here; empty at the top. */
    String path() {
        return path;
    }

    /** The full path of a key, as messages show it. */
    String at(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    Set<String> keys() {
        return values.keySet();
    }

    Map<String, Object> values() {
        return values;
    }

    Optional<Object> value(String key) {
        know(List.of(key));
        return Optional.ofNullable(values.get(key)).filter(value -> !value.equals(""));
    }

    boolean has(String key) {
        return value(key).isPresent();
    }

    Section section(String key) {
        return new Section(at(key), map(key), problems);
    }

    Map<String, Object> map(String key) {
        Object value = value(key).orElse(Map.of());
        if (value instanceof Map<?, ?> map) {
            return Maps.withTextKeys(map);
        }
        problems.notAllowed(at(key), value, "a map");
        return Map.of();
    }

    Optional<String> text(String key) {
        Optional<Object> value = value(key);
        Optional<String> text =
                value.flatMap(found -> problems.text(at(key), found)).filter(found -> !found.isBlank());
        if (value.isPresent() && ScalarText.of(value.get()).isEmpty()) {
            problems.notAllowed(at(key), value.get(), "a string");
        }
        return text;
    }

    /** The path of a file or a directory. What a name may hold depends on the locale of this process. */
    Optional<Path> file(String key) {
        return text(key).flatMap(text -> {
            try {
                return Optional.of(Path.of(text));
            } catch (InvalidPathException e) {
                problems.notAllowed(
                        at(key), text, "a path that is valid in the locale of this process: " + e.getReason());
                return Optional.empty();
            }
        });
    }

    /** A password as it is written. What ends with a line feed came from {@code echo} or a block of YAML, and will fit nowhere. */
    Optional<String> secret(String key) {
        Optional<String> secret = text(key);
        if (secret.filter(text -> text.endsWith("\n")).isPresent()) {
            problems.correct(at(key), "ends with a line feed, which becomes part of the secret.");
        }
        return secret;
    }

    /** A text that must be given. */
    String requiredText(String key, String allowed) {
        Optional<String> text = text(key);
        if (!has(key)) {
            problems.missing(at(key), allowed);
        }
        return text.orElse("missing");
    }

    boolean flag(String key, boolean otherwise) {
        Optional<Object> value = value(key);
        Optional<Boolean> flag = value.flatMap(BooleanText::parse);
        if (value.isPresent() && flag.isEmpty()) {
            problems.notAllowed(at(key), value.get(), "a boolean: on or off");
        }
        return flag.orElse(otherwise);
    }

    int number(String key, int otherwise, int minimum, int maximum) {
        return (int) number(key, value -> Quantity.integer(value), otherwise, minimum, maximum, "");
    }

    long bytes(String key, long otherwise, long minimum) {
        String units = " of bytes, or one with a unit: B, kB, MB, GB or TB";
        return number(key, value -> Quantity.integer(value, "B"), otherwise, minimum, Long.MAX_VALUE, units);
    }

    /** A time in whole seconds, or with a unit. */
    Duration seconds(String key, Duration otherwise, long minimum) {
        return seconds(key, otherwise, minimum, Duration.ofDays(36_500).toSeconds());
    }

    Duration seconds(String key, Duration otherwise, long minimum, long longest) {
        String units = " of seconds, or one with a unit: us, ms, s, min, h or d";

        return Duration.ofSeconds(
                number(key, value -> Quantity.integer(value, "s"), otherwise.toSeconds(), minimum, longest, units));
    }

    HostPort address(String key, OptionalInt defaultPort, HostPort otherwise) {
        return address(key, text -> ListenAddress.parseOne(text, defaultPort), otherwise);
    }

    HostPort listen(String key, HostPort otherwise) {
        return address(key, ListenAddress::parseListen, otherwise);
    }

    private HostPort address(String key, Function<String, Optional<HostPort>> reading, HostPort otherwise) {
        Optional<String> text = text(key);
        Optional<HostPort> address = text.flatMap(reading);
        if (text.isPresent() && address.isEmpty()) {
            problems.notAllowed(at(key), text.get(), "host:port with a port from 1 to 65535");
        }
        return address.orElse(otherwise);
    }

    /** One of the constants of an enum, in any case. */
    <E extends Enum<E>> E choice(String key, E otherwise, Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        List<String> words = constants.stream()
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        return choice(key, words)
                .map(word -> constants.get(words.indexOf(word)))
                .orElse(otherwise);
    }

    /** One of these words, in any case. */
    Optional<String> choice(String key, List<String> words) {
        Optional<String> text = text(key);
        Optional<String> choice = text.flatMap(found -> words.stream()
                .filter(word -> word.equalsIgnoreCase(found.strip()))
                .findFirst());
        if (text.isPresent() && choice.isEmpty()) {
            problems.notAllowed(at(key), text.get(), "one of " + String.join(", ", words));
        }
        return choice;
    }

    /** A list of texts; absent when the key is. */
    Optional<List<String>> lines(String key) {
        Optional<Object> value = value(key);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        List<String> lines = new ArrayList<>();
        if (value.get() instanceof List<?> list) {
            for (Object item : list) {
                String place = "%s[%d]".formatted(at(key), lines.size());
                Optional.ofNullable(item)
                        .flatMap(found -> problems.text(place, found))
                        .ifPresentOrElse(lines::add, () -> {
                            problems.notAllowed(at(key), String.valueOf(item), "a list of lines");
                        });
            }
        } else {
            problems.notAllowed(at(key), value.get(), "a list of lines");
        }
        return Optional.of(lines);
    }

    /** A map of texts as PostgreSQL reads them; keys without a value are left out. */
    Map<String, String> texts(String key) {
        Section section = section(key);
        Map<String, String> texts = new LinkedHashMap<>();
        section.values.forEach((name, value) -> {
            if (value != null) {
                parameter(section, name, value)
                        .ifPresentOrElse(
                                text -> texts.put(name, text),
                                () -> problems.notAllowed(section.at(name), value, "a string, a number or a boolean"));
            }
        });
        return texts;
    }

    /** The server reads most numbers as numbers; only of those that are text, or may be, it is told when they are another one than was written. */
    private static Optional<String> parameter(Section section, String name, Object value) {
        boolean isText = TEXT_PARAMETERS.contains(name.toLowerCase(Locale.ROOT))
                || (name.contains(".") && value instanceof Number);
        return isText ? section.problems.text(section.at(name), value) : ScalarText.of(value);
    }

    /** Says that the keys are known, though nothing reads them here. */
    void know(Iterable<String> keys) {
        for (String key : keys) {
            known.add(key);
            problems.know(at(key));
        }
    }

    /** Warns of every key that nobody asked for. They are kept: a newer version, or Patroni, may know them. */
    void reportUnknown() {
        for (String key : values.keySet()) {
            if (!known.contains(key)) {
                problems.warn(at(key), unknown(key));
            }
        }
    }

    private String unknown(String key) {
        String unknown = "is unknown and has no effect.";
        return NearestName.to(key, SecretSetting.withPlaces(known))
                .map(name -> "%s Did you mean %s?".formatted(unknown, name))
                .or(() -> SettingPlaces.hint(key).map("has no effect here. "::concat))
                .orElse(
                        path.endsWith("postgresql")
                                ? unknown + " PostgreSQL parameters belong under postgresql.parameters."
                                : unknown);
    }

    private interface Reading {
        OptionalLong of(Object value);
    }

    private long number(String key, Reading reading, long otherwise, long minimum, long maximum, String units) {
        Optional<Object> value = value(key);
        if (value.isEmpty()) {
            return otherwise;
        }
        OptionalLong number = reading.of(value.get());
        String allowed = maximum < Integer.MAX_VALUE && !units.isEmpty()
                ? "a whole number" + units + "," + range(minimum, maximum)
                : "a whole number" + units + range(minimum, maximum);
        long nearest = Math.clamp(number.orElse(otherwise), minimum, maximum);
        if (number.isEmpty() || (exact && nearest != number.getAsLong())) {
            problems.notAllowed(at(key), value.get(), allowed);
        } else if (nearest != number.getAsLong()) {
            problems.correct(
                    at(key), "'%s' is not allowed, it must be %s; using %d.".formatted(value.get(), allowed, nearest));
        }
        return nearest;
    }

    private static String range(long minimum, long maximum) {
        String least = minimum == NO_MINIMUM ? "" : ", at least " + minimum;
        return maximum < Integer.MAX_VALUE ? " from %d to %d".formatted(minimum, maximum) : least;
    }
}
