package io.regent.dcs.raft.member;

import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link Acknowledged} current while the Raft server runs.
 *
 * <p>The record must never claim more than the Raft log has, or an intact log would count as damaged. So it is raised after Ratis has synced,
 * without a second sync for each entry, and it is lowered durably before Ratis truncates.
 */
final class AcknowledgementRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgementRecorder.class);

    private final RaftServer server;
    private final RaftGroupId group;
    private final Path log;
    private final RatisFiles files;
    private Optional<Acknowledged> recorded = Optional.empty();

    AcknowledgementRecorder(RaftServer server, RaftGroupId group, Path log) {
        this.server = server;
        this.group = group;
        this.log = log;
        this.files = new RatisFiles(log, group.getUuid());
    }

    /** Records what the Raft server has on disk now. A failure only weakens the check at the next start. */
    synchronized void record() {
        try {
            RaftServer.Division division = server.getDivision(group);
            RaftStorageMetadata metadata =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            var now = new Acknowledged(
                    division.getRaftLog().getFlushIndex(),
                    metadata.getTerm(),
                    Acknowledged.checksum(metadata.getVotedFor().toString()),
                    Acknowledged.checksum(files.configuration()));
            if (recorded.filter(now::onlyAppendsTo).isEmpty()) {
                files.syncRenames();
                now.writeDurably(log);
            } else if (!recorded.get().equals(now)) {
                now.write(log);
            }
            recorded = Optional.of(now);
        } catch (IOException e) {
            LOG.debug("raft: cannot write {}: {}", Acknowledged.file(log), ErrorText.of(e));
        }
    }

    /** A new Raft leader may replace entries that were never committed. */
    synchronized void before(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0 || recorded.isEmpty()) {
            return;
        }
        Acknowledged before = recorded.get();
        long kept = request.getEntries(0).getIndex() - 1;
        if (kept < before.index()) {
            var lowered = new Acknowledged(kept, before.term(), before.vote(), before.configuration());
            lowered.writeDurably(log);
            recorded = Optional.of(lowered);
        }
    }
}
