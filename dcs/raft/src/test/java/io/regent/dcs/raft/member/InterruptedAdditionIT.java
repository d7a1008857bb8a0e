package io.regent.dcs.raft.member;

import io.regent.Await;
import io.regent.FreePorts;
import io.regent.dcs.HostPort;
import io.regent.dcs.Precondition;
import io.regent.dcs.raft.keys.CommandText;
import io.regent.dcs.raft.keys.KeyCommand;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.dcs.raft.link.Security;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter is added with two entries of the Raft log: the old and the new voters jointly, and then the new ones. */
class InterruptedAdditionIT {

    private static final Elections ELECTIONS = new Elections(Duration.ofMillis(500), Duration.ofMillis(1000));
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final HostPort first = new HostPort("127.0.0.1", FreePorts.next());
    private final HostPort second = new HostPort("127.0.0.1", FreePorts.next());
    private final Security open = Security.of(Optional.empty(), Optional.empty());
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.ADDING);
    private volatile Optional<MemberLifecycle> newcomer = Optional.empty();

    private enum Stage {
        ADDING,
        DOWN,
        RESTARTED
    }

    @TempDir
    Path folder;

    @Test
    void the_dcs_commits_again_when_its_second_voter_restarts_between_the_two() throws IOException {
        var store = new StoreIdentity(UUID.randomUUID(), Map.of(first.text(), "disk"), List.of());
        var settings = new RatisSettings(Files.createDirectory(folder.resolve("first")), ELECTIONS);
        try (var links = new MemberConnections(open);
                var founder = new Consensus(first, store, settings, links);
                var _ = new MemberListener(first, open, founder::answer);
                var _ = new MemberListener(second, open, this::deliver)) {
            startNewcomer(links);
            Await.until(() -> {
                founder.answer(request(RequestKind.MEMBERSHIP, Membership.add(second)));
                return stage.get() == Stage.DOWN;
            });
            Await.until(() -> !founder.isLeading());

            newcomer.orElseThrow().close();
            startNewcomer(links);
            stage.set(Stage.RESTARTED);

            byte[] write = CommandText.write(new KeyCommand.Write("/service/demo/key", "", new Precondition.Anything()))
                    .getBytes(StandardCharsets.UTF_8);
            Await.until(() -> founder.answer(request(RequestKind.WRITE, write)) instanceof RaftReply.Done);
        } finally {
            newcomer.ifPresent(MemberLifecycle::close);
        }
    }

    private void startNewcomer(MemberConnections links) {
        var member = MemberLifecycle.open(
                second, List.of(first), folder.resolve("second"), RaftMemberState.Placement.MANUAL, ELECTIONS, links);
        newcomer = Optional.of(member);
        member.start();
    }

    private RaftReply deliver(RaftRequest request) {
        if (request.kind() == RequestKind.APPEND && completesAddition(request.body())) {
            stage.compareAndSet(Stage.ADDING, Stage.DOWN);
        }
        return newcomer.filter(_ -> stage.get() != Stage.DOWN)
                .map(member -> member.answer(request))
                .orElseGet(() -> new RaftReply.Failed("down"));
    }

    private static boolean completesAddition(byte[] append) {
        try {
            return AppendEntriesRequestProto.parseFrom(append).getEntriesList().stream()
                    .map(LogEntryProto::getConfigurationEntry)
                    .anyMatch(voters -> voters.getPeersCount() == 2 && voters.getOldPeersCount() == 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RaftRequest request(RequestKind kind, byte[] body) {
        return new RaftRequest(kind, PATIENCE, UUID.randomUUID(), 0, body);
    }
}
