package io.regent.agent.setup;

import io.regent.dcs.DynamicConfig;
import io.regent.postgres.HbaLine;
import io.regent.postgres.IpNetwork;
import io.regent.postgres.LoginRole;
import io.regent.postgres.sql.survey.AddressRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the pg_hba.conf lines that admit clients and members. */
final class HbaRules {

    private static final String REPLICATION = "replication";
    private static final String ALL = "all";
    private static final String METHOD = "scram-sha-256";
    private static final String OWNER_MAP = "owner";

    private HbaRules() {}

    /**
     * The lines for a new cluster, with the members' subnet and the clients' networks.
     *
     * @param owner the operating system user who runs PostgreSQL
     */
    static List<String> initial(String subnet, List<String> clients, String owner) {
        // Require a password for the agent's role: a witness runs as an operating system user of the same name, which
        // peer authentication would make a superuser.
        var lines =
                new ArrayList<>(List.of("local all,replication %s %s".formatted(InitialCluster.AGENT_USER, METHOD)));
        if (!ident(owner).isEmpty()) {
            lines.add("local all %s peer map=%s".formatted(ClusterProfile.POSTGRES, OWNER_MAP));
        }
        lines.addAll(List.of("local all all peer", "local replication all peer"));
        Stream.of("samehost", subnet)
                .forEach(range -> lines.add(line(REPLICATION, InitialCluster.REPLICATION_USER, range)));
        Stream.concat(Stream.of("samehost"), clients.stream().map(HbaRules::validatedNetwork))
                .forEach(range -> lines.add(line(ALL, ALL, range)));
        return lines;
    }

    /** The pg_ident.conf lines that let an operating system user other than postgres log in as the role postgres, as {@code pg_upgrade} does. */
    static List<String> ident(String owner) {
        return owner.equals(ClusterProfile.POSTGRES)
                ? List.of()
                : Stream.of(owner, ClusterProfile.POSTGRES)
                        .map(user -> String.join(" ", OWNER_MAP, HbaLine.user(user), ClusterProfile.POSTGRES))
                        .toList();
    }

    /** The {@code pg_hba} list of the dynamic configuration; empty if there is none. */
    static List<String> in(DynamicConfig config) {
        return config.document().get("postgresql") instanceof Map<?, ?> postgresql
                        && postgresql.get("pg_hba") instanceof List<?> lines
                ? lines.stream().map(String::valueOf).toList()
                : List.of();
    }

    /**
     * Returns the lines that pg_hba still lacks for the agents' roles to log in from each of these IP addresses. They
     * must be put before the existing lines.
     */
    static List<String> missingLines(List<String> lines, Map<String, String> users, List<String> addresses) {
        var missing = new LinkedHashSet<String>();
        for (String address : addresses) {
            for (LoginRole role : LoginRole.values()) {
                String user = users.get(role.word());
                String database = role == LoginRole.REPLICATION ? REPLICATION : ALL;
                if (user != null && !admits(lines, database, HbaLine.user(user), address)) {
                    missing.add(line(
                            database,
                            HbaLine.user(user),
                            AddressRange.host(address).toString()));
                }
            }
        }
        return List.copyOf(missing);
    }

    /** The line that pg_hba lacks for the user to log in with a password on the Unix socket. It must be put before the existing lines. */
    static Optional<String> missingLocalLine(List<String> lines, String user) {
        boolean admits = rulesFor(lines, ALL, HbaLine.user(user))
                .filter(rule -> rule.type().equals("local"))
                .findFirst()
                .filter(rule -> rule.hasMethod(METHOD) || rule.hasMethod("md5"))
                .isPresent();
        return admits ? Optional.empty() : Optional.of(String.join(" ", "local", ALL, HbaLine.user(user), METHOD));
    }

    private static Stream<HbaLine> rulesFor(List<String> lines, String database, String user) {
        return lines.stream()
                .flatMap(line -> HbaLine.parse(line).stream())
                .filter(rule -> rule.databases().equals(List.of(database)))
                .filter(rule ->
                        rule.users().equals(List.of(ALL)) || rule.users().contains(user));
    }

    /**
     * Whether the lines let the user log in with a password from this address. The first matching line decides. Lines
     * with a host name or {@code samenet} are ignored, because their meaning differs between members.
     */
    private static boolean admits(List<String> lines, String database, String user, String address) {
        return rulesFor(lines, database, user)
                .filter(rule -> rule.rest().size() >= 2 && rule.type().matches("host(ssl)?"))
                .map(HbaLine::rest)
                .filter(rest -> (rest.getFirst().contains("/")
                                || rest.getFirst().equals(ALL))
                        && AddressRange.of(rest.getFirst(), Optional.empty()).mayMatch(address))
                .findFirst()
                .filter(rest -> rest.get(1).equals(METHOD) || rest.get(1).equals("md5"))
                .isPresent();
    }

    private static String line(String database, String user, String range) {
        return String.join(" ", "hostssl", database, user, range, METHOD);
    }

    private static String validatedNetwork(String network) {
        if (!network.matches("([0-9]+(\\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F:]+)/[0-9]{1,3}")
                || IpNetwork.parse(network).isEmpty()) {
            throw SetupFailure.invalid("--allow", network, "a network such as 10.0.0.0/24");
        }
        return network;
    }
}
