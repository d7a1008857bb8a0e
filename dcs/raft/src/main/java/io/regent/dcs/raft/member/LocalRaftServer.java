package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts and stops this member's Raft server, and knows why none runs. A caller that decides on a start or a stop holds this object's monitor from its
 * check until the change.
 */
final class LocalRaftServer {

    private static final Logger LOG = LoggerFactory.getLogger(LocalRaftServer.class);

    static final String NON_VOTER_REASON =
            "this member uses the DCS without a vote; raft.auto_voters keeps one, three or five voters";

    private static final String RESTARTING_REASON = "the Raft server stopped and restarts shortly";

    private final HostPort self;
    private final MemberDirectory memberDirectory;
    private final ParticipantFiles files;
    private final LogSpace space;
    private final Partners partners;
    private final ElectionTimeouts elections;
    private final MemberConnections memberConnections;
    private volatile String waitReason = "the member is starting";
    private volatile @Nullable RatisServer currentServer;
    /** The Raft log, while it is too damaged to vote with. */
    private volatile Optional<RaftLogOnDisk> damagedLog = Optional.empty();

    /**
     * Present while this member is the only voter and keeps its Raft server stopped, because another host may have
     * recovered the DCS meanwhile.
     */
    private volatile Optional<RaftLogOnDisk> singleVoterLog = Optional.empty();

    /** Present while the Raft log belongs to another address. */
    private volatile Optional<AddressChange> addressChange = Optional.empty();

    /** True after a write or a start of the Raft server has failed, until the Raft server may start again. */
    private volatile boolean awaitsStorage;

    /** True if no partner was reachable at startup, so the DCS may have been recovered elsewhere. Cleared when a partner responds or the operator decides. */
    private volatile boolean mayBeSuperseded;

    private volatile boolean closed;

    LocalRaftServer(
            HostPort self,
            MemberDirectory memberDirectory,
            ParticipantFiles files,
            LogSpace space,
            Partners partners,
            ElectionTimeouts elections,
            MemberConnections memberConnections) {
        this.self = self;
        this.memberDirectory = memberDirectory;
        this.files = files;
        this.space = space;
        this.partners = partners;
        this.elections = elections;
        this.memberConnections = memberConnections;
    }

    /** The current run of the Raft server, which may have failed. */
    Optional<RatisServer> current() {
        return Optional.ofNullable(currentServer);
    }

    String waitReason() {
        return waitReason;
    }

    boolean isLogDamaged() {
        return damagedLog.isPresent();
    }

    Optional<RaftLogOnDisk> singleVoterLog() {
        return singleVoterLog;
    }

    Optional<AddressChange> addressChange() {
        return addressChange;
    }

    boolean isClosed() {
        return closed;
    }

    /** Stops the Raft server for good. */
    synchronized void close() {
        closed = true;
        stop();
    }

    /** Whether a write or a start has failed. Can block on a hung disk. */
    boolean hasStorageFault() {
        return awaitsStorage || current().flatMap(RatisServer::checkStorage).isPresent();
    }

    /** Makes the first start with a Raft log from an earlier process. */
    synchronized void resume(RaftClusterIdentity raftCluster, boolean mayBeRecoveredElsewhere) {
        // The member may have been added to a Raft cluster, or may have recovered the DCS, in the meantime.
        if (currentServer == null && memberDirectory.raftCluster().equals(Optional.of(raftCluster))) {
            mayBeSuperseded = mayBeRecoveredElsewhere;
            start(raftCluster);
        }
    }

    /** The reply to a request that should have started the Raft server. */
    RaftReply startResult() {
        return currentServer == null ? new RaftReply.Failed(waitReason) : RaftReply.done("");
    }

    boolean hasRaftLeader() {
        RatisServer raftServer = currentServer;
        return raftServer != null && raftServer.hasRaftLeader();
    }

    Optional<RaftLogOnDisk> unusedLog() {
        return damagedLog.or(() -> addressChange.map(AddressChange::log));
    }

    /** Why this member has no working Raft server. */
    String reason() {
        return current()
                .flatMap(raftServer ->
                        raftServer.storageFailure().map(this::cannotWrite).or(raftServer::backlog))
                .orElse(waitReason);
    }

    String cannotWrite(String cause) {
        return "cannot write the Raft log in %s: %s".formatted(space.directory(), cause);
    }

