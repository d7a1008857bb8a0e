package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.FreePorts;
import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.TimeBudget;
import io.regent.dcs.raft.link.ConnectionSecurity;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real Raft server with writes that fail or wait. {@code FullVoterDiskIT} has file systems that are really full. */
class StorageFailureTest {

    private static final ElectionTimeouts NEVER = new ElectionTimeouts(Duration.ofHours(1), Duration.ofHours(2));
    private static final ElectionTimeouts QUICK = new ElectionTimeouts(Duration.ofMillis(100), Duration.ofMillis(300));
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ConnectionSecurity OPEN = ConnectionSecurity.of(Optional.empty(), Optional.empty());

    private final HostPort self = new HostPort("127.0.0.1", FreePorts.next());
    private final HostPort other = new HostPort("127.0.0.1", FreePorts.next());
    private final UUID id = UUID.randomUUID();
    private final RaftClusterIdentity alone = new RaftClusterIdentity(id, Map.of(self.text(), "disk"), List.of());
    private final RaftClusterIdentity pair =
            new RaftClusterIdentity(id, Map.of(self.text(), "disk", other.text(), "other"), List.of());
    private final MemberConnections connections = new MemberConnections(OPEN);
    private final RatisFiles files;

    StorageFailureTest(@TempDir Path folder) {
        this.files = new RatisFiles(folder.resolve("log"), id);
    }

    @AfterEach
    void close() {
        connections.close();
    }

    @Test
    void entries_whose_sync_has_failed_are_acknowledged_only_after_a_restart() throws IOException {
        try (RatisServer follower = start(pair, NEVER)) {
            assertThat(append(follower, 1, 0, 0)).isInstanceOf(RaftReply.Done.class);
            FaultySync.inject(follower, () -> CompletableFuture.failedFuture(new IOException("Input/output error")));

            assertThat(append(follower, 1, 1, 50)).isInstanceOf(RaftReply.Failed.class);
            assertThat(append(follower, 1, 1, 50)).as("sent again").isInstanceOf(RaftReply.Failed.class);
            assertThat(vote(follower, 2)).isInstanceOf(RaftReply.Failed.class);
            assertThat(follower.storageFailure()).contains("Input/output error");
            assertThat(follower.isAlive()).isFalse();
        }

        assertRepaired();
        try (RatisServer follower = start(pair, NEVER)) {
            assertThat(append(follower, 1, 1, 50)).isInstanceOf(RaftReply.Done.class);
        }
    }

    @Test
    void a_former_leader_does_not_acknowledge_its_own_entry_before_that_is_on_its_disk() throws IOException {
        var sync = new CompletableFuture<Void>();
        var voted = new CompletableFuture<Void>();
        try (var _ = new MemberListener(other, OPEN, request -> {
                    voted.join();
                    return grant(request);
                });
                RatisServer voter = start(pair, QUICK)) {
            FaultySync.inject(voter, () -> sync);
            voted.complete(null);
            Await.until(() -> voter.progress().lastIndex() >= 0);
            long term = voter.progress().term();
            var again = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(header())
                    .setLeaderTerm(term + 1_000_000)
                    .setLeaderCommit(-1)
                    .addEntries(entry(term, 0));

            RaftReply reply = answer(voter, RequestKind.APPEND, again.build().toByteArray());
            sync.complete(null);

            assertThat(reply).isEqualTo(new RaftReply.Failed("the member is waiting for its disk"));
        }
    }

    @Test
    void nothing_is_acknowledged_in_a_term_that_was_not_stored() throws IOException {
        try (RatisServer follower = start(pair, NEVER)) {
            blockReplacementOf(files.voteFile());

            assertThat(append(follower, 1, 0, 0)).isInstanceOf(RaftReply.Failed.class);
            assertThat(append(follower, 1, 0, 0)).as("sent again").isInstanceOf(RaftReply.Failed.class);
            assertThat(follower.checkStorage()).isPresent();
        }
    }

    @Test
    void a_vote_file_that_a_full_disk_has_emptied_is_restored_with_a_later_term() throws IOException {
        try (RatisServer follower = start(pair, NEVER)) {
            assertThat(vote(follower, 7)).isInstanceOf(RaftReply.Done.class);
            Files.write(files.voteFile(), new byte[0]);
            assertThat(follower.checkStorage()).isPresent();
        }
        assertThat(RaftLogOnDisk.read(files).damage()).isPresent();

        assertRepaired();

        assertThat(files.vote()).contains(new RatisFiles.Vote(8, ""));
    }

