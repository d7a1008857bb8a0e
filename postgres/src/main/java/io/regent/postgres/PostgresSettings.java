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
 * The settings of the local server: this member's effective {@code postgresql} section, and related settings from other sections.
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
 * @param serverLog the file that receives the server's standard output and error, which must keep working after the agent exits
 * @param parameters {@code postgresql.parameters} merged from every source: strings, numbers and booleans
 * @param hbaLines {@code postgresql.pg_hba}; when empty the file is left as it is
 * @param identLines {@code postgresql.pg_ident}; when empty the file is left as it is
 * @param hostsLines {@code postgresql.pg_hosts}; when empty the file is left as it is
 * @param forRoles the role-specific settings; see {@link #forRole}
 * @param useSlots {@code use_slots}
 * @param synchronousMode whether {@code synchronous_mode} is not off, also in a standby cluster
 * @param useUnixSocket whether the agent's superuser connections use a Unix socket
 * @param useUnixSocketForReplication whether the agent's local replication connections use a Unix socket
 * @param remote the source of a standby cluster; empty if this is not a standby cluster
 * @param discardedWalLimit the maximum number of bytes of diverged WAL to keep after rewinds and reinitializations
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
        Map<ServerRole, RoleOverrides> forRoles,
        boolean useSlots,
        SlotSync slotSync,
        boolean synchronousMode,
        boolean useUnixSocket,
        boolean useUnixSocketForReplication,
        Optional<Remote> remote,
        long discardedWalLimit,
        Duration startTimeout,
        Duration statementTimeout) {

    /**
     * The remote cluster from which a standby cluster replicates.
     *
     * @param addresses the possible addresses of its primary; empty if WAL comes only from the archive
     * @param applyDelay {@code recovery_min_apply_delay} for the standby leader; it does not apply to the other members
     */
    public record Remote(List<Upstream.Address> addresses, Optional<String> applyDelay) {

        public Remote {
            addresses = List.copyOf(addresses);
        }

        /** Whether a standby with this upstream replicates from the remote cluster. An empty upstream matches a remote cluster without addresses. */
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
        return with(programs, authentication, others, hbaLines, identLines, hostsLines, forRoles);
    }

    /** The effective settings for a server in this role, with the role-specific ones applied. */
    public PostgresSettings forRole(ServerRole role) {
        RoleOverrides overrides = forRoles.getOrDefault(
                role, new RoleOverrides(Map.of(), Optional.empty(), Optional.empty(), Optional.empty()));
        var merged = new LinkedHashMap<>(parameters);
        merged.putAll(overrides.parameters());
        return with(
                programs,
                authentication,
                merged,
                overrides.hbaLines().orElse(hbaLines),
                overrides.identLines().orElse(identLines),
                overrides.hostsLines().orElse(hostsLines),
                Map.of());
    }

    /** A copy in which the change is applied to the server parameters of every role. */
    public PostgresSettings mapParametersOfAllRoles(UnaryOperator<Map<String, Object>> change) {
        var changed = new EnumMap<ServerRole, RoleOverrides>(ServerRole.class);
        forRoles.forEach((role, overrides) -> changed.put(
                role,
                new RoleOverrides(
                        change.apply(forRole(role).parameters()),
                        overrides.hbaLines(),
                        overrides.identLines(),
                        overrides.hostsLines())));
        return with(programs, authentication, change.apply(parameters), hbaLines, identLines, hostsLines, changed);
    }

    /** The same settings with other binaries, and a change of each {@code pg_hba} line in every role. */
    public PostgresSettings withBinaries(Programs others, UnaryOperator<String> hbaChange) {
        UnaryOperator<List<String>> change =
                lines -> lines.stream().map(hbaChange).toList();
        var changed = new EnumMap<ServerRole, RoleOverrides>(ServerRole.class);
        forRoles.forEach((role, overrides) -> changed.put(
                role,
                new RoleOverrides(
                        overrides.parameters(),
                        overrides.hbaLines().map(change),
                        overrides.identLines(),
                        overrides.hostsLines())));
        return with(others, authentication, parameters, change.apply(hbaLines), identLines, hostsLines, changed);
    }

    /** A copy that logs in with other roles. */
    public PostgresSettings withAuthentication(Authentication others) {
        return with(programs, others, parameters, hbaLines, identLines, hostsLines, forRoles);
    }

    private PostgresSettings with(
            Programs programs,
            Authentication authentication,
            Map<String, Object> parameters,
            List<String> hbaLines,
            List<String> identLines,
            List<String> hostsLines,
            Map<ServerRole, RoleOverrides> forRoles) {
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
                discardedWalLimit,
                startTimeout,
                statementTimeout);
    }

    /** The directory in which the managed pgBackRest keeps the state of asynchronous WAL archiving. It holds no WAL. */
    public Path archiveSpool() {
        return Path.of(pgpass.toAbsolutePath() + ".spool");
    }
}
