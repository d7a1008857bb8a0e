package io.regent.postgres.upgrade;

import io.regent.postgres.directory.AtomicFile;
import io.regent.postgres.directory.FileMoves;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A configuration directory {@code /etc/postgresql/VERSION/NAME}. Debian takes the server's version from that path: it chooses {@code pg_dump} by it, and
 * purging the package of that version deletes the data. So the directory moves with an upgrade. Links stay in its place for whatever names a file
 * there.
 */
public record DebianLayout(Path root, int version, String name) {

    private static final Pattern PATH = Pattern.compile("(.*/etc/postgresql)/([0-9]{1,3})/([^/]+)");

    /** A directory is a cluster to Debian while it has this file. */
    private static final String MAIN_FILE = "postgresql.conf";

    /** The earlier paths of a directory, a line each. It lies in the directory, so that one rename moves both. */
    private static final String FORMER_PATHS = "regent.moved_from";

    /** Installing a version may create an empty cluster with the usual name. */
    private static final String SECOND_NAME = "regent";

    static Optional<DebianLayout> of(Path configDir) {
        Matcher parts = PATH.matcher(configDir.toAbsolutePath().normalize().toString());
        return parts.matches()
                ? Optional.of(
                        new DebianLayout(Path.of(parts.group(1)), Integer.parseInt(parts.group(2)), parts.group(3)))
                : Optional.empty();
    }

    /** Where the directory that {@code postgresql.config_dir} names is now. */
    public static Path locate(Path configured) {
        try {
            Optional<DebianLayout> layout = of(configured);
            return layout.isEmpty() || Files.exists(configured.resolve(MAIN_FILE))
                    ? configured
                    : layout.get().successor().orElse(configured);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path directory() {
        return root.resolve(Integer.toString(version)).resolve(name);
    }

    /** Where an upgrade to that version moves the directory; empty when it stays. */
    Optional<Path> target(int to) throws UpgradeFailure {
        if (version >= to || !Files.exists(directory().resolve(MAIN_FILE))) {
            return Optional.empty();
        }
        Path parent = root.resolve(Integer.toString(to));
        for (Path writable : List.of(Files.exists(parent) ? parent : root, root.resolve(Integer.toString(version)))) {
            if (!Files.isWritable(writable)) {
                throw new UpgradeFailure(
                        "The upgrade moves %s to %s, but the agent cannot write to %3$s. Run: chown postgres %3$s"
                                .formatted(directory(), parent, writable));
            }
        }
        for (Path target : List.of(parent.resolve(name), parent.resolve(SECOND_NAME))) {
            if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
                return Optional.of(target);
            }
        }
        throw new UpgradeFailure("The upgrade moves %s to %s, which exists. Move that directory away"
                .formatted(directory(), parent.resolve(SECOND_NAME)));
    }

    /** The server must be stopped. Safe to repeat after a crash. */
    void moveTo(int to) throws IOException, UpgradeFailure {
        Optional<Path> target = target(to);
        if (target.isPresent()) {
            var paths = new ArrayList<>(formerPaths(directory()));
            paths.remove(directory().toString());
            paths.add(directory().toString());
            Path record = directory().resolve(FORMER_PATHS);
            AtomicFile.write(record, String.join("\n", paths) + "\n", true);
            FileMoves.syncParent(record);
            Files.createDirectories(root.resolve(Integer.toString(to)));
            FileMoves.syncParent(root.resolve(Integer.toString(to)));
            FileMoves.rename(directory(), target.get());
        }
        leaveLinks(target.orElse(directory()));
    }

    /** Takes back the move to that version. The server must be stopped. */
    void moveBackFrom(int to) throws IOException {
        Optional<Path> former = previous(directory());
        if (version != to || former.isEmpty()) {
            return;
        }
        for (Path entry : FileMoves.entries(former.get())) {
            // An editor may have replaced a link by a file, or left a copy.
            if (Files.isSymbolicLink(entry)) {
                Files.delete(entry);
            } else {
                Path place = directory().resolve(entry.getFileName());
                FileMoves.rename(entry, place.resolveSibling(entry.getFileName() + ".regent-kept"));
            }
        }
        Files.createDirectories(former.get());
        FileMoves.rename(directory(), former.get());
    }

    private static void leaveLinks(Path directory) throws IOException {
        Optional<Path> former = previous(directory);
        if (former.isEmpty()) {
            return;
        }
        Files.createDirectories(former.get());
        for (Path entry : FileMoves.entries(directory)) {
            Path link = former.get().resolve(entry.getFileName());
            if (!entry.endsWith(MAIN_FILE)
                    && !entry.endsWith(FORMER_PATHS)
                    && !Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                FileMoves.syncParent(Files.createSymbolicLink(link, entry));
            }
        }
    }

    /** The last path of a lower version. After a rollback, the record also has the directory's own path. */
    private static Optional<Path> previous(Path directory) throws IOException {
        int own = of(directory).orElseThrow().version();
        return formerPaths(directory).reversed().stream()
                .flatMap(path -> of(Path.of(path)).stream())
                .filter(former -> former.version() < own)
                .map(DebianLayout::directory)
                .findFirst();
    }

    private Optional<Path> successor() throws IOException {
        for (Path versions : FileMoves.entries(root)) {
            for (Path cluster : Files.isReadable(versions) ? FileMoves.entries(versions) : List.<Path>of()) {
                if (formerPaths(cluster).contains(directory().toString())) {
                    return Optional.of(cluster);
                }
            }
        }
        return Optional.empty();
    }

    private static List<String> formerPaths(Path directory) throws IOException {
        Path record = directory.resolve(FORMER_PATHS);
        return Files.isReadable(record) ? Files.readAllLines(record) : List.of();
    }
}
