package io.regent.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FreePorts;
import io.regent.dcs.Dcs;
import io.regent.dcs.HostPort;
import io.regent.dcs.MemberName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WitnessCheckTest {

    private static final MemberName FIRST = new MemberName("node-0");
    private static final MemberName SECOND = new MemberName("node-1");

    @Test
    void only_a_third_host_reports_which_of_two_ports_it_reaches(@TempDir Path folder) throws IOException {
        try (var members = new TestMembers(folder, 3, Map.of("password", "secret")).startAll();
                Dcs dcs = members.open();
                var listening = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            var open = new HostPort("127.0.0.1", listening.getLocalPort());
            var closed = new HostPort("127.0.0.1", FreePorts.next());

            assertThat(dcs.connectFromWitnesses(Map.of(FIRST, closed, SECOND, open)))
                    .containsExactly(Set.of(SECOND));
            assertThat(dcs.connectFromWitnesses(Map.of(FIRST, closed, SECOND, closed)))
                    .containsExactly(Set.of());
            assertThat(dcs.connectFromWitnesses(Map.of(FIRST, open, SECOND, open, new MemberName("other"), open)))
                    .as("three servers")
                    .isEmpty();

            members.stop(2);

            assertThat(dcs.connectFromWitnesses(Map.of(FIRST, open, SECOND, open)))
                    .isEmpty();
        }
    }
}
