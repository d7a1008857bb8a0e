package io.regent.restapi.client;

import io.regent.transport.tls.Authorities;
import io.regent.transport.tls.Identity;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TrustingEverybody;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Lays TLS over connections, as the settings say. */
final class TlsSockets {

    private final SSLSocketFactory factory;
    private final boolean insecure;

    /**
     * Reads the files.
     *
     * @throws InvalidTls when one cannot be used
     */
    TlsSockets(ClientTls tls) {
        this.insecure = tls.insecure();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers(tls), trustManagers(tls), null);
            this.factory = context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidTls("ctl.certfile", "the files cannot be used: " + e);
        }
    }

    /** A connection over the given one, the member's name checked against its certificate. */
    Socket over(Socket plain, MemberAddress memberAddress, TimeLeft left) throws IOException {
        var socket = (SSLSocket) factory.createSocket(plain, memberAddress.host(), memberAddress.port(), true);
        try {
            SSLParameters parameters = socket.getSSLParameters();
            if (!insecure) {
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
            }
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(left.millis());
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Those of Java when no authority is named. */
    private static TrustManager @Nullable [] trustManagers(ClientTls tls) throws GeneralSecurityException, IOException {
        if (tls.insecure()) {
            return new TrustManager[] {new TrustingEverybody()};
        }
        return tls.authorities().isPresent()
                ? Authorities.trusting(
                        new PemFile("ctl.cacert", tls.authorities().get()).certificates())
                : null;
    }

    private static KeyManager @Nullable [] keyManagers(ClientTls tls) throws GeneralSecurityException, IOException {
        Optional<Path> certificate = tls.certificate();
        if (certificate.isEmpty()) {
            return null;
        }
        return Identity.read(
                        new PemFile("ctl.certfile", certificate.get()),
                        new PemFile("ctl.keyfile", tls.key().orElse(certificate.get())),
                        tls.keyPassword())
                .keyManagers();
    }
}
