package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FreePorts;
import io.regent.dcs.HostPort;
import io.regent.dcs.Precondition;
import io.regent.dcs.raft.keys.KeyCommand;
import io.regent.dcs.raft.keys.KeyCommandJson;
import io.regent.dcs.raft.link.ConnectionSecurity;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** A store whose members are the product's, with its settings of Ratis and its connections, and whose links can be cut. */
final class PartitionableDcs implements AutoCloseable {

    /** Shorter than the product's, and long enough that a busy machine finishes an election before the next one begins. */
    private static final ElectionTimeouts ELECTIONS =
            new ElectionTimeouts(Duration.ofMillis(240), Duration.ofMillis(600));

    private static final Duration TO_WRITE = Duration.ofSeconds(3);
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(45);
    private static final byte[] NO_KEYS = "/service/other/".getBytes(StandardCharsets.UTF_8);
    private static final Duration LOOK = Duration.ofMillis(10);

    private final List<HostPort> addresses;
    private final List<Member> members = new ArrayList<>();
    private final Random random;
    private final UUID client = UUID.randomUUID();
    private final AtomicInteger writes = new AtomicInteger();
    private final Set<String> confirmed = new ConcurrentSkipListSet<>();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    /** Pairs of members that do not hear each other. */
    private volatile Set<Set<HostPort>> cut = Set.of();

    private record Member(HostPort address, RatisServer consensus, MemberConnections links, MemberListener listener) {

        boolean leads() {
            return consensus.progress().leader().equals(Optional.of(address));
        }
    }

    PartitionableDcs(Path folder, int size, Random random) throws IOException {
        this(folder, size, random, log -> new RatisSettings(log, ELECTIONS));
    }

    /** With frequent snapshots, so that a voter that is behind often needs one. */
    PartitionableDcs(Path folder, int size, Random random, int snapshotEvery) throws IOException {
        this(folder, size, random, log -> new RatisSettings(log, ELECTIONS, snapshotEvery));
    }

    private PartitionableDcs(Path folder, int size, Random random, Function<Path, RatisSettings> settings)
            throws IOException {
        this.random = random;
        this.addresses = IntStream.range(0, size)
                .mapToObj(_ -> new HostPort("127.0.0.1", FreePorts.next()))
                .toList();
        var founded = new RaftClusterIdentity(
                UUID.randomUUID(),
                addresses.stream().collect(Collectors.toMap(HostPort::text, HostPort::text)),
                List.of());
        for (HostPort address : addresses) {
            Path log = Files.createDirectories(folder.resolve(Integer.toString(address.port())));
            ConnectionSecurity open = ConnectionSecurity.of(Optional.empty(), Optional.empty());
            var memberConnections = new MemberConnections(open);
            var consensus = new RatisServer(address, founded, settings.apply(log), memberConnections);
            var memberListener =
                    new MemberListener(address, open, raftRequest -> carry(address, consensus, raftRequest));
            members.add(new Member(address, consensus, memberConnections, memberListener));
        }
    }

    /** Cuts off whoever leads, with writes under way, and lets it come back while the others elect or have just elected another. */
    void cut() {
        List<Member> leaders = awaitLeaders();
        var next = new HashSet<Set<HostPort>>();
        for (Member leader : leaders) {
            boolean isAlone = random.nextInt(4) > 0;
            addresses.stream()
                    .filter(other -> !other.equals(leader.address()))
                    .filter(_ -> isAlone || random.nextBoolean())
                    .forEach(other -> next.add(Set.of(other, leader.address())));
        }
        cut = next;
        for (Member leader : leaders) {
            IntStream.range(0, random.nextInt(7)).forEach(_ -> write(leader));
        }
        rest(Duration.ofMillis(random.nextInt(600)));
        members.stream().filter(Member::leads).forEach(this::write);
    }

    /** Any voter, which is the leader in every other case. */
    HostPort any() {
        return random.nextBoolean() ? leader() : addresses.get(random.nextInt(addresses.size()));
    }

