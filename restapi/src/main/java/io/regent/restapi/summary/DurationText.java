package io.regent.restapi.summary;

import java.time.Duration;
import java.util.Locale;

/** Formats the durations in the sentence about a leader change. */
final class DurationText {

    private static final Duration TENTH = Duration.ofMillis(100);
    private static final Duration DECIMAL_BELOW = Duration.ofSeconds(10);
    private static final Duration SECONDS_BELOW = Duration.ofMinutes(2);

    private DurationText() {}

    static String of(Duration span) {
        if (span.compareTo(DECIMAL_BELOW) < 0) {
            return String.format(Locale.ROOT, "%.1f s", Math.max(0, span.toMillis()) / 1000.0);
        }
        return span.compareTo(SECONDS_BELOW) < 0 ? span.toSeconds() + " s" : span.toMinutes() + " min";
    }

    /** For an upper bound, which rounding must not shorten. */
    static String roundedUp(Duration span) {
        Duration unit = span.compareTo(DECIMAL_BELOW) < 0
                ? TENTH
                : span.compareTo(SECONDS_BELOW) < 0 ? Duration.ofSeconds(1) : Duration.ofMinutes(1);
        return of(unit.multipliedBy(span.plus(unit).minusNanos(1).dividedBy(unit)));
    }
}
