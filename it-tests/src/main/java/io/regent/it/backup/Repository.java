package io.regent.it.backup;

import java.nio.file.Path;
import java.util.Optional;

/** Where a tool keeps the backups and the log of a cluster. It is made before the agents start, and opened when they have. */
public interface Repository {

    /** The line of the section {@code backup} for a cluster whose backups the test takes. */
    String WATCH_ONLY = "watch_only: true";

    /** Makes it ready for a cluster that runs, and returns when the archive takes segments. */
    void open();

    /** Takes a full backup of the leader, and returns its name when the archive has all that it needs. */
    String backUp();

    /** Has the leader end its segment, and returns that one's name when the archive has it. */
    String archiveNow();

    /** The file in which the archive keeps a segment; empty when it has none. */
    Optional<Path> segment(String name);
}
