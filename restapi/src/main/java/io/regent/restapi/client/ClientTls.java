package io.regent.restapi.client;

import io.regent.postgres.error.ErrorText;
import io.regent.transport.tls.Identity;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * How members with an {@code https} address are asked.
 *
 * @param insecure whether certificates of members are not verified at all
 * @param authorities a PEM file, or a directory of them; those that Java trusts when absent
 * @param certificate the client's certificate, PEM
 * @param key its key, PEM; the certificate's file holds it when absent
 * @param keyPassword never shown
 */
public record ClientTls(
        boolean insecure,
        Optional<Path> authorities,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<String> keyPassword) {

    public static final ClientTls DEFAULT =
            new ClientTls(false, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Reads the files.
     *
     * @throws InvalidTls when one cannot be used
     */
    SSLContext context() {
        Optional<Identity> own = certificate.map(file -> Identity.read(
                new PemFile("ctl.certfile", file), new PemFile("ctl.keyfile", key.orElse(file)), keyPassword));
        try {
            return TlsContexts.client(own, !insecure, authorities.map(file -> new PemFile("ctl.cacert", file)));
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidTls("ctl.certfile", "cannot load the certificate and key: " + ErrorText.of(e));
        }
    }

    @Override
    public String toString() {
        return "ClientTls[insecure=%s, authorities=%s, certificate=%s, key=%s]"
                .formatted(insecure, authorities, certificate, key);
    }
}
