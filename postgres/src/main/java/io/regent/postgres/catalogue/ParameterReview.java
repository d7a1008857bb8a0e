package io.regent.postgres.catalogue;

import io.regent.postgres.files.PostgresqlConf;
import io.regent.postgres.parameters.ControlledParameters;
import io.regent.postgres.parameters.SettingsCatalogue;
import io.regent.postgres.parameters.UsableParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What becomes of parameters that somebody is about to write for all members. In a log that is told too late, and to others.
 *
 * @param faults values that no member can use
 * @param warnings of what is left out, or used in another way than it is written
 */
public record ParameterReview(List<String> faults, List<String> warnings) {

    public ParameterReview {
        faults = List.copyOf(faults);
        warnings = List.copyOf(warnings);
    }

    /**
     * Judges by what is known of a version of PostgreSQL. Of a text only the server knows whether it can use it.
     *
     * @param parameters by name in lower case
     */
    public static ParameterReview of(Map<String, Object> parameters, int majorVersion) {
        SettingsCatalogue catalogue = SettingsTable.of(majorVersion);
        var faults = new ArrayList<>(ControlledParameters.faults(parameters, catalogue));
        Map<String, Object> others = PostgresqlConf.users(parameters, majorVersion);
        others.entrySet().removeIf(parameter -> {
            Optional<String> fault = UsableParameters.fault(parameter.getKey(), parameter.getValue(), catalogue);
            fault.ifPresent(faults::add);
            return fault.isPresent();
        });
        UsableParameters usable = UsableParameters.of(others, catalogue);
        for (String name : others.keySet()) {
            usable = catalogue.lacks(name) ? usable.withoutUnknown(name, catalogue) : usable;
        }
        return new ParameterReview(faults, usable.warnings());
    }

    /** The same where nobody knows the version: what holds for all of them, in the words of the newest. */
    public static ParameterReview inAnyVersion(Map<String, Object> parameters) {
        var faults = new ArrayList<String>();
        var warnings = new ArrayList<String>();
        parameters.forEach((name, value) -> {
            List<ParameterReview> reviews = SettingsTable.versions().stream()
                    .map(version -> of(Map.of(name, value), version))
                    .toList();
            if (reviews.stream().noneMatch(review -> review.faults().isEmpty())) {
                faults.addAll(reviews.getLast().faults());
            } else if (reviews.stream().noneMatch(ParameterReview::isEmpty)) {
                warnings.addAll(reviews.getLast().all());
            }
        });
        return new ParameterReview(faults, warnings);
    }

    /** Whether a parameter is left out for its name, whatever its value. One that is translated for the version is not. */
    public static boolean isUnknown(String name, int majorVersion) {
        return PostgresqlConf.users(Map.of(name.toLowerCase(Locale.ROOT), "1"), majorVersion).keySet().stream()
                .anyMatch(SettingsTable.of(majorVersion)::lacks);
    }

    private boolean isEmpty() {
        return all().isEmpty();
    }

    private List<String> all() {
        return Stream.concat(faults.stream(), warnings.stream()).toList();
    }
}
