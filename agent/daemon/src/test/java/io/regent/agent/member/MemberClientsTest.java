package io.regent.agent.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.regent.FreePorts;
import io.regent.Spec;
import io.regent.TestCertificates;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.fake.Samples;
import io.regent.dcs.MemberName;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.FailsafeCheckAnswer;
import io.regent.restapi.client.PeerStatus;
import io.regent.transport.tls.CaTrust;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TlsIdentity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether an agent lives where a member published its status. */
class MemberClientsTest {

    private static final Duration ENOUGH = Duration.ofSeconds(20);

    @TempDir
    Path data;

    /** A proxy whose agent is gone takes the connection and ends it, with or without a word. */
    @Spec("LES-034")
    @ParameterizedTest
    @ValueSource(strings = {"", "SSH-2.0-OpenSSH_9.2\r\n"})
    void an_open_port_is_no_agent(String greeting) throws IOException {
        try (var proxy = server(greeting)) {
            assertThat(isAlive(proxy.getLocalPort())).isFalse();
        }
    }

    @Spec("LES-034")
    @Test
    void an_agent_that_answers_anything_lives() throws IOException {
        try (var agent = server("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n")) {
            assertThat(isAlive(agent.getLocalPort())).isTrue();
        }
    }

    @Spec("LES-034")
    @Test
    void a_closed_port_is_no_agent() {
        assertThat(isAlive(FreePorts.next())).isFalse();
    }

    @Spec({"API-137", "HA-223", "LES-138", "CFG-115"})
    @Test
    void members_that_want_a_certificate_and_a_password_get_both() throws Exception {
        var heard = new LinkedBlockingQueue<String>();
        try (var member = secured(heard)) {
            String url = "https://127.0.0.1:%d/patroni".formatted(member.getLocalPort());
            var clients = new MemberClients(Samples.settings(
                    Samples.yaml(data) + """
                        ctl:
                          authentication: {username: u, password: p}
                          cacert: %s
                          certfile: %s
                          keyfile: %s
                        """.formatted(file("ca.pem"), file("client.pem"), file("client.key"))));

            assertThat(clients.current().queryStatus(url, ENOUGH)).isInstanceOf(PeerStatus.Reported.class);
            assertThat(heard.take()).startsWith("GET /patroni ").contains("Authorization: Basic dTpw");
            assertThat(clients.current()
                            .checkFailsafe(
                                    url,
                                    new FailsafeCaller(
                                            new MemberName("pg-1"),
                                            Optional.empty(),
                                            Optional.empty(),
                                            new TreeMap<>(),
                                            List.of()),
                                    ENOUGH))
                    .isInstanceOf(FailsafeCheckAnswer.Refused.class);
            assertThat(heard.take()).startsWith("POST /failsafe ").contains("Authorization: Basic dTpw");
            assertThat(clients.isAlive(url)).isTrue();
            assertThat(heard.take()).startsWith("GET /liveness ").doesNotContain("Authorization");
        }
    }

