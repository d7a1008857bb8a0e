package io.regent.postgres.files;

import io.regent.postgres.Credentials;
import io.regent.postgres.Upstream;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which of a role's two passwords each server took last. There are two while the password is being changed, and a standby learns of the change by replay:
 * whoever tried the wrong one first would fill the logs of the servers. Known to the whole process, as the servers are.
 */
public final class AcceptedPasswords {

    private record Login(Upstream.Address server, Optional<String> user) {}

    private static final Map<Login, String> ACCEPTED = new ConcurrentHashMap<>();

    private AcceptedPasswords() {}

    /** The server has let the role in with its password. */
    public static void note(Credentials role, Upstream.Address server) {
        role.password().ifPresent(password -> ACCEPTED.put(new Login(server, role.username()), password));
    }

    /** Like {@link #note}, unless a login has already shown which password the server accepts. */
    static void assume(Credentials role, Upstream.Address server) {
        role.password().ifPresent(password -> ACCEPTED.putIfAbsent(new Login(server, role.username()), password));
    }

    /** By which password to log in there: the one that was accepted last, and {@code password} where none was yet. */
    public static Optional<String> of(Credentials role, Upstream.Address server) {
        return role.nextPassword()
                .filter(next -> next.equals(ACCEPTED.get(new Login(server, role.username()))))
                .or(role::password);
    }

    /** The role with that one password. */
    public static Credentials likely(Credentials role, Upstream.Address server) {
        return of(role, server).map(role::withOnly).orElse(role);
    }

    /** The role with the one of its passwords that the other does not have. */
    public static Credentials other(Credentials role, Credentials tried) {
        return role.nextPassword()
                .filter(next -> !tried.password().equals(Optional.of(next)))
                .or(role::password)
                .map(role::withOnly)
                .orElse(role);
    }
}