    HostPort leader() {
        return awaitLeaders().getFirst().address();
    }

    /** Cuts one voter off, with writes under way, and heals all other links. To the others it is the same as a frozen one. */
    void isolate(HostPort voter) {
        members.stream().filter(Member::leads).forEach(this::write);
        cutOff(voter);
    }

    /** Sends a client's request to one voter. */
    RaftReply ask(HostPort voter, RequestKind kind, byte[] body) {
        return members.get(addresses.indexOf(voter))
                .consensus()
                .handle(new RaftRequest(kind, TO_WRITE, UUID.randomUUID(), 1, body));
    }

    /** Like {@link #isolate}, without further writes. */
    void cutOff(HostPort voter) {
        cut = addresses.stream()
                .filter(other -> !other.equals(voter))
                .map(other -> Set.of(other, voter))
                .collect(Collectors.toSet());
    }

    /** Ratis does not count the vote of a voter whose log is empty, because that one may have lost its disk. */
    void awaitFirstEntries(Duration atMost) {
        writeUntil(
                () -> members.stream()
                        .allMatch(member -> member.consensus().progress().appliedIndex() > 0),
                atMost);
    }

    /** Reads and writes, as agents do, until the voters have committed so many more writes. */
    void awaitCommits(int count, Duration atMost) {
        int wanted = confirmed.size() + count;
        writeUntil(() -> confirmed.size() >= wanted, atMost);
    }

    /** Reads and writes, as agents do, until a voter does not take itself for the leader any more. */
    void awaitStepDown(HostPort voter, Duration atMost) {
        writeUntil(() -> !members.get(addresses.indexOf(voter)).leads(), atMost);
    }

    void closePort(HostPort voter) {
        members.get(addresses.indexOf(voter)).listener().close();
    }

    /** Tries the other voters, as a client does that cannot reach this one. */
    void awaitReadFromAnotherVoter(HostPort voter, Duration atMost) {
        writeUntil(
                () -> addresses.stream()
                        .anyMatch(other -> !other.equals(voter)
                                && ask(other, RequestKind.READ, NO_KEYS) instanceof RaftReply.Done),
                atMost);
    }

    /** Lets a request to a follower hang, and writes until that follower asks for a restart of its Raft server. */
    void awaitRestartOfHungFollower(Duration atMost) {
        RatisServer follower = members.stream()
                .filter(member -> !member.leads())
                .findFirst()
                .orElseThrow()
                .consensus();
        Runnable release = FaultySync.hangRequest(follower);
        try {
            writeUntil(() -> !follower.isAlive(), atMost);
        } finally {
            release.run();
        }
    }

    /** Lets each sync of a voter's Raft log take that long, until the returned action runs. */
    Runnable slowDown(HostPort voter, Duration sync) {
        var healed = new CompletableFuture<Void>();
        FaultySync.inject(
                members.get(addresses.indexOf(voter)).consensus(),
                () -> healed.applyToEither(
                        CompletableFuture.runAsync(
                                () -> {}, CompletableFuture.delayedExecutor(sync.toNanos(), TimeUnit.NANOSECONDS)),
                        Function.identity()));
        return () -> healed.complete(null);
    }

    /** Reads and writes, as agents do, until the leader lists exactly these followers as lagging. */
    void awaitLagging(List<HostPort> lagging, Duration atMost) {
        writeUntil(
                () -> members.stream()
                        .filter(Member::leads)
                        .anyMatch(leader ->
                                leader.consensus().progress().lagging().equals(lagging)),
                atMost);
    }

    private void writeUntil(BooleanSupplier reached, Duration atMost) {
        long begin = System.nanoTime();
        while (!reached.getAsBoolean()) {
            assertInTime(begin, atMost);
            members.stream().filter(Member::leads).forEach(leader -> {
                write(leader);
                clients.execute(() -> leader.consensus().handle(RaftRequest.of(RequestKind.READ, TO_WRITE, NO_KEYS)));
            });
            rest(BETWEEN_WRITES);
        }
    }

