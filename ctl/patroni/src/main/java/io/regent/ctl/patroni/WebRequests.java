package io.regent.ctl.patroni;

import io.regent.transport.http.HttpCall;
import io.regent.transport.http.HttpClient;
import io.regent.transport.http.HttpClient.Timeouts;
import io.regent.transport.http.HttpFailure;
import io.regent.transport.http.HttpResponse;
import io.regent.transport.tls.Identity;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Asks other services over HTTP. Of their certificates those are believed that the host believes, whatever the Java that we run on thinks. */
final class WebRequests implements AutoCloseable {

    /** Where Debian, Red Hat and SUSE keep them. */
    private static final List<String> AUTHORITIES =
            List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem");

    private final HttpClient client;
    private final Duration limit;

    /**
     * @param secure for addresses with {@code https}; that of Java when absent
     * @param limit for each request, with its whole answer
     */
    WebRequests(Optional<SSLContext> secure, Duration limit) {
        this.limit = limit;
        this.client = HttpClient.withKeepAlive(secure, Optional.empty());
    }

    /**
     * How to speak TLS.
     *
     * @param bundles files that the environment names; the first one that is there counts, before those of the host
     * @param own who we are; absent for nobody
     * @throws InvalidTls when a file cannot be used
     */
    static SSLContext tls(Stream<String> bundles, Optional<Identity> own) throws GeneralSecurityException, IOException {
        Optional<PemFile> authorities = Stream.concat(bundles, AUTHORITIES.stream())
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst()
                .map(file -> new PemFile("CA certificates", file));
        return TlsContexts.client(own, true, authorities);
    }

    /** Sends one request and waits for the whole answer, whatever it is. */
    HttpResponse send(String method, URI address, Map<String, String> headers, String body) throws HttpFailure {
        Optional<String> content = method.equals("GET") ? Optional.empty() : Optional.of(body);
        return client.send(
                address.toASCIIString(),
                new HttpCall(method, "", content, Optional.empty(), headers),
                Timeouts.of(limit));
    }

    @Override
    public void close() {
        client.close();
    }
}
