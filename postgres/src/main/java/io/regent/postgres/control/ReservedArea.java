package io.regent.postgres.control;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Regent's own directory inside a data directory, a WAL directory or a tablespace location. Any of these may be a mount point, so that there is
 * no other place on its volume.
 *
 * <p>The names keep other programs out. {@code pg_basebackup}, pgBackRest and Barman skip what begins with {@code pgsql_tmp}, and WAL-G skips
 * exactly that name. {@code pg_rewind} deletes all that its source lacks, except paths that contain {@code .DS_Store}.
 *
 * @param host the directory that contains it
 */
public record ReservedArea(Path host) {

    /** The entry in the host directory. */
    public static final String NAME = "pgsql_tmp.regent.DS_Store";

    private static final String INNER = "pgsql_tmp";

    /** The area of which the path is a direct entry. */
    public static Optional<ReservedArea> around(Path entry) {
        return Optional.ofNullable(entry.getParent())
                .filter(parent -> parent.endsWith(NAME + "/" + INNER))
                .map(Path::getParent)
                .map(Path::getParent)
                .map(ReservedArea::new);
    }

    public Path top() {
        return host.resolve(NAME);
    }

    /** The directory of its entries. */
    public Path path() {
        return top().resolve(INNER);
    }

    /** Where {@code pg_basebackup} writes, which needs an empty directory. */
    public Path stagedClone() {
        return path().resolve("clone");
    }
}
