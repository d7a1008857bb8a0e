package io.regent.postgres.directory;

import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.parameters.GucText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps apply workers from starting during a lockout. A new worker confirms to its publisher all that its server has committed, also what no standby has.
 *
 * <p>No rule of {@code pg_hba.conf} applies to a worker, and only a restart changes their number. But each worker first loads {@code libpqwalreceiver} from
 * {@code dynamic_library_path}. So a directory is put first in that path, with a file of that name which is no library. The worker fails, and PostgreSQL
 * retries it. A WAL receiver would fail too, but a server that follows another has no lockout. The hold ends as soon as the file is gone.
 */
public record ApplyWorkerHold(DataDirectory data) {

    public static final String PARAMETER = "dynamic_library_path";

    /** The server log shows it in the worker's error. For its prefix, see {@link LockoutFiles}. */
    public static final String DIRECTORY =
            "global/pgsql_tmp.regent_holds_apply_workers_until_a_standby_has_all_commits";

    /** The server works in its data directory. That directory's own name may have a colon, which the parameter cannot express. */
    private static final String FIRST_IN_PATH = "/proc/self/cwd/" + DIRECTORY + ":";

    /** The size of {@code replorigin_checkpoint} without any origin: a magic number and a checksum. */
    private static final int NO_ORIGINS = 8;

    /** Whether an apply worker had made progress by the last checkpoint. */
    public boolean isNeeded() {
        return data.file("pg_logical/replorigin_checkpoint").toFile().length() > NO_ORIGINS;
    }

    /** Whether the hold is stored. */
    public boolean exists() {
        return Files.exists(library());
    }

    /**
     * Stores the hold, which takes effect when the configuration is written and loaded. The file holds the line for that configuration.
     *
     * @param libraryPath the configured value of the parameter
     */
    public void begin(String libraryPath) throws IOException {
        FileMoves.createDirectories(data.file(DIRECTORY));
        AtomicFile.write(
                library(),
                "%s = %s\n".formatted(PARAMETER, GucText.quoted(FIRST_IN_PATH + libraryPath)),
                data.allowsGroup());
    }

    /** Lets apply workers start. */
    public void end() throws IOException {
        FileMoves.delete(data.file(DIRECTORY));
    }

    /** The text of a generated main configuration file, which ends with the hold's line while there is a hold. */
    String appliedTo(String configuration) throws IOException {
        int line = configuration.lastIndexOf("%s = '%s".formatted(PARAMETER, FIRST_IN_PATH));
        return (line < 0 ? configuration : configuration.substring(0, line))
                + (exists() ? Files.readString(library()) : "");
    }

    private Path library() {
        return data.file(DIRECTORY).resolve("libpqwalreceiver.so");
    }
}
