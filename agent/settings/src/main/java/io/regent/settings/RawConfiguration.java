package io.regent.settings;

import io.regent.dcs.DocumentPatch;
import io.regent.dcs.SecretMask;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.os.Privileges;
import io.regent.settings.values.UnicodeText;
import io.regent.settings.yaml.MalformedYaml;
import io.regent.settings.yaml.Yaml;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The local configuration before its settings are parsed: the content of the files, overridden by environment variables.
 *
 * @param document nested maps, lists and values, unknown keys included, in the order of the files
 * @param origins where each setting was read, by its path: {@code postgresql.listen}
 * @param warnings about the YAML text and the environment variables, independent of the meaning of the settings
 */
public record RawConfiguration(Map<String, Object> document, Map<String, SettingOrigin> origins, List<Fault> warnings) {

    /** The environment variable that holds a whole configuration as YAML, in place of a file. */
    static final String CONFIGURATION_VARIABLE = "PATRONI_CONFIGURATION";

    public RawConfiguration {
        document = Collections.unmodifiableMap(new LinkedHashMap<>(document));
        origins = Map.copyOf(origins);
        warnings = List.copyOf(warnings);
    }

    /** The configuration as YAML, with its secrets masked. */
    public String withoutSecrets() {
        return Yaml.write(SecretMask.document(document));
    }

    /** A collector for parsing this configuration, which starts with the warnings found while loading it. */
    Problems problems() {
        return problems(warning -> true);
    }

    /** A collector that starts with only those warnings that match {@code warningFilter}. */
    Problems problems(Predicate<Fault> warningFilter) {
        return new Problems(origins, warnings.stream().filter(warningFilter).toList());
    }

    /** Omits the values, which can be passwords. */
    @Override
    public String toString() {
        return "Configuration" + document.keySet();
    }

    /**
     * Reads a file, or all {@code *.yml} and {@code *.yaml} files of a directory in name order, with later files overriding earlier ones. Environment variables
     * override the files, and a {@linkplain ConversionDirectory#overrides conversion} overrides both. If there is no file, reads {@code PATRONI_CONFIGURATION} and ignores the other variables.
     *
     * @param environment the variables of the process
     * @throws InvalidSettings when a file cannot be read or is not a YAML map, or when there is no configuration at all
     */
    public static RawConfiguration load(Optional<Path> source, Map<String, String> environment) {
        Optional<String> inlineYaml =
                Optional.ofNullable(environment.get(CONFIGURATION_VARIABLE)).filter(text -> !text.isBlank());
        if (source.isPresent() && (inlineYaml.isEmpty() || Files.exists(source.get()))) {
            var layers = new Layers();
            files(source.get()).forEach(file -> layers.add(text(file), file.toString()));
            inlineYaml.ifPresent(_ -> layers.warn(new Fault(
                    CONFIGURATION_VARIABLE,
                    "has no effect, because %s is used.".formatted(source.get()),
                    Optional.empty())));
            layers.add(environment);
            layers.addOverrides();
            return layers.merged();
        }
        var layers = new Layers();
        source.ifPresent(missing -> layers.warn(new Fault(
                missing.toString(), "does not exist, %s is used".formatted(CONFIGURATION_VARIABLE), Optional.empty())));
        if (inlineYaml.isPresent()) {
            layers.add(inlineYaml.get(), CONFIGURATION_VARIABLE);
            layers.warnAboutIgnoredVariables(environment);
        } else if (!layers.add(environment)) {
            throw invalid(
                    "configuration",
                    "none found. Pass a file or a directory, or set " + CONFIGURATION_VARIABLE
                            + " or other PATRONI_ variables");
        }
        return layers.merged();
    }

    /** The configuration from one file alone. */
    public static RawConfiguration ofFile(Path file) {
        var layers = new Layers();
        layers.add(text(file), file.toString());
        return layers.merged();
    }

    /** The configuration from the environment alone, which may be empty. */
    public static RawConfiguration ofEnvironment(Map<String, String> environment) {
        if (!environment.getOrDefault(CONFIGURATION_VARIABLE, "").isBlank()) {
            return load(Optional.empty(), environment);
        }
        var layers = new Layers();
        layers.add(environment);
        return layers.merged();
    }

