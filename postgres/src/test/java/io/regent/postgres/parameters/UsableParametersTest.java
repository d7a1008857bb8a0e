package io.regent.postgres.parameters;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.catalogue.SettingsTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsableParametersTest {

    @Test
    void a_value_that_is_allowed_is_written_as_it_stands() {
        var configured = new LinkedHashMap<String, Object>();
        configured.put("Work_Mem", "64MB");
        configured.put("autovacuum", false);
        configured.put("random_page_cost", 1.1);
        configured.put("synchronous_commit", "yes");
        configured.put("log_min_messages", "DEBUG");
        configured.put("pg_stat_statements.max", 100);
        configured.put("archive_command", "cp %p /archive/%f");

        var usable = UsableParameters.of(configured, SettingsTable.of(15));

        assertThat(usable.warnings()).isEmpty();
        assertThat(usable.values())
                .containsExactly(
                        Map.entry("work_mem", "64MB"),
                        Map.entry("autovacuum", "off"),
                        Map.entry("random_page_cost", "1.1"),
                        Map.entry("synchronous_commit", "yes"),
                        Map.entry("log_min_messages", "DEBUG"),
                        Map.entry("pg_stat_statements.max", "100"),
                        Map.entry("archive_command", "cp %p /archive/%f"));
    }

    @Test
    void every_word_that_a_server_lists_is_allowed_in_any_case() {
        for (SettingsTable.Row row : SettingsTable.bundled().rows()) {
            ServerSetting serverSetting = row.setting();
            if (!serverSetting.context().equals("internal")) {
                for (String word : serverSetting.enumValues()) {
                    assertThat(List.of(word, word.toUpperCase(Locale.ROOT)))
                            .allSatisfy(spelling -> assertThat(serverSetting.validate(spelling))
                                    .as("%s = %s", serverSetting.name(), spelling)
                                    .isEqualTo(new ServerSetting.Verdict.Accepted()));
                }
            }
        }
    }

    /** One such number would keep the agent busy for hours, or end it for want of memory. */
    @ParameterizedTest
    @ValueSource(strings = {"1e1000", "1e999999999", "1e-9999999999", "1e99999999999GB"})
    void a_number_that_nobody_can_mean_is_none(String number) {
        var usable = UsableParameters.of(Map.of("work_mem", number, "seq_page_cost", number), SettingsTable.of(15));

        assertThat(usable.values()).isEmpty();
        assertThat(usable.warnings()).hasSize(2).allMatch(warning -> warning.endsWith("; it is ignored"));
    }

    @Test
    void a_number_beyond_the_limits_becomes_the_nearest_one() {
        var usable = UsableParameters.of(Map.of("work_mem", "-5"), SettingsTable.of(15));

        assertThat(usable.values()).containsExactly(Map.entry("work_mem", "64"));
        assertThat(usable.warnings())
                .containsExactly(
                        "postgresql.parameters.work_mem: -5 is not allowed, it must be a number from 64 to 2147483647 in "
                                + "units of kB, or one with a unit (B, kB, MB, GB, TB); 64 is used");
    }

    @Test
    void the_limits_are_those_of_the_version() {
        Map<String, Object> configured = Map.of("maintenance_work_mem", "512kB");

        assertThat(UsableParameters.of(configured, SettingsTable.of(16)).values())
                .containsEntry("maintenance_work_mem", "1024");
        assertThat(UsableParameters.of(configured, SettingsTable.of(17)).values())
                .containsEntry("maintenance_work_mem", "512kB");
    }

    @Test
    void what_cannot_be_read_is_left_out_and_the_warning_says_what_is_allowed() {
        var configured = new LinkedHashMap<String, Object>();
        configured.put("statement_timeout", "5 minutes");
        configured.put("fsync", "perhaps");
        configured.put("wal_compression", "gzip");
        configured.put("data_checksums", "on");

        var usable = UsableParameters.of(configured, SettingsTable.of(15));

        assertThat(usable.values()).isEmpty();
        assertThat(usable.warnings())
                .containsExactly(
                        "postgresql.parameters.statement_timeout: 5 minutes is not allowed, it must be a number from 0 to "
                                + "2147483647 in units of ms, or one with a unit (us, ms, s, min, h, d); it is ignored",
                        "postgresql.parameters.fsync: perhaps is not allowed, it must be on or off; it is ignored",
                        "postgresql.parameters.wal_compression: gzip is not allowed, it must be one of pglz, lz4, zstd, on, off; "
                                + "it is ignored",
                        "postgresql.parameters.data_checksums: on is not allowed, it must be omitted, because the parameter is "
                                + "read-only; it is ignored");
    }

    @Test
    void what_would_make_the_file_unreadable_is_no_setting() {
        var usable = UsableParameters.of(Map.of("work mem", "1MB"), SettingsTable.of(15));

        assertThat(usable.values()).isEmpty();
        assertThat(usable.warnings())
                .containsExactly("postgresql.parameters.work mem: invalid parameter name; it is ignored");
    }

    @Test
    void an_include_directive_is_not_written_and_is_no_problem_of_the_member() {
        var usable = UsableParameters.of(Map.of("Include", "/etc/x.conf"), SettingsTable.of(15));

        assertThat(usable.values()).isEmpty();
        assertThat(usable.refused()).isEmpty();
        assertThat(usable.warnings()).hasSize(1);
    }

    @Test
    void an_unknown_one_is_left_out_and_the_warning_says_where_it_belongs() {
        var usable = UsableParameters.of(Map.of("io_method", "sync", "nosuch", 1), SettingsTable.of(15))
                .withoutUnknown("io_method", SettingsTable.of(15))
                .withoutUnknown("nosuch", SettingsTable.of(15));

        assertThat(usable.values()).isEmpty();
        assertThat(usable.warnings())
                .containsExactly(
                        "postgresql.parameters.io_method: unknown parameter in PostgreSQL 15, it exists in PostgreSQL 18 and later; it "
                                + "is ignored",
                        "postgresql.parameters.nosuch: unknown parameter in PostgreSQL 15; it is ignored");
    }

    @Test
    void a_version_to_come_is_not_judged() {
        assertThat(UsableParameters.of(Map.of("work_mem", "1kB"), SettingsTable.of(99))
                        .values())
                .containsExactly(Map.entry("work_mem", "1kB"));
    }
}
