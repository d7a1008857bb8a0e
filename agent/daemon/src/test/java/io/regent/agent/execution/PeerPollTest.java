package io.regent.agent.execution;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.regent.Await;
import io.regent.Spec;
import io.regent.agent.fake.FakeNode;
import io.regent.agent.fake.LogLines;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.dcs.MemberName;
import io.regent.restapi.client.ClientAccess;
import io.regent.restapi.client.ClientTls;
import io.regent.restapi.client.MemberClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks other members for their status. */
class PeerPollTest {

    private static final String STATUS =
            "{\"role\":\"replica\",\"timeline\":3,\"xlog\":{\"received_location\":50331648,\"replayed_location\":50331648}}";

    @TempDir
    Path data;

    private final List<ServerSocket> servers = new ArrayList<>();

    /** What the members that hang see of their connections, in order. */
    private final List<String> connections = new CopyOnWriteArrayList<>();

    @AutoClose
    private final LogLines log = new LogLines(PeerPoll.class, Level.WARN);

    private FakeNode node;

    @BeforeEach
    void build() {
        node = new FakeNode(data).initialized();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
        for (ServerSocket server : servers) {
            server.close();
        }
    }

    @Spec("LES-035")
    @Test
    void several_members_that_hang_cost_one_deadline_and_are_named() throws IOException {
        List<String> hanging =
                IntStream.range(20, 32).mapToObj(number -> "node-" + number).toList();
        for (String name : hanging) {
            node.member(name, "{\"api_url\":\"http://127.0.0.1:%d/patroni\"}".formatted(listening()));
        }
        node.member("node-40", "{\"api_url\":\"http://127.0.0.1:%d/patroni\"}".formatted(answering()));
        var members = new TreeSet<MemberName>();
        hanging.forEach(name -> members.add(new MemberName(name)));
        members.add(new MemberName("node-40"));
        var client = new MemberClient(new ClientAccess(Optional.empty(), ClientTls.DEFAULT));

        Peers peers = new PeerPoll(node.clock, node.agentComponents.keeper(), () -> client).ask(members, node.view());

        Await.until(() -> connections.size() == 2 * hanging.size());
        assertThat(List.copyOf(connections).subList(0, hanging.size()))
                .as("every member is asked before the first is given up")
                .containsOnly("opened");
        assertThat(peers)
                .isInstanceOfSatisfying(
                        Peers.Asked.class,
                        asked -> asked.answers()
                                .forEach((name, answer) -> assertThat(answer)
                                        .isInstanceOf(
                                                hanging.contains(name.value())
                                                        ? PeerAnswer.Unreached.class
                                                        : PeerAnswer.Reached.class)));
        assertThat(log.texts())
                .allMatch(line -> line.contains("does not answer"))
                .extracting(line -> line.substring(0, "node-20".length()))
                .containsExactlyElementsOf(hanging);
    }

    /** Takes a connection, and never answers. */
    private int listening() throws IOException {
        var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        servers.add(server);
        Thread.startVirtualThread(() -> hang(server));
        return server.getLocalPort();
    }

    private void hang(ServerSocket server) {
        try (Socket socket = server.accept()) {
            connections.add("opened");
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            connections.add("closed");
        } catch (IOException _) {
            connections.add("reset");
        }
    }

    private int answering() throws IOException {
        var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        servers.add(server);
        Thread.startVirtualThread(() -> answer(server));
        return server.getLocalPort();
    }

    private static void answer(ServerSocket server) {
        try (Socket socket = server.accept()) {
            int read = socket.getInputStream().read(new byte[4096]);
            assertThat(read).isPositive();
            String answer = "HTTP/1.1 200 OK\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                    .formatted(STATUS.length(), STATUS);
            socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
