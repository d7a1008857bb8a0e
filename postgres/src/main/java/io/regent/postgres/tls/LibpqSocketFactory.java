package io.regent.postgres.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.postgresql.ssl.WrappedFactory;

/**
 * TLS for the driver by the rules of libpq (manual, "SSL Support"), so that the agent's own sessions believe and show the same
 * certificates as a standby or {@code pg_basebackup} does with the same words. The driver's own factory knows no revocation lists,
 * and keys in some of their forms only.
 *
 * <p>The driver makes one for each connection.
 */
public final class LibpqSocketFactory extends WrappedFactory {

    /** Present when the certificate must name the host; its value is another name that will do as well, or empty. */
    private static final String VERIFIED_ALIAS = "regentVerifiedAlias";

    private final Properties connection;

    /** @param connection its properties, those for TLS under libpq's names */
    public LibpqSocketFactory(Properties connection) {
        this.connection = connection;
    }

    /**
     * With {@code sslmode=verify-full}, has this factory compare the name in the certificate in place of the driver, which knows only the
     * host that it connects to.
     *
     * @param alias another name of the same server
     */
    public static void verifyName(Properties connection, Optional<String> alias) {
        if ("verify-full".equals(connection.getProperty("sslmode"))) {
            connection.setProperty(VERIFIED_ALIAS, alias.orElse(""));
            connection.setProperty("sslmode", "verify-ca");
        }
    }

    /** The files are read here and not before, because here the driver passes on what is wrong with them. */
    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose) throws IOException {
        String alias = connection.getProperty(VERIFIED_ALIAS);
        List<String> hosts = alias == null
                ? List.of()
                : Stream.of(host, alias)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList();
        try {
            factory = ServiceLoader.load(SessionTls.class, SessionTls.class.getClassLoader())
                    .findFirst()
                    .orElseThrow(
                            () -> new IOException("the library regent-dcs-transport is missing from the class path"))
                    .context(connection, hosts)
                    .getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new SSLException("cannot load the TLS certificates or key: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
        return super.createSocket(socket, host, port, autoClose);
    }
}
