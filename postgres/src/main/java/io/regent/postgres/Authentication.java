package io.regent.postgres;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * {@code postgresql.authentication}: the three roles of the agent.
 *
 * @param rewind empty when the superuser rewinds
 */
public record Authentication(Credentials superuser, Credentials replication, Optional<Credentials> rewind) {

    /** The first version that lets others than the superuser read files of the server, to whom it is granted. */
    private static final int GRANTS_FILES = 11;

    /** Who runs {@code pg_rewind} and reads files of other servers. Before PostgreSQL 11 only the superuser can. */
    public Credentials rewinder(int majorVersion) {
        return majorVersion >= GRANTS_FILES ? rewinder() : superuser;
    }

    /** The same for what only exists from PostgreSQL 11 on. */
    public Credentials rewinder() {
        return rewind.orElse(superuser);
    }

    /** One of the roles; empty for a rewinder that is not configured. */
    public Optional<Credentials> of(LoginRole role) {
        return switch (role) {
            case SUPERUSER -> Optional.of(superuser);
            case REPLICATION -> Optional.of(replication);
            case REWIND -> rewind;
        };
    }

    /** The user names that are configured, by {@link LoginRole#word}. */
    public Map<String, String> usernames() {
        var names = new TreeMap<String, String>();
        for (LoginRole role : LoginRole.values()) {
            of(role).flatMap(Credentials::username).ifPresent(name -> names.put(role.word(), name));
        }
        return names;
    }

    /** The role, and behind it all others that log in as the same user and so have the same password; none when it is not configured. */
    public List<LoginRole> withSameUser(LoginRole role) {
        return of(role).map(Credentials::username).stream()
                .flatMap(user -> Stream.concat(
                        Stream.of(role),
                        Stream.of(LoginRole.values())
                                .filter(other -> other != role)
                                .filter(other -> of(other)
                                        .filter(credentials ->
                                                credentials.username().equals(user))
                                        .isPresent())))
                .toList();
    }
}
