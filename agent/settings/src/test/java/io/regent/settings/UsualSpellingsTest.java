package io.regent.settings;

import static io.regent.settings.GivenSettings.settings;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UsualSpellingsTest {

    @Test
    void times_take_a_unit() {
        assertThat(settings("{pgbouncer: {timeout: 7s}}")
                        .pgbouncer()
                        .orElseThrow()
                        .timeout())
                .hasSeconds(7);
        assertThat(settings("{watchdog: {safety_margin: 7s}}").watchdog())
                .isEqualTo(settings("{watchdog: {safety_margin: 7}}").watchdog());
    }

    @Test
    void backups_run_on_a_replica_or_the_primary() {
        assertThat(runOn("replica")).isEqualTo(runOn("standby")).isNotEqualTo(runOn("leader"));
        assertThat(runOn("primary")).isEqualTo(runOn("leader"));
    }

    private static Object runOn(String role) {
        return settings("{backup: {tool: wal-g, watch_only: true, run_on: %s}}".formatted(role))
                .backup();
    }
}
