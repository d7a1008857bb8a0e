package io.regent.dcs.raft;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.Dcs;
import io.regent.dcs.Deadline;
import io.regent.dcs.GuardedChange;
import io.regent.dcs.HostPort;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.Quorum;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.DcsUnavailable;
import io.regent.dcs.adapter.RequestRefused;
import io.regent.dcs.raft.keys.KeyCommand;
import io.regent.dcs.raft.keys.KeyCommandJson;
import io.regent.dcs.raft.keys.KeyListing;
import io.regent.dcs.raft.link.Addresses;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.dcs.raft.member.PartnerStates;
import io.regent.dcs.wire.ClusterReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The client for one cluster's keys in the embedded DCS. Every acquisition and renewal of the lease goes through the Raft log. So a Raft leader that has
 * been replaced without knowing it cannot grant the lease, because it cannot commit.
 */
final class RaftDcs implements Dcs {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final RaftDcsClient raftMembers;
    private final ClusterPath path;
    private final String leader;
    private final RaftWatch watch;
    private final QuorumProbe quorumProbe;
    private volatile Duration timeout = DEFAULT_TIMEOUT;

    RaftDcs(RaftDcsClient raftMembers, ClusterPath path) {
        this(raftMembers, path, RaftWatch.LONG_POLL_TIMEOUT);
    }

    RaftDcs(RaftDcsClient raftMembers, ClusterPath path, Duration longPoll) {
        this.raftMembers = raftMembers;
        this.path = path;
        this.leader = path.of(ClusterKey.LEADER);
        this.watch = new RaftWatch(raftMembers, path, longPoll);
        this.quorumProbe = new QuorumProbe(raftMembers::queryStates);
    }

    @Override
    public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
        return requestLease(new KeyCommand.Acquire(leader, candidate.value(), raftMembers.clientId(), ttl), ttl);
    }

    @Override
    public LeaseAnswer renew(MemberName holder, Duration ttl) {
        return requestLease(new KeyCommand.Renew(leader, holder.value(), raftMembers.clientId(), ttl), ttl);
    }

    @Override
    public WriteAnswer release(MemberName holder) {
        return write(new KeyCommand.Release(leader, holder.value()));
    }

    @Override
    public ReadAnswer read() {
        try {
            byte[] prefix = path.prefix().getBytes(StandardCharsets.UTF_8);
            KeyListing keyListing = KeyListing.read(text(raftMembers.execute(RequestKind.READ, prefix, timeout)));
            watch.updateRaftLeader(raftMembers.lastResponder());
            raftMembers.updateMembers(keyListing.members().stream()
                    .flatMap(member -> Addresses.parse(member).stream())
                    .toList());
            return new ReadAnswer.Seen(cluster(keyListing));
        } catch (DcsUnavailable e) {
            return new ReadAnswer.Unreachable(e.cause());
        }
    }

    @Override
    public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
        return write(new KeyCommand.Write(path.of(key), value, precondition));
    }

    @Override
    public WriteAnswer apply(GuardedChange change) {
        String key = path.of(change.key());
        KeyCommand command = change.value()
                .<KeyCommand>map(value -> new KeyCommand.Write(key, value, new Precondition.Anything()))
                .orElseGet(() -> new KeyCommand.Delete(key, new Precondition.Anything()));
        return write(new KeyCommand.Guarded(path.of(change.guard()), change.revision(), command));
    }

    @Override
    public WriteAnswer delete(ClusterKey key, Precondition precondition) {
        return write(new KeyCommand.Delete(path.of(key), precondition));
    }

    @Override
    public WriteAnswer writeMemberKey(MemberName member, String value, Duration ttl) {
        return write(new KeyCommand.WriteWithTtl(path.of(ClusterKey.member(member)), value, ttl));
    }

    @Override
    public void onChange(Consumer<ClusterKey> listener) {
        watch.start(listener);
    }

    @Override
    public void setTimeout(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("a deadline must be longer than zero, not " + timeout);
        }
        this.timeout = timeout;
    }

    @Override
    public Optional<Quorum> quorum() {
        return quorumProbe.latest();
    }

    @Override
    public List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        return WitnessCheck.results(raftMembers.sendToAll(WitnessCheck.request(servers)));
    }

    @Override
    public void close() {
        watch.close();
        raftMembers.close();
    }

    private LeaseAnswer requestLease(KeyCommand keyCommand, Duration ttl) {
        return switch (write(keyCommand)) {
            case WriteAnswer.Done _ -> new LeaseAnswer.Granted(ttl);
            case WriteAnswer.Conflict _ -> new LeaseAnswer.Refused();
            case WriteAnswer.Rejected(String cause) -> new LeaseAnswer.Unanswered(cause);
            case WriteAnswer.Unreachable(String cause) -> new LeaseAnswer.Unanswered(cause);
        };
    }

    private WriteAnswer write(KeyCommand keyCommand) {
        try {
            byte[] body = KeyCommandJson.write(keyCommand).getBytes(StandardCharsets.UTF_8);
            String revision = text(raftMembers.execute(RequestKind.WRITE, body, timeout));
            return revision.isEmpty() ? new WriteAnswer.Conflict() : new WriteAnswer.Done(Long.parseLong(revision));
        } catch (RequestRefused e) {
            return new WriteAnswer.Rejected(e.cause());
        } catch (DcsUnavailable e) {
            return new WriteAnswer.Unreachable(e.cause());
        }
    }

    private Cluster cluster(KeyListing keyListing) {
        var entries = new HashMap<ClusterKey, Versioned<String>>();
        keyListing.keys().forEach((key, entry) -> entries.put(path.keyOf(key), entry.value()));
        return ClusterReader.read(entries, keyListing.revision());
    }

    private static String text(byte[] answer) {
        return new String(answer, StandardCharsets.UTF_8);
    }

    /** Queries the state of the voters in the background, as long as callers ask for it, and keeps the latest result. */
    private static final class QuorumProbe {

        /** The time between two probes. It is longer than a probe may take, so that two never overlap. */
        private static final Duration INTERVAL = Duration.ofSeconds(5);

        private final Supplier<PartnerStates> voters;
        private volatile Optional<Quorum> latest = Optional.empty();
        private Optional<Deadline> next = Optional.empty();

        QuorumProbe(Supplier<PartnerStates> voters) {
            this.voters = voters;
        }

        /** The result of the last probe; starts the next one when that is due. */
        synchronized Optional<Quorum> latest() {
            long now = System.nanoTime();
            if (next.map(due -> due.passedAt(now)).orElse(true)) {
                next = Optional.of(Deadline.after(now, INTERVAL));
                Thread.ofVirtual().name("raft-quorum").start(this::probe);
            }
            return latest;
        }

        private void probe() {
            latest = new RaftSurvey(voters.get()).status().quorum();
        }
    }
}
