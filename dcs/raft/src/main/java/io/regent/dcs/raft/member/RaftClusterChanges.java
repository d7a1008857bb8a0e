package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.keys.KeyCommandJson;
import io.regent.dcs.raft.keys.KeysSnapshot;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the Raft cluster that this member belongs to: it initializes, joins, leaves or recovers one. */
final class RaftClusterChanges {

    private static final Logger LOG = LoggerFactory.getLogger(RaftClusterChanges.class);

    private final HostPort self;
    private final boolean hasAutomaticVoters;
    private final MemberDirectory memberDirectory;
    private final ParticipantFiles files;
    private final LocalRaftServer server;

    RaftClusterChanges(
            HostPort self,
            boolean hasAutomaticVoters,
            MemberDirectory memberDirectory,
            ParticipantFiles files,
            LocalRaftServer server) {
        this.self = self;
        this.hasAutomaticVoters = hasAutomaticVoters;
        this.memberDirectory = memberDirectory;
        this.files = files;
        this.server = server;
    }

    /** The hosts that must have no DCS before this member initializes one alone; empty when it may not do that. */
    Optional<List<String>> hostsToConfirm() {
        return hasAutomaticVoters && memberDirectory.raftCluster().isEmpty()
                ? files.hostsToConfirmBootstrap()
                : Optional.empty();
    }

    /**
     * Abandons this member's Raft cluster if a partner reports that the DCS was recovered without it. The voters that were presumed lost can form a
     * quorum and elect a Raft leader even after the recovery. The old Raft cluster is abandoned permanently, because that partner may be unreachable
     * next time.
     */
    boolean leaveIfSuperseded(RaftClusterIdentity raftCluster, PartnerStates partnerStates) {
        if (!partnerStates.hasSuccessorOf(raftCluster)) {
            return false;
        }
        synchronized (server) {
            if (memberDirectory.raftCluster().equals(Optional.of(raftCluster))) {
                LOG.warn("raft: the embedded DCS was recovered without this member, which now uses the recovered one");
                server.changeRaftCluster(memberDirectory::leaveRaftCluster);
            }
        }
        return true;
    }

    void join(RaftClusterIdentity clusterIdentity) {
        synchronized (server) {
            // The member may have been added to a Raft cluster in the meantime.
            if (memberDirectory.raftCluster().isEmpty()) {
                server.changeRaftCluster(() -> memberDirectory.join(clusterIdentity));
            }
        }
    }

    RaftReply bootstrapAlone(List<UUID> predecessors) {
        synchronized (server) {
            // The member may have been added to a Raft cluster in the meantime.
            if (memberDirectory.raftCluster().isPresent()) {
                return RaftReply.done("");
            }
            return server.changeRaftCluster(() -> memberDirectory.join(new RaftClusterIdentity(
                    UUID.randomUUID(), Map.of(self.text(), memberDirectory.directoryId()), predecessors)));
        }
    }

    /** Handles the Raft leader's notice that this member is about to be added as a voter: it starts a Raft server with an empty Raft log. */
    RaftReply admit(byte[] admissionRequest) {
        synchronized (server) {
            Optional<RaftClusterIdentity> requestedCluster = RaftClusterIdentity.fromAdmissionRequest(admissionRequest);
            Optional<RaftClusterIdentity> ownIdentity = memberDirectory.raftCluster();
            boolean isSameOrSuccessor = requestedCluster
                    .filter(clusterIdentity -> ownIdentity.isEmpty()
                            || clusterIdentity.id().equals(ownIdentity.get().id())
                            || clusterIdentity
                                    .predecessors()
                                    .contains(ownIdentity.get().id()))
                    .isPresent();
            if (!isSameOrSuccessor) {
                return new RaftReply.Failed(
                        "the member belongs to a different Raft cluster: stop it, empty its raft.data_dir, start it, then add it again");
            }
            return server.changeRaftCluster(() -> memberDirectory.join(requestedCluster.get()));
        }
    }

    /** Handles {@code regentctl raft recover}, by which the operator confirms that the quorum is permanently lost. A reply with a text is a refusal. */
    RaftReply recover() {
        synchronized (server) {
            if (server.hasRaftLeader()) {
                return RaftReply.done("the embedded DCS has a Raft leader and needs no recovery");
            }
            if (server.singleVoterLog().isPresent()) {
                // The member keeps the identity of its Raft cluster, so that it still yields to a DCS that another host
                // has recovered.
                server.resumeAsSingleVoter();
                return server.startResult();
            }
            if (hostsToConfirm().isPresent()) {
                return bootstrapAlone(List.of(RaftClusterIdentity.UNKNOWN_PREDECESSOR));
            }
            Optional<ParticipantFiles.KeysCopy> recoverableCopy;
            try {
                Optional<String> readableKeys = readableKeys();
                recoverableCopy = files.copy()
                        .or(() -> memberDirectory
                                .raftCluster()
                                .flatMap(raftCluster ->
                                        readableKeys.map(keys -> new ParticipantFiles.KeysCopy(raftCluster, keys))));
            } catch (IOException e) {
                return RaftReply.done("the Raft log cannot be read: " + ErrorText.of(e));
            }
            return recoverableCopy.isEmpty() ? RaftReply.done(server.waitReason()) : recoverFrom(recoverableCopy.get());
        }
    }

    RaftReply recoverFrom(ParticipantFiles.KeysCopy recoverableCopy) {
        if (recoverableCopy.serializedKeys().length() > KeyCommandJson.MAX_COMMAND_BYTES / 2) {
            return RaftReply.done(
                    "the DCS data is too large to recover in place: stop the remaining members, empty their"
                            + " raft.data_dir, start them, and run regentctl raft restore with a backup. See docs/embedded-dcs.md");
        }
        return server.changeRaftCluster(
                () -> memberDirectory.recover(recoverableCopy.raftCluster(), recoverableCopy.serializedKeys()));
    }

    /** The keys that this member has, or that are in a Raft log that it cannot vote with. */
    private Optional<String> readableKeys() throws IOException {
        Optional<RaftLogOnDisk> log = server.unusedLog();
        return log.isPresent()
                ? Optional.of(KeysSnapshot.write(log.get().keys()))
                : server.current().map(RatisServer::serializedKeys);
    }
}
