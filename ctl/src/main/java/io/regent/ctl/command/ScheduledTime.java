package io.regent.ctl.command;

import io.regent.ctl.session.Refusal;
import io.regent.dcs.wire.Wire;
import io.regent.dcs.wire.WrittenTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** When something is to happen, as the operator writes it. */
final class ScheduledTime {

    static final String NOW = "now";

    private static final DateTimeFormatter MINUTES = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm");

    private ScheduledTime() {}

    /**
     * Reads a time; without a zone it is the local one, and without a date it is today.
     *
     * @return empty for at once
     * @throws Refusal when the text is no date and time
     */
    static Optional<OffsetDateTime> of(String text) {
        if (text.isBlank() || text.strip().equalsIgnoreCase(NOW)) {
            return Optional.empty();
        }
        return Optional.of(WrittenTime.read(text)
                .map(written -> written.at(ZoneId.systemDefault(), Instant.now()))
                .orElseThrow(() -> new Refusal(
                        "Unable to parse scheduled timestamp (" + text
                                + "). It should be in an unambiguous format (e.g. ISO 8601)",
                        "Write it like " + example())));
    }

    /** The next hour, as an example of how to write a time. */
    static String example() {
        return LocalDateTime.now(ZoneId.systemDefault()).plusHours(1).format(MINUTES);
    }

    /** As it is sent to a member. */
    static String iso(OffsetDateTime time) {
        return Wire.timestamp(time.truncatedTo(ChronoUnit.MICROS));
    }
}