    /** An agent refuses a check with its own name, so the warm-up causes no failsafe promise. */
    @Test
    void the_failsafe_check_is_warmed_up_at_the_own_api_with_the_own_name() throws Exception {
        var heard = new LinkedBlockingQueue<String>();
        var api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/failsafe", exchange -> {
            heard.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.close();
        });
        api.start();
        try {
            LiveSettings settings = Samples.settings(Samples.yaml(data)
                    .replaceFirst(
                            "restapi:.*(\n .*)*",
                            "restapi: {listen: '127.0.0.1:%1$d', connect_address: '127.0.0.1:%1$d'}"
                                    .formatted(api.getAddress().getPort())));

            new MemberClients(settings).warmUpFailsafeCheck();

            assertThat(heard.poll(ENOUGH.toSeconds(), TimeUnit.SECONDS)).contains("\"name\":\"node-1\"");
        } finally {
            api.stop(0);
        }
    }

    /** The member accepts once, so a second connection would get no answer. */
    @Test
    void requests_for_the_status_share_a_connection_until_the_certificates_are_read_again() throws Exception {
        var clients = new MemberClients(Samples.settings(Samples.yaml(data)));
        try (var member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var headers = new FutureTask<>(() -> answerUntilClosed(member));
            Thread.startVirtualThread(headers);
            String url = "http://127.0.0.1:%d/patroni".formatted(member.getLocalPort());

            assertThat(clients.current().queryStatus(url, ENOUGH)).isInstanceOf(PeerStatus.Reported.class);
            assertThat(clients.current().queryStatus(url, ENOUGH)).isInstanceOf(PeerStatus.Reported.class);
            clients.refresh();

            assertThat(headers.get(ENOUGH.toSeconds(), TimeUnit.SECONDS))
                    .filteredOn("Connection: keep-alive"::equals)
                    .hasSize(2);
        }
    }

    private static List<String> answerUntilClosed(ServerSocket member) throws IOException {
        String status = "{\"role\":\"primary\",\"xlog\":{\"location\":1}}";
        String reply = "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s".formatted(status.length(), status);
        var lines = new ArrayList<String>();
        try (Socket client = member.accept()) {
            var reader = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(line);
                if (line.isEmpty()) {
                    client.getOutputStream().write(reply.getBytes(StandardCharsets.UTF_8));
                }
            }
        }
        return lines;
    }

    @Spec("LES-123")
    @Test
    void certificates_that_cannot_be_used_are_refused_at_the_start_and_change_nothing_later() throws Exception {
        var heard = new LinkedBlockingQueue<String>();
        try (var member = secured(heard)) {
            String url = "https://127.0.0.1:%d/patroni".formatted(member.getLocalPort());
            LiveSettings settings = Samples.settings(Samples.yaml(data)
                    + "ctl: {cacert: %s, certfile: %s, keyfile: %s}\n"
                            .formatted(file("ca.pem"), file("client.pem"), file("client.key")));
            var clients = new MemberClients(settings);

            TestCertificates.over(data.resolve("client.key"), "stranger.key");
            clients.refresh();

            assertThat(clients.current().queryStatus(url, ENOUGH)).isInstanceOf(PeerStatus.Reported.class);
            assertThatThrownBy(() -> new MemberClients(settings))
                    .isInstanceOf(InvalidTls.class)
                    .hasMessageContaining("ctl.keyfile");
        }
    }

    private Path file(String name) {
        return TestCertificates.file(data, name);
    }

    /** A member that talks only to those who show a certificate, and notes what they ask. */
    private ServerSocket secured(BlockingQueue<String> heard) throws Exception {
        var identity = TlsIdentity.read(
                new PemFile("own", file("server.pem")), new PemFile("own", file("server.key")), Optional.empty());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.keyManagers(), CaTrust.trusting(new PemFile("ca", file("ca.pem")).certificates()), null);
        var server = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 5, InetAddress.getLoopbackAddress());
        server.setNeedClientAuth(true);
        Thread.startVirtualThread(() -> serve(server, socket -> heard.add(answer(socket, """
            HTTP/1.1 200 OK\r
            Connection: close\r
            \r
            {"xlog": {"location": 1}}\
            """))));
        return server;
    }

    private boolean isAlive(int port) {
        return new MemberClients(Samples.settings(Samples.yaml(data)))
                .isAlive("http://127.0.0.1:%d/patroni".formatted(port));
    }

    private static ServerSocket server(String reply) throws IOException {
        var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(() -> serve(server, socket -> answer(socket, reply)));
        return server;
    }

    private static void serve(ServerSocket server, Consumer<Socket> each) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                each.accept(socket);
            } catch (IOException e) {
                return;
            }
        }
    }

    /** A request is read first, as a proxy does. */
    private static String answer(Socket socket, String reply) {
        try {
            byte[] request = new byte[4096];
            int read = socket.getInputStream().read(request);
            assertThat(read).isPositive();
            socket.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
            return new String(request, 0, read, StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
