package io.regent.it.life;

import static io.regent.it.life.OutputComparison.matches;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputComparisonTest {

    private static final String TABLE = """
            +--------+----------------+-----------+----+
            | db1    | Leader         | running   |  1 |
            | db2    | Quorum Standby | streaming |  1 |
            """;

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            2027-01-04 19:38:33.19812 Switched to "db2"; 2031-11-30 01:02:03.4 Switched to "db3"
            Done after 0.1 s;                            Done after 12 s
            with 11.3 GB free;                           with 900 MB free
            up to 0/3D0000A0;                            up to 1A/3000060
            at 10.0.0.11:5432;                           at 10.2.0.17:5432
            backup 20270104-193814F;                     backup 20280101-000000F_20280102-000000I
            timeline 7, xid 8539;                        timeline 12, xid 741
            """)
    void what_varies_between_runs_is_ignored(String shown, String printed) {
        assertThat(matches(shown, printed)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            db1 is drained;            db1 is removed
            db1 is drained;            db1 is drained now
            2 standbys can be promoted; 0 standbys can be promoted
            main is on PostgreSQL 17;  main is on PostgreSQL 15
            at 10.0.0.11:5432;         at 10.0.0.11:6432
            Done after 1 s;            Done after 1 MB
            Waiting...;                Waiting for db1
            """)
    void a_changed_word_or_count_is_a_difference(String shown, String printed) {
        assertThat(matches(shown, printed)).isFalse();
    }

    @Test
    void a_table_may_have_other_widths_and_another_leader_but_no_other_states() {
        assertThat(matches(TABLE, """
                        +-----+----------------+-----------+-----+
                        | db1 | Quorum Standby | streaming | 100 |
                        | db2 | Leader         | running   | 100 |
                        """)).isTrue();
        assertThat(matches(TABLE, TABLE.replace("streaming", "stopped"))).isFalse();
    }

    @Test
    void lines_are_left_out_only_where_the_page_has_three_dots() {
        assertThat(matches("a\n...\nd", "a\nb\nc\nd\n")).isTrue();
        assertThat(matches("a\n...\nd", "a\nd\n")).isTrue();
        assertThat(matches("a\n...\nd", "a\nb\nand d\n")).isFalse();
        assertThat(matches("a\n...\nd", "a\nd\ne\n")).isFalse();
        assertThat(matches("a\nd", "a\nb\nd\n")).isFalse();
        assertThat(matches("a\nd", "d\na\n")).isFalse();
    }
}
