package io.regent.settings;

import io.regent.dcs.Secrets;
import io.regent.settings.values.ScalarText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is found while one configuration is read, so that all of it can be told at once. A reader goes on after a fault
 * with some value in place of the faulty one; nobody sees it, because {@link #orThrow} and {@link #faults} come first.
 */
public final class Problems {
    private static final String MISSING = "is missing, it must be ";

    private final Map<String, SettingOrigin> origins;
    private final Set<Fault> faults = new LinkedHashSet<>();
    private final Set<Fault> warnings = new LinkedHashSet<>();
    private final Set<Fault> corrections = new LinkedHashSet<>();
    private final Set<Fault> respelled = new LinkedHashSet<>();
    private final Set<String> known = new TreeSet<>();

    /** Those of a document that was not read from a file. */
    Problems() {
        this(Map.of(), List.of());
    }

    /**
     * @param origins where settings were read, by path
     * @param warnings what is known to be wrong already
     */
    Problems(Map<String, SettingOrigin> origins, List<Fault> warnings) {
        this.origins = origins;
        this.warnings.addAll(warnings);
    }

    /** A value that cannot be used; it is shown unless it is a secret. */
    public void notAllowed(String setting, Object value, String allowed) {
        fault(setting, "%s is not allowed, it must be %s".formatted(shown(setting, value), allowed));
    }

    void missing(String setting, String allowed) {
        fault(setting, MISSING + allowed);
    }

    /** Forgets that a setting, or those of a section, are missing: another source may have them. Returns whether any was. */
    boolean excuseMissing(String path) {
        return faults.removeIf(fault -> (fault.setting() + ".").startsWith(path + ".")
                && fault.problem().startsWith(MISSING));
    }

    /** Forgets the warnings that another program gives. */
    void forgetWarnings(Predicate<Fault> ofAnother) {
        warnings.removeIf(ofAnother);
    }

    /** Anything else that makes the configuration unusable. */
    public void fault(String setting, String problem) {
        fault(new Fault(setting, problem, origin(setting)));
    }

    void fault(Fault fault) {
        faults.add(fault);
    }

    /** Something that was hardly meant so, and can be lived with. */
    public void warn(String setting, String sentence) {
        warn(new Fault(setting, sentence, origin(setting)));
    }

    void warn(Fault warning) {
        warnings.add(warning);
    }

    /** Warns that something else is used than what is written. */
    void correct(String setting, String sentence) {
        var correction = new Fault(setting, sentence, origin(setting));
        corrections.add(correction);
        warn(correction);
    }

    /** Makes faults of what was corrected, for a reader who need not go on. */
    void insist() {
        warnings.removeAll(corrections);
        faults.addAll(corrections);
    }

    /** For something that is read of the same configuration, and judged on its own. */
    Problems apart() {
        return new Problems(origins, List.of());
    }

    /**
     * A value that is used as text; empty for a list or a map. Warns when it is not the text that was written: YAML takes 0123 for 83, and a
     * cluster that was made so goes on with it.
     */
    Optional<String> text(String setting, Object value) {
        Optional<String> text = ScalarText.of(value);
        text.ifPresent(counts -> compare(setting, counts));
        return text;
    }

    /** The warnings about such settings alone. */
    List<Fault> respelled() {
        return List.copyOf(respelled);
    }

    /** The same of a map whose values are passed on as they are, and are text to whoever gets them. */
    void compare(String section, Map<String, ?> values) {
        values.forEach((name, value) -> compare(section + "." + name, String.valueOf(value)));
    }

    /** Warns when a number or a boolean counts in another spelling than the one that was written. */
    private void compare(String setting, String counts) {
        Optional<String> written = Optional.ofNullable(origins.get(setting)).flatMap(SettingOrigin::written);
        if (written.isEmpty() || written.get().equals(counts)) {
            return;
        }
        boolean isWord = Character.isLetter(written.get().charAt(0));
        String sentence = Secrets.isSetting(setting)
                ? "is not used as written: without quotes, YAML reads it as a %s. Write the value that is in use, in quotes."
                        .formatted(isWord ? "boolean, on or off" : "number (010 becomes 8)")
                : "is read as '%1$s', because %2$s without quotes is a YAML %3$s. Write '%1$s' to keep that value, or '%2$s' if you meant that."
                        .formatted(counts, written.get(), isWord ? "boolean" : "number");
        var warning = new Fault(setting, sentence, origin(setting));
        respelled.add(warning);
        warn(warning);
    }

    /** Remembers that a setting has a meaning. */
    void know(String setting) {
        known.add(setting);
    }

    /** The paths of all settings that were asked for, given or not. */
    Set<String> known() {
        return known;
    }

    /** Whether there is a fault in a setting, in a section around it, or below it. */
    public boolean isFaulty(String setting) {
        return faults.stream()
                .map(Fault::setting)
                .anyMatch(faulty -> (setting + ".").startsWith(faulty + ".") || faulty.startsWith(setting + "."));
    }

    public List<Fault> faults() {
        return List.copyOf(faults);
    }

    public List<Fault> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * The value with its warnings, when it can be used.
     *
     * @throws InvalidSettings with all faults when there is one
     */
    <T> Checked<T> orThrow(T value) {
        if (!faults.isEmpty()) {
            throw new InvalidSettings(faults());
        }
        return new Checked<>(value, sentences());
    }

    /** The warnings as an operator reads them. */
    List<String> sentences() {
        return warnings.stream().map(Fault::toString).toList();
    }

    /** Where the setting stands, or else the nearest section around it. */
    private Optional<SettingOrigin> origin(String setting) {
        return Stream.iterate(
                        setting, path -> !path.isEmpty(), path -> path.substring(0, Math.max(0, path.lastIndexOf('.'))))
                .flatMap(path -> Optional.ofNullable(origins.get(path)).stream())
                .findFirst();
    }

    private static String shown(String setting, Object value) {
        if (Secrets.isSetting(setting)) {
            return "the value (not shown)";
        }
        return switch (value) {
            case Map<?, ?> _ -> "a map";
            case List<?> _ -> "a list";
            default -> "'" + value + "'";
        };
    }
}