    private void assertInTime(long begin, Duration atMost) {
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .as(() -> "time for "
                        + members.stream()
                                .map(member -> member.consensus().progress())
                                .toList())
                .isLessThan(atMost);
    }

    void heal() {
        cut = Set.of();
    }

    void awaitLevel(Duration atMost) {
        long begin = System.nanoTime();
        clients.close();
        while (members.stream()
                        .map(member -> member.consensus().serializedKeys())
                        .distinct()
                        .count()
                > 1) {
            assertThat(members)
                    .as("no disk fails here")
                    .allSatisfy(member ->
                            assertThat(member.consensus().storageFailure()).isEmpty());
            assertInTime(begin, atMost);
            rest(LOOK);
        }
    }

    /** The confirmed writes that a member does not have. */
    Set<String> lost() {
        var lost = new TreeSet<>(confirmed);
        String image = members.getFirst().consensus().serializedKeys();
        lost.removeIf(key -> image.contains('"' + key + '"'));
        return lost;
    }

    @Override
    public void close() {
        heal();
        members.forEach(member -> member.listener().close());
        members.forEach(member -> member.links().close());
        members.forEach(member -> member.consensus().close());
        clients.shutdownNow();
    }

    private List<Member> awaitLeaders() {
        long begin = System.nanoTime();
        while (true) {
            List<Member> leaders = members.stream().filter(Member::leads).toList();
            if (!leaders.isEmpty()) {
                return leaders;
            }
            if (System.nanoTime() - begin > 600_000_000L) {
                heal();
            }
            rest(LOOK);
        }
    }

    private void write(Member member) {
        int call = writes.incrementAndGet();
        String key = "/service/demo/" + call;
        var command = new KeyCommand.Write(key, "", new Precondition.Anything());
        var raftRequest = new RaftRequest(
                RequestKind.WRITE,
                TO_WRITE,
                client,
                call,
                KeyCommandJson.write(command).getBytes(StandardCharsets.UTF_8));
        clients.execute(() -> {
            if (member.consensus().handle(raftRequest) instanceof RaftReply.Done) {
                confirmed.add(key);
            }
        });
    }

    /** What is sent into a cut link arrives when that is whole again, unless the sender has given up; so do replies. */
    private RaftReply carry(HostPort receiver, RatisServer consensus, RaftRequest raftRequest) {
        try {
            Set<HostPort> link = Set.of(sender(raftRequest), receiver);
            long begin = System.nanoTime();
            awaitWhole(link, raftRequest, begin);
            RaftReply raftReply = consensus.handle(raftRequest);
            awaitWhole(link, raftRequest, begin);
            return raftReply;
        } catch (IOException e) {
            return new RaftReply.Failed(String.valueOf(e.getMessage()));
        }
    }

    private void awaitWhole(Set<HostPort> link, RaftRequest raftRequest, long begin) throws IOException {
        while (cut.contains(link)) {
            if (System.nanoTime() - begin > raftRequest.timeout().toNanos()) {
                throw new IOException("the link is cut");
            }
            rest(LOOK);
        }
    }

    private static HostPort sender(RaftRequest raftRequest) throws IOException {
        byte[] body = raftRequest.body();
        RaftRpcRequestProto header = switch (raftRequest.kind()) {
            case VOTE -> RequestVoteRequestProto.parseFrom(body).getServerRequest();
            case APPEND -> AppendEntriesRequestProto.parseFrom(body).getServerRequest();
            case SNAPSHOT -> InstallSnapshotRequestProto.parseFrom(body).getServerRequest();
            case ELECTION -> StartLeaderElectionRequestProto.parseFrom(body).getServerRequest();
            default -> throw new IOException("unexpected request type between Raft peers: " + raftRequest.kind());
        };
        return RatisTransport.addressOf(RaftPeerId.valueOf(header.getRequestorId()));
    }

    private static void rest(Duration pause) {
        LockSupport.parkNanos(pause.toNanos());
    }
}
