package io.regent.postgres.control;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The volumes of this machine: those that should be mounted, and those that are. An empty directory below one that is not mounted yet is
 * no sign of a new node: the data are on the volume, and what is written now would lie hidden below it.
 *
 * @param wanted the table of volumes, as in {@code fstab(5)}
 * @param mounted the volumes that are mounted, as in {@code /proc/mounts}
 */
public record Volumes(Path wanted, Path mounted) {

    /** Those of this machine. */
    public static final Volumes OF_THIS_MACHINE = new Volumes(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"));

    /** The directory, itself or above the given one, where a volume belongs that is not mounted; empty when there is none. */
    Optional<Path> missingFor(Path directory) {
        List<Path> present = directories(mounted);
        Path real = withoutLinks(directory.toAbsolutePath().normalize());
        return directories(wanted).stream()
                .filter(real::startsWith)
                .filter(place -> !present.contains(place))
                .findFirst();
    }

    /** Why an empty data directory is not to be filled; empty when it may be, and when there are data. */
    public Optional<String> reasonToWait(DataDirectory data) {
        return missingFor(data.path())
                .filter(place -> data.content() == DataDirectory.Content.NONE)
                .map(place -> "postgresql.data_dir: %s is empty, and the volume of %s in %s is not mounted"
                        .formatted(data.path(), place, wanted));
    }

    /** Whether a volume is mounted on the directory. A bind mount may have the device of its parent, and shows only in the table. */
    public boolean isMountPoint(Path directory) throws IOException {
        return Files.exists(directory)
                && (!Files.getAttribute(directory, "unix:dev")
                                .equals(Files.getAttribute(directory.resolve(".."), "unix:dev"))
                        || directories(mounted).contains(withoutLinks(directory)));
    }

    /** A mount point below the directory. */
    public Optional<Path> mountedBelow(Path directory) {
        Path real = withoutLinks(directory);
        return directories(mounted).stream()
                .filter(place -> place.startsWith(real) && !place.equals(real))
                .findFirst();
    }

    /** Whether the directory is on overlayfs. */
    public boolean isOverlay(Path directory) {
        Path real = withoutLinks(directory);
        return entries(mounted).stream()
                .filter(entry -> real.startsWith(entry.directory()))
                .reduce((outer, later) -> later.directory().startsWith(outer.directory()) ? later : outer)
                .filter(entry -> entry.type().equals("overlay"))
                .isPresent();
    }

    /** Where the path leads, as far as it exists. */
    private static Path withoutLinks(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            Path parent = path.getParent();
            return parent == null ? path : withoutLinks(parent).resolve(path.getFileName());
        }
    }

    private record Entry(Path directory, String type) {}

    private static List<Path> directories(Path table) {
        return entries(table).stream().map(Entry::directory).toList();
    }

    /** A machine without such a table, a container for example, has no volumes that one could wait for. */
    private static List<Entry> entries(Path table) {
        try (Stream<String> lines = Files.lines(table)) {
            return lines.map(String::strip)
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("\\s+"))
                    .filter(fields -> fields.length > 1 && fields[1].startsWith("/"))
                    .map(fields ->
                            new Entry(Path.of(unescaped(fields[1])).normalize(), fields.length > 2 ? fields[2] : ""))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Both tables write a blank as {@code \040}. */
    private static String unescaped(String field) {
        return field.replace("\\040", " ");
    }
}
