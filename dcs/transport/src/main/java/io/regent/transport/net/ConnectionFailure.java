package io.regent.transport.net;

import io.regent.postgres.error.ErrorText;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** Distinguishes an unreachable server, a timeout and a TLS failure, in the same words for every protocol. */
public final class ConnectionFailure {

    private ConnectionFailure() {}

    /** The cause in a few words that can follow the server's address. */
    public static String describe(Throwable failure) {
        List<Throwable> chain =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
        String root = ErrorText.of(chain.getLast());
        if (has(chain, SocketTimeoutException.class)) {
            return "timed out";
        }
        if (has(chain, ConnectException.class) || has(chain, NoRouteToHostException.class)) {
            return "unreachable (%s)".formatted(root);
        }
        if (has(chain, CertPathBuilderException.class)) {
            return "TLS verification failed: the certificate is not signed by a trusted CA";
        }
        if (has(chain, CertificateException.class)) {
            return "TLS verification failed: " + root;
        }
        return has(chain, SSLHandshakeException.class) ? "TLS handshake failed: " + root : ErrorText.of(failure);
    }

    private static boolean has(List<Throwable> chain, Class<? extends Throwable> kind) {
        return chain.stream().anyMatch(kind::isInstance);
    }
}
