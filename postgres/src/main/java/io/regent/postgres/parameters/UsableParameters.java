package io.regent.postgres.parameters;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The user's parameters that can be written to the configuration file. An invalid one is left out, because PostgreSQL would fail to start with it, and could
 * ignore the other changes at a reload.
 *
 * @param values the values to write, by lower-case name, in the order of the configuration
 * @param warnings one for each value that is ignored or adjusted, naming the parameter, the value and what is allowed
 * @param refused the warnings about values that this version rejects. Unknown names are not included, because they are normal while members run different
 *     versions
 */
public record UsableParameters(Map<String, String> values, List<String> warnings, List<String> refused) {

    /** Valid parameter names. Any other name would be a syntax error that invalidates the whole file. */
    private static final Pattern NAME = Pattern.compile("[a-z_][a-z0-9_$]*(\\.[a-z_][a-z0-9_$]*)*");

    /** Include directives, which are not parameters. As in Patroni, they are valid input, but are ignored with a warning. */
    private static final Set<String> DIRECTIVES = Set.of("include", "include_if_exists", "include_dir");

    public UsableParameters {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
        warnings = List.copyOf(warnings);
        refused = List.copyOf(refused);
    }

    /**
     * Validates the configured parameters against the catalog. Those that it does not list are kept: they may belong to an extension or to a later minor
     * version, so only the server can validate them.
     */
    public static UsableParameters of(Map<String, Object> configured, SettingsCatalogue catalogue) {
        var values = new LinkedHashMap<String, String>();
        var warnings = new ArrayList<String>();
        var refused = new ArrayList<String>();
        configured.forEach((name, value) -> {
            String text = GucText.of(name, value);
            String key = name.toLowerCase(Locale.ROOT);
            if (DIRECTIVES.contains(key)) {
                warnings.add(
                        "postgresql.parameters.%s: an include directive is not a parameter; it is ignored. Put it into postgresql.base.conf, or into the file that postgresql.custom_conf names"
                                .formatted(name));
                return;
            }
            switch (verdict(key, text, catalogue)) {
                case ServerSetting.Verdict.Accepted() -> values.put(key, text);
                case ServerSetting.Verdict.Clamped(String nearest, String allowed) -> {
                    values.put(key, nearest);
                    warnings.add(notAllowed(name, text, allowed) + "; " + nearest + " is used");
                }
                case ServerSetting.Verdict.Refused _, ServerSetting.Verdict.InvalidName _ ->
                    fault(name, value, catalogue).ifPresent(fault -> refused.add(fault + "; it is ignored"));
            }
        });
        warnings.addAll(refused);
        return new UsableParameters(values, warnings, refused);
    }

    /** An error message that names the parameter, its value and what is allowed; empty if the value can be used, adjusted or not. */
    public static Optional<String> fault(String name, Object value, SettingsCatalogue catalogue) {
        String text = GucText.of(name, value);
        return switch (verdict(name.toLowerCase(Locale.ROOT), text, catalogue)) {
            case ServerSetting.Verdict.Accepted _, ServerSetting.Verdict.Clamped _ -> Optional.empty();
            case ServerSetting.Verdict.Refused(String allowed) -> Optional.of(notAllowed(name, text, allowed));
            case ServerSetting.Verdict.InvalidName() ->
                Optional.of("postgresql.parameters.%s: invalid parameter name".formatted(name));
        };
    }

    private static ServerSetting.Verdict verdict(String name, String value, SettingsCatalogue catalogue) {
        if (!NAME.matcher(name).matches()) {
            return new ServerSetting.Verdict.InvalidName();
        }
        return catalogue
                .find(name)
                .filter(serverSetting -> catalogue.isExactVersion())
                .map(serverSetting -> serverSetting.validate(value))
                .orElseGet(ServerSetting.Verdict.Accepted::new);
    }

    /** A copy without a parameter that the server does not know. */
    public UsableParameters withoutUnknown(String name, SettingsCatalogue catalogue) {
        String otherVersionsHint = catalogue
                .versionsWith(name)
                .map(versions -> ", it exists in PostgreSQL " + versions)
                .orElse("");
        return without(
                name,
                refused,
                "postgresql.parameters.%s: unknown parameter in PostgreSQL %s%s; it is ignored"
                        .formatted(name, SettingsCatalogue.formatVersion(catalogue.majorVersion()), otherVersionsHint));
    }

    /** A copy without a parameter that the server has rejected for the given reason. */
    public UsableParameters withoutRefused(String name, String reason) {
        String warning = "postgresql.parameters.%s: rejected by PostgreSQL: %s; it is ignored".formatted(name, reason);
        return without(name, with(refused, warning), warning);
    }

    private static List<String> with(List<String> messages, String warning) {
        return Stream.concat(messages.stream(), Stream.of(warning)).toList();
    }

    private UsableParameters without(String name, List<String> nowRefused, String warning) {
        var rest = new LinkedHashMap<>(values);
        rest.remove(name);
        return new UsableParameters(rest, with(warnings, warning), nowRefused);
    }

    private static String notAllowed(String name, String text, String allowed) {
        return "postgresql.parameters.%s: %s is not allowed, it must be %s".formatted(name, text, allowed);
    }
}
