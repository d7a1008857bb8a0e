package io.regent.restapi.server;

import io.regent.restapi.RestApiSettings.Tls;
import io.regent.restapi.access.Encryption;
import io.regent.transport.tls.InvalidTls;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes certificates and keys over that were changed on disk. What cannot be used, such as a new certificate whose key is not there
 * yet, leaves the old one in service.
 */
final class Certificates {

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    private final Consumer<Optional<Encryption>> users;
    private Optional<Tls> settings = Optional.empty();
    private Optional<Encryption> inForce = Optional.empty();
    private String fault = "";

    /** @param users told of what connections are secured with from now on */
    Certificates(Consumer<Optional<Encryption>> users) {
        this.users = users;
    }

    /** Puts settings into force, with what was read for them. */
    synchronized void use(Optional<Tls> changed, Optional<Encryption> read) {
        settings = changed;
        inForce = read;
        fault = "";
        users.accept(read);
    }

    /** Reads the files again. Blocks for the disk. */
    void renew() {
        Optional<Tls> asked = settings();
        try {
            take(asked, asked.map(Encryption::read));
        } catch (InvalidTls e) {
            keep(String.valueOf(e.getMessage()));
        }
    }

    private synchronized Optional<Tls> settings() {
        return settings;
    }

    private synchronized void take(Optional<Tls> asked, Optional<Encryption> read) {
        if (asked.equals(settings) && !read.equals(inForce)) {
            use(asked, read);
            LOG.info("Reloaded the REST API certificate, which has changed on disk");
        }
    }

    /** Tells a fault once. */
    private synchronized void keep(String reason) {
        if (!reason.equals(fault)) {
            LOG.error("Cannot reload the REST API certificate, keeping the current one: {}", reason);
            fault = reason;
        }
    }
}
