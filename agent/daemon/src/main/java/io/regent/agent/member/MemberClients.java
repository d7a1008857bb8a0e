package io.regent.agent.member;

import io.regent.agent.configuration.LiveSettings;
import io.regent.restapi.client.ClientAccess;
import io.regent.restapi.client.ClientTls;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.MemberClient;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.PacketSizeProbe;
import io.regent.restapi.client.RestAnswer;
import io.regent.settings.CtlSettings;
import io.regent.transport.tls.InvalidTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The REST clients for other members, with the credentials and certificates of the section {@code ctl}. The files are read again only in the background, so
 * that no request during a failover waits for the disk.
 */
public final class MemberClients {

    private static final Logger LOG = LoggerFactory.getLogger(MemberClients.class);

    /** The timeout of the liveness check and of the warm-up request. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** For each request of a {@link PacketSizeProbe}. */
    public static final Duration PACKET_PROBE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CERTIFICATE_RELOAD_INTERVAL = Duration.ofSeconds(30);

    /** The first check loads the code, and the others have it compiled. */
    private static final int FAILSAFE_WARM_UP_CHECKS = 4;

    private final LiveSettings settings;
    private final AtomicBoolean failsafeWarmedUp = new AtomicBoolean();
    private volatile Clients clients;

    /**
     * The two clients.
     *
     * @param authenticated sends the credentials, and verifies certificates unless {@code ctl.insecure} is set
     * @param unauthenticated sends no password and accepts any certificate, which is enough to find out whether an agent is running
     */
    private record Clients(MemberClient authenticated, MemberClient unauthenticated) {}

    /**
     * Reads the certificate files.
     *
     * @throws InvalidTls if one of them cannot be used
     */
    public MemberClients(LiveSettings settings) {
        this.settings = settings;
        this.clients = read(settings.file().ctl());
    }

    public MemberClient current() {
        return clients.authenticated();
    }

    /** Applies changed settings and certificate files. If a file cannot be used, the previous clients stay. */
    public synchronized void refresh() {
        try {
            Clients previousClients = clients;
            clients = read(settings.file().ctl());
            previousClients.authenticated().closeIdleConnections();
        } catch (InvalidTls e) {
            LOG.error(
                    "Cannot reload the TLS certificates for requests to other members, keeping the previous ones: {}",
                    e.getMessage());
        }
    }

    /** Starts a thread that reloads the certificate files periodically. */
    public void startCertificateReloads() {
        Thread.ofVirtual().name("member-certificates").start(() -> {
            try {
                while (true) {
                    Thread.sleep(CERTIFICATE_RELOAD_INTERVAL);
                    refresh();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Sends a request to this agent's own REST API, because the first HTTPS request that an agent serves is slow. On a standby, that would otherwise be a
     * request of a leader race or a switchover.
     */
    public void warmUpOwnApi() {
        Thread.ofPlatform().daemon().name("api-warm-up").start(() -> {
            var _ = current()
                    .send(MemberRequest.status(settings.file().restapi().apiUrl()), TIMEOUT);
        });
    }

    /**
     * Sends failsafe checks to this agent itself, which refuses them. On a busy host, the first check that an agent sends or serves would take longer than
     * a short lease allows. Only the first call has an effect.
     */
    public void warmUpFailsafeCheck() {
        if (failsafeWarmedUp.getAndSet(true)) {
            return;
        }
        String url = settings.file().restapi().apiUrl();
        var self = new FailsafeCaller(
                settings.file().name(), Optional.empty(), Optional.of(url), new TreeMap<>(), List.of());
        Thread.ofVirtual().name("failsafe-warm-up").start(() -> {
            for (int i = 0; i < FAILSAFE_WARM_UP_CHECKS; i++) {
                var _ = current().checkFailsafe(url, self, TIMEOUT);
            }
        });
    }

    /** Whether an agent responds at this {@code api_url}. An open port alone does not count. */
    public boolean isAlive(String apiUrl) {
        String liveness = apiUrl.replaceFirst("/patroni$", "/liveness");
        return clients.unauthenticated().send(MemberRequest.status(liveness), TIMEOUT) instanceof RestAnswer.Replied;
    }

    /** Whether the agent at that address answers small requests only. Blocks for some seconds. */
    public boolean losesLargePackets(String apiUrl) {
        return new PacketSizeProbe(clients.unauthenticated(), PACKET_PROBE_TIMEOUT).losesLargePackets(apiUrl);
    }

    private static Clients read(CtlSettings ctl) {
        var login = ctl.authentication();
        return new Clients(new MemberClient(new ClientAccess(login, tls(ctl, ctl.insecure()))), anonymous(ctl));
    }

    /** A client that sends no password, and accepts any certificate. */
    public static MemberClient anonymous(CtlSettings ctl) {
        return new MemberClient(new ClientAccess(Optional.empty(), tls(ctl, true)));
    }

    private static ClientTls tls(CtlSettings ctl, boolean insecure) {
        return new ClientTls(
                insecure,
                ctl.cacert().map(Path::of),
                ctl.certfile().map(Path::of),
                ctl.keyfile().map(Path::of),
                ctl.keyfilePassword());
    }
}
