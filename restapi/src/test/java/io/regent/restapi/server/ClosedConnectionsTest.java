package io.regent.restapi.server;

import static io.regent.restapi.TestSettings.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.Spec;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** However many clients come and go, the heap holds no more connections than may be open. */
class ClosedConnectionsTest {

    private static final int MOST = 8;
    private static final int CLIENTS = 200;
    /** Each I/O thread may still be busy with some that it is closing. */
    private static final int FEW = 3 * MOST;

    private final Queue<WeakReference<ServerConnection>> served = new ConcurrentLinkedQueue<>();
    private final RequestPool withoutPlaces = new RequestPool(0, new RequestMemory(0));
    private final Listeners listeners = new Listeners(this::handle, MOST);
    private final RawClient client =
            new RawClient(listeners.open(PLAIN.settings()).port());
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        withoutPlaces.close();
        listeners.close();
    }

    @Test
    @Spec("LES-140")
    void a_connection_that_was_answered_and_closed_leaves_the_heap() {
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(client.say("GET /liveness HTTP/1.1\r\nHost: x\r\n\r\n")).startsWith("HTTP/1.0 200");
        }

        assertThat(inTheHeap()).isLessThan(FEW);
    }

    @Test
    @Spec("LES-140")
    void a_request_that_waits_for_a_place_leaves_the_heap_with_its_connection() throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            send("GET /cluster HTTP/1.1\r\nHost: x\r\n\r\n");
            Await.until(() -> served.size() == sockets.size());
        }

        assertThat(inTheHeap()).isLessThan(FEW);
    }

    @Test
    void a_client_that_runs_out_of_time_is_disconnected() throws IOException {
        Socket socket = send("GET /hurry HTTP/1.1\r\nHost: x\r\n\r\n");

        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    private Socket send(String request) throws IOException {
        Socket socket = client.connected();
        sockets.add(socket);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private void handle(HttpServerExchange exchange) {
        served.add(new WeakReference<>(exchange.getConnection()));
        if (exchange.getRequestPath().equals("/liveness")) {
            ReplyWriter.sendStatusLine(exchange, 200);
            return;
        }
        if (exchange.getRequestPath().equals("/hurry")) {
            ClientConnection.of(exchange).closeAfter(Duration.ZERO);
        }
        withoutPlaces.handle(exchange, HttpServerExchange::endExchange);
    }

    private long inTheHeap() {
        System.gc();
        return served.stream().filter(connection -> !connection.refersTo(null)).count();
    }
}
