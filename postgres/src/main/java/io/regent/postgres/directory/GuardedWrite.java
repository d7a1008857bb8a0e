package io.regent.postgres.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A write into a data directory that a restore or a clone may be emptying on another thread. A file left in the emptied directory would count as
 * unknown data, and the member would never be cloned.
 */
@FunctionalInterface
public interface GuardedWrite {

    void run() throws IOException;

    /**
     * Writes the file, and removes it again if the guard has vanished meanwhile.
     *
     * @param guard a file that an emptied data directory lacks
     * @throws NoSuchFileException when the guard is missing before or afterwards
     */
    static void whileExists(Path guard, Path file, GuardedWrite write) throws IOException {
        if (Files.exists(guard)) {
            write.run();
            if (Files.exists(guard)) {
                return;
            }
            Files.deleteIfExists(file);
        }
        throw new NoSuchFileException(guard.toString());
    }
}
