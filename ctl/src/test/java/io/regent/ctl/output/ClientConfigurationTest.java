package io.regent.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Unusual names and addresses; real clients use the output in ClientsIT. */
class ClientConfigurationTest {
    private final ClientConfiguration clients = new ClientConfiguration(
            List.of(
                    new Member(
                            new MemberName("a #1"),
                            Map.of(
                                    "conn_url",
                                    "postgres://[fd00::1]:5433/postgres",
                                    "api_url",
                                    "https://api-a/patroni")),
                    new Member(
                            new MemberName("b"),
                            Map.of("conn_url", "postgres://b/postgres", "api_url", "http://b:8008/patroni"))),
            false);

    @Test
    void each_client_gets_its_own_quoting() {
        var tls = Map.of("sslrootcert", "/ann's &/ca");

        assertThat(clients.libpq(ClientConfiguration.TargetRole.PRIMARY, tls))
                .startsWith("host=fd00::1,b port=5433,5432 ")
                .endsWith(" sslrootcert='/ann\\'s &/ca'");
        assertThat(clients.jdbc(ClientConfiguration.TargetRole.PRIMARY, tls))
                .startsWith("jdbc:postgresql://[fd00::1]:5433,b:5432/")
                .endsWith("&sslrootcert=%2Fann%27s+%26%2Fca");
        assertThat(clients.haproxy(Optional.of("/my ca"), false).lines().map(String::strip))
                .contains(
                        "server a:20:231 [fd00::1]:5433 check addr api-a port 443 check-ssl verify required ca-file '/my ca'",
                        "server b b:5432 check port 8008");
    }
}
