package io.regent.dcs.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryTimeTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2027-01-03 14:05:00.123 CET       | UTC                 | 2027-01-03T13:05:00.123Z
            2027-07-03 14:05:00 CEST          | UTC                 | 2027-07-03T12:05:00Z
            2027-07-03 14:05:00 CET           | Europe/Berlin       | 2027-07-03T13:05:00Z
            2027-10-31 02:30:00 CEST          | Europe/Berlin       | 2027-10-31T00:30:00Z
            2027-10-31 02:30:00 CET           | Europe/Berlin       | 2027-10-31T01:30:00Z
            2027-01-03 14:05:00.123 UTC       | Asia/Tokyo          | 2027-01-03T14:05:00.123Z
            2027-01-03 14:05:00.123 -03       | UTC                 | 2027-01-03T17:05:00.123Z
            2027-01-03 14:05:00 +0545         | UTC                 | 2027-01-03T08:20:00Z
            Sun Jan 3 14:05:00 EST 2027       | UTC                 | 2027-01-03T19:05:00Z
            2027-01-03 14:05 CST              | America/Chicago     | 2027-01-03T20:05:00Z
            2027-01-03 14:05 PST              | America/Los_Angeles | 2027-01-03T22:05:00Z
            2027-01-03 14:05 IST              | Asia/Kolkata        | 2027-01-03T08:35:00Z
            2027-01-03 14:05 America/New_York | UTC                 | 2027-01-03T19:05:00Z
            14:05                             | Europe/Berlin       | 1970-01-01T13:05:00Z
            """)
    void a_time_is_read_as_a_server_log_means_it(String text, ZoneId host, Instant expected) {
        assertThat(RecoveryTime.parse(text, host, Instant.EPOCH)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2027-10-31 02:30               | Europe/Berlin    | show it twice. Write the UTC offset as its zone: +02:00 or +01:00
            2027-03-28 02:30 Europe/Berlin | UTC              | does not exist in Europe/Berlin
            2027-01-03 14:05 IST           | Europe/Berlin    | IST names several time zones
            2027-01-03 14:05 CST           | America/New_York | -06:00 or -05:00 or +08:00
            """)
    void a_time_that_is_not_exactly_one_instant_is_refused(String text, ZoneId host, String reason) {
        assertThatThrownBy(() -> RecoveryTime.parse(text, host, Instant.EPOCH)).hasMessageContaining(reason);
    }
}
