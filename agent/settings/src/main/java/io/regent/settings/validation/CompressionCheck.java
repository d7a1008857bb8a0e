package io.regent.settings.validation;

import io.regent.postgres.ClonePlan;
import io.regent.settings.AgentSettings;
import io.regent.settings.ClusterSettings;
import io.regent.settings.EffectiveSettings;
import io.regent.settings.ExaminedConfiguration;
import io.regent.settings.Fault;
import io.regent.settings.PostgresqlSettings;
import java.util.Optional;

/** Whether the server can compress what it sends to a new replica, if {@code postgresql.basebackup} asks for that. */
public final class CompressionCheck {

    private static final String SETTING = "postgresql.basebackup";
    private static final String OPTION = "--compress=";

    private CompressionCheck() {}

    static void of(ExaminedConfiguration examinedConfiguration, Optional<String> searchPath) {
        AgentSettings file = examinedConfiguration.settings();
        if (ClusterSettings.effective(file.firstDocument(), file.postgresql())
                instanceof EffectiveSettings.InForce(ClusterSettings cluster, var _)) {
            fault(cluster, file.postgresql(), searchPath)
                    .ifPresent(fault -> examinedConfiguration.problems().fault(fault.setting(), fault.problem()));
        }
    }

    /**
     * What the installed version lacks; empty also when it does not tell which it is.
     *
     * @param searchPath the variable {@code PATH}, for a configuration without a directory of programs
     */
    public static Optional<Fault> fault(
            ClusterSettings cluster, PostgresqlSettings local, Optional<String> searchPath) {
        return cluster.server().replicaCreation().basebackupOptions().stream()
                .filter(option -> option.startsWith(OPTION))
                .findFirst()
                .flatMap(option -> ProgramCheck.find(local, "postgres", searchPath)
                        .flatMap(InstalledServer::version)
                        .filter(version ->
                                InstalledServer.majorVersion(version) < ClonePlan.Basebackup.FIRST_TO_COMPRESS)
                        .map(version -> new Fault(
                                SETTING,
                                "compress: %s is not allowed with PostgreSQL %s and is ignored; server-side compression needs version %d or later"
                                        .formatted(
                                                option.substring(OPTION.length()),
                                                version,
                                                ClonePlan.Basebackup.FIRST_TO_COMPRESS),
                                Optional.empty())));
    }
}
