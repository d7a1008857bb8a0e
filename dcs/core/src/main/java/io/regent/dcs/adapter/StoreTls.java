package io.regent.dcs.adapter;

import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.StoreSetting;
import io.regent.dcs.StoreSetting.Kind;
import io.regent.dcs.StoreSetting.Trait;
import io.regent.postgres.error.ErrorText;
import io.regent.transport.tls.Identity;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * How to speak TLS to a store.
 *
 * @param section of the settings, for messages
 * @param verified whether the server is checked at all
 * @param authorities whom to believe; those of Java when absent
 * @param certificate what we show to the server
 * @param key in the certificate's file when absent
 * @param keyPassword never shown
 */
public record StoreTls(
        String section,
        boolean verified,
        Optional<Path> authorities,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<String> keyPassword) {

    private static final List<StoreSetting> SETTINGS = List.of(
            StoreSetting.setting(Kind.FILE, "cacert"),
            StoreSetting.setting(Kind.FILE, "cert").with(Trait.CREDENTIAL),
            StoreSetting.setting(Kind.FILE, "key").with(Trait.CREDENTIAL).with(Trait.SECRET));

    /** The settings of a store, and after them those of every store that speaks TLS. */
    public static List<StoreSetting> settingsAfter(StoreSetting... own) {
        return Stream.concat(Stream.of(own), SETTINGS.stream()).toList();
    }

    /**
     * Reads {@code cacert}, {@code cert}, {@code key} and {@code key_password}.
     *
     * @param verifies whether the server is checked also when the section names no authorities; those that are named are there to be asked
     * @throws InvalidDcsSettings when a key stands there without a certificate
     */
    public static StoreTls parse(StoreSection section, boolean verifies) {
        Optional<Path> authorities = section.file("cacert");
        Optional<Path> certificate = section.file("cert");
        Optional<Path> key = section.file("key");
        if (key.isPresent() && certificate.isEmpty()) {
            throw section.invalid("key", key.get(), "given together with " + section.name() + ".cert");
        }
        return new StoreTls(
                section.name(),
                verifies || authorities.isPresent(),
                authorities,
                certificate,
                key,
                section.text("key_password"));
    }

    /**
     * Reads the files as they are now.
     *
     * @throws InvalidDcsSettings when one cannot be used
     */
    public SSLContext context() {
        try {
            return TlsContexts.client(
                    certificate.map(this::identity),
                    verified,
                    authorities.map(file -> new PemFile(section + ".cacert", file)));
        } catch (InvalidTls e) {
            throw new InvalidDcsSettings(e.setting(), e.problem());
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidDcsSettings(section, "cannot load the TLS certificates: " + ErrorText.of(e));
        }
    }

    private Identity identity(Path file) {
        return Identity.read(
                new PemFile(section + ".cert", file), new PemFile(section + ".key", key.orElse(file)), keyPassword);
    }

    /** Never shows the password. */
    @Override
    public String toString() {
        return "StoreTls[" + section + "]";
    }
}
