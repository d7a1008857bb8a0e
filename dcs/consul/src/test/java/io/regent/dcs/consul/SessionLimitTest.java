package io.regent.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SessionLimitTest {

    @Test
    void the_limit_is_read_from_the_words_of_the_refusal() {
        assertThat(AgentSession.minimumTtl("Invalid Session TTL '500000000', must be between [10s=24h0m0s]"))
                .contains(Duration.ofSeconds(10));
        assertThat(AgentSession.minimumTtl("Invalid Session TTL '5', must be between [1m0.5s=24h0m0s]"))
                .contains(Duration.ofMillis(60_500));
        assertThat(AgentSession.minimumTtl("No cluster leader")).isEmpty();
    }
}
