package io.regent.postgres;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How the agent, a standby or a tool logs in as one role.
 *
 * @param username empty for the operating system's user
 * @param password empty if the role uses certificate, peer or Kerberos authentication, or the user's own password file
 * @param nextPassword the new password during a password rotation, which the servers start to accept at some point; empty otherwise
 * @param options further connection parameters, such as {@code sslmode} and {@code sslrootcert}
 */
public record Credentials(
        Optional<String> username,
        Optional<String> password,
        Optional<String> nextPassword,
        Map<String, String> options) {

    public Credentials {
        Optional<String> currentPassword = password;
        nextPassword = nextPassword.filter(
                next -> !next.isEmpty() && currentPassword.isPresent() && !currentPassword.equals(Optional.of(next)));
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    }

    /** A role whose password is not about to change. */
    public Credentials(Optional<String> username, Optional<String> password, Map<String, String> options) {
        this(username, password, Optional.empty(), options);
    }

    /** A copy with only this password, and no next password. */
    public Credentials withOnlyPassword(String onlyPassword) {
        return new Credentials(username, Optional.of(onlyPassword), options);
    }

    /** Whether the role has a password or a client certificate. Without one, it usually logs in only on the Unix socket. */
    public boolean hasSecret() {
        return !password.orElse("").isEmpty() || options.containsKey("sslcert");
    }

    /** Never shows the password. */
    @Override
    public String toString() {
        return "Credentials[username=%s, password=%s, options=%s]"
                .formatted(username.orElse("(default)"), password.isPresent() ? "(set)" : "(none)", options.keySet());
    }
}
