package io.regent.settings;

import io.regent.postgres.Authentication;
import io.regent.postgres.Credentials;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code postgresql.authentication}. */
final class AuthenticationSettings {

    /** Takes the place of {@code password} when {@code regentctl rotate-password} has changed it at the servers. */
    static final String NEXT_PASSWORD = "next_password";

    static final String WHAT_IT_IS = "a map with username and password";

    /** What libpq is told besides user and password, unchanged. */
    static final List<String> OPTIONS = List.of(
            "sslmode",
            "sslkey",
            "sslpassword",
            "sslcert",
            "sslrootcert",
            "sslcrl",
            "sslcrldir",
            "gssencmode",
            "channel_binding",
            "sslnegotiation");

    private AuthenticationSettings() {}

    /** Without a superuser the agent connects as the user that it runs as. */
    static Authentication from(Section postgresql) {
        Section section = postgresql.section("authentication");
        if (!section.has("replication")) {
            section.problems().missing(section.at("replication"), WHAT_IT_IS);
        }
        var authentication = new Authentication(
                credentials(section.section("superuser")),
                credentials(section.section("replication")),
                section.has("rewind") ? Optional.of(credentials(section.section("rewind"))) : Optional.empty());
        section.reportUnknown();
        return authentication;
    }

    /** One role of that section. */
    static Credentials credentials(Section section) {
        Map<String, String> options = new LinkedHashMap<>();
        OPTIONS.forEach(option -> section.text(option).ifPresent(value -> options.put(option, value)));
        Optional<String> password = section.secret("password");
        Optional<String> next = section.secret(NEXT_PASSWORD).filter(secret -> !secret.isEmpty());
        if (next.isPresent() && password.isEmpty()) {
            section.problems()
                    .fault(section.at(NEXT_PASSWORD), "is not allowed without password, which it is to replace");
        }
        var credentials = new Credentials(section.text("username"), password, next, options);
        section.reportUnknown();
        return credentials;
    }
}
