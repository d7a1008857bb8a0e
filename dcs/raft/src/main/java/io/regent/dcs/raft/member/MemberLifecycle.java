package io.regent.dcs.raft.member;

import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.postgres.error.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life cycle of one member of the embedded DCS. It answers requests, and its thread decides when to join, restart or repair. */
public final class MemberLifecycle implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);

    private static final Duration INITIALIZE_RETRY_INTERVAL = Duration.ofMillis(250);
    private static final Duration REPAIR_RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration PARTNER_POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration STORAGE_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MIN_RESTART_INTERVAL = Duration.ofSeconds(3);

    private final HostPort self;
    private final RaftMemberState.Placement placement;
    private final ParticipantFiles files;
    private final MemberDirectory memberDirectory;
    private final Partners partners;
    private final LocalRaftServer server;
    private final RaftClusterChanges changes;
    /** A platform thread, because on a hung disk a virtual thread would block one of the few carrier threads. */
    private final Thread thread =
            Thread.ofPlatform().daemon().name("raft-member").unstarted(this::run);

    private final LogRepair repair;
    private final IsolatedVoterMarker aloneMarker;
    private final LogSpace space;
    private Deadline nextRestart = Deadline.after(System.nanoTime(), Duration.ZERO);
    private volatile Optional<HostPort> lastLeader = Optional.empty();
    private String lastPeerWarning = "";

    private MemberLifecycle(
            HostPort self,
            List<HostPort> partners,
            Path directory,
            RaftMemberState.Placement placement,
            ElectionTimeouts elections,
            MemberConnections memberConnections) {
        this.self = self;
        this.partners = new Partners(self, partners, memberConnections);
        this.memberDirectory = MemberDirectory.open(directory, self);
        this.files = new ParticipantFiles(directory);
        this.placement = placement;
        this.aloneMarker = IsolatedVoterMarker.in(directory);
        this.space = new LogSpace(directory);
        this.repair = new LogRepair(self, memberConnections);
        this.server =
                new LocalRaftServer(self, memberDirectory, files, space, this.partners, elections, memberConnections);
        this.changes = new RaftClusterChanges(self, placement.isAutomatic(), memberDirectory, files, server);
    }

    /**
     * Opens the member's directory.
     *
     * @throws InvalidDcsSettings when that cannot be used
     */
    public static MemberLifecycle open(
            HostPort self,
            List<HostPort> partners,
            Path directory,
            RaftMemberState.Placement placement,
            ElectionTimeouts elections,
            MemberConnections memberConnections) {
        return new MemberLifecycle(self, partners, directory, placement, elections, memberConnections);
    }

    /** Starts the background thread that joins the Raft cluster as soon as there is one. Does not block. */
    public void start() {
        try {
            files.deleteDamagedCopy();
        } catch (IOException e) {
            LOG.warn("raft: cannot delete the damaged copy of the DCS: {}. Check raft.data_dir", ErrorText.of(e));
        }
        thread.start();
    }

    /** Answers another member, or a client. */
    public RaftReply handle(RaftRequest raftRequest) {
        return switch (raftRequest.kind()) {
            case STATE -> {
                partners.unknown().recordIntroduction(raftRequest.body());
                yield new RaftReply.Done(state().write());
            }
            case ADMISSION -> changes.admit(raftRequest.body());
            case RECOVERY -> changes.recover();
            default ->
                server.current()
                        .map(running -> running.handle(raftRequest))
                        .orElseGet(() -> replyAsNonVoter(raftRequest.kind()));
        };
    }

    /** The reply of a member without a Raft server. It redirects to the Raft leader, because a client on the first host may know no other address. */
    private RaftReply replyAsNonVoter(RequestKind kind) {
        return switch (kind) {
            case READ, WRITE, WATCH, MEMBERSHIP ->
                lastLeader.isPresent()
                        ? new RaftReply.NotLeader(lastLeader)
                        : new RaftReply.Failed(server.waitReason());
            default -> new RaftReply.Failed(server.waitReason());
        };
    }

    /** Replaces the configured partners by the participants that the DCS lists. */
    public void updateParticipants(List<HostPort> participants, HostPort raftLeader) {
        lastLeader = Optional.of(raftLeader).filter(leader -> !leader.equals(self));
        partners.replace(participants);
    }

    /** The partners, and any other members that have recently contacted this one. */
    public List<HostPort> knownPeers() {
        return partners.knownPeers();
    }

    /** Asks the partners for their state, and introduces this member to them. */
    public PartnerStates queryPartners() {
        return partners.query();
    }

    public boolean isRaftLeader() {
        return server.current().filter(RatisServer::isRaftLeader).isPresent();
    }

    public boolean hasRaftLeader() {
        return server.hasRaftLeader();
    }

    @Override
    public void close() {
        server.current().ifPresent(RatisServer::awaitQuietPeriod);
        server.close();
        thread.interrupt();
        try {
            // Wait for the thread, so that it creates no file in the directory after this method has returned.
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private RaftMemberState state() {
        Optional<RatisServer> raftServer = server.current().filter(RatisServer::isAlive);
        Optional<RaftMemberState.RaftServerState> progress = raftServer.map(RatisServer::progress);
        return new RaftMemberState(
                memberDirectory.directoryId(),
                partners.configured(),
                memberDirectory.raftCluster(),
                progress,
                raftServer.map(RatisServer::backlog).orElseGet(() -> Optional.of(server.reason())),
                partners.unknown()
                        .otherThan(progress.map(known -> Partners.texts(known.voters()))
                                .orElseGet(partners::configured)),
                placement,
                placement.isAutomatic() && files.hasCopy(),
                server.unusedLog()
                        .or(server::singleVoterLog)
                        .map(log -> OptionalLong.of(log.lastIndex()))
                        .orElseGet(
                                () -> changes.hostsToConfirm().isPresent() ? OptionalLong.of(0) : OptionalLong.empty()),
                raftServer.flatMap(running -> space.shortage().or(running::slowDisk)));
    }

    private void run() {
        memberDirectory.raftCluster().ifPresent(this::resume);
        var checkInterval = new CheckInterval();
        var firstStart = new FirstStart(self, files);
        while (!server.isClosed()) {
            Optional<RaftClusterIdentity> raftCluster = memberDirectory.raftCluster();
            raftCluster
                    .filter(_ -> repair.isInProgress())
                    .ifPresent(ownIdentity -> repair.finish(ownIdentity, queryPartners()));
            if (raftCluster.isEmpty()) {
                initializeOrJoin(firstStart);
                LockSupport.parkNanos((server.waitReason().equals(LocalRaftServer.NON_VOTER_REASON)
                                ? checkInterval.afterSuccess()
                                : INITIALIZE_RETRY_INTERVAL)
                        .toNanos());
            } else if (server.addressChange().isPresent()) {
                followAddressChange(raftCluster.get());
                LockSupport.parkNanos(REPAIR_RETRY_INTERVAL.toNanos());
            } else if (server.singleVoterLog().isPresent()) {
                awaitPartner(raftCluster.get());
                LockSupport.parkNanos(PARTNER_POLL_INTERVAL.toNanos());
            } else if (server.stopAfterStorageFailure()) {
                restartWhenWritable(raftCluster.get());
                LockSupport.parkNanos(STORAGE_CHECK_INTERVAL.toNanos());
            } else if (server.isLogDamaged() || repair.isInProgress()) {
                repair(raftCluster.get());
                LockSupport.parkNanos(REPAIR_RETRY_INTERVAL.toNanos());
            } else if (hasRaftLeader()) {
                if (!placement.isAutomatic()) {
                    warnOfUnlistedPeers();
                }
                if (isRaftLeader()) {
                    checkPartners(raftCluster.get());
                }
                checkSpace();
                watchStorage(checkInterval.afterSuccess());
            } else {
                checkWithoutLeader(raftCluster.get(), queryPartners());
                checkSpace();
                watchStorage(checkInterval.afterFailure());
            }
        }
    }

    /** Sleeps for the given time, but returns early if a write has failed, or if this member has regained contact to a Raft leader. */
    private void watchStorage(Duration pause) {
        boolean hadRaftLeader = hasRaftLeader();
        for (long left = pause.dividedBy(STORAGE_CHECK_INTERVAL); left > 0 && !server.isClosed(); left--) {
            if (server.hasStorageFault() || (!hadRaftLeader && hasRaftLeader())) {
                return;
            }
            LockSupport.parkNanos(STORAGE_CHECK_INTERVAL.toNanos());
        }
    }

    private void checkSpace() {
        if (server.current().isPresent()) {
            space.check();
        }
    }

    private void restartWhenWritable(RaftClusterIdentity raftCluster) {
        Optional<String> obstacle = space.makeRoom();
        if (obstacle.isPresent()) {
            server.setWaitReason(server.cannotWrite(obstacle.get()));
        } else if (nextRestart.passedAt(System.nanoTime())) {
            nextRestart = Deadline.after(System.nanoTime(), MIN_RESTART_INTERVAL);
            checkWithoutLeader(raftCluster, queryPartners());
        }
    }

    private void resume(RaftClusterIdentity raftCluster) {
        boolean wasAlone = aloneMarker.isRecent(System.nanoTime());
        PartnerStates partnerStates = queryPartners();
        if (changes.leaveIfSuperseded(raftCluster, partnerStates)) {
            return;
        }
        server.resume(
                raftCluster, placement.isAutomatic() && partnerStates.states().isEmpty() && !wasAlone);
    }

    private void followAddressChange(RaftClusterIdentity raftCluster) {
        PartnerStates partnerStates = queryPartners();
        if (changes.leaveIfSuperseded(raftCluster, partnerStates)) {
            return;
        }
        synchronized (server) {
            // The member may have been added to a Raft cluster, or may have recovered the DCS, in the meantime.
            if (server.addressChange().isEmpty()) {
                return;
            }
            AddressChange change = server.addressChange().get();
            try {
                switch (change.next(raftCluster, partnerStates)) {
                    case WAIT -> server.setWaitReason(change.reason());
                    case REJOIN -> server.changeRaftCluster(memberDirectory::leaveRaftCluster);
                    case CONTINUE -> {
                        LOG.info(
                                "raft: the only voter of the embedded DCS continues at its new address {}",
                                self.text());
                        if (changes.recoverFrom(change.keysCopy(raftCluster)) instanceof RaftReply.Done refusal
                                && refusal.body().length > 0) {
                            server.setWaitReason(refusal.text());
                        }
                    }
                }
            } catch (IOException e) {
                server.setWaitReason("the Raft log cannot be used: " + ErrorText.of(e));
            }
        }
    }

    private void awaitPartner(RaftClusterIdentity raftCluster) {
        PartnerStates partnerStates = queryPartners();
        if (!partnerStates.states().isEmpty() && !changes.leaveIfSuperseded(raftCluster, partnerStates)) {
            server.resumeAsSingleVoter();
        }
    }

    private void checkPartners(RaftClusterIdentity raftCluster) {
        PartnerStates partnerStates = queryPartners();
        if (partnerStates.states().isEmpty()
                && !partnerStates.unreachableMembers().isEmpty()) {
            aloneMarker.set(System.nanoTime());
        } else {
            aloneMarker.clear();
        }
        changes.leaveIfSuperseded(raftCluster, partnerStates);
    }

    private void initializeOrJoin(FirstStart firstStart) {
        Optional<List<String>> otherHosts = changes.hostsToConfirm();
        if (placement.isAutomatic() && partners.addresses().isEmpty() && otherHosts.isEmpty()) {
            // The first host lists no partners. After the loss of its disk, it must not initialize a second DCS.
            server.setWaitReason(
                    "raft.data_dir is empty, and raft.partner_addrs lists no other host: waiting for a peer of the existing DCS. If every host has lost its raft.data_dir, see docs/embedded-dcs.md#backup");
            return;
        }
        PartnerStates partnerStates = otherHosts.isPresent() ? partners.query(knownPeers()) : queryPartners();
        switch (firstStart.next(state(), partners.addresses(), otherHosts, partnerStates)) {
            case FirstStart.Step.Join(RaftClusterIdentity raftCluster) -> changes.join(raftCluster);
            case FirstStart.Step.InitializeAlone _ -> changes.bootstrapAlone(List.of());
            case FirstStart.Step.StayNonVoter _ -> server.setWaitReason(LocalRaftServer.NON_VOTER_REASON);
            case FirstStart.Step.Wait(String reason) -> server.setWaitReason(reason);
        }
    }

    /** Warns of running members that list this one as a partner but are not voters. The DCS then tolerates fewer failures than the operator expects. */
    private void warnOfUnlistedPeers() {
        RaftMemberState state = state();
        String warning = state.unlistedPeers().entrySet().stream()
                .map(unlistedPeer -> "%1$s lists %2$s and is not a voter: run regentctl raft add %1$s, or stop it"
                        .formatted(unlistedPeer.getKey(), unlistedPeer.getValue()))
                .collect(Collectors.joining("; "));
        if (!warning.isEmpty() && !warning.equals(lastPeerWarning)) {
            LOG.warn(
                    "raft: the embedded DCS has the voters {}, but {}",
                    state.progress()
                            .map(known -> Partners.texts(known.voters()))
                            .orElse(List.of()),
                    warning);
        }
        lastPeerWarning = warning;
    }

    private void repair(RaftClusterIdentity raftCluster) {
        PartnerStates partnerStates = queryPartners();
        checkWithoutLeader(raftCluster, partnerStates);
        if (server.isLogDamaged()) {
            repair.begin(raftCluster, partnerStates);
        }
    }

    /**
     * Handles a member without a Raft leader. If it was removed, its Raft server is stopped; if that server has failed, it is restarted. Otherwise the
     * peers are just unreachable, and nothing is done.
     */
    private void checkWithoutLeader(RaftClusterIdentity clusterIdentity, PartnerStates partnerStates) {
        if (changes.leaveIfSuperseded(clusterIdentity, partnerStates)) {
            return;
        }
        Optional<String> obstacle = partnerStates.membershipObstacle(self.text(), clusterIdentity);
        synchronized (server) {
            boolean isBeingAdded =
                    server.current().filter(RatisServer::hasEmptyLog).isPresent();
            if (!memberDirectory.raftCluster().equals(Optional.of(clusterIdentity))
                    || hasRaftLeader()
                    || isBeingAdded) {
                return;
            }
            if (obstacle.isPresent()) {
                server.stop();
                server.setWaitReason(placement.isAutomatic() ? LocalRaftServer.NON_VOTER_REASON : obstacle.get());
            } else if (!server.isLogDamaged()
                    && server.current().filter(RatisServer::isAlive).isEmpty()) {
                LOG.warn("raft: restarting the Raft server of this member: {}", server.reason());
                server.start(clusterIdentity);
            }
        }
    }
}
