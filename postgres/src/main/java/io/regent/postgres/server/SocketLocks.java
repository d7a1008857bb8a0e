package io.regent.postgres.server;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.control.PostmasterFile;
import io.regent.postgres.directory.SocketDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock files beside a server's sockets. One that a server left behind keeps every server from using the socket while anything has its
 * number: PostgreSQL only asks whether the number is alive, and a thread of any program answers to that.
 */
final class SocketLocks {

    private static final Logger LOG = LoggerFactory.getLogger(SocketLocks.class);

    private SocketLocks() {}

    /** Removes the locks of the sockets of these settings whose server is gone. The server of the settings must not run. */
    static void removeStale(PostgresSettings settings) throws IOException {
        for (Path directory : SocketDirectories.of(settings)) {
            Path lock = SocketDirectories.lockFile(directory, settings.listen().port());
            if (Files.isReadable(lock) && isStale(lock, settings.dataDir())) {
                LOG.info("Removing the stale lock file {}", lock);
                Files.deleteIfExists(lock);
            }
        }
    }

    private static boolean isStale(Path lock, Path dataDir) throws IOException {
        Optional<PostmasterFile> owner = PostmasterFile.parse(Files.readString(lock));
        return owner.filter(file -> worksOn(file, dataDir) || !runs(file)).isPresent();
    }

    /** A server works in its data directory. What hides that is another user's, and may be one. */
    private static boolean runs(PostmasterFile owner) {
        return ProcessTable.find(owner.pid())
                .filter(_ -> ProcessTable.isProcess(owner.pid()))
                .filter(entry -> entry.directory()
                        .map(path -> worksOn(owner, Path.of(path)))
                        .orElse(true))
                .isPresent();
    }

    private static boolean worksOn(PostmasterFile owner, Path directory) {
        Path noted = Path.of(owner.dataDirectory());
        try {
            return noted.isAbsolute() && Files.isSameFile(noted, directory);
        } catch (IOException e) {
            return noted.equals(directory);
        }
    }
}
