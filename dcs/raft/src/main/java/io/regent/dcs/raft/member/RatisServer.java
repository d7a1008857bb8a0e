package io.regent.dcs.raft.member;

import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.TimeBudget;
import io.regent.dcs.raft.keys.KeyCommand;
import io.regent.dcs.raft.keys.KeyCommandJson;
import io.regent.dcs.raft.keys.WatchRequest;
import io.regent.dcs.raft.link.Addresses;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of this member's Raft server. It passes the requests of peers and clients to Apache Ratis, and guards against storage faults that Ratis ignores. */
final class RatisServer implements RatisTransport.Hooks, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long the keys must stay unchanged before the Raft leader shuts down. This lets a PostgreSQL promotion finish
     * its DCS writes first; most promotions take less time.
     */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);

    private static final Duration LOAD_RECOVERED_KEYS_TIMEOUT = Duration.ofSeconds(10);

    /** How long a peer's request waits for the lock. It equals the peer's own timeout. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration HUNG_REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /** Keeps a hung disk from blocking the agent's exit. A start fails on the lock of the directory meanwhile, and is repeated. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private final StorageFailure storageFailure = new StorageFailure();
    private final KeyStateMachine stateMachine = new KeyStateMachine(storageFailure, this::checkConfiguration);
    private final LeaseExpirer leaseExpirer = new LeaseExpirer(this);
    private final CommitWatchdog commitWatchdog;
    private final UnreachableLeader unreachableLeader;
    private final HostPort self;
    private final RaftGroupId group;
    private final RaftServer server;
    private final RatisRequests ratisRequests;
    private final Membership membership;
    private final AcknowledgementRecorder recorder;
    private final FollowerBacklog backlog = new FollowerBacklog();
    private final SlowWrites slowWrites = new SlowWrites();
    private final Lock peerRequestLock = new ReentrantLock();
    private volatile boolean closed;

    /** Since when requests of peers have timed out waiting for an earlier request that has not returned. */
    private volatile Optional<Long> blockedSince = Optional.empty();

    /** Starts the Raft server. The founding members are the initial voters, unless the Raft log has a later list of voters. */
    RatisServer(
            HostPort self,
            RaftClusterIdentity clusterIdentity,
            RatisSettings ratisSettings,
            MemberConnections memberConnections)
            throws IOException {
        this.self = self;
        this.group = RaftGroupId.valueOf(clusterIdentity.id());
        List<HostPort> founders = clusterIdentity.initialVoters().keySet().stream()
                .flatMap(founder -> Addresses.parse(founder).stream())
                .toList();
        this.server = RaftServer.newBuilder()
                .setServerId(RatisTransport.idOf(self))
                .setGroup(RaftGroup.valueOf(group, RatisRequests.peers(founders)))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(stateMachine)
                .setProperties(ratisSettings.properties())
                .setParameters(RatisTransport.over(memberConnections, this))
                .build();
        this.ratisRequests = new RatisRequests(server, group);
        this.membership = new Membership(this, ratisRequests, clusterIdentity, memberConnections);
        this.commitWatchdog = new CommitWatchdog(this, ratisSettings.elections());
        this.unreachableLeader =
                UnreachableLeader.over(memberConnections, self, this::voters, ratisSettings.elections());
        this.recorder = new AcknowledgementRecorder(server, group, ratisSettings.log(), storageFailure);
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            // Ratis reports damaged files by unchecked exceptions.
            server.close();
            throw new IOException(ErrorText.of(e), e);
        }
        recorder.record();
        leaseExpirer.start();
        commitWatchdog.start();
    }

    /** Answers another member, or a client. */
    RaftReply handle(RaftRequest raftRequest) {
        if (closed) {
            return new RaftReply.Failed("the member is shutting down");
        }
        byte[] body = raftRequest.body();
        try {
            storageFailure.check();
            return switch (raftRequest.kind()) {
                case VOTE -> handlePeerRequest(false, () -> vote(RequestVoteRequestProto.parseFrom(body)));
                case APPEND -> append(AppendEntriesRequestProto.parseFrom(body));
                case SNAPSHOT ->
                    handlePeerRequest(false, () -> server.installSnapshot(InstallSnapshotRequestProto.parseFrom(body)));
                case ELECTION ->
                    handlePeerRequest(
                            false, () -> server.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(body)));
                case WRITE -> recordBeforeReply(ratisRequests.write(raftRequest));
                case READ -> isRaftLeader() ? ratisRequests.read(raftRequest) : notLeader();
                case WATCH -> watch(WatchRequest.read(new String(body, StandardCharsets.UTF_8)));
                case MEMBERSHIP -> isRaftLeader() ? recordBeforeReply(membership.change(raftRequest)) : notLeader();
                case IMAGE -> isRaftLeader() ? RaftReply.done(serializedKeys()) : notLeader();
                case STATE, ADMISSION, RECOVERY, CONNECT ->
                    new RaftReply.Failed("unexpected request type for the Raft server");
            };
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return new RaftReply.Failed(ErrorText.of(e));
        }
    }

    /**
     * Handles a vote request. A voter that has restarted in the middle of its addition or removal has a joint configuration in its Raft log. Ratis
     * starts it in the catch-up state, in which it grants no vote until a leader contacts it. The others may need that vote to elect any leader, so this
     * method makes it a follower. That is not done at startup, because Ratis shuts down a follower that is being removed if no leader contacts it.
     */
    private MessageLite vote(RequestVoteRequestProto request) throws IOException {
        RaftServer.Division division = server.getDivision(group);
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                && division.getRaftConf().getPeer(server.getId()) != null) {
            startAsFollower(division);
        }
        return server.requestVote(request);
    }

    /** Calls the private method by which Ratis starts every other voter. Ratis has no public equivalent. */
    private static void startAsFollower(RaftServer.Division division) throws IOException {
        try {
            Method start = division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
            start.setAccessible(true);
            start.invoke(division, RaftPeerRole.FOLLOWER);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot resume as a voter: " + ErrorText.of(e), e);
        }
    }

    @Override
    public void beforeVoteRequest(RequestVoteRequestProto request) throws IOException {
        if (!request.getPreVote()) {
            recorder.recordVote();
        }
        storageFailure.check();
    }

    private void checkConfiguration(LogEntryProto applied) {
        recorder.checkConfiguration(applied);
    }

    private RaftReply append(AppendEntriesRequestProto request) throws IOException {
        if (leader().filter(unreachableLeader::onAppend).isPresent()) {
            return new RaftReply.NotLeader(Optional.empty());
        }
        backlog.recordRequest(request.getLeaderCommit(), lastFlushedIndex(), System.nanoTime());
        try {
            return handlePeerRequest(request.getEntriesCount() == 0, () -> {
                recorder.beforeAppend(request);
                var division = (RaftServerAsynchronousProtocol) server.getDivision(group);
                AppendEntriesReplyProto reply = storageFailure.await(division.appendEntriesAsync(request));
                // Ratis would also acknowledge entries that are still only in memory, such as those that it appended as
                // a former leader. Fail the request until they are on disk.
                if (reply.getMatchIndex() > lastFlushedIndex()) {
                    throw new SlowDisk();
                }
                return reply;
            });
        } catch (SlowDisk e) {
            return new RaftReply.Failed(ErrorText.of(e));
        } catch (IOException | RuntimeException e) {
            backlog.failed(ErrorText.of(e));
            return new RaftReply.Failed(ErrorText.of(e));
        }
    }

    /** Whether a request hangs inside Ratis: it has not returned, although the Raft log is fully flushed. Only a restart of the Raft server fixes that. */
    private boolean hasHungRequest() {
        if (blockedSince
                .filter(since -> System.nanoTime() - since >= HUNG_REQUEST_TIMEOUT.toNanos())
                .isEmpty()) {
            return false;
        }
        try {
            RaftLog log = server.getDivision(group).getRaftLog();
            return log.getFlushIndex() >= log.getNextIndex() - 1;
        } catch (IOException | IllegalStateException closing) {
            return false;
        }
    }

    /** An earlier request has not returned yet, usually because it waits for the disk. */
    private static final class SlowDisk extends IOException {

        private static final long serialVersionUID = 1L;

        SlowDisk() {
            super("the member is waiting for its disk");
        }
    }

    /** Passes a peer's request to Ratis, and returns the reply. */
    private interface PeerCall {
        MessageLite answer() throws IOException;
    }

    /**
     * Handles the requests of peers one at a time, as Raft requires. Ratis appends entries to its Raft log after it has released its own lock. In
     * between, a member could vote for a candidate that lacks an entry, and then acknowledge that entry to the former leader. Both would then have a
     * majority.
     *
     * @param isHeartbeat whether the request has no entries, and so writes no file unless it begins a term
     */
    private RaftReply handlePeerRequest(boolean isHeartbeat, PeerCall call) throws IOException {
        lockForPeer();
        long begun = System.nanoTime();
        try {
            storageFailure.check();
            byte[] reply = call.answer().toByteArray();
            if (!isHeartbeat || !recorder.hasRecordedTermAndIndex()) {
                recorder.checkVote();
                recorder.record();
            }
            storageFailure.check();
            return new RaftReply.Done(reply);
        } finally {
            slowWrites.recordWrite(begun, System.nanoTime());
            blockedSince = Optional.empty();
            peerRequestLock.unlock();
        }
    }

    /** Takes the lock with a timeout. Otherwise each request to a voter whose disk hangs would leak a thread and a connection. */
    private void lockForPeer() throws IOException {
        try {
            if (!peerRequestLock.tryLock(LOCK_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                blockedSince = blockedSince.or(() -> Optional.of(System.nanoTime()));
                throw new SlowDisk();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the member is shutting down", e);
        }
    }

    /**
     * Updates {@link AcknowledgedState} before a successful reply is sent, because the client relies on what this member has on disk. The lock keeps the
     * recorded index from rising while Ratis truncates the Raft log.
     */
    private RaftReply recordBeforeReply(RaftReply reply) {
        if (!(reply instanceof RaftReply.Done)) {
            return reply;
        }
        peerRequestLock.lock();
        try {
            recorder.record();
            return reply;
        } finally {
            peerRequestLock.unlock();
        }
    }

    /** All keys as this member has them, in the form of {@link KeyCommand.LoadRecoveredKeys}. */
    String serializedKeys() {
        return stateMachine.serializedKeys();
    }

    /**
     * Initializes a recovered DCS with the keys of the one that has lost its quorum.
     *
     * @throws IOException if this member, which is the only voter, cannot commit them in time
     */
    void loadRecoveredKeys(String serializedKeys) throws IOException {
        byte[] command = KeyCommandJson.write(new KeyCommand.LoadRecoveredKeys(serializedKeys))
                .getBytes(StandardCharsets.UTF_8);
        var raftRequest =
                new RaftRequest(RequestKind.WRITE, LOAD_RECOVERED_KEYS_TIMEOUT, UUID.randomUUID(), 0, command);
        TimeBudget budget = TimeBudget.of(LOAD_RECOVERED_KEYS_TIMEOUT);
        RaftReply raftReply = handle(raftRequest);
        for (int round = 1; !(raftReply instanceof RaftReply.Done); round++) {
            if (budget.isExhausted()) {
                throw new IOException("cannot write the recovered keys: " + raftReply.text());
            }
            budget.sleepBeforeRetry(round);
            raftReply = handle(raftRequest);
        }
    }

    /** The leases that have expired by this member's clock; empty unless it is the Raft leader. */
    List<KeyCommand.Expire> expiredLeases() {
        return isRaftLeader() ? stateMachine.expiredLeases() : List.of();
    }

    /** The time until the next lease expires by this member's clock; empty unless it is the Raft leader. */
    Optional<Duration> untilNextExpiry() {
        return isRaftLeader() ? stateMachine.untilNextExpiry() : Optional.empty();
    }

    /** The replication progress of the voters, if this member is the Raft leader. */
    CommitWatchdog.Replication replication() {
        try {
            RaftServer.Division division = server.getDivision(group);
            long[] matched = division.getInfo().getFollowerMatchIndices();
            if (matched == null) {
                return CommitWatchdog.Replication.NONE;
            }
            var followers = new HashMap<HostPort, Long>();
            division.getCommitInfos()
                    .forEach(info -> followers.put(
                            RatisTransport.addressOf(
                                    RaftPeerId.valueOf(info.getServer().getId())),
                            info.getCommitIndex()));
            followers.remove(self);
            RaftLog log = division.getRaftLog();
            return new CommitWatchdog.Replication(
                    log.getNextIndex() - 1,
                    log.getFlushIndex(),
                    Arrays.stream(matched).max().orElse(-1),
                    log.getLastCommittedIndex(),
                    followers);
        } catch (IOException | IllegalStateException closing) {
            return CommitWatchdog.Replication.NONE;
        }
    }

    /** Gives up the Raft leadership, because nothing was committed for the given time. */
    void stepDown(Duration stalled) {
        LOG.warn(
                "raft: the Raft leader {} steps down: no quorum has acknowledged a DCS write for {} ms. The embedded DCS holds a new election, which is not a PostgreSQL failover. Check the network and disks of the voters. Last replies: {}",
                self.text(),
                stalled.toMillis(),
                lastReplies());
        try {
            ratisRequests.stepDown(TRANSFER_TIMEOUT);
        } catch (IOException e) {
            LOG.warn(
                    "raft: the Raft leader {} cannot step down: {}. Regent retries while DCS writes are stalled",
                    self.text(),
                    ErrorText.of(e));
        }
    }

    private List<String> lastReplies() {
        return info().stream()
                .flatMap(info -> info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream())
                .map(follower ->
                        "%s %d ms ago".formatted(follower.getId().getAddress(), follower.getLastRpcElapsedTimeMs()))
                .toList();
    }

    /** Whether the Raft server works: it is running, and has no failed write, no hung request and no persistent error on appending entries. */
    boolean isAlive() {
        return storageFailure.cause().isEmpty()
                && info().filter(DivisionInfo::isAlive).isPresent()
                && !hasHungRequest()
                && !backlog.isStuck(lastFlushedIndex(), System.nanoTime());
    }

    /** Why this member does not help the quorum, although it receives the Raft leader's requests. */
    Optional<String> backlog() {
        return hasHungRequest()
                ? Optional.of("a request of another member hangs in its Raft server")
                : backlog.problem(lastFlushedIndex(), System.nanoTime());
    }

    Optional<String> slowDisk() {
        return slowWrites.problem(System.nanoTime());
    }

    /** The index of the last entry on disk. */
    private long lastFlushedIndex() {
        try {
            return server.getDivision(group).getRaftLog().getFlushIndex();
        } catch (IOException e) {
            return -1;
        }
    }

    /** Whether the Raft server works and knows a Raft leader, which may be this member. */
    boolean hasRaftLeader() {
        return isAlive() && leader().isPresent();
    }

    /** Whether the Raft server runs with an empty Raft log, as on a member that is being added. */
    boolean hasEmptyLog() {
        try {
            return isAlive() && server.getDivision(group).getRaftLog().getNextIndex() <= 1;
        } catch (IOException e) {
            return false;
        }
    }

    /** The failed write that has ended this run of the Raft server, if one has been detected. */
    Optional<String> storageFailure() {
        return storageFailure.cause();
    }

    /** Like {@link #storageFailure()}, but first checks the vote file, since a candidate may have failed to store its own vote. Can block on a hung disk. */
    Optional<String> checkStorage() {
        recorder.checkVote();
        return storageFailure.cause();
    }

    RaftMemberState.RaftServerState progress() {
        RaftServer.Division division = division(server, group);
        return new RaftMemberState.RaftServerState(
                leader(),
                division.getInfo().getCurrentTerm(),
                voters(),
                division.getRaftLog().getNextIndex() - 1,
                division.getInfo().getLastAppliedIndex(),
                commitWatchdog.lagging());
    }

    /** The voters, according to this member. */
    List<HostPort> voters() {
        return voters(server, group);
    }

    /** Whether the latest change of the voters still waits for a quorum. */
    boolean isChangingVoters() {
        RaftServer.Division division = division(server, group);
        RaftConfiguration voters = division.getRaftConf();
        return !voters.getPreviousPeers().isEmpty()
                || voters.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex();
    }

    static List<HostPort> voters(RaftServer server, RaftGroupId group) {
        return division(server, group).getRaftConf().getCurrentPeers().stream()
                .map(peer -> RatisTransport.addressOf(peer.getId()))
                .toList();
    }

    @Override
    public void close() {
        if (isRaftLeader()) {
            transferLeadership();
        }
        closed = true;
        leaseExpirer.close();
        commitWatchdog.close();
        recordAtClose();
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn(
                    "raft: this member did not shut down cleanly: {}. It recovers from its Raft log at the next start",
                    ErrorText.of(e));
        }
        // Wakes up requests that wait for an entry which Ratis has dropped.
        storageFailure.report("the Raft server has stopped");
        awaitShutdown();
    }

    /** If Ratis has begun to shut down by itself, its {@code close} returns at once, while another thread still writes and locks the files. */
    private void awaitShutdown() {
        TimeBudget budget = TimeBudget.of(SHUTDOWN_TIMEOUT);
        for (int round = 1; isShuttingDown() && !budget.isExhausted(); round++) {
            budget.sleepBeforeRetry(round);
        }
    }

    private boolean isShuttingDown() {
        return info().map(DivisionInfo::getLifeCycleState).equals(Optional.of(LifeCycle.State.CLOSING));
    }

    /**
     * Updates {@link AcknowledgedState} at shutdown. It waits for the lock only after a storage failure: the repair then needs the record, and the request
     * that holds the lock is about to end.
     */
    private void recordAtClose() {
        if (storageFailure.cause().isPresent()) {
            peerRequestLock.lock();
        } else if (!peerRequestLock.tryLock()) {
            return;
        }
        try {
            recorder.record();
        } finally {
            peerRequestLock.unlock();
        }
    }

    /**
     * Transfers the Raft leadership if this member is the voter to be removed. Returns the reply unless this member may remove that voter now.
     *
     * <p>A Raft leader never removes itself. If it lost its leadership before the others had that entry, it would refuse them its vote, because its
     * Raft log is longer. And Ratis lets no voter stand for election that is being removed, so two voters would never elect a leader again.
     */
    Optional<RaftReply> beforeRemovalOf(HostPort voter) {
        if (!voter.equals(self)) {
            return isRaftLeader() ? Optional.empty() : Optional.of(notLeader());
        }
        transferLeadership();
        // A refusal is not repeated at once, which matters because each transfer blocks all writes.
        return Optional.of(
                isRaftLeader()
                        ? RaftReply.done("it is the Raft leader, and no other voter has taken over in time")
                        : notLeader());
    }

    /**
     * Delays the shutdown of a Raft leader until no key has changed for a moment. The primary's agent exits right after it has released the leader
     * lease. The transfer of the Raft leadership briefly blocks all DCS writes, and would delay those that the next primary needs for its promotion.
     */
    void awaitQuietPeriod() {
        // With two voters or fewer, the DCS has no quorum after this shutdown anyway.
        if (isRaftLeader() && voters().size() > 2) {
            TimeBudget.of(QUIET_PERIOD).sleepUntil(Deadline.after(stateMachine.changedAt(), QUIET_PERIOD));
        }
    }

    /** Transfers the Raft leadership, because entries wait longer than {@code delay} for this member's disk. */
    void transferLeadershipForSlowDisk(Duration delay) {
        LOG.warn(
                "raft: the Raft leader {} transfers its leadership to another voter: writes to raft.data_dir take longer than {} ms. This is not a PostgreSQL failover. Check that disk",
                self.text(),
                delay.toMillis());
        transferLeadership();
    }

    @Override
    public void onLeadershipRequest(HostPort follower) {
        LOG.warn(
                "raft: the Raft leader {} transfers its leadership to {}, whose connections to it fail or are slow. This is not a PostgreSQL failover. Check the network and the firewalls",
                self.text(),
                follower.text());
        Thread.startVirtualThread(() -> transferLeadership(List.of(follower)));
    }

    /** Transfers the Raft leadership, which avoids an election timeout. Each attempt blocks all writes, so the most advanced follower is tried first. */
    private void transferLeadership() {
        Map<HostPort, Long> commitIndexes = replication().followers();
        transferLeadership(voters().stream()
                .sorted(Comparator.comparingLong(voter -> -commitIndexes.getOrDefault(voter, -1L)))
                .toList());
    }

    private void transferLeadership(List<HostPort> successors) {
        var client = UUID.randomUUID();
        long call = 0;
        for (HostPort successor : successors) {
            try {
                var raftRequest = new RaftRequest(RequestKind.ELECTION, TRANSFER_TIMEOUT, client, call++, new byte[0]);
                if (!successor.equals(self)
                        && ratisRequests.transferLeadership(raftRequest, successor) instanceof RaftReply.Done) {
                    return;
                }
            } catch (IOException e) {
                LOG.debug("raft: cannot transfer Raft leadership to {}: {}", successor, ErrorText.of(e));
            }
        }
    }

    /** Waits for a change of the keys. Only the Raft leader serves watches, because it applies each change first. */
    private RaftReply watch(WatchRequest watch) {
        return isRaftLeader() ? RaftReply.done(stateMachine.watch(watch).join().write()) : notLeader();
    }

    /** Whether this member is the Raft leader, and has applied all entries that were committed before its term. */
    boolean isRaftLeader() {
        return info().filter(DivisionInfo::isLeaderReady).isPresent();
    }

    private Optional<DivisionInfo> info() {
        try {
            return Optional.of(server.getDivision(group).getInfo());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private RaftReply notLeader() {
        leader().ifPresent(unreachableLeader::suspect);
        return new RaftReply.NotLeader(leader());
    }

    private Optional<HostPort> leader() {
        return info().map(DivisionInfo::getLeaderId).map(RatisTransport::addressOf);
    }

    private static RaftServer.Division division(RaftServer server, RaftGroupId group) {
        try {
            return server.getDivision(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
