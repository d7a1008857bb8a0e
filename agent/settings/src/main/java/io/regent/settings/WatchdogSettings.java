package io.regent.settings;

import io.regent.dcs.SynchronousMode;
import io.regent.settings.values.ScalarText;
import io.regent.watchdog.WatchdogPlan.Driver;
import io.regent.watchdog.WatchdogPlan.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code watchdog}.
 *
 * @param safetyMargin how long before the lease expires the watchdog fires; absent for half of the lease
 * @param configured whether the configuration has this section; without it, all values are defaults
 */
public record WatchdogSettings(
        Mode mode, Path device, Driver driver, Optional<Duration> safetyMargin, boolean configured) {

    private static final int DEFAULT_SAFETY_MARGIN = 5;
    private static final int HALF_OF_THE_LEASE = -1;

    /** Whether an agent with this section uses no watchdog. */
    public static boolean isOff(Map<String, Object> section) {
        return from(new Section("watchdog", section, new Problems()), /* configured= */ true)
                        .mode()
                == Mode.OFF;
    }

    /**
     * Whether a member is fine without a watchdog device, as after {@code regent init}. With a short lease, a watchdog resets a host that stalls for a few
     * seconds. That is not worth it if commits need a synchronous standby and the supervisor fences PostgreSQL, unless the operator has configured a watchdog.
     */
    public static boolean isOptional(boolean configured, boolean supervisor, ClusterSettings cluster) {
        return !configured
                && supervisor
                && cluster.shortLease().isPresent()
                && cluster.synchronous().mode() != SynchronousMode.OFF;
    }

    static WatchdogSettings from(Section section, boolean configured) {
        Mode mode = section.value("mode").map(value -> mode(section, value)).orElse(Mode.AUTOMATIC);
        long margin = section.seconds(
                        "safety_margin",
                        Duration.ofSeconds(DEFAULT_SAFETY_MARGIN),
                        HALF_OF_THE_LEASE,
                        Integer.MAX_VALUE)
                .toSeconds();
        var settings = new WatchdogSettings(
                mode,
                section.file("device").orElse(Path.of("/dev/watchdog")),
                section.choice("driver", Driver.DEFAULT, Driver.class),
                margin == HALF_OF_THE_LEASE ? Optional.empty() : Optional.of(Duration.ofSeconds(margin)),
                configured);
        section.reportUnknown();
        return settings;
    }

    /** Parses the mode. YAML reads an unquoted {@code off} as a boolean. An unknown value disables the watchdog, with a warning. */
    private static Mode mode(Section section, Object value) {
        String text = ScalarText.of(value).orElseGet(value::toString).strip().toLowerCase(Locale.ROOT);
        return switch (text) {
            case "off", "false", "disable", "disabled" -> Mode.OFF;
            case "automatic", "auto" -> Mode.AUTOMATIC;
            case "required", "require" -> Mode.REQUIRED;
            default -> {
                section.problems()
                        .warnAdjusted(
                                section.pathOf("mode"),
                                "%s is not known, it must be off, automatic or required; the watchdog is off."
                                        .formatted(value));
                yield Mode.OFF;
            }
        };
    }
}
