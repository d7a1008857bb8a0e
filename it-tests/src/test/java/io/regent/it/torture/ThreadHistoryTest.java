package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadHistoryTest {

    /** The event is at second 10, threads must commit after second 15, and it is now second 40. An {@code x} marks a failure. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 2x 9 11 12 14 16      | 2 | 0 | true
            9 17 18                 | 8 | 0 | true
            9 11x 12 13x 14 16      | 5 | 2 | true
            9 11                    | 29 | 0 | false
            9 12 16 17x             | 24 | 1 | false
            """)
    void an_outage_lasts_until_the_commit_after_the_last_failure(
            String transactions, double seconds, long failures, boolean isOver) {
        var history = new ThreadHistory();
        for (String transaction : transactions.split(" ", -1)) {
            history.add(Double.parseDouble(transaction.replace("x", "")), !transaction.endsWith("x"));
        }

        assertThat(history.outage(10, 15, 40)).isEqualTo(new ThreadHistory.Outage(seconds, failures, isOver));
    }
}
