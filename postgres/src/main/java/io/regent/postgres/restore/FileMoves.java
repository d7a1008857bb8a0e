package io.regent.postgres.restore;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Changes of directories that are on disk when they return, and lose no file when the power goes meanwhile. */
final class FileMoves {

    private FileMoves() {}

    /** Makes a directory for its owner alone, unless it is there. */
    static Path make(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            syncParent(directory);
        }
        return directory;
    }

    static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncParent(to);
        syncParent(from);
    }

    /** Makes one directory hold what another one does, and nothing else. */
    static void replaceContent(Path from, Path to) throws IOException {
        for (Path entry : content(to)) {
            delete(entry);
        }
        for (Path entry : content(from)) {
            Path place = to.resolve(entry.getFileName().toString());
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                replaceContent(entry, make(place));
            } else {
                copy(entry, place);
            }
        }
    }

    /** What belongs to the volume itself is left out. */
    private static List<Path> content(Path directory) throws IOException {
        return entries(directory).stream()
                .filter(entry -> !entry.endsWith("lost+found"))
                .toList();
    }

    /** Moves all that is in one directory into another, which may be on another volume. */
    static void moveContent(Path from, Path to) throws IOException {
        for (Path entry : content(from)) {
            Path place = to.resolve(entry.getFileName().toString());
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                moveContent(entry, make(place));
                Files.delete(entry);
            } else {
                move(entry, place);
            }
        }
        sync(to);
    }

    private static void move(Path file, Path place) throws IOException {
        try {
            Files.move(file, place, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            copy(file, place);
            Files.delete(file);
        }
    }

    /** Copies a file with its rights; a link stays one. */
    static void copy(Path file, Path place) throws IOException {
        Files.copy(
                file,
                place,
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES,
                LinkOption.NOFOLLOW_LINKS);
        if (!Files.isSymbolicLink(place)) {
            sync(place);
        }
        syncParent(place);
    }

    /** Truncates a file, or pads it with zeros. */
    static void resize(Path file, long bytes) throws IOException {
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(bytes);
        }
    }

    /** Deletes a directory, if it is there. Its links are not followed: they may lead to what a live server uses. */
    static void delete(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(directory);
            return;
        }
        for (Path entry : entries(directory)) {
            delete(entry);
        }
        Files.delete(directory);
    }

    /** What is in a directory, by name; nothing when it is not there. */
    static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    static void syncParent(Path path) throws IOException {
        sync(path.resolveSibling("."));
    }

    private static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
