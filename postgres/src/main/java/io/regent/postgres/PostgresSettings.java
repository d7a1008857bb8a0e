package io.regent.postgres;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The {@code postgresql} section as it holds for this node, and what the rest of the configuration says about the server.
 *
 * @param memberName becomes the {@code application_name} of the standby ({@link StandbyName})
 * @param clusterName becomes {@code cluster_name}
 * @param dataDir the data directory, absolute
 * @param configDir where the configuration files are, absolute; the data directory unless set
 * @param configBaseName {@code postgresql} for {@code postgresql.conf}
 * @param customConf {@code custom_conf}: the file included instead of {@code postgresql.base.conf}
 * @param connectHost the host of {@code postgresql.connect_address}, which the server's certificate may name in place of the local address
 * @param database the database of the agent's own connections
 * @param pgpass the password file that the agent writes
 * @param serverLog takes what the server says on its standard output and error, which outlive the agent
 * @param parameters {@code postgresql.parameters} merged from every source: strings, numbers and booleans
 * @param hbaLines {@code postgresql.pg_hba}; when empty the file is left as it is
 * @param identLines {@code postgresql.pg_ident}; when empty the file is left as it is
 * @param hostsLines {@code postgresql.pg_hosts}; likewise
 * @param forRoles what is different for a server in a role; see {@link #as}
 * @param useSlots {@code use_slots}
 * @param synchronousMode whether {@code synchronous_mode} is not off, also in a standby cluster
 * @param useUnixSocket the agent's connections go through a socket
 * @param useUnixSocketForReplication the same for the replication role
 * @param remote the cluster that this one replicates; empty for a cluster of its own
 * @param discardedLogLimit how many bytes of discarded log are kept at the most
 * @param startTimeout {@code pg_ctl_timeout}: how long a start may take before it counts as still under way
 * @param statementTimeout how long the monitoring query may take
 */
public record PostgresSettings(
        String memberName,
        String clusterName,
        Path dataDir,
        Path configDir,
        String configBaseName,
        Optional<Path> customConf,
        Programs programs,
        ListenAddresses listen,
        Optional<String> connectHost,
        String database,
        Authentication authentication,
        Path pgpass,
        Path serverLog,
        Map<String, Object> parameters,
        List<String> hbaLines,
        List<String> identLines,
        List<String> hostsLines,
        Map<ServerRole, ForRole> forRoles,
        boolean useSlots,
        SlotSync slotSync,
        boolean synchronousMode,
        boolean useUnixSocket,
        boolean useUnixSocketForReplication,
        Optional<Remote> remote,
        long discardedLogLimit,
        Duration startTimeout,
        Duration statementTimeout) {

    /**
     * The other cluster that this one replicates.
     *
     * @param addresses where its primary may be; empty when the log comes from the archive only
     * @param applyDelay {@code recovery_min_apply_delay} of whoever follows it; a standby of a member has none
     */
    public record Remote(List<Upstream.Address> addresses, Optional<String> applyDelay) {

        public Remote {
            addresses = List.copyOf(addresses);
        }

        /** Whether this is where a standby of the upstream takes its log from; without one it takes it from the archive. */
        public boolean isFollowedBy(Optional<Upstream> upstream) {
            return upstream.map(Upstream::addresses).orElse(List.of()).equals(addresses);
        }
    }

    public PostgresSettings {
        dataDir = dataDir.toAbsolutePath().normalize();
        configDir = configDir.toAbsolutePath().normalize();
        parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
        hbaLines = List.copyOf(hbaLines);
        identLines = List.copyOf(identLines);
        hostsLines = List.copyOf(hostsLines);
        forRoles = Map.copyOf(forRoles);
    }

    /** The same settings with other server parameters. */
    public PostgresSettings withParameters(Map<String, Object> others) {
        return with(programs, others, hbaLines, identLines, hostsLines, forRoles);
    }

    /** The settings of a server in this role; the same ones when nothing is different for any. */
    public PostgresSettings as(ServerRole role) {
        ForRole different = forRoles.getOrDefault(
                role, new ForRole(Map.of(), Optional.empty(), Optional.empty(), Optional.empty()));
        var merged = new LinkedHashMap<>(parameters);
        merged.putAll(different.parameters());
        return with(
                programs,
                merged,
                different.hbaLines().orElse(hbaLines),
                different.identLines().orElse(identLines),
                different.hostsLines().orElse(hostsLines),
                Map.of());
    }

    /** The same settings with a change of the server parameters that holds in every role. */
    public PostgresSettings inEveryRole(UnaryOperator<Map<String, Object>> change) {
        var changed = new EnumMap<ServerRole, ForRole>(ServerRole.class);
        forRoles.forEach((role, different) -> changed.put(
                role,
                new ForRole(
                        change.apply(as(role).parameters()),
                        different.hbaLines(),
                        different.identLines(),
                        different.hostsLines())));
        return with(programs, change.apply(parameters), hbaLines, identLines, hostsLines, changed);
    }

    /** The same settings with other binaries, and a change of each {@code pg_hba} line in every role. */
    public PostgresSettings withBinaries(Programs others, UnaryOperator<String> hbaChange) {
        UnaryOperator<List<String>> change =
                lines -> lines.stream().map(hbaChange).toList();
        var changed = new EnumMap<ServerRole, ForRole>(ServerRole.class);
        forRoles.forEach((role, different) -> changed.put(
                role,
                new ForRole(
                        different.parameters(),
                        different.hbaLines().map(change),
                        different.identLines(),
                        different.hostsLines())));
        return with(others, parameters, change.apply(hbaLines), identLines, hostsLines, changed);
    }

    private PostgresSettings with(
            Programs programs,
            Map<String, Object> parameters,
            List<String> hbaLines,
            List<String> identLines,
            List<String> hostsLines,
            Map<ServerRole, ForRole> forRoles) {
        return new PostgresSettings(
                memberName,
                clusterName,
                dataDir,
                configDir,
                configBaseName,
                customConf,
                programs,
                listen,
                connectHost,
                database,
                authentication,
                pgpass,
                serverLog,
                parameters,
                hbaLines,
                identLines,
                hostsLines,
                forRoles,
                useSlots,
                slotSync,
                synchronousMode,
                useUnixSocket,
                useUnixSocketForReplication,
                remote,
                discardedLogLimit,
                startTimeout,
                statementTimeout);
    }
}