    private static List<Path> files(Path source) {
        if (!Files.isDirectory(source)) {
            return List.of(source);
        }
        try (Stream<Path> entries = Files.list(source)) {
            List<Path> files = entries.filter(Files::isRegularFile)
                    .filter(file ->
                            file.toString().endsWith(".yml") || file.toString().endsWith(".yaml"))
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                throw invalid(source.toString(), "contains no *.yml or *.yaml file");
            }
            return files;
        } catch (IOException e) {
            throw invalid(source.toString(), "cannot be read: " + ErrorText.of(e));
        }
    }

    private static String text(Path file) {
        if (!Files.exists(file)) {
            throw invalid(file.toString(), "does not exist");
        }
        try {
            return UnicodeText.decode(Files.readAllBytes(file));
        } catch (CharConversionException e) {
            throw invalid(file.toString(), ErrorText.of(e));
        } catch (AccessDeniedException e) {
            throw invalid(file.toString(), "cannot be read by this user");
        } catch (IOException e) {
            throw invalid(file.toString(), "cannot be read: " + ErrorText.of(e));
        }
    }

    private static InvalidSettings invalid(String what, String problem) {
        return new InvalidSettings(List.of(new Fault(what, problem, Optional.empty())));
    }

    /** Merges configuration sources, each overriding the previous ones. */
    private static final class Layers {

        private Map<String, Object> document = Map.of();
        private final Map<String, SettingOrigin> origins = new LinkedHashMap<>();
        private final List<Fault> warnings = new ArrayList<>();

        void warn(Fault warning) {
            warnings.add(warning);
        }

        void add(String text, String origin) {
            add(text, origin, Maps::overlaid);
        }

        void addOverrides() {
            ConversionDirectory.of(document)
                    .map(ConversionDirectory::overrides)
                    .filter(Files::exists)
                    .ifPresent(file -> {
                        Privileges.actAsWriterOf(file);
                        add(
                                text(file),
                                file.toString(),
                                (below, above) -> DocumentPatch.apply(Maps.overlaid(below, above), above));
                    });
        }

        private void add(String text, String origin, BinaryOperator<Map<String, Object>> merge) {
            UserYaml read;
            try {
                read = UserYaml.document(text, origin);
            } catch (MalformedYaml e) {
                throw invalid(origin, "is not valid YAML: " + e.getMessage());
            }
            if (!(read.value() instanceof Map<?, ?> map)) {
                throw invalid(
                        origin, read.value() == null ? "is empty" : "must have a map of settings at the top level");
            }
            Map<String, Object> above = Maps.withTextKeys(map);
            document = merge.apply(SecretSetting.withoutReplaced(document, above), above);
            origins.putAll(read.origins());
            warnings.addAll(read.warnings());
        }

        /** Applies the environment variables, ignoring blank ones. Returns whether any was set. */
        boolean add(Map<String, String> environment) {
            List<EnvironmentVariable> known = EnvironmentVariables.relevantTo(environment.keySet());
            Map<String, Object> given = Map.of();
            for (EnvironmentVariable variable : known) {
                Optional<String> text = variable.in(environment);
                if (text.isPresent()) {
                    given = Maps.with(given, variable.path(), text.get());
                }
            }
            document = SecretSetting.withoutReplaced(document, given);
            for (EnvironmentVariable variable : known) {
                Optional<String> text = variable.in(environment);
                if (text.isPresent()) {
                    document = Maps.with(document, variable.path(), variable.value(text.get()));
                    String setting = String.join(".", variable.path());
                    SettingOrigin settingOrigin = new SettingOrigin("environment variable " + variable.name(), 0);
                    origins.put(setting, settingOrigin);
                    variable.textWarning(text.get())
                            .ifPresent(
                                    textWarning -> warn(new Fault(setting, textWarning, Optional.of(settingOrigin))));
                }
            }
            warnings.addAll(UnknownVariables.warnings(environment, known));
            return !given.isEmpty();
        }

        /** Warns about each variable that is ignored because {@code PATRONI_CONFIGURATION} is set. */
        void warnAboutIgnoredVariables(Map<String, String> environment) {
            for (EnvironmentVariable variable : EnvironmentVariables.relevantTo(environment.keySet())) {
                if (variable.in(environment).isPresent()) {
                    warn(new Fault(
                            variable.name(),
                            "has no effect, because %s is set.".formatted(CONFIGURATION_VARIABLE),
                            Optional.empty()));
                }
            }
        }

        RawConfiguration merged() {
            return new RawConfiguration(document, origins, warnings);
        }
    }
}
