package io.regent.dcs.raft.link;

import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.adapter.StoreTls;
import io.regent.postgres.error.ErrorText;
import io.regent.transport.tls.Authorities;
import io.regent.transport.tls.Identity;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Proves to both sides of a connection that the other belongs to the store, and encrypts what they say. */
public final class Security {

    static final String PROTOCOL = "TLSv1.3";

    private final Protection protection;
    private final @Nullable SSLContext context;

    private Security(Protection protection, @Nullable SSLContext context) {
        this.protection = protection;
        this.context = context;
    }

    /**
     * By certificates where they are configured, else by the password, else not at all.
     *
     * @throws InvalidDcsSettings when a certificate cannot be used
     */
    public static Security of(Optional<StoreTls> tls, Optional<String> password) {
        if (tls.isPresent()) {
            return encrypting(Protection.CERTIFICATES, tls.get().context());
        }
        return password.isPresent()
                ? encrypting(Protection.PASSWORD, knowing(password.get()))
                : new Security(Protection.NONE, null);
    }

    private static Security encrypting(Protection protection, SSLContext context) {
        HandshakeRehearsal.once(context);
        return new Security(protection, context);
    }

    public Protection protection() {
        return protection;
    }

    /** The socket on which the conversation goes on after the greetings. */
    Socket secure(Socket socket, boolean isClient) throws IOException {
        if (context == null) {
            return socket;
        }
        // what is closed is the socket below: closing this one may wait for the other side
        var secured = (SSLSocket) context.getSocketFactory()
                .createSocket(socket, socket.getInetAddress().getHostAddress(), socket.getPort(), false);
        secured.setUseClientMode(isClient);
        secured.setNeedClientAuth(true);
        secured.setEnabledProtocols(new String[] {PROTOCOL});
        try {
            secured.startHandshake();
        } catch (SSLException e) {
            throw meaningOf(e);
        }
        return secured;
    }

    /**
     * What a failure of TLS means to the operator. In TLS 1.3 the client hears of a refusal with the first reply. A connection that just
     * ends is none.
     */
    IOException meaningOf(SSLException failure) {
        if (!String.valueOf(failure.getMessage()).contains("certificate")) {
            return failure;
        }
        return new ProtocolMismatch(
                protection == Protection.PASSWORD
                        ? "authentication failed: raft.password differs between this host and the peer"
                        : "TLS verification failed (check raft.cacert, raft.cert and raft.key on both hosts): "
                                + ErrorText.of(failure));
    }

    /** Both sides derive the same key from the password, show its certificate, and believe no other. */
    static SSLContext knowing(String password) {
        try {
            Identity identity = PasswordIdentity.of(password);
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(
                    identity.keyManagers(),
                    Authorities.trusting(List.of(identity.chain().getFirst())),
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidDcsSettings(
                    "raft.password", "this Java runtime cannot derive a key from the password: " + ErrorText.of(e));
        }
    }
}
