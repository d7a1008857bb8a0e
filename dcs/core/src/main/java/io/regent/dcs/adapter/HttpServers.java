package io.regent.dcs.adapter;

import io.regent.dcs.HostPort;
import io.regent.transport.http.HttpCall;
import io.regent.transport.net.Dialer;
import io.regent.transport.tls.TlsContexts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * Servers that speak HTTP, any of which will do. They are asked one after the other, beginning with the last that was of use, until an
 * answer is usable or the time is over. One that says when it wants to be asked again is left in peace until then, but for
 * a last try before the time is over.
 */
public final class HttpServers implements AutoCloseable {

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int TOO_MANY = 429;
    private static final int LONGEST_REASON = 200;
    /** In seconds; a date is passed over. */
    private static final String RETRY_AFTER = "Retry-After";

    private static final String NO_TIME = "there was no time to ask";

    private volatile List<URI> servers;
    private volatile Map<String, String> headers;
    private final HttpClient client;
    private volatile int preferred;
    /** Whether one was of use before: then passwords and certificates fit, or are being exchanged, one place after the other. */
    private volatile boolean served;

    private volatile boolean closed;

    /**
     * @param servers scheme, host and port
     * @param tls for servers with an {@code https} address; that of Java when absent
     * @param headers sent with every request
     */
    public HttpServers(List<URI> servers, Optional<SSLContext> tls, Map<String, String> headers) {
        this.servers = List.copyOf(servers);
        this.headers = Map.copyOf(headers);
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .executor(Executors.newVirtualThreadPerTaskExecutor());
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    /** Sends these with every request from now on, in the place of those before. */
    public void headers(Map<String, String> changed) {
        headers = Map.copyOf(changed);
    }

    /** Asks these from now on, in the place of those before. */
    public void servers(List<URI> changed) {
        servers = List.copyOf(changed);
    }

    /**
     * Sends the request until an answer is usable.
     *
     * @throws StoreUnavailable when none was in time
     */
    public HttpReply ask(HttpCall call, Budget budget, Predicate<HttpReply> usable) throws StoreUnavailable {
        return ask(call, budget, usable, _ -> false);
    }

    /**
     * Sends the request until an answer is usable, or all servers in turn have refused us and none was ever of use.
     *
     * @param isFinal whether an answer is a refusal that the server would repeat
     * @throws RequestRefused when no answer was usable, and the last one was a refusal that lasts
     * @throws StoreUnavailable when no answer was usable
     */
    public HttpReply ask(HttpCall call, Budget budget, Predicate<HttpReply> usable, Predicate<HttpReply> isFinal)
            throws StoreUnavailable {
        var request = new Request(call, budget, usable, isFinal);
        return request.rotation.firstAnswer(request::ask).orElseThrow(request::failure);
    }

    /**
     * Sends a request that a server holds back until there is something to tell, to the one that was last of use.
     *
     * @param atMost how long it may be held back
     * @return what the server told; empty when that was nothing
     * @throws StoreUnavailable when the connection fails
     */
    public Optional<HttpReply> poll(HttpCall call, Duration atMost) throws StoreUnavailable {
        List<URI> known = servers;
        URI server = known.get(preferred % known.size());
        try {
            HttpResponse<String> response = send(request(server, call, atMost), BodyHandlers.ofString(), atMost);
            return Optional.of(new HttpReply(response.statusCode(), response.headers(), response.body(), false, false));
        } catch (HttpTimeoutException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StoreUnavailable(described(server, e));
        }
    }

    /**
     * Follows an answer that goes on as long as there is something to tell, of the server that was last of use.
     *
     * @param atMost after which nothing more is expected of it
     * @param line what is told, on a thread of the client
     * @throws StoreUnavailable when the connection fails, or the server refuses
     */
    public void follow(HttpCall call, Duration atMost, Consumer<String> line) throws StoreUnavailable {
        List<URI> known = servers;
        URI server = known.get(preferred % known.size());
        List<String> refusal = new CopyOnWriteArrayList<>();
        try {
            int status = send(
                            request(server, call, atMost),
                            response -> BodySubscribers.fromLineSubscriber(
                                    new LineReader(response.statusCode() == OK ? line : refusal::add)),
                            atMost)
                    .statusCode();
            if (status != OK) {
                throw new StoreUnavailable(server + ": " + status + " " + reason(String.join(" ", refusal)));
            }
        } catch (HttpTimeoutException e) {
            throw new StoreUnavailable(server + ": the answer does not end");
        } catch (IOException e) {
            throw new StoreUnavailable(described(server, e));
        }
    }

    @Override
    public void close() {
        closed = true;
        client.shutdownNow();
    }

    private HttpRequest request(URI server, HttpCall call, Duration atMost) throws IOException {
        BodyPublisher body = call.body().map(BodyPublishers::ofString).orElseGet(BodyPublishers::noBody);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(place(server, atMost) + call.path()))
                .method(call.method(), body);
        headers.forEach(request::header);
        call.headers().forEach(request::header);
        call.type().ifPresent(type -> request.header("Content-Type", type));
        return request.build();
    }

