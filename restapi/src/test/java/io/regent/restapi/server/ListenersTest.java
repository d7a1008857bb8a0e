package io.regent.restapi.server;

import static io.regent.restapi.TestSettings.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import java.lang.management.ManagementFactory;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenersTest {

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
    void a_new_client_is_answered_only_after_a_poll_of_the_other_sockets() {
        for (int i = 0; i < 50; i++) {
            assertThat(client.get("/")).endsWith("after a poll");
        }
    }

    @Test
    void who_asks_for_the_management_of_java_afterwards_has_it() throws MalformedObjectNameException {
        var beans = ManagementFactory.getPlatformMBeanServer();

        assertThat(System.getProperty("javax.management.builder.initial")).isNull();
        assertThat(beans.queryNames(new ObjectName("java.lang:type=Runtime"), null))
                .hasSize(1);
    }

    private static void tellWhen(HttpServerExchange exchange) {
        boolean polled = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("handleReady")));
        exchange.getResponseSender().send(polled ? "after a poll" : "at once");
    }
}
