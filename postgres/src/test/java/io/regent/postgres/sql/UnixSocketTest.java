package io.regent.postgres.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.Spec;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class UnixSocketTest {

    @TempDir
    Path folder;

    /** As a postmaster that hangs, while its clients go on trying. */
    @Test
    @Timeout(60)
    @Spec("LES-047")
    void nobody_waits_for_longer_than_the_limit_to_be_accepted() throws IOException {
        var address = UnixDomainSocketAddress.of(folder.resolve("socket"));
        List<UnixSocket> clients = new ArrayList<>();
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(address, 1);

            assertThatThrownBy(() -> {
                        while (true) {
                            clients.add(new UnixSocket(address.getPath()));
                            clients.getLast().connect(address, 200);
                        }
                    })
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasMessageContaining("timed out after 200 ms");
        } finally {
            for (UnixSocket client : clients) {
                client.close();
            }
        }
    }
}
