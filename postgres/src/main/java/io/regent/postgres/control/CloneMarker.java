package io.regent.postgres.control;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Marks data that were restored from another cluster's backup repository. The file lies in the data directory, so {@code pg_basebackup} brings it
 * to every standby, and no change of the configuration removes it.
 */
public record CloneMarker(Path dataDir) {

    /** What cuts a server off from the WAL archive. It must not read there either: the source will use the same timeline numbers. */
    public static final Map<String, String> ISOLATION = Map.of(
            "archive_mode", "off", "archive_cleanup_command", "", "recovery_end_command", "", "restore_command", "");

    public Path file() {
        return dataDir.resolve("regent.clone");
    }

    public boolean exists() {
        return Files.exists(file());
    }

    /** Whether there are data without the marker. A volume that is unmounted or unreadable proves nothing. */
    public boolean isRemoved() {
        return Files.notExists(file()) && Files.exists(dataDir.resolve("PG_VERSION"));
    }
}
