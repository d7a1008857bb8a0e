package io.regent.postgres.directory;

import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.ReservedArea;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A data directory, which may be a symbolic link itself, with what its links lead to: the log and the tablespaces. */
public record DirectoryTree(Path root) {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryTree.class);
    private static final String TABLESPACES = "pg_tblspc";
    private static final Set<PosixFilePermission> OWNERS_RIGHTS = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> REFUSED_RIGHTS = PosixFilePermissions.fromString("----w-rwx");
    private static final FileAttribute<?> FOR_OWNER = PosixFilePermissions.asFileAttribute(OWNERS_RIGHTS);

    /**
     * Deletes what is in the directory, and what it has in the directories its links lead to. The directory itself stays, for it may
     * be a mount point; so do the links' targets, what servers of other versions have there, {@code lost+found}, and what a restore keeps in a
     * reserved area.
     *
     * @throws IOException when something cannot be deleted
     */
    public void clear() throws IOException {
        for (Path link : links()) {
            for (Path entry : itsOwn(link)) {
                delete(entry);
            }
            FileMoves.discard(new ReservedArea(link.toRealPath()).stagedClone());
        }
        clear(root.resolve(TABLESPACES));
        for (Path entry : FileMoves.content(place())) {
            delete(entry);
        }
        FileMoves.discard(new ReservedArea(place()).stagedClone());
    }

    /** What restores keep inside the directory and its tablespace locations: old data, or a restored copy. */
    public List<Path> reserved() throws IOException {
        var reserved = new ArrayList<Path>();
        for (Path host : Stream.concat(Stream.of(root), links().stream()).toList()) {
            var area = new ReservedArea(host);
            reserved.addAll(FileMoves.entries(area.path()));
            reserved.remove(area.stagedClone());
        }
        return reserved;
    }

    /** Takes away the rights with which the server would refuse to start; a directory that was made by hand often has them. */
    public void closeToOthers() throws IOException {
        if (Files.getPosixFilePermissions(place()).stream().anyMatch(REFUSED_RIGHTS::contains)) {
            Files.setPosixFilePermissions(place(), OWNERS_RIGHTS);
        }
    }

    /**
     * How many bytes the files in the directory and in those its links lead to have together. Files that go meanwhile do not count.
     *
     * @throws IOException when it cannot be read
     */
    public long size() throws IOException {
        long size = size(place());
        for (Path link : links()) {
            size += size(link.toRealPath());
        }
        return size;
    }

    /** Where the directory is; a link to it stays, for it says on which volume the data belong. */
    private Path place() throws IOException {
        return Files.exists(root) ? root.toRealPath() : root;
    }

    private static long size(Path directory) throws IOException {
        var size = new AtomicLong();
        Files.walkFileTree(directory, new LenientVisitor() {
            @Override
            public FileVisitResult preVisitDirectory(Path visited, BasicFileAttributes attributes) {
                return DataDirectory.isData(visited) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                size.addAndGet(attributes.isRegularFile() ? attributes.size() : 0);
                return FileVisitResult.CONTINUE;
            }
        });
        return size.get();
    }

    /**
     * Moves what a failed attempt has made to directories of the same names with an ending, those its links lead to among them. Older
     * ones with the ending are deleted. What cannot be moved, such as a mount point, is cleared. Where the directory is a link, it leads to an
     * empty one then.
     *
     * @throws IOException when it cannot be cleared either
     */
    public void moveAside(String ending) throws IOException {
        try {
            for (Path link : links()) {
                Path aside = Files.createDirectory(vacant(link.toRealPath(), ending));
                for (Path entry : itsOwn(link)) {
                    Files.move(entry, aside.resolve(entry.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                }
                Files.delete(link);
                Files.createSymbolicLink(link, aside);
            }
            if (Files.exists(root)) {
                Path place = place();
                Files.move(place, vacant(place, ending), StandardCopyOption.ATOMIC_MOVE);
                if (Files.isSymbolicLink(root)) {
                    Files.createDirectory(place, FOR_OWNER);
                }
            }
        } catch (FileSystemException e) {
            LOG.warn(
                    "Deleting the files of a failed attempt in {}, because they cannot be moved aside: {}",
                    root,
                    ErrorText.of(e));
            clear();
        }
    }

    private static Path vacant(Path directory, String ending) throws IOException {
        Path aside = directory.resolveSibling(directory.getFileName() + ending);
        delete(aside);
        return aside;
    }

    /**
     * What this server has in the directory that a link leads to; in a tablespace that is a directory named after its version. A copy
     * that was broken off may not know its version yet, and had the tablespace to itself.
     */
    private List<Path> itsOwn(Path link) throws IOException {
        var data = new DataDirectory(root);
        if (link.equals(data.wal())) {
            return FileMoves.content(link.toRealPath());
        }
        return entries(link, Files.exists(data.file("PG_VERSION")) ? "PG_" + data.version() + "_*" : "PG_*");
    }

    private static List<Path> entries(Path link, String pattern) throws IOException {
        try (var entries = Files.newDirectoryStream(link.toRealPath(), pattern)) {
            return StreamSupport.stream(entries.spliterator(), false).toList();
        }
    }

    /** Those that lead to directories: the log, and the tablespaces. */
    List<Path> links() throws IOException {
        var links = new ArrayList<Path>();
        links.add(new DataDirectory(root).wal());
        Path tablespaces = root.resolve(TABLESPACES);
        if (Files.isDirectory(tablespaces)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(tablespaces)) {
                entries.forEach(links::add);
            }
        }
        links.removeIf(link -> !Files.isSymbolicLink(link) || !Files.isDirectory(link));
        return links;
    }

    private static void delete(Path path) throws IOException {
        clear(path);
        Files.deleteIfExists(path);
    }

    private static void clear(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        Files.walkFileTree(directory, new LenientVisitor() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                if (!visited.equals(directory)) {
                    Files.delete(visited);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Files may go while they are visited, and {@code lost+found} is usually closed to all but root. */
    private abstract static class LenientVisitor extends SimpleFileVisitor<Path> {

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException || !DataDirectory.isData(file)) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }
    }
}
