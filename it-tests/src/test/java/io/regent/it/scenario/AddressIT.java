package io.regent.it.scenario;

import static io.regent.it.harness.WaitFor.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.FreePorts;
import io.regent.FullRun;
import io.regent.Spec;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Rest;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server that is to be found somewhere else. */
class AddressIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @Spec({"CFG-088", "CFG-090"})
    @FullRun.Only
    void a_leader_moves_when_its_server_starts_and_no_standby_loses_it_before() throws Exception {
        var processCluster = clusters.of(2);
        var leader = processCluster.awaitLeader();

        int port = namesAnotherAddress(leader, "127.0.0.1", "127.0.0.1,127.0.0.2", "127.0.0.2");
        keepsItsStandbyUntilTheRestart(processCluster, leader);
        assertThat(processCluster
                        .ctl("restart", processCluster.scope(), leader.name(), "--force")
                        .orFail())
                .contains("Success: restart on member");
        isFoundAt(processCluster, leader, "127.0.0.2", port);

        port = namesAnotherAddress(leader, "127.0.0.1,127.0.0.2", "127.0.0.1", "127.0.0.1");
        keepsItsStandbyUntilTheRestart(processCluster, leader);
        leader.killPostgres();
        isFoundAt(processCluster, leader, "127.0.0.1", port);
        assertThat(processCluster.awaitLeader()).isSameAs(leader);
    }

    /** Returns the new port. */
    private static int namesAnotherAddress(Node node, String listened, String listens, String host) throws IOException {
        int port = FreePorts.next();
        Files.writeString(
                node.configuration(),
                Files.readString(node.configuration())
                        .replace(
                                "listen: %s:%d".formatted(listened, node.postgresPort()),
                                "listen: %s:%d".formatted(listens, port))
                        .replaceAll(
                                "connect_address: .*:" + node.postgresPort(),
                                "connect_address: %s:%d".formatted(host, port)));
        return port;
    }

    private static void keepsItsStandbyUntilTheRestart(ProcessCluster processCluster, Node leader) throws Exception {
        var standby = processCluster.replicas().getFirst();
        JsonNode before = member(standby, leader);
        List<String> senders = senders(leader);
        processCluster
                .ctl("reload", processCluster.scope(), leader.name(), "--force")
                .orFail();
        WaitFor.until(
                "the members to know that a restart is due",
                PATIENCE,
                () -> member(standby, leader).path("pending_restart").asBoolean());
        long contact = lastContact(standby);
        WaitFor.until(
                "the standby to have looked where it finds its leader",
                PATIENCE,
                () -> lastContact(standby) > contact + 5);

        assertThat(member(standby, leader).path("host")).isEqualTo(before.path("host"));
        assertThat(member(standby, leader).path("port")).isEqualTo(before.path("port"));
        assertThat(senders(leader)).as("the connection of the standby").isEqualTo(senders);
    }

    private static void isFoundAt(ProcessCluster processCluster, Node leader, String host, int port) {
        leader.movedTo(port);
        WaitFor.until("%s to be found at %s:%d".formatted(leader, host, port), PATIENCE, () -> {
            var member = member(leader, leader);
            return member.path("host").asText().equals(host)
                    && member.path("port").asInt() == port;
        });
        processCluster.awaitSettled();
    }

    /** The leader as another member knows it. */
    private static JsonNode member(Node asked, Node wanted) throws IOException {
        return Rest.get(asked.url("/cluster"))
                .json()
                .path("members")
                .valueStream()
                .filter(member -> member.path("name").asText().equals(wanted.name()))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> senders(Node leader) throws SQLException {
        return Sql.query(leader, "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'");
    }

    /** Seconds of the epoch at which the store last answered the member. */
    private static long lastContact(Node node) throws IOException {
        return Rest.get(node.url("/patroni")).json().path("dcs_last_seen").asLong();
    }
}
