package io.regent.ctl.patroni;

import io.regent.transport.tls.Authorities;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Asks other services over HTTP. Of their certificates those are believed that the host believes, whatever the Java that we run on thinks. */
final class WebRequests implements AutoCloseable {

    /** Where Debian, Red Hat and SUSE keep them. */
    private static final List<String> AUTHORITIES =
            List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem");

    private final HttpClient client;
    private final Duration limit;

    /**
     * @param secure for addresses with {@code https}; that of Java when absent
     * @param limit for a connection, and for an answer
     */
    WebRequests(Optional<SSLContext> secure, Duration limit) {
        this.limit = limit;
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(limit);
        secure.ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    /**
     * How to speak TLS.
     *
     * @param bundles files that the environment names; the first one that is there counts, before those of the host
     * @param keys who we are; absent for nobody
     * @throws InvalidTls when a file cannot be used
     */
    static SSLContext tls(Stream<String> bundles, KeyManager @Nullable [] keys)
            throws GeneralSecurityException, IOException {
        Optional<Path> authorities = Stream.concat(bundles, AUTHORITIES.stream())
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst();
        TrustManager[] trusted = authorities.isPresent()
                ? Authorities.trusting(new PemFile("certificates of authorities", authorities.get()).certificates())
                : null;
        var context = SSLContext.getInstance("TLS");
        context.init(keys, trusted, null);
        return context;
    }

    /** Sends one request and waits for the whole answer, whatever it is. */
    HttpResponse<String> send(String method, URI address, Map<String, String> headers, String body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(limit)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        headers.forEach(request::header);
        try {
            return client.send(request.build(), BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Whether a request was never sent, so that it can do no harm to send it again. */
    static boolean wasNotSent(IOException failure) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
    }

    /** What went wrong; some failures have no words of their own. */
    static String reason(IOException failure) {
        return failure instanceof ConnectException
                ? "no connection"
                : Optional.ofNullable(failure.getMessage()).orElseGet(failure::toString);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
