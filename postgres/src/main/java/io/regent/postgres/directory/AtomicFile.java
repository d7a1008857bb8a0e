package io.regent.postgres.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces a file in one step, so that a reader or a crash never meets half of it. A file that is as it should be is left alone: on a full disk
 * a server can still be started with the configuration that it has.
 */
public final class AtomicFile {

    private AtomicFile() {}

    /**
     * Writes the file for the owner alone, or for the group to read, too.
     *
     * @throws IOException when it cannot be written
     */
    public static void write(Path file, String text, boolean groupReads) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8), groupReads);
    }

    /**
     * The same with what need not be text.
     *
     * @throws IOException when it cannot be written
     */
    public static void write(Path file, byte[] content, boolean groupReads) throws IOException {
        write(file, content, Optional.of(PosixFilePermissions.fromString(groupReads ? "rw-r-----" : "rw-------")));
    }

    /**
     * Writes a file that is as open as the one that was there; a new one is as open as the umask leaves it.
     *
     * @throws IOException when it cannot be written
     */
    public static void replace(Path file, byte[] content) throws IOException {
        write(file, content, Files.exists(file) ? Optional.of(Files.getPosixFilePermissions(file)) : Optional.empty());
    }

    private static void write(Path file, byte[] content, Optional<Set<PosixFilePermission>> permissions)
            throws IOException {
        if (isWritten(file, content, permissions)) {
            return;
        }
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(draft);
        // The draft is opened once, and never through a link that has taken its name meanwhile.
        var mode =
                permissions.stream().map(PosixFilePermissions::asFileAttribute).toArray(FileAttribute<?>[]::new);
        try (var channel =
                FileChannel.open(draft, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
            if (permissions.isPresent()) {
                Files.getFileAttributeView(draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setPermissions(permissions.get());
            }
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static boolean isWritten(Path file, byte[] content, Optional<Set<PosixFilePermission>> permissions)
            throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(file)
                && Files.size(file) == content.length
                && permissions.isPresent()
                && permissions.get().equals(Files.getPosixFilePermissions(file))
                && Arrays.equals(Files.readAllBytes(file), content);
    }
}
