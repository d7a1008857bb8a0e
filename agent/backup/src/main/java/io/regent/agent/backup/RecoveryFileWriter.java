package io.regent.agent.backup;

import io.regent.agent.backup.operation.BackupResult;
import io.regent.agent.backup.tool.DefaultConfigFile;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.postgres.BackupSecrets;
import io.regent.postgres.archive.ManagedPgBackRest;
import io.regent.postgres.archive.RecoveryFile;
import io.regent.postgres.sql.StandbyRequirements;
import io.regent.settings.BackupToolSettings.Managed;
import io.regent.settings.SystemConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Writes this member's recovery file from its settings, its secrets and its running server. Blocks. */
record RecoveryFileWriter(LiveSettings settings, Managed managed) {

    BackupResult.RecoveryFileWritten write() throws IOException {
        ManagedPgBackRest tool =
                ServerConfiguration.pgBackRest(managed, settings.file(), ServerConfiguration.of(settings));
        StandbyRequirements needs = StandbyRequirements.of(tool.server());
        var content = new RecoveryFile(
                tool.server().clusterName(),
                tool.stanza(),
                tool.repository(),
                tool.options(),
                secrets(tool),
                ca(),
                needs.locales(),
                needs.tablespaces());
        Path file = Managed.privateFile(settings.file(), RecoveryFile.NAME);
        content.writeTo(file);
        // Several members can share a host. Only the one whose files are in the system configuration directory writes
        // pgBackRest's default configuration file.
        boolean isDefault = file.startsWith(SystemConfiguration.DIRECTORY)
                && DefaultConfigFile.OF_THIS_HOST.writeIfUnused(content.text() + "\n" + tool.stanzaSection());
        return new BackupResult.RecoveryFileWritten(file.toString(), content.id(), isDefault);
    }

    /**
     * Reads this member's backup secrets. Fails if one is missing, so that the existing recovery file is not
     * overwritten: it may hold the last copy of that secret.
     */
    private static BackupSecrets secrets(ManagedPgBackRest tool) throws IOException {
        BackupSecrets secrets = BackupSecrets.read(tool.credentials());
        Optional<String> missing = secrets.missingFor(tool.repository(), tool.options());
        if (missing.isPresent()) {
            throw new IOException(
                    "%s lacks %s. Run: regentctl backup setup".formatted(tool.credentials(), missing.get()));
        }
        return secrets;
    }

    private String ca() throws IOException {
        Optional<Path> file = managed.repository().caFile();
        return file.isPresent() ? new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8) : "";
    }
}
