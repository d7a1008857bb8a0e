package io.regent.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.postgres.ListenAddresses;
import io.regent.postgres.SampleSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionsTest {

    /** Linux drops a handshake while the listen queue is full, as a firewall does. Other sessions wait 5 s for theirs. */
    @Test
    void the_monitoring_session_gives_up_a_dropped_handshake_sooner_than_other_sessions(@TempDir Path folder)
            throws IOException {
        InetAddress host = InetAddress.ofLiteral("127.0.0.1");
        try (var server = new ServerSocket(0, 1, host);
                var _ = new Socket(host, server.getLocalPort());
                var _ = new Socket(host, server.getLocalPort())) {
            var settings = SampleSettings.changed(
                    SampleSettings.in(folder, Map.of()),
                    Map.of("listen", new ListenAddresses(List.of("127.0.0.1"), server.getLocalPort())));
            long began = System.nanoTime();

            assertThatThrownBy(() -> Sessions.monitoring(settings, Duration.ofMinutes(1)))
                    .hasRootCauseInstanceOf(SocketTimeoutException.class);

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(5));
        }
    }
}
