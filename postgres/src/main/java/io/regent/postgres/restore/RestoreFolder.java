package io.regent.postgres.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where a restore works: beside the data directory and on its volume, so that the result takes its place by a change of names. */
record RestoreFolder(Path path) {

    /** A live server on the same volume is left that much. */
    static final long RESERVE = 64L << 20;

    static RestoreFolder beside(Path dataDir, String ending) throws IOException {
        Path place = placeOf(dataDir);
        return new RestoreFolder(place.resolveSibling(place.getFileName() + ending));
    }

    /** Where a data directory really is; a link to it says on which volume the data belong, and may lead to nothing for a moment. */
    static Path placeOf(Path dataDir) throws IOException {
        if (Files.exists(dataDir)) {
            return dataDir.toRealPath();
        }
        return Files.isSymbolicLink(dataDir)
                ? dataDir.resolveSibling(Files.readSymbolicLink(dataDir)).normalize()
                : dataDir;
    }

    /** The copy. */
    Path data() {
        return path.resolve("data");
    }

    /** Files of the log that the archive does not have. */
    Path spool() {
        return path.resolve("spool");
    }

    /** WAL segments that were fetched from the archive already. */
    Path cache() {
        return path.resolve("cache");
    }

    /** Segments while they are read. */
    Path scratch() {
        return path.resolve("scratch");
    }

    /** The label of the backup that was fetched; a server that recovers takes its own away. */
    Path label() {
        return path.resolve("backup_label");
    }

    Path state() {
        return path.resolve("state");
    }

    /** How many bytes may be written. */
    long room() throws IOException {
        return Files.getFileStore(path.resolveSibling(".")).getUsableSpace();
    }
}
