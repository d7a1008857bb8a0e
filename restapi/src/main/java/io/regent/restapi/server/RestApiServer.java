package io.regent.restapi.server;

import io.regent.dcs.HostPort;
import io.regent.dcs.MonotonicClock;
import io.regent.restapi.AuditTrail;
import io.regent.restapi.DecisionSource;
import io.regent.restapi.Enrollments;
import io.regent.restapi.Operations;
import io.regent.restapi.PresentStatusSource;
import io.regent.restapi.RestApiSettings;
import io.regent.restapi.access.Encryption;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.MemberStatus;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.RevokedKeys;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The REST API of this node. Reads are answered on two I/O threads from the published snapshot and wait for nothing; whatever has to wait does so in a {@link RequestPool}.
 */
public final class RestApiServer implements AutoCloseable {

    private static final Duration CERTIFICATES_READ_EVERY = Duration.ofSeconds(5);

    /** Each takes some 100 kB at worst, with TLS; together less than half of the agent's heap. */
    private static final int MOST_CONNECTIONS = 1_024;

    private final Router router;
    private final Listeners listeners;
    private final Certificates certificates;
    private Optional<HttpListener> httpListener = Optional.empty();
    private RestApiSettings settings;
    private boolean watchesCertificates;

    private RestApiServer(
            RestApiSettings settings, Optional<Encryption> encryption, ApiResponses apiResponses, Router router) {
        this.settings = settings;
        this.router = router;
        this.listeners = new Listeners(router, MOST_CONNECTIONS);
        this.certificates = new Certificates(read -> {
            listeners.entrance().secure(read);
            apiResponses.securedBy(read);
            router.refuse(read.map(Encryption::revoked).orElse(RevokedKeys.NONE));
        });
        certificates.use(settings.tls(), encryption);
        watchCertificates();
    }

    /** Has Java initialize what the start and the first request need, for a caller with a processor to spare. Opens nothing. */
    public static void prepare() {
        Listeners.prepare();
        MemberStatus.prepare();
        FailsafeCaller.prepare();
    }

    /**
     * Begins to listen.
     *
     * @param clock the clock on which the deadlines in the snapshots lie
     * @param time the time of day, for schedules
     * @throws InvalidTls when a certificate, a key or a list of ciphers cannot be used
     * @throws ListenFailed when the address cannot be used
     */
    public static RestApiServer start(
            RestApiSettings settings,
            PresentStatusSource status,
            DecisionSource decisions,
            Operations operations,
            MonotonicClock clock,
            InstantSource time) {
        RestApiServer server = create(settings, status, decisions, operations, AuditTrail.NONE, clock, time);
        try {
            return server.listen();
        } catch (ListenFailed e) {
            server.close();
            throw e;
        }
    }

    /** The same with an audit log, but it opens no port before {@link #listen}. */
    public static RestApiServer create(
            RestApiSettings settings,
            PresentStatusSource status,
            DecisionSource decisions,
            Operations operations,
            AuditTrail audit,
            MonotonicClock clock,
            InstantSource time) {
        Optional<Encryption> encryption = settings.tls().map(Encryption::read);
        var apiResponses = new ApiResponses(status, decisions, operations, clock, time);
        return new RestApiServer(settings, encryption, apiResponses, new Router(apiResponses, audit, clock, settings));
    }

    /**
     * Opens the port.
     *
     * @throws ListenFailed when the address cannot be used; the call may be repeated
     */
    public synchronized RestApiServer listen() {
        httpListener = Optional.of(listeners.open(settings));
        return this;
    }

    /** The port that is listened on, also when the system chose it. */
    synchronized int port() {
        return httpListener.orElseThrow().port();
    }

    /**
     * Puts other settings into force, certificates that were changed on disk among them. The listener is closed only when
     * {@code listen} changes; requests that are being answered are finished. A changed {@code request_queue_size} waits for the next
     * time the listener is opened.
     *
     * @throws InvalidTls when a certificate, a key or a list of ciphers cannot be used; the old settings stay in force
     * @throws ListenFailed when the new address cannot be used; the old settings stay in force
     */
    public synchronized void reload(RestApiSettings changed) {
        Optional<Encryption> encryption = changed.tls().map(Encryption::read);
        if (!changed.listen().equals(settings.listen())) {
            httpListener = httpListener.map(open -> moved(open, changed));
        }
        settings = changed;
        certificates.use(changed.tls(), encryption);
        watchCertificates();
        router.use(changed);
    }

    /** Loads changed certificate files now. Blocks for the disk. */
    public void reloadCertificates() {
        certificates.renew();
    }

    /** Lets hosts enroll from now on. */
    public void serve(Enrollments enrollments) {
        router.serve(enrollments);
    }

    /** Stops listening and closes every connection. */
    @Override
    public synchronized void close() {
        httpListener.ifPresent(HttpListener::close);
        router.close();
        listeners.close();
    }

    /** From the first certificate on; most agents have none. */
    private void watchCertificates() {
        if (settings.tls().isPresent() && !watchesCertificates) {
            watchesCertificates = true;
            listeners.repeat(
                    () -> Thread.ofVirtual().name("restapi-certificates").start(certificates::renew),
                    CERTIFICATES_READ_EVERY);
        }
    }

    /** Opens the new address before the old one is closed, unless both are the same port. */
    private HttpListener moved(HttpListener open, RestApiSettings changed) {
        HostPort before = settings.listen();
        if (changed.listen().port() != before.port()) {
            HttpListener opened = listeners.open(changed);
            open.close();
            return opened;
        }
        open.close();
        try {
            return listeners.open(changed);
        } catch (ListenFailed e) {
            listen();
            throw e;
        }
    }
}
