package io.regent.settings;

import io.regent.postgres.Credentials;
import io.regent.postgres.sql.survey.AddressRange;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A connection that the cluster needs, as {@code pg_hba.conf} sees it.
 *
 * @param database empty for physical replication
 * @param role empty when the member's file is not at hand
 * @param sources from where it may come; it works if one of them is admitted
 */
record HbaLogin(Optional<String> database, Optional<Credentials> role, List<Source> sources) {

    /** From where a connection comes. */
    sealed interface Source {

        record Socket() implements Source {}

        /** A TCP client, whose address is empty when it is not known. */
        record Host(Optional<String> address, Place place) implements Source {

            /** No name is looked up, because it may mean another address on the server's host. */
            static Host of(String nameOrAddress, Place place) {
                return new Host(Optional.of(nameOrAddress).filter(HbaLogin::isAddress), place);
            }
        }
    }

    enum Place {
        SERVERS_HOST,
        OTHER_HOST
    }

    HbaLogin {
        sources = List.copyOf(sources);
    }

    static boolean isAddress(String text) {
        try {
            var _ = InetAddress.ofLiteral(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    Optional<String> user() {
        return role.flatMap(Credentials::username);
    }

    boolean mayUseTls() {
        return !sslmode().equals("disable");
    }

    /** With {@code prefer} and {@code allow}, a client that is refused tries the other way. */
    boolean mayOmitTls() {
        return !sslmode().equals("require") && !sslmode().startsWith("verify");
    }

    /** A line that admits it. */
    String line(String passwordMethod) {
        String who = database.map(HbaLogin::quoted).orElse("replication") + " "
                + user().map(HbaLogin::quoted).orElse("ROLE");
        return switch (sources.getFirst()) {
            case Source.Socket _ ->
                "local %s %s".formatted(who, role.flatMap(Credentials::password).isPresent() ? passwordMethod : "peer");
            case Source.Host(Optional<String> address, Place place) ->
                "%s %s %s %s"
                        .formatted(
                                mayOmitTls() ? "host" : "hostssl",
                                who,
                                place == Place.SERVERS_HOST
                                        ? "samehost"
                                        : address.map(AddressRange::host)
                                                .map(AddressRange::toString)
                                                .orElse("samenet"),
                                option("sslcert").isPresent()
                                                && role.flatMap(Credentials::password)
                                                        .isEmpty()
                                        ? "cert"
                                        : passwordMethod);
        };
    }

    Optional<String> option(String name) {
        return role.map(credentials -> credentials.options().get(name));
    }

    private String sslmode() {
        return option("sslmode").orElse("prefer");
    }

    private static String quoted(String name) {
        return name.matches("\\w+") && !name.matches("all|replication|same(user|role|group)")
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }
}
