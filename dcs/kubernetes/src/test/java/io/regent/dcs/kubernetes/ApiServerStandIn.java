package io.regent.dcs.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.regent.dcs.kubernetes.StandInObjects.Said;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * A stand-in for an API server: what the store asks for is answered as the real one answers it, which the contract that both hold makes
 * sure of. It can be told to be in trouble.
 */
final class ApiServerStandIn implements KubernetesUnderTest {

    /** What becomes of a request that is not answered as it should be. */
    enum Trouble {
        /** It is carried out, and the connection ends before the answer. */
        LOST_ANSWER(0),
        UNAUTHORIZED(401),
        FORBIDDEN(403),
        NOT_FOUND(404),
        GONE(410),
        /** With a header that says when to ask again. */
        TOO_MANY(429),
        FAULT(500),
        UNAVAILABLE(503);

        private final int status;

        Trouble(int status) {
            this.status = status;
        }
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final StandInObjects objects = new StandInObjects();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Set<String> hosts = ConcurrentHashMap.newKeySet();
    private volatile String token = "test";
    private volatile CountDownLatch voice = new CountDownLatch(0);
    private volatile Function<String, Optional<Trouble>> troubles = request -> Optional.empty();

    ApiServerStandIn() {
        this(Optional.empty());
    }

    /** One that speaks TLS. */
    ApiServerStandIn(SSLContext tls) {
        this(Optional.of(tls));
    }

    private ApiServerStandIn(Optional<SSLContext> tls) {
        // otherwise the body of each answer waits until the client has confirmed its headers
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            server = tls.isPresent() ? secured(tls.get()) : HttpServer.create(new InetSocketAddress(0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    @Override
    public String address() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return scheme + "://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public String token() {
        return token;
    }

    /** Lets in only who shows this from now on. */
    void token(String changed) {
        token = changed;
    }

    /**
     * Brings trouble over requests from now on.
     *
     * @param changed what becomes of a request, as method and path
     */
    void trouble(Function<String, Optional<Trouble>> changed) {
        troubles = changed;
    }

    /** Method and path of all requests, in this order; the bodies of those that have one follow after a blank. */
    List<String> asked() {
        return asked;
    }

    /** Under which addresses it was asked. */
    Set<String> hosts() {
        return hosts;
    }

    @Override
    public void create(String collection, Map<String, Object> object) {
        objects.create(collection, object);
    }

    @Override
    public void delete(String path) {
        objects.delete(path);
    }

    /** Changes an object as {@code kubectl patch} does. */
    void patch(String path, Map<String, Object> patch) {
        objects.patch(path, patch);
    }

    /** As {@link StandInObjects#setBack}. */
    void setBack() {
        objects.setBack();
    }

    /** An object as it is now. */
    Map<String, Object> object(String path) {
        return objects.get(path).body();
    }

    @Override
    public void freeze() {
        voice = new CountDownLatch(1);
    }

    @Override
    public void thaw() {
        voice.countDown();
    }

    @Override
    public void close() {
        thaw();
        server.stop(0);
        threads.shutdownNow();
    }

    private static HttpServer secured(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return server;
    }

    private void answer(HttpExchange request) throws IOException {
        try (request) {
            String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String line = request.getRequestMethod() + " " + request.getRequestURI();
            hosts.add(request.getRequestHeaders().getFirst("Host"));
            asked.add(body.isEmpty() ? line : line + " " + body);
            voice.await();
            Optional<Trouble> trouble = troubles.apply(line);
            if (!("Bearer " + token).equals(request.getRequestHeaders().getFirst("Authorization"))) {
                refuse(request, Trouble.UNAUTHORIZED);
            } else if (trouble.filter(met -> met != Trouble.LOST_ANSWER).isPresent()) {
                refuse(request, trouble.get());
            } else if (line.contains("watch=")) {
                follow(request);
            } else {
                Said said = carriedOut(request, body);
                if (trouble.isEmpty()) {
                    say(request, said);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Said carriedOut(HttpExchange request, String body) {
        String path = request.getRequestURI().getPath();
        return switch (request.getRequestMethod()) {
            case "GET" ->
                path.matches("/api/v1/namespaces/[^/]+/[^/]+")
                        ? objects.list(path, labels(request))
                        : objects.get(path);
            case "POST" -> objects.create(path, Json.parseObject(body).orElseThrow());
            case "PATCH" ->
                "application/strategic-merge-patch+json"
                                .equals(request.getRequestHeaders().getFirst("Content-Type"))
                        ? objects.patch(path, Json.parseObject(body).orElseThrow())
                        : Said.failure(415, "the body of the request was in an unknown format");
            case "DELETE" -> objects.delete(path);
            default -> Said.failure(405, "not here");
        };
    }

    private static void refuse(HttpExchange request, Trouble trouble) throws IOException {
        if (trouble == Trouble.TOO_MANY) {
            request.getResponseHeaders().add("Retry-After", "1");
        }
        say(request, Said.failure(trouble.status, trouble.name()));
    }

    private static void say(HttpExchange request, Said said) throws IOException {
        byte[] body = Json.compact(said.body()).getBytes(StandardCharsets.UTF_8);
        request.sendResponseHeaders(said.status(), body.length);
        request.getResponseBody().write(body);
    }

    private void follow(HttpExchange request) throws IOException, InterruptedException {
        BlockingQueue<String> events = objects.follow(request.getRequestURI().getPath(), labels(request));
        request.sendResponseHeaders(200, 0);
        OutputStream stream = request.getResponseBody();
        while (true) {
            String event = events.take();
            voice.await();
            stream.write((event + "\n").getBytes(StandardCharsets.UTF_8));
            stream.flush();
        }
    }

    private static Map<String, String> labels(HttpExchange request) {
        return Arrays.stream(request.getRequestURI().getRawQuery().split("&"))
                .filter(parameter -> parameter.startsWith("labelSelector="))
                .map(parameter -> URLDecoder.decode(parameter.substring(14), StandardCharsets.UTF_8))
                .map(StandInObjects::labels)
                .findFirst()
                .orElse(Map.of());
    }
}
