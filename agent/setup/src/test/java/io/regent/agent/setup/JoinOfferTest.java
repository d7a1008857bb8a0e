package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.regent.pki.Applicant;
import io.regent.settings.AgentSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinOfferTest {

    @Test
    void a_new_member_gets_the_api_users_and_keeps_reading_closed(@TempDir Path data) {
        String yaml = """
                scope: demo
                name: a
                etcd3: {host: '127.0.0.1:2379'}
                restapi:
                  listen: 10.0.0.11:8008
                  authentication: {username: u, password: p}
                  anonymous_read: false
                  users: {zoe: {role: admin, password: z}, al: {role: read, password: a}}
                postgresql:
                  listen: 10.0.0.11:5432
                  data_dir: %s
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                """.formatted(data);
        AgentSettings file = AgentSettings.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", yaml))
                .value();
        var offer = new JoinOffer(() -> file, () -> fail("only a preview queries the server"));

        ClusterProfile cluster = JoinDocument.read(offer.of(new Applicant("b", false, List.of("b")), Map.of(), false))
                .cluster();

        assertThat(cluster.secrets()).isEqualTo(Map.of("restapi", "p", "user.1", "a", "user.2", "z"));
        assertThat(cluster.api().settings(Path.of("/s")))
                .hasToString(
                        "{users={al={role=read, password_file=/s/user.1}, zoe={role=admin, password_file=/s/user.2}}, anonymous_read=false}");
    }
}
