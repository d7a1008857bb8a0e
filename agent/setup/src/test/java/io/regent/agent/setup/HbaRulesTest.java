package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HbaRulesTest {

    @Test
    void a_role_gets_a_local_line_unless_the_first_that_matches_asks_for_its_password() {
        assertThat(HbaRules.missingLocalLine(List.of("local all all peer", "local all regent md5"), "regent"))
                .contains("local all regent scram-sha-256");
        assertThat(HbaRules.missingLocalLine(List.of("local all postgres peer", "local all all md5"), "regent"))
                .isEmpty();
    }

    private static final Map<String, String> USERS = Map.of("superuser", "the boss", "replication", "replicator");
    private static final List<String> INITIAL = HbaRules.initial("10.0.0.0/24", List.of("10.0.0.0/24"), "postgres");

    @Test
    void only_a_host_in_another_network_gets_lines() {
        assertThat(HbaRules.missingLines(INITIAL, USERS, List.of("10.0.0.12", "10.1.0.5")))
                .containsExactly(
                        "hostssl all \"the boss\" 10.1.0.5/32 scram-sha-256",
                        "hostssl replication replicator 10.1.0.5/32 scram-sha-256");
    }

    @Test
    void peer_never_admits_the_agents_role() {
        assertThat(INITIAL).startsWith("local all,replication regent scram-sha-256", "local all all peer");
    }

    @Test
    void the_first_matching_line_decides() {
        List<String> lines = Stream.concat(Stream.of("host replication all 0.0.0.0/0 reject"), INITIAL.stream())
                .toList();

        assertThat(HbaRules.missingLines(lines, USERS, List.of("10.0.0.12")))
                .containsExactly("hostssl replication replicator 10.0.0.12/32 scram-sha-256");
    }
}
