package io.regent.ctl.upgrade;

import io.regent.ctl.session.Refusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Chooses the version for {@code upgrade plan} without {@code --to}. */
final class InstalledVersion {

    private static final int MIN_VERSION = 10;
    private static final int MAX_VERSION = 99;

    /** Where Debian's and PGDG's packages install a version, without its number. */
    private static final List<String> PACKAGE_DIRECTORIES = List.of("usr/lib/postgresql/", "usr/pgsql-");

    private InstalledVersion() {}

    /**
     * The newest major version that a package has installed on this host.
     *
     * @param root the root of the file system
     * @param running the cluster's major version, if a member has reported it
     * @throws Refusal if none is newer than the cluster's
     */
    static int newest(Path root, OptionalInt running) {
        return IntStream.rangeClosed(Math.max(MIN_VERSION, running.orElse(0) + 1), MAX_VERSION)
                .filter(version -> PACKAGE_DIRECTORIES.stream()
                        .anyMatch(directory -> Files.exists(root.resolve(directory + version, "bin", "pg_upgrade"))))
                .max()
                .orElseThrow(
                        () -> new Refusal(
                                "--to: is missing, and no package of a newer PostgreSQL is installed on this host. Install the new version on every host, or name it with --to"));
    }
}
