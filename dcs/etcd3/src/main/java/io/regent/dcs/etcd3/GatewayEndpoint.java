package io.regent.dcs.etcd3;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.StoreTls;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/**
 * The JSON gateway of one endpoint. One question a connection, in HTTP/1.0, whose answer ends with the connection: the clients of the
 * JDK look for a logger in every library before they ask, which takes longer than everything else together (decision 30).
 */
record GatewayEndpoint(HostPort endpoint, Optional<StoreTls> tls, Duration atMost) {

    private static final int CONNECT_MILLIS = 1_000;
    private static final int ANSWER_MILLIS = 2_000;
    private static final String GOOD = "HTTP/1\\.[01] 200 .*";
    private static final String END_OF_HEADERS = "\r\n\r\n";

    /** What the gateway says with status 200; empty when it says anything else. */
    Optional<Map<String, Object>> ask(String service, Map<String, Object> question, Optional<String> token)
            throws IOException {
        byte[] body = Json.compact(question).getBytes(StandardCharsets.UTF_8);
        String head = "POST /v3/" + service + " HTTP/1.0\r\nHost: " + endpoint.text()
                + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length
                + token.map(word -> "\r\nAuthorization: " + word).orElse("") + END_OF_HEADERS;
        try (var plain = new Socket()) {
            plain.setSoTimeout(limited(ANSWER_MILLIS));
            plain.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), limited(CONNECT_MILLIS));
            try (Socket socket = tls.isPresent() ? secured(plain, tls.get()) : plain) {
                socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
                socket.getOutputStream().write(body);
                return understood(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    /** Zero would mean for ever. */
    private int limited(int millis) {
        return Math.clamp(atMost.toMillis(), 1, millis);
    }

    private static Optional<Map<String, Object>> understood(String answer) {
        int end = answer.indexOf(END_OF_HEADERS);
        return end > 0 && answer.substring(0, answer.indexOf('\r')).matches(GOOD)
                ? Json.parseObject(answer.substring(end + END_OF_HEADERS.length()))
                : Optional.empty();
    }

    /** The server's name is checked when there are authorities to check the server against, as everywhere. */
    private Socket secured(Socket plain, StoreTls tls) throws IOException {
        var socket = (SSLSocket)
                tls.context().getSocketFactory().createSocket(plain, endpoint.host(), endpoint.port(), true);
        if (tls.verified()) {
            var parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        return socket;
    }
}
