package io.regent.restapi.server;

import static io.regent.restapi.TestSettings.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.Seeds;
import io.regent.restapi.FakeDecisions;
import io.regent.restapi.FakeOperations;
import io.regent.restapi.FakeStatus;
import io.regent.restapi.TestNode;
import io.regent.restapi.client.BasicCredentials;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Damaged requests. Nobody has the password, so that nothing may change; each gets an answer or a closed connection, and no answer
 * tells of the server's inside.
 */
class FuzzTest {

    private static final int REQUESTS = FullRun.count(2_000, 10_000);
    private static final int CLIENTS = 4;
    private static final Pattern INSIDE = Pattern.compile("Exception|\\tat |java\\.|io\\.regent|undertow\\.|Error: ");
    private static final Pattern ANSWER = Pattern.compile("HTTP/1\\.[01] (2|4|5)[0-9][0-9] [\\s\\S]*");

    private static final String TO = " HTTP/1.1\r\nHost: x\r\n";

    private static final List<String> WHOLE = List.of(
            "GET /patroni" + TO + "\r\n",
            "GET /replica?lag=16MB&tag_a=b HTTP/1.0\r\n\r\n",
            "OPTIONS /primary HTTP/1.0\r\n\r\n",
            "GET /decisions?since=2h" + TO + "Connection: keep-alive\r\n\r\n",
            "GET /../../etc/passwd" + TO + "\r\n",
            "GET /%2e%2e/%00config/%ff" + TO + "\r\n",
            "PATCH /config" + TO + "Content-Length: 11\r\n\r\n{\"ttl\": 20}",
            "PUT /config" + TO + "Expect: 100-continue\r\nContent-Length: 11\r\n\r\n{\"ttl\": 20}",
            "POST /switchover" + TO + "Content-Length: 18\r\n\r\n{\"leader\": \"pg-1\"}",
            "POST /restart" + TO + "Authorization: Basic dTpw\r\nContent-Length: 2\r\n\r\n{}",
            "POST /failsafe" + TO + "Transfer-Encoding: chunked\r\n\r\n10\r\n{\"name\": \"pg-2\"}\r\n0\r\n\r\n",
            "DELETE /restart" + TO + "\r\n",
            "POST /reload" + TO + "\r\n",
            "POST /reinitialize" + TO + "Content-Length: 15\r\n\r\n{\"force\": true}");

    private static final List<String> PIECES = List.of(
            "\r\n",
            "\n",
            "\0",
            " ",
            ":",
            "%",
            "%zz",
            "/",
            "//",
            "?",
            "&",
            "=",
            "{",
            "\"",
            "[[[[[[[[",
            "é",
            "😀",
            "-1",
            "99999999999999999999",
            "Content-Length: 5\r\n",
            "Transfer-Encoding: chunked\r\n",
            "Authorization: Basic \r\n",
            "HTTP/9.9",
            "x".repeat(20_000));

    private final FakeOperations agent = new FakeOperations();
    private final RestApiServer server = RestApiServer.start(
            PLAIN.with(new BasicCredentials("admin", "a long password")).settings(),
            FakeStatus.of(() -> TestNode.leader().snapshot()),
            new FakeDecisions(),
            agent,
            () -> TestNode.NOW,
            InstantSource.system());
    private final RawClient client = new RawClient(server.port());

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void a_damaged_request_harms_nobody() {
        long seed = Seeds.current();
        IntStream.range(0, CLIENTS).parallel().forEach(number -> {
            var random = new Random(seed + number);
            for (int i = 0; i < REQUESTS / CLIENTS; i++) {
                byte[] request = damaged(random);
                String which = "seed %d, client %d, request %d: %s"
                        .formatted(
                                seed, number, i, HexFormat.of().formatHex(request, 0, Math.min(400, request.length)));
                String answer = answer(request, which);
                assertThat(answer.isEmpty() || ANSWER.matcher(answer).matches())
                        .as(which + " got " + answer)
                        .isTrue();
                assertThat(INSIDE.matcher(answer).find())
                        .as(which + " got " + answer)
                        .isFalse();
            }
        });
        assertThat(agent.calls).isEmpty();
        assertThat(RawClient.code(client.get("/primary"))).isEqualTo(200);
    }

    private static byte[] damaged(Random random) {
        byte[] request = any(WHOLE, random).getBytes(StandardCharsets.UTF_8);
        int wounds = 1 + random.nextInt(4);
        for (int i = 0; i < wounds; i++) {
            request = damaged(request, random);
        }
        return request;
    }

    private static byte[] damaged(byte[] request, Random random) {
        int from = random.nextInt(request.length + 1);
        int to = Math.min(request.length, from + random.nextInt(12));
        var changed = new ByteArrayOutputStream();
        changed.write(request, 0, from);
        switch (random.nextInt(5)) {
            case 0 -> changed.write(request, to, request.length - to);
            case 1 -> {
                changed.writeBytes(any(PIECES, random).getBytes(StandardCharsets.UTF_8));
                changed.write(request, from, request.length - from);
            }
            case 2 -> {
                changed.write(random.nextInt(256));
                changed.write(request, to, request.length - to);
            }
            case 3 -> {
                changed.write(request, from, to - from);
                changed.write(request, from, request.length - from);
            }
            default -> changed.writeBytes(any(WHOLE, random).getBytes(StandardCharsets.UTF_8));
        }
        return changed.toByteArray();
    }

    private static String any(List<String> texts, Random random) {
        return texts.get(random.nextInt(texts.size()));
    }

    /** What came back; nothing when the server closed the connection. */
    private String answer(byte[] request, String which) {
        var answer = new ByteArrayOutputStream();
        try (Socket socket = client.connected()) {
            socket.getOutputStream().write(request);
            socket.shutdownOutput();
            socket.getInputStream().transferTo(answer);
        } catch (SocketTimeoutException e) {
            throw new AssertionError(which + " got no answer", e);
        } catch (IOException e) {
            return answer.toString(StandardCharsets.UTF_8);
        }
        return answer.toString(StandardCharsets.UTF_8);
    }
}
