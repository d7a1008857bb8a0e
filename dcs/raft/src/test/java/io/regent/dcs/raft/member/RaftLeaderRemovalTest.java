package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.FreePorts;
import io.regent.dcs.HostPort;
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
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The vote of a two-member cluster follows its primary, so each switchover removes the voter that is the Raft leader. */
class RaftLeaderRemovalTest {

    private static final ElectionTimeouts ELECTIONS =
            new ElectionTimeouts(Duration.ofMillis(500), Duration.ofMillis(1000));
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final ConnectionSecurity OPEN = ConnectionSecurity.of(Optional.empty(), Optional.empty());

    private enum Stage {
        BEFORE_TRANSFER,
        /** The other voter answers heartbeats, but neither takes over nor stores entries. */
        STALLED,
        RECOVERED
    }

    private final HostPort first = new HostPort("127.0.0.1", FreePorts.next());
    private final HostPort second = new HostPort("127.0.0.1", FreePorts.next());
    private final RaftClusterIdentity pair =
            new RaftClusterIdentity(UUID.randomUUID(), Map.of(first.text(), "one", second.text(), "two"), List.of());
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.BEFORE_TRANSFER);

    @TempDir
    Path folder;

    @Test
    void a_voter_that_stalls_when_it_should_take_over_can_still_be_elected() throws IOException {
        try (var one = new Voter(first);
                var two = new Voter(second)) {
            // Ratis does not count the vote of a voter whose log is empty.
            Await.until(() -> one.server.progress().appliedIndex() >= 0
                    && two.server.progress().appliedIndex() >= 0);
            var asked = new AtomicReference<>(one);
            Await.until(() -> {
                asked.set(one.server.isRaftLeader() ? one : two);
                asked.get().remove(asked.get().address);
                return stage.get() == Stage.STALLED;
            });
            Voter leaving = asked.get();
            Voter staying = leaving.equals(one) ? two : one;
            // Its leadership ends here, as it would by the late election of the other voter.
            leaving.restart();
            stage.set(Stage.RECOVERED);

            Await.until(() -> {
                if (!leaving.server.isAlive()) {
                    leaving.restart();
                }
                leaving.remove(leaving.address);
                return staying.remove(leaving.address) instanceof RaftReply.Done(byte[] refusal) && refusal.length == 0;
            });

            assertThat(staying.server.voters()).containsExactly(staying.address);
        }
    }

    private boolean isLost(RaftRequest request) {
        if (request.kind() == RequestKind.ELECTION) {
            stage.compareAndSet(Stage.BEFORE_TRANSFER, Stage.STALLED);
        }
        try {
            return stage.get() == Stage.STALLED
                    && (request.kind() != RequestKind.APPEND
                            || AppendEntriesRequestProto.parseFrom(request.body())
                                            .getEntriesCount()
                                    > 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Voter implements AutoCloseable {

        final HostPort address;
        volatile RatisServer server;
        private final MemberConnections connections = new MemberConnections(OPEN);
        private final RatisSettings settings;
        private final MemberListener listener;

        Voter(HostPort address) throws IOException {
            this.address = address;
            this.settings = new RatisSettings(
                    Files.createDirectory(folder.resolve(Integer.toString(address.port()))), ELECTIONS);
            this.server = new RatisServer(address, pair, settings, connections);
            this.listener = new MemberListener(
                    address,
                    OPEN,
                    request -> isLost(request) ? new RaftReply.Failed("timed out") : server.handle(request));
        }

        RaftReply remove(HostPort voter) {
            return server.handle(
                    new RaftRequest(RequestKind.MEMBERSHIP, PATIENCE, UUID.randomUUID(), 0, Membership.remove(voter)));
        }

        void restart() throws IOException {
            server.close();
            server = new RatisServer(address, pair, settings, connections);
        }

        @Override
        public void close() {
            listener.close();
            server.close();
            connections.close();
        }
    }
}
