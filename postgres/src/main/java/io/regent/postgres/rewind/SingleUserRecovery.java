package io.regent.postgres.rewind;

import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.ConfigurationFiles;
import io.regent.postgres.server.Complaint;
import io.regent.postgres.server.HostTrouble;
import io.regent.postgres.server.Program;
import io.regent.postgres.server.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Replays the log of a crashed server in single-user mode, so that nobody gets in and nothing is archived.
 *
 * <p>A rewind needs the log from before the crash, so none of it is removed. {@code archive_mode} stays as it is configured: with it the
 * server finishes the segment when it ends, which the archive wants, and which puts the end of the log where no standby can be.
 */
public record SingleUserRecovery(PostgresSettings settings, ConfigurationFiles files) {

    private static final String DATABASE = "template1";
    private static final int KEEPS_BY_SIZE = 13;

    /**
     * Runs it where no process of the server is alive; a {@code postmaster.pid} is stale then, and would be taken for a living one
     * when its process is still a zombie.
     *
     * @throws IOException when the files in the way cannot be removed
     */
    public Outcome run() throws IOException, InterruptedException {
        if (new DataDirectory(settings.dataDir()).hasBackupLabel()) {
            return new Outcome.Impossible("crash recovery in single-user mode is not possible: the data directory has a backup_label");
        }
        Files.deleteIfExists(new DataDirectory(settings.dataDir()).file("postmaster.pid"));
        files.signalPrimary();
        Program.Result result = new Tools(settings)
                .program(
                        "postgres",
                        List.of(
                                "--single",
                                "-D",
                                settings.dataDir().toString(),
                                "-c",
                                "config_file=" + files.mainFile(),
                                "-c",
                                "archive_command=false",
                                "-c",
                                keepingTheLog(),
                                DATABASE))
                .inOwnLocale()
                .run();
        if (result.succeeded()) {
            return new Outcome.Done();
        }
        String reason = "crash recovery in single-user mode failed: "
                + Complaint.in(result.errors().lines().toList());
        return HostTrouble.isIn(result) ? new Outcome.Failed(reason) : new Outcome.Impossible(reason);
    }

    /** As much as the parameter takes: a terabyte and more. */
    private String keepingTheLog() {
        return new DataDirectory(settings.dataDir()).majorVersion() >= KEEPS_BY_SIZE
                ? "wal_keep_size=1000000"
                : "wal_keep_segments=1000000";
    }
}
