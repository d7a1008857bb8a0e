package io.regent.settings;

import io.regent.dcs.Secrets;
import io.regent.settings.yaml.MalformedYaml;
import io.regent.settings.yaml.Yaml;
import io.regent.settings.yaml.YamlDocument;
import io.regent.settings.yaml.YamlDocument.Doubt;
import io.regent.settings.yaml.YamlDocument.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * YAML that somebody has typed, in a file or on a command line.
 *
 * @param value as {@link YamlDocument#value}
 * @param origins where each setting stands, by its path: {@code postgresql.listen}
 * @param warnings about the text, whatever the settings mean; none shows a value
 */
public record TypedText(@Nullable Object value, Map<String, SettingOrigin> origins, List<Fault> warnings) {

    public TypedText {
        origins = Collections.unmodifiableMap(new LinkedHashMap<>(origins));
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads a whole document.
     *
     * @param source as messages name it
     * @throws MalformedYaml when the text is no YAML
     */
    public static TypedText document(String text, String source) {
        return value(text, "", source);
    }

    /**
     * Reads the value of one setting.
     *
     * @param setting its path; empty for a whole document, where lines are told
     * @param source as messages name it
     * @throws MalformedYaml when the text is no YAML
     */
    public static TypedText value(String text, String setting, String source) {
        YamlDocument read = Yaml.read(text);
        Map<String, SettingOrigin> origins = new LinkedHashMap<>();
        Map<String, Integer> lines = new LinkedHashMap<>(read.lines());
        lines.putIfAbsent("", 0);
        lines.forEach((path, line) -> origins.put(
                below(setting, path),
                new SettingOrigin(
                        source,
                        setting.isEmpty() ? line : 0,
                        Optional.ofNullable(read.written().get(path)))));
        List<Fault> warnings = new ArrayList<>();
        for (Doubt doubt : read.doubts()) {
            String path = below(setting, doubt.path());
            // a comment behind a value is usual, and in a password it is most likely the rest of it
            if (doubt.reason() != Reason.COMMENT || Secrets.isSetting(path)) {
                SettingOrigin settingOrigin = new SettingOrigin(source, setting.isEmpty() ? doubt.line() : 0);
                warnings.add(new Fault(path, doubt.reason().sentence(), Optional.of(settingOrigin)));
            }
        }
        return new TypedText(read.value(), origins, warnings);
    }

    private static String below(String setting, String path) {
        return setting.isEmpty() || path.isEmpty() || path.startsWith("[") ? setting + path : setting + "." + path;
    }
}