    /** Java's client takes no name with an underscore, as containers often have one, but the address behind it. */
    private static URI place(URI server, Duration atMost) throws IOException {
        if (server.getHost() != null) {
            return server;
        }
        HostPort named = HostPort.ofUrl(server.toString()).orElseThrow(() -> new IOException("no address of a server"));
        String address = Dialer.lookUp(named.host(), atMost)[0].getHostAddress();
        return URI.create(server.getScheme() + "://" + new HostPort(address, named.port()).text());
    }

    /** The whole answer in time; the client's own limit ends with the first byte. */
    private <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body, Duration atMost)
            throws IOException, StoreUnavailable {
        CompletableFuture<HttpResponse<T>> answer = client.sendAsync(request, body);
        try {
            return answer.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new HttpTimeoutException("no answer in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailable("interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            answer.cancel(true);
        }
    }

    private static String described(URI server, IOException failure) {
        boolean nameless =
                failure instanceof UnknownHostException || failure.getCause() instanceof UnresolvedAddressException;
        String what = isUnreached(failure)
                ? (nameless ? "the name is not known" : "no connection")
                : reason(String.valueOf(failure.getMessage()));
        return server + ": " + what;
    }

    /** Whether nothing was asked of the server. */
    private static boolean isUnreached(IOException failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof UnknownHostException;
    }

    private static String reason(String text) {
        String line = text.lines().findFirst().orElse("").strip();
        return line.length() <= LONGEST_REASON ? line : line.substring(0, LONGEST_REASON);
    }

    /** What is asked of one server after the other. */
    private final class Request {

        private final HttpCall call;
        private final Predicate<HttpReply> usable;
        private final Predicate<HttpReply> isFinal;
        private final ServerRotation<URI> rotation;
        private int refusals;
        private boolean inDoubt;
        private String cause = NO_TIME;
        private Optional<String> refusal = Optional.empty();

        Request(HttpCall call, Budget budget, Predicate<HttpReply> usable, Predicate<HttpReply> isFinal) {
            this.call = call;
            this.usable = usable;
            this.isFinal = isFinal;
            this.rotation = new ServerRotation<>(
                    () -> ServerRotation.beginningWith(preferred, servers),
                    budget,
                    () -> closed
                            || refusals >= servers.size()
                            || (refusal.isPresent() && budget.isShort())
                            || Thread.currentThread().isInterrupted());
        }

        Optional<HttpReply> ask(URI server, Budget share) throws StoreUnavailable {
            try {
                HttpResponse<String> response =
                        send(request(server, call, share.left()), BodyHandlers.ofString(), share.left());
                var reply = new HttpReply(
                        response.statusCode(), response.headers(), response.body(), inDoubt, rotation.hadTrouble());
                if (usable.test(reply)) {
                    served = true;
                    preferred = Math.max(0, servers.indexOf(server));
                    return Optional.of(reply);
                }
                note(server, reply);
            } catch (IOException e) {
                failed(server, e);
            }
            return Optional.empty();
        }

        private void note(URI server, HttpReply reply) {
            cause = server + ": " + reply.status() + " " + reason(reply.body());
            refusals = !served && isFinal.test(reply) ? refusals + 1 : 0;
            refusal = lasts(reply) ? Optional.of(cause) : Optional.empty();
            reply.number(RETRY_AFTER).ifPresent(seconds -> rotation.leaveInPeace(server, Duration.ofSeconds(seconds)));
            inDoubt |= !reply.isRefusal();
        }

        private void failed(URI server, IOException failure) {
            boolean isLate = failure instanceof HttpTimeoutException && !isUnreached(failure);
            // that the time ran out says little where something better is known
            if (!isLate || cause.equals(NO_TIME)) {
                cause = described(server, failure);
            }
            refusals = !served && TlsContexts.isRefusal(failure) ? refusals + 1 : 0;
            inDoubt |= !isUnreached(failure);
        }

        /** A server that is busy, or does not know the place, says nothing of the request. */
        private static boolean lasts(HttpReply reply) {
            return reply.isRefusal() && reply.status() != NOT_FOUND && reply.status() != TOO_MANY;
        }

        StoreUnavailable failure() {
            return refusal.map(said -> RequestRefused.of(said, inDoubt)).orElseGet(() -> new StoreUnavailable(cause));
        }
    }

    /**
     * The lines of an answer, each as soon as it is there.
     *
     * @param reader must return at once
     */
    private record LineReader(Consumer<String> reader) implements Subscriber<String> {

        @Override
        public void onSubscribe(Subscription lines) {
            lines.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(String line) {
            reader.accept(line);
        }

        /** Whoever waits for the end of the answer is told. */
        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
