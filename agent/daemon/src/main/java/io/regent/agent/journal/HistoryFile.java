package io.regent.agent.journal;

import io.regent.postgres.error.ErrorText;
import io.regent.restapi.history.ClusterHistory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the curves of the cluster are kept while the agent is down. One thread uses it at a time, and may have to wait for the disk. */
record HistoryFile(Path path) {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);

    /** Many times what is ever written. */
    private static final int LARGEST = 4 << 20;

    /** The file that belongs to a journal. */
    static HistoryFile beside(Path journal) {
        String name = journal.getFileName().toString().replaceFirst("(\\.decisions)?\\.jsonl$", "");
        return new HistoryFile(journal.resolveSibling(name + ".curves.gz"));
    }

    /** What was written last; empty when there is nothing, or nothing that can be read. */
    Optional<ClusterHistory> read() {
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (InputStream file = new GZIPInputStream(Files.newInputStream(path))) {
            Optional<ClusterHistory> history = ClusterHistory.read(file.readNBytes(LARGEST));
            if (history.isEmpty()) {
                LOG.warn("Resetting the console's chart history: {} has an unknown format", path);
            }
            return history;
        } catch (IOException e) {
            LOG.warn("Resetting the console's chart history: cannot read {}: {}", path, ErrorText.of(e));
            return Optional.empty();
        }
    }

    /** Replaces the file whole. When that is not possible the curves live as long as the agent. */
    void write(ClusterHistory history) {
        Path fresh = path.resolveSibling(path.getFileName() + ".new");
        try {
            try (OutputStream file = new GZIPOutputStream(Files.newOutputStream(fresh))) {
                file.write(history.bytes());
            }
            Files.move(fresh, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.debug("Cannot save the console's chart history in {}", path, e);
        }
    }
}