    /** Otherwise the restored term could be one in which it has voted for itself. */
    @Test
    void a_candidate_records_its_own_vote_before_it_asks_for_others() throws IOException {
        var recordedTermWhenAsked = new CompletableFuture<List<Long>>();
        try (var _ = new MemberListener(other, OPEN, request -> {
                    try {
                        var asked = RequestVoteRequestProto.parseFrom(request.body());
                        if (!asked.getPreVote()) {
                            recordedTermWhenAsked.complete(List.of(
                                    AcknowledgedState.read(files.logDirectory())
                                            .orElseThrow()
                                            .term(),
                                    asked.getCandidateTerm()));
                        }
                    } catch (IOException e) {
                        recordedTermWhenAsked.completeExceptionally(e);
                    }
                    return grant(request);
                });
                var _ = start(pair, QUICK)) {
            List<Long> terms = recordedTermWhenAsked.join();

            assertThat(terms.getFirst()).isGreaterThanOrEqualTo(terms.getLast());
        }
    }

    @Test
    void a_list_of_voters_that_was_not_stored_is_restored_from_the_raft_log() throws IOException {
        try (RatisServer voter = start(alone, QUICK)) {
            Await.until(voter::isRaftLeader);
        }
        Path blocker = blockReplacementOf(files.configurationFile());
        try (RatisServer voter = start(alone, QUICK)) {
            Await.until(() -> voter.storageFailure().isPresent());
        }
        Files.deleteIfExists(blocker);
        // as Ratis leaves it on a full disk
        Files.write(files.configurationFile(), new byte[0]);
        assertThat(RaftLogOnDisk.read(files).damage()).isPresent();

        assertRepaired();

        assertThat(RatisFiles.configurationIn(files.configuration())).isPresent();
    }

    /** Ratis shuts a voter down by itself, for example one that is removed. The next run repairs and locks the same files. */
    @Test
    void closing_waits_for_a_shutdown_that_ratis_has_begun() throws IOException {
        RatisServer voter = start(alone, QUICK);
        Await.until(voter::isRaftLeader);
        RaftServer.Division division = FaultySync.division(voter);
        var stateAfterClose = new CompletableFuture<LifeCycle.State>();

        // The last snapshot needs this monitor, as if the disk were slow.
        synchronized (division.getStateMachine()) {
            Thread.ofPlatform().start(division::close);
            Await.until(() -> !voter.isAlive());
            Thread closing = Thread.ofPlatform().start(() -> {
                voter.close();
                stateAfterClose.complete(division.getInfo().getLifeCycleState());
            });
            Await.until(() -> stateAfterClose.isDone() || isPolling(closing));
        }

        assertThat(stateAfterClose.join()).isEqualTo(LifeCycle.State.CLOSED);
    }

    private static boolean isPolling(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(TimeBudget.class.getName()));
    }

    private void assertRepaired() throws IOException {
        FailedWriteRepair.repair(files);
        RaftLogOnDisk log = RaftLogOnDisk.read(files);
        assertThat(log.damage()).isEmpty();
        log.trim();
    }

    private static Path blockReplacementOf(Path file) throws IOException {
        return Files.createDirectory(
                AtomicFileOutputStream.getTemporaryFile(file.toFile()).toPath());
    }

    /** Votes for every candidate, and takes no entries. */
    private static RaftReply grant(RaftRequest request) {
        if (request.kind() != RequestKind.VOTE) {
            return new RaftReply.Failed("unreachable");
        }
        try {
            var asked = RequestVoteRequestProto.parseFrom(request.body());
            return new RaftReply.Done(RequestVoteReplyProto.newBuilder()
                    .setServerReply(RaftRpcReplyProto.newBuilder()
                            .setRequestorId(asked.getServerRequest().getRequestorId())
                            .setReplyId(asked.getServerRequest().getReplyId())
                            .setSuccess(true))
                    .setTerm(asked.getCandidateTerm())
                    .build()
                    .toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RatisServer start(RaftClusterIdentity store, ElectionTimeouts elections) throws IOException {
        return new RatisServer(self, store, new RatisSettings(files.logDirectory(), elections), connections);
    }

    private RaftReply append(RatisServer follower, long term, long first, long last) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
        if (first > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(first - 1));
        }
        LongStream.rangeClosed(first, last).forEach(index -> request.addEntries(entry(term, index)));
        return answer(follower, RequestKind.APPEND, request.build().toByteArray());
    }

    private RaftReply vote(RatisServer follower, long term) {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header())
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(term).setIndex(100));
        return answer(follower, RequestKind.VOTE, request.build().toByteArray());
    }

    private static RaftReply answer(RatisServer voter, RequestKind kind, byte[] body) {
        return voter.handle(RaftRequest.of(kind, PATIENCE, body));
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisTransport.idOf(other).toByteString())
                .setReplyId(RatisTransport.idOf(self).toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RaftGroupId.valueOf(id).toByteString()));
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
                .build();
    }
}
