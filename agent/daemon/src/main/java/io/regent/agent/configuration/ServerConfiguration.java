package io.regent.agent.configuration;

import io.regent.dcs.SynchronousMode;
import io.regent.postgres.ArchiveCommand;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Programs;
import io.regent.postgres.SlotSync;
import io.regent.postgres.Upstream;
import io.regent.postgres.archive.ManagedPgBackRest;
import io.regent.postgres.directory.SocketDirectories;
import io.regent.postgres.parameters.CitusParameters;
import io.regent.settings.AgentSettings;
import io.regent.settings.BackupSettings;
import io.regent.settings.BackupToolSettings;
import io.regent.settings.ClusterSettings;
import io.regent.settings.PostgresqlSettings;
import io.regent.settings.ServerSettings;
import io.regent.settings.StandbyClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts the configuration to the settings of the local PostgreSQL server. */
public final class ServerConfiguration {

    private ServerConfiguration() {}

    /** The server's settings, including what WAL archiving, a major upgrade, logical slots and Citus add. */
    public static PostgresSettings of(LiveSettings live) {
        PostgresSettings configured = withArchiving(live, configured(live));
        PostgresSettings upgraded = live.selectedVersion()
                .map(version -> version.applyTo(configured))
                .orElse(configured);
        PostgresSettings settings = live.slotNeeds().feedback()
                ? upgraded.mapParametersOfAllRoles(ServerConfiguration::withFeedback)
                : upgraded;
        return withCitus(live, settings);
    }

    /** The settings with the parameters that Citus needs, if this member runs it. */
    public static PostgresSettings withCitus(LiveSettings live, PostgresSettings settings) {
        return live.file().citus().isPresent() ? forCitus(settings) : settings;
    }

    /** The configuration of pgBackRest on this member. */
    public static ManagedPgBackRest pgBackRest(
            BackupToolSettings.Managed managed, AgentSettings file, PostgresSettings server) {
        return new ManagedPgBackRest(
                managed.program(),
                managed.repository(),
                managed.options(),
                managed.stanzaOf(server.clusterName()),
                managed.retentionDays(),
                managed.secretsFile(file),
                server);
    }

    /** Sets {@code archive_command} for a managed pgBackRest. A clone must not archive, because the configured repository belongs to its source cluster. */
    private static PostgresSettings withArchiving(LiveSettings live, PostgresSettings server) {
        AgentSettings file = live.file();
        return file.backup()
                .flatMap(BackupSettings::managed)
                .filter(_ -> !live.isCloneInDcs())
                .map(managed -> {
                    String command = pgBackRest(managed, file, server).archiveCommand();
                    return server.mapParametersOfAllRoles(
                            parameters -> withArchiveCommand(parameters, command, managed));
                })
                .orElse(server);
    }

    /** The operator's own archiving is replaced only with {@code replace_archiving}. It applies again when that setting goes. */
    private static Map<String, Object> withArchiveCommand(
            Map<String, Object> parameters, String command, BackupToolSettings.Managed managed) {
        var all = new LinkedHashMap<>(parameters);
        if (managed.replacesArchiving()) {
            all.replace("archive_library", "");
        }
        if (managed.replacesArchiving()
                || ArchiveCommand.archivesNothing(String.valueOf(all.getOrDefault("archive_command", "")))) {
            all.put("archive_command", command);
            all.merge("archive_mode", "on", (given, on) -> given.equals("always") ? given : on);
        }
        return all;
    }

    private static Map<String, Object> withFeedback(Map<String, Object> parameters) {
        var all = new LinkedHashMap<>(parameters);
        all.put("hot_standby_feedback", "on");
        return all;
    }

    private static PostgresSettings configured(LiveSettings live) {
        AgentSettings file = live.file();
        ClusterSettings cluster = live.cluster();
        PostgresqlSettings local = file.postgresql();
        ServerSettings server = cluster.server();
        Map<String, Object> parameters = new LinkedHashMap<>(local.defaultParameters());
        parameters.putAll(server.parameters());
        parameters.putAll(server.recoveryConf());
        if (cluster.regent().commitWaitTimeout().isPresent()) {
            // PostgreSQL's own restart would show the commits that were waiting, before the agent can lock clients out.
            parameters.putIfAbsent("restart_after_crash", "off");
        }
        cluster.standbyCluster().ifPresent(remote -> {
            remote.restoreCommand().ifPresent(command -> parameters.put("restore_command", command));
            remote.archiveCleanupCommand().ifPresent(command -> parameters.put("archive_cleanup_command", command));
        });
        return new PostgresSettings(
                file.name().value(),
                file.path().scope(),
                local.dataDir(),
                live.configDir(),
                local.configBaseName(),
                server.customConf(),
                new Programs(local.binDir(), local.binNames()),
                new ListenAddresses(local.listen().hosts(), local.listen().port()),
                Optional.of(local.connectAddress().host()),
                local.database(),
                local.authentication(),
                local.pgpass(),
                local.dataDir().resolve("postgresql.startup.log"),
                parameters,
                server.pgHba().orElse(List.of()),
                server.pgIdent().orElse(List.of()),
                server.pgHosts().orElse(List.of()),
                server.forRoles(),
                server.useSlots(),
                slotSync(live),
                cluster.synchronous().mode() != SynchronousMode.OFF,
                server.useUnixSocket(),
                server.useUnixSocketForReplication(),
                cluster.standbyCluster().map(ServerConfiguration::remote),
                cluster.regent().discardedWalLimit(),
                server.pgCtlTimeout(),
                statementTimeout(cluster.timing().retryTimeout()));
    }

    private static SlotSync slotSync(LiveSettings live) {
        SlotSync needed = live.slotNeeds().sync();
        ClusterSettings cluster = live.cluster();
        return new SlotSync(
                cluster.regent().logicalSlotFailover(),
                needed.managesStandbySlots() || cluster.managesStandbySlots(),
                needed.syncReplicationSlots());
    }

    private static PostgresSettings forCitus(PostgresSettings settings) {
        String localHost = Optional.of(settings).filter(PostgresSettings::useUnixSocket).stream()
                .flatMap(local -> SocketDirectories.configured(local).stream())
                .map(Path::toString)
                .findFirst()
                .orElse(settings.listen().localHost());
        return settings.mapParametersOfAllRoles(parameters -> CitusParameters.in(parameters, localHost));
    }

    private static PostgresSettings.Remote remote(StandbyClusterSettings from) {
        return new PostgresSettings.Remote(
                from.hosts().stream()
                        .map(host -> new Upstream.Address(host.host(), host.port()))
                        .toList(),
                from.recoveryMinApplyDelay());
    }

    /** Half of {@code retry_timeout}, which is how long an HA cycle waits for PostgreSQL. */
    private static Duration statementTimeout(Duration retryTimeout) {
        return retryTimeout.dividedBy(2);
    }
}
