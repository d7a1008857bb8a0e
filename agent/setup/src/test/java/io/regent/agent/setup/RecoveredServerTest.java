package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.DynamicConfig;
import io.regent.settings.SharedSections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecoveredServerTest {

    @Test
    void tls_names_are_added_to_those_of_the_backup_for_the_whole_cluster() {
        var saved = new DynamicConfig(Map.of("regent", Map.of("tls_names", List.of("a.example", "b.example"))));

        DynamicConfig restored = RecoveredServer.withTlsNames(saved, List.of("b.example", "c.example"));

        assertThat(SharedSections.of(restored).tlsNames()).containsExactly("a.example", "b.example", "c.example");
    }
}
