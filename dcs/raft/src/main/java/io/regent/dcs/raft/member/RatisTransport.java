package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/**
 * Sends the outgoing RPCs of Ratis over {@link MemberConnections}. Ratis' own transports either lack TLS or need too much memory (see
 * docs/decisions/0045-embedded-store.md). {@link RatisServer} handles the incoming RPCs.
 */
public final class RatisTransport implements RpcType {

    private static final String LINKS = "regent.links";
    private static final String HOOKS = "regent.hooks";

    /** What the sending member does besides Ratis. */
    interface Hooks {

        void beforeVoteRequest(RequestVoteRequestProto request) throws IOException;

        /** The follower has answered with a request for the leadership; see {@link UnreachableLeader}. Must not block. */
        void onLeadershipRequest(HostPort follower);
    }

    /** The parameters that make Ratis use these connections. */
    static Parameters over(MemberConnections memberConnections, Hooks hooks) {
        var parameters = new Parameters();
        parameters.put(LINKS, memberConnections, MemberConnections.class);
        parameters.put(HOOKS, hooks, Hooks.class);
        return parameters;
    }

    /** Must be the class name, because Ratis stores it in its properties and instantiates the class from it. */
    @Override
    public String name() {
        return RatisTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(
                this, parameters.getNonNull(LINKS, MemberConnections.class), parameters.getNonNull(HOOKS, Hooks.class));
    }

    private record Factory(RpcType type, MemberConnections links, Hooks hooks) implements ServerFactory {

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new RpcClient(type, links, hooks, server);
        }

        @Override
        public RpcType getRpcType() {
            return type;
        }
    }

    /** The client side of the RPCs between Raft servers. */
    private record RpcClient(RpcType type, MemberConnections links, Hooks hooks, RaftServer server)
            implements RaftServerRpc {

        /** Far more than a healthy member needs. Ratis sends the entries again after a timeout. */
        private static final Duration TIMEOUT = Duration.ofSeconds(3);

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            hooks.beforeVoteRequest(request);
            return RequestVoteReplyProto.parseFrom(ask(RequestKind.VOTE, request.getServerRequest(), request));
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            return AppendEntriesReplyProto.parseFrom(ask(RequestKind.APPEND, request.getServerRequest(), request));
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return InstallSnapshotReplyProto.parseFrom(ask(RequestKind.SNAPSHOT, request.getServerRequest(), request));
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return StartLeaderElectionReplyProto.parseFrom(
                    ask(RequestKind.ELECTION, request.getServerRequest(), request));
        }

        private byte[] ask(RequestKind requestKind, RaftRpcRequestProto header, MessageLite message)
                throws IOException {
            HostPort member = addressOf(RaftPeerId.valueOf(header.getReplyId()));
            return switch (ask(member, RaftRequest.of(requestKind, TIMEOUT, message.toByteArray()))) {
                case RaftReply.Done(byte[] body) -> body;
                case RaftReply.Failed(String cause) -> throw new IOException(member.text() + ": " + cause);
                case RaftReply.NotLeader _ -> {
                    hooks.onLeadershipRequest(member);
                    throw new IOException(member.text() + " cannot reach the Raft leader");
                }
            };
        }

        /**
         * Reports an interrupt to Ratis as such. Ratis interrupts the threads of a leader that steps down, and follows the next leader only after they
         * have ended.
         */
        private RaftReply ask(HostPort member, RaftRequest raftRequest) throws IOException {
            try {
                return links.send(member, raftRequest);
            } catch (IOException | RuntimeException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedIOException("the request to " + member.text() + " was interrupted");
                }
                // A timeout is an InterruptedIOException too, and Ratis would mistake it for its own interrupt.
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            HostPort self = addressOf(server.getId());
            return InetSocketAddress.createUnresolved(self.host(), self.port());
        }

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void handleException(RaftPeerId member, Exception failure, boolean reconnect) {}

        @Override
        public void start() {}

        @Override
        public void close() {}
    }

    /** The Ratis ID of a member: its address with "!" for each colon, because Ratis uses the ID in names that must not contain colons. */
    static RaftPeerId idOf(HostPort member) {
        return RaftPeerId.valueOf(member.host().replace(':', '!') + "!" + member.port());
    }

    static HostPort addressOf(RaftPeerId member) {
        String id = member.toString();
        int port = id.lastIndexOf('!');
        return new HostPort(id.substring(0, port).replace('!', ':'), Integer.parseInt(id.substring(port + 1)));
    }
}
