package io.regent.restapi.server;

import static io.regent.restapi.TestSettings.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenersTest {

    /** One client is a crowd then. */
    private static final int MOST_CONNECTIONS = 7;

    private final Listeners listeners = new Listeners(ListenersTest::tellWhen, MOST_CONNECTIONS);
    private final HttpListener listener = listeners.open(PLAIN.settings());
    private final RawClient client = new RawClient(listener.port());

    @AfterEach
    void stop() {
        listener.close();
        listeners.close();
    }

    /** Again and again, because only a request that has come by then could be answered while its connection is accepted. */
    @Test
    void in_a_crowd_a_new_client_is_answered_after_a_look_at_the_others() throws IOException {
        for (int i = 0; i < 50; i++) {
            try (Socket other = client.connected()) {
                // The second answer shows that the connection has been counted in.
                ask(other);
                ask(other);

                assertThat(client.get("/")).endsWith("later");
            }
        }
    }

    @Test
    void who_asks_for_the_management_of_java_afterwards_has_it() throws MalformedObjectNameException {
        var beans = ManagementFactory.getPlatformMBeanServer();

        assertThat(System.getProperty("javax.management.builder.initial")).isNull();
        assertThat(beans.queryNames(new ObjectName("java.lang:type=Runtime"), null))
                .hasSize(1);
    }

    private static void ask(Socket socket) throws IOException {
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        var answer = new StringBuilder();
        while (answer.indexOf("later") < 0 && answer.indexOf("at once") < 0) {
            int read = socket.getInputStream().read();
            assertThat(read).isNotNegative();
            answer.append((char) read);
        }
    }

    private static void tellWhen(HttpServerExchange exchange) {
        boolean accepting = StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().equals(ConnectionAcceptor.class.getName())));
        exchange.getResponseSender().send(accepting ? "at once" : "later");
    }
}
