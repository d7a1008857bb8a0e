package io.regent.postgres.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links in a data directory to where parts of it really are. Whoever has put the log or a tablespace on a volume of its own wants a new copy
 * to be there, too.
 *
 * @param targets absolute, by the place of the link in the data directory
 */
public record Links(Map<Path, Path> targets) {

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);
    private static final FileAttribute<?> FOR_OWNER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    public Links {
        targets = Collections.unmodifiableMap(new TreeMap<>(targets));
    }

    /** Those that a data directory has at this moment. */
    public static Links in(Path dataDir) throws IOException {
        var targets = new TreeMap<Path, Path>();
        for (Path link : new DirectoryTree(dataDir).links()) {
            Path directory = Objects.requireNonNull(link.getParent()).toRealPath();
            targets.put(
                    dataDir.relativize(link),
                    directory.resolve(Files.readSymbolicLink(link)).normalize());
        }
        return new Links(targets);
    }

    /** Where the log is, if it is elsewhere. */
    public Optional<Path> log() {
        return targets.entrySet().stream()
                .filter(link -> link.getKey().getNameCount() == 1)
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Where the tablespaces are, by their object identifiers. */
    public Map<String, Path> tablespaces() {
        var places = new TreeMap<String, Path>();
        targets.forEach((link, target) -> {
            if (link.getNameCount() > 1) {
                places.put(link.getFileName().toString(), target);
            }
        });
        return places;
    }

    /** Takes them out of a data directory that holds nothing else, for who wants an empty one. Where they lead nothing changes. */
    public void takeOutOf(Path dataDir) throws IOException {
        for (Path link : targets.keySet()) {
            Files.delete(dataDir.resolve(link));
        }
        for (Path link : targets.keySet()) {
            if (link.getNameCount() > 1) {
                Files.deleteIfExists(dataDir.resolve(link).getParent());
            }
        }
    }

    /** Lays them into an empty data directory, so that the next copy finds them. Where they lead there must be nothing left. */
    public void layInto(Path dataDir) throws IOException {
        for (var link : targets.entrySet()) {
            Path place = dataDir.resolve(link.getKey());
            if (isEmptyDirectory(link.getValue()) && !Files.isSymbolicLink(place)) {
                Files.createDirectories(place.getParent(), FOR_OWNER);
                Files.createSymbolicLink(place, link.getValue());
            }
        }
    }

    /**
     * Tells which of them a program of the operator has not made again, for it alone can.
     *
     * @param program what the log calls it
     */
    public void warnIfLost(Path dataDir, String program) {
        targets.forEach((link, target) -> {
            Path place = dataDir.resolve(link);
            if (Files.exists(place) && !Files.isSymbolicLink(place)) {
                LOG.warn(
                        "{} created {} as a directory, but it was a symbolic link to {}. Check whether that program has an option to preserve links",
                        program,
                        place,
                        target);
            }
        });
    }

    private static boolean isEmptyDirectory(Path directory) throws IOException {
        return Files.isDirectory(directory) && FileMoves.content(directory).isEmpty();
    }
}
