package io.regent.restapi.client;

import io.regent.transport.net.Dialer;
import io.regent.transport.tls.InvalidTls;
import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** Opens connections to members, encrypted where they want it. */
final class MemberConnector {

    private final ClientTls settings;
    private volatile @Nullable TlsSockets tls;

    /**
     * Reads the files that the settings name; without any, TLS is set up for the first member that wants it, because that
     * takes longer than a command over HTTP as a whole.
     *
     * @throws InvalidTls when a file cannot be used
     */
    MemberConnector(ClientTls settings) {
        this.settings = settings;
        this.tls = settings.authorities().or(settings::certificate).isPresent() ? new TlsSockets(settings) : null;
    }

    Socket connect(MemberAddress memberAddress, TimeLeft left) throws IOException {
        Socket plain = Dialer.connect(
                memberAddress.host(), memberAddress.port(), left.deadline().leftAt(System.nanoTime()));
        return memberAddress.secure() ? tls().over(plain, memberAddress, left) : plain;
    }

    private TlsSockets tls() {
        TlsSockets known = tls;
        if (known == null) {
            known = new TlsSockets(settings);
            tls = known;
        }
        return known;
    }
}