    /** Stops a Raft server that has failed to write, and returns whether the member is waiting for its disk. */
    synchronized boolean stopAfterStorageFailure() {
        current().flatMap(RatisServer::storageFailure).ifPresent(cause -> {
            setWaitReason(cannotWrite(cause));
            stop();
            awaitsStorage = true;
        });
        return awaitsStorage && !closed;
    }

    synchronized void resumeAsSingleVoter() {
        if (singleVoterLog.isPresent()) {
            LOG.info("raft: this member resumes as the only voter of the embedded DCS");
            mayBeSuperseded = false;
            memberDirectory.raftCluster().ifPresent(this::start);
        }
    }

    /** A change of the Raft cluster that this member's directory belongs to. */
    interface RaftClusterChange {
        void make() throws IOException;
    }

    synchronized RaftReply changeRaftCluster(RaftClusterChange change) {
        stop();
        try {
            change.make();
            mayBeSuperseded = false;
            files.deleteCopy();
            files.endBootstrap();
        } catch (IOException e) {
            setWaitReason("raft.data_dir cannot be written: " + ErrorText.of(e));
            return new RaftReply.Failed(waitReason);
        }
        memberDirectory.raftCluster().ifPresent(this::start);
        return startResult();
    }

    synchronized void start(RaftClusterIdentity clusterIdentity) {
        stop();
        if (closed) {
            return;
        }
        try {
            var ratisFiles = new RatisFiles(memberDirectory.logDirectory(), clusterIdentity.id());
            FailedWriteRepair.repair(ratisFiles);
            RaftLogOnDisk log = RaftLogOnDisk.read(ratisFiles);
            addressChange = memberDirectory.formerAddress().map(former -> new AddressChange(former, log));
            if (addressChange.isPresent()) {
                partners.replace(addressChange.get().partners(partners.addresses(), self));
                setWaitReason(addressChange.get().reason());
                return;
            }
            Optional<String> damage = log.damage();
            if (damage.isPresent()) {
                setWaitReason(
                        damage.get()
                                + ". This member repairs itself when the other voters have a quorum. If they cannot have one, run regentctl raft recover");
                damagedLog = Optional.of(log);
                return;
            }
            List<HostPort> copyHolders = mayBeSuperseded ? log.copyHoldersOf(self) : List.of();
            if (!copyHolders.isEmpty()) {
                partners.replace(copyHolders);
                setWaitReason(
                        ("this member is the only voter of the embedded DCS and waits for %s, where the DCS may have been recovered"
                                        + " and PostgreSQL promoted. Start or reconnect that host. Only if it is powered off and was not promoted,"
                                        + " run regentctl raft recover on this host")
                                .formatted(String.join(" or ", Partners.texts(copyHolders))));
                singleVoterLog = Optional.of(log);
                return;
            }
            mayBeSuperseded = false;
            log.trim();
            Optional<String> recoveredKeys = memberDirectory.recoveredKeys();
            var raftServer = new RatisServer(
                    self,
                    clusterIdentity,
                    new RatisSettings(memberDirectory.logDirectory(), elections),
                    memberConnections);
            try {
                if (recoveredKeys.isPresent()) {
                    raftServer.loadRecoveredKeys(recoveredKeys.get());
                    memberDirectory.markKeysWritten();
                }
            } catch (IOException e) {
                // An open Raft server would keep the directory locked against the next attempt.
                raftServer.close();
                throw e;
            }
            currentServer = raftServer;
            waitReason = RESTARTING_REASON;
        } catch (IOException e) {
            setWaitReason("the Raft log in %s cannot be used: %s".formatted(space.directory(), ErrorText.of(e)));
            awaitsStorage = true;
        }
    }

    synchronized void stop() {
        RatisServer raftServer = currentServer;
        currentServer = null;
        awaitsStorage = false;
        damagedLog = Optional.empty();
        singleVoterLog = Optional.empty();
        addressChange = Optional.empty();
        if (raftServer != null) {
            raftServer.close();
        }
    }

    void setWaitReason(String reason) {
        if (!reason.equals(waitReason)) {
            // Waiting is normal before the first start of the DCS, and for a member without a vote.
            LOG.atLevel(
                            memberDirectory.raftCluster().isEmpty() || reason.equals(NON_VOTER_REASON)
                                    ? Level.INFO
                                    : Level.WARN)
                    .log("raft: {}", reason);
        }
        waitReason = reason;
    }
}
