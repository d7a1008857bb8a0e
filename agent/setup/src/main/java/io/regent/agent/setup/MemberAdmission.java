package io.regent.agent.setup;

import io.regent.dcs.Cluster;
import io.regent.dcs.ConfigUpdate;
import io.regent.dcs.Dcs;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Member;
import io.regent.dcs.Versioned;
import io.regent.postgres.LoginRole;
import io.regent.postgres.error.ErrorText;
import io.regent.settings.AgentSettings;
import io.regent.settings.PoolerHba;
import io.regent.settings.SharedSections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extends pg_hba in the dynamic configuration for a host that it does not cover. */
public final class MemberAdmission {

    private static final Logger LOG = LoggerFactory.getLogger(MemberAdmission.class);

    private MemberAdmission() {}

    /** Admits the new host. Also admits the existing members, because they connect to the new host after a failover. */
    static void apply(NewHost host, ClusterProfile profile, Cluster cluster, Undo undo) throws IOException {
        List<String> addresses = withMembers(host.address().ip(), cluster);
        List<String> added = HbaRules.missingLines(lines(cluster), profile.users(), addresses);
        List<String> forPoolers = poolerLines(cluster, addresses.subList(0, 1));
        if (!forPoolers.isEmpty()) {
            undo.add(
                    "remove this host's PgBouncer from pg_hba: regentctl edit-config",
                    () -> edit(host.layout(), lines -> lines.filter(line -> !forPoolers.contains(line))));
            edit(host.layout(), appending(forPoolers));
        }
        // Without a pg_hba list, the operator maintains pg_hba.conf, and adding a list would replace that file.
        if (added.isEmpty() || lines(cluster).isEmpty()) {
            return;
        }
        // Undo only this host's lines: another host that joins at the same time may rely on those for the other
        // members.
        List<String> newHostHbaLines = HbaRules.missingLines(lines(cluster), profile.users(), addresses.subList(0, 1));
        undo.add(
                "remove this host from pg_hba: regentctl edit-config",
                () -> edit(host.layout(), lines -> lines.filter(line -> !newHostHbaLines.contains(line))));
        edit(host.layout(), prepending(added));
    }

    /** Admits the new address of a member whose {@code postgresql.connect_address} has changed. */
    public static void afterAddressChange(Dcs connection, AgentSettings member) {
        Map<String, String> users = member.postgresql().authentication().usernames();
        var dcs = new DcsClient(member.dcs(), connection);
        Cluster cluster = dcs.read();
        try {
            InetAddress memberAddress =
                    InetAddress.getByName(member.postgresql().connectAddress().host());
            List<String> added = HbaRules.missingLines(lines(cluster), users, withMembers(memberAddress, cluster));
            if (!added.isEmpty() && !lines(cluster).isEmpty()) {
                edit(dcs, prepending(added));
                LOG.info("This member has a new address. Added to pg_hba: {}", String.join("; ", added));
            }
            List<String> forPooler = poolerLines(cluster, List.of(LocalAddress.text(memberAddress)));
            if (!forPooler.isEmpty()) {
                edit(dcs, appending(forPooler));
                LOG.info(
                        "This member's PgBouncer has a new address. Added to pg_hba: {}", String.join("; ", forPooler));
            }
        } catch (UnknownHostException e) {
            throw new SetupFailure("cannot admit the new address in pg_hba: " + ErrorText.of(e));
        }
    }

    /**
     * The lines that these rules lack for new roles of the agents. They must be put first.
     *
     * @param users by {@link LoginRole#word}
     */
    public static List<String> linesForNewRoles(List<String> rules, Map<String, String> users, Cluster cluster)
            throws UnknownHostException {
        var lines = new LinkedHashSet<String>();
        String section = LoginRole.SUPERUSER.word();
        Optional.ofNullable(users.get(section)).ifPresent(superuser -> {
            HbaRules.missingLocalLine(rules, superuser).ifPresent(lines::add);
            lines.addAll(HbaRules.missingLines(rules, Map.of(section, superuser), List.of("127.0.0.1", "::1")));
        });
        lines.addAll(HbaRules.missingLines(rules, users, memberAddresses(cluster)));
        return List.copyOf(lines);
    }

    private static List<String> withMembers(InetAddress memberAddress, Cluster cluster) throws UnknownHostException {
        return Stream.concat(Stream.of(LocalAddress.text(memberAddress)), memberAddresses(cluster).stream())
                .toList();
    }

    private static List<String> memberAddresses(Cluster cluster) throws UnknownHostException {
        var addresses = new ArrayList<String>();
        for (Member member : cluster.members()) {
            if (member.address().isPresent()) {
                addresses.add(LocalAddress.text(
                        InetAddress.getByName(member.address().get().host())));
            }
        }
        return addresses;
    }

    private static List<String> poolerLines(Cluster cluster, List<String> addresses) {
        boolean isManaged = cluster.config()
                .filter(config -> SharedSections.of(config.value()).managesPoolers())
                .isPresent();
        return isManaged && !lines(cluster).isEmpty()
                ? new PoolerHba(lines(cluster)).missingLines(addresses)
                : List.of();
    }

    /** The earlier lines keep deciding whom they match. */
    private static UnaryOperator<Stream<String>> appending(List<String> added) {
        return lines -> Stream.concat(lines.filter(line -> !added.contains(line)), added.stream());
    }

    private static UnaryOperator<Stream<String>> prepending(List<String> added) {
        return lines -> Stream.concat(added.stream(), lines.filter(line -> !added.contains(line)));
    }

    private static void edit(HostLayout layout, UnaryOperator<Stream<String>> change) {
        try (var dcs = DcsClient.of(layout.file())) {
            edit(dcs, change);
        }
    }

    private static void edit(DcsClient dcs, UnaryOperator<Stream<String>> change) {
        new ConfigUpdate(dcs::read, dcs.dcs()::write)
                .apply(
                        (_, config) -> new DynamicConfig(DocumentPatch.set(
                                config.document(),
                                List.of("postgresql", "pg_hba"),
                                change.apply(HbaRules.in(config).stream()).toList())),
                        () -> new SetupFailure(
                                "the DCS did not accept the change of pg_hba. Run on a member: regentctl doctor"));
    }

    private static List<String> lines(Cluster cluster) {
        return HbaRules.in(cluster.config().map(Versioned::value).orElse(DynamicConfig.EMPTY));
    }
}
