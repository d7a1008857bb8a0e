package io.regent.dcs.move;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.DcsSide;
import io.regent.dcs.HostPort;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.Quorum;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.WriteAnswer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The DCS that is in charge. With one side configured, every call goes there. With both, this client finds the side by {@link DcsSide}, and keeps three
 * rules (decision 85):
 *
 * <ul>
 *   <li>A write or a new lease counts only if a later reading shows its side still in charge.
 *   <li>The holder of the lease in a sealed side takes the lease in the target before it releases the first.
 *   <li>The target is filled and put in charge only after a reading has shown the source sealed and without a leader.
 * </ul>
 *
 * <p>With both sides a call makes several requests, each with the whole timeout.
 */
public final class MovableDcs implements Dcs {

    /** So many reads of one side may fail before the other is tried too: the cluster may have moved while this client was cut off. */
    private static final int FAILURES_BEFORE_SEARCH = 3;

    private static final String MOVING = "the cluster is moving to another DCS";

    /**
     * What this client knows. It only ever learns of later places.
     *
     * @param isMoving whether the last move has sealed its source, and is not known to be complete
     */
    private record Place(long moves, boolean isMoving) {

        DcsSide target() {
            return DcsSide.after(moves);
        }

        /** The side that has the keys. */
        DcsSide side() {
            return isMoving ? target().other() : target();
        }

        boolean isAfter(Place other) {
            return moves > other.moves || (moves == other.moves && !isMoving);
        }
    }

    private final DcsClients clients;
    private final Optional<MemberName> member;
    private final AtomicReference<Optional<Place>> place = new AtomicReference<>(Optional.empty());
    private final AtomicInteger failedReads = new AtomicInteger();
    private final AtomicLong acquisitions = new AtomicLong();

    /** Equals {@link #acquisitions} if a reading since the last attempt has shown this member as the leader of a side in charge. */
    private volatile long confirmedAcquisition = -1;

    /** The place in which this member has taken the target's lease. */
    private volatile Optional<Place> handedOver = Optional.empty();

    /** @param member the member whose HA loop uses this client; empty for a client that takes no lease and completes no move */
    public MovableDcs(DcsClients clients, Optional<MemberName> member) {
        this.clients = clients;
        this.member = member;
    }

    @Override
    public ReadAnswer read() {
        Optional<DcsSide> only = onlySide();
        if (only.isPresent()) {
            return only.get().unlessMovedAway(clients.at(only.get()).read());
        }
        Optional<Place> known = place.get();
        DcsSide first = known.map(Place::side).orElse(DcsSide.EXTERNAL);
        ReadAnswer answer = readSide(first);
        if (!(answer instanceof ReadAnswer.Seen(Cluster reading))) {
            boolean searches = failedReads.incrementAndGet() > FAILURES_BEFORE_SEARCH || known.isEmpty();
            return searches
                            && readSide(first.other()) instanceof ReadAnswer.Seen seen
                            && first.other().isInCharge(seen.cluster())
                    ? seen
                    : answer;
        }
        failedReads.set(0);
        if (first.isInCharge(reading)) {
            return answer;
        }
        if (known.isPresent() && holdsConfirmedLease() && isLeader(reading) && DcsSide.moves(reading) > 0) {
            // No member can have seen this side sealed and vacant, so the target is not in charge and need not answer.
            learn(new Place(DcsSide.moves(reading), true));
            return answer;
        }
        return readBeyond(first, reading, known);
    }

    /**
     * Continues a read whose first side is not in charge.
     *
     * @param known what this client knew before that side was read
     */
    private ReadAnswer readBeyond(DcsSide first, Cluster reading, Optional<Place> known) {
        ReadAnswer answer = readSide(first.other());
        if (!(answer instanceof ReadAnswer.Seen(Cluster other)) || first.other().isInCharge(other)) {
            return answer;
        }
        var moving = new Place(Math.max(DcsSide.moves(reading), DcsSide.moves(other)), true);
        learn(moving);
        if (moving.side() != first) {
            // The source has to be read before the target.
            return readBeyond(first.other(), other, known);
        }
        if (member.isEmpty()
                || reading.leader().isPresent()
                || (other.leader().isEmpty() && !haveArrived(reading, other))) {
            return new ReadAnswer.Seen(reading);
        }
        if (!known.equals(Optional.of(moving))) {
            // ZooKeeper reads key by key, so the first reading with the seal can have other keys from before it.
            return readSide(first) instanceof ReadAnswer.Seen(Cluster again) && !first.isInCharge(again)
                    ? readBeyond(first, again, Optional.of(moving))
                    : new ReadAnswer.Unreachable(MOVING);
        }
        return new DcsMove(clients)
                .complete(moving.target(), reading, other)
                .<ReadAnswer>map(ReadAnswer.Unreachable::new)
                .orElseGet(() -> readSide(moving.target()) instanceof ReadAnswer.Seen seen
                                && moving.target().isInCharge(seen.cluster())
                        ? seen
                        : new ReadAnswer.Unreachable(MOVING));
    }

    private ReadAnswer readSide(DcsSide side) {
        long acquisition = acquisitions.get();
        ReadAnswer answer = clients.at(side).read();
        if (answer instanceof ReadAnswer.Seen(Cluster reading) && side.isInCharge(reading)) {
            learn(new Place(DcsSide.moves(reading), false));
            confirmedAcquisition = isLeader(reading) ? acquisition : -1;
        }
        return answer;
    }

    /** Whether every member has a key in the target too, so that neither the leader nor a leader race misses it there. */
    private static boolean haveArrived(Cluster source, Cluster target) {
        return source.members().stream()
                .allMatch(one -> target.member(one.name()).isPresent());
    }

    private boolean isLeader(Cluster reading) {
        return member.filter(reading::isLedBy).isPresent();
    }

    private boolean holdsConfirmedLease() {
        return confirmedAcquisition == acquisitions.get();
    }

    private void learn(Place seen) {
        place.updateAndGet(
                known -> known.filter(earlier -> earlier.isAfter(seen)).or(() -> Optional.of(seen)));
    }

    private Optional<DcsSide> onlySide() {
        List<DcsSide> sides = clients.sides();
        if (sides.size() > 1) {
            return Optional.empty();
        }
        place.set(Optional.empty());
        confirmedAcquisition = -1;
        return Optional.of(sides.getFirst());
    }

    /** Makes a request at the known place, which is looked for first if there is none. */
    private <T> T atPlace(Function<Place, T> request, Function<String, T> unreachable) {
        Optional<DcsSide> only = onlySide();
        if (only.isPresent()) {
            return request.apply(new Place(only.get() == DcsSide.EXTERNAL ? 0 : 1, false));
        }
        if (place.get().isEmpty() && read() instanceof ReadAnswer.Unreachable(String cause)) {
            return unreachable.apply(cause);
        }
        return place.get().map(request).orElseGet(() -> unreachable.apply(MOVING));
    }

    /** Whether a request has taken effect before its side was sealed. */
    private boolean isConfirmed(DcsSide side, Predicate<Cluster> showsRequest) {
        return onlySide().isPresent()
                || (readSide(side) instanceof ReadAnswer.Seen(Cluster reading)
                        && side.isInCharge(reading)
                        && showsRequest.test(reading));
    }

    @Override
    public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
        return change(dcs -> dcs.write(key, value, precondition));
    }

    @Override
    public WriteAnswer delete(ClusterKey key, Precondition precondition) {
        return change(dcs -> dcs.delete(key, precondition));
    }

    private WriteAnswer change(Function<Dcs, WriteAnswer> request) {
        return atPlace(
                at -> {
                    if (at.isMoving()) {
                        return new WriteAnswer.Rejected(MOVING + ". Try again in a moment");
                    }
                    WriteAnswer answer = request.apply(clients.at(at.side()));
                    return answer instanceof WriteAnswer.Done(long revision)
                                    && !isConfirmed(at.side(), reading -> reading.revision() >= revision)
                            ? new WriteAnswer.Unreachable(MOVING)
                            : answer;
                },
                WriteAnswer.Unreachable::new);
    }

    /** During a move, a member that cannot reach the target lets its key in the source expire, so that the move does not wait for it. */
    @Override
    public WriteAnswer writeMemberKey(MemberName name, String value, Duration ttl) {
        return atPlace(
                at -> {
                    WriteAnswer answer = clients.at(at.target()).writeMemberKey(name, value, ttl);
                    return at.isMoving() && answer instanceof WriteAnswer.Done
                            ? clients.at(at.side()).writeMemberKey(name, value, ttl)
                            : answer;
                },
                WriteAnswer.Unreachable::new);
    }

    @Override
    public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
        return atPlace(
                at -> {
                    if (at.isMoving()) {
                        return new LeaseAnswer.Refused();
                    }
                    acquisitions.incrementAndGet();
                    LeaseAnswer answer = clients.at(at.side()).acquire(candidate, ttl);
                    if (answer instanceof LeaseAnswer.Granted && !isConfirmed(at.side(), this::isLeader)) {
                        var _ = clients.at(at.side()).release(candidate);
                        return new LeaseAnswer.Unanswered(MOVING);
                    }
                    return answer;
                },
                LeaseAnswer.Unanswered::new);
    }

    @Override
    public LeaseAnswer renew(MemberName holder, Duration ttl) {
        if (onlySide().isEmpty() && !holdsConfirmedLease() && read() instanceof ReadAnswer.Unreachable(String cause)) {
            return new LeaseAnswer.Unanswered(cause);
        }
        return atPlace(
                at -> at.isMoving()
                        ? renewWhileMoving(at, holder, ttl)
                        : clients.at(at.side()).renew(holder, ttl),
                LeaseAnswer.Unanswered::new);
    }

    /**
     * The first renewal takes the target's lease too, and the next one releases the source's. By then the holder's fences are set to a time that both leases
     * outlast.
     */
    private LeaseAnswer renewWhileMoving(Place at, MemberName holder, Duration ttl) {
        Dcs source = clients.at(at.side());
        if (handedOver.equals(Optional.of(at))) {
            LeaseAnswer answer = clients.at(at.target()).renew(holder, ttl);
            if (answer instanceof LeaseAnswer.Granted) {
                var _ = source.release(holder);
            }
            return answer;
        }
        LeaseAnswer answer = source.renew(holder, ttl);
        if (!(answer instanceof LeaseAnswer.Granted(Duration inSource))) {
            return answer;
        }
        if (takeTargetLease(at, holder, ttl) instanceof LeaseAnswer.Granted(Duration inTarget)) {
            handedOver = Optional.of(at);
            return new LeaseAnswer.Granted(Collections.min(List.of(inSource, inTarget)));
        }
        // An unconfirmed lease may date from after the seal, when another member had already seen the source vacant.
        return holdsConfirmedLease() ? answer : new LeaseAnswer.Unanswered(MOVING);
    }

    private LeaseAnswer takeTargetLease(Place at, MemberName holder, Duration ttl) {
        Dcs client = clients.at(at.target());
        if (!(clients.at(at.side()).read() instanceof ReadAnswer.Seen(Cluster source))
                || !(readSide(at.target()) instanceof ReadAnswer.Seen(Cluster target))
                || at.target().isInCharge(target)
                || (holdsConfirmedLease() && !haveArrived(source, target))) {
            return new LeaseAnswer.Unanswered(MOVING);
        }
        return target.isLedBy(holder) ? client.renew(holder, ttl) : client.acquire(holder, ttl);
    }

    @Override
    public WriteAnswer release(MemberName holder) {
        return atPlace(
                at -> {
                    acquisitions.incrementAndGet();
                    handedOver = Optional.empty();
                    WriteAnswer answer = clients.at(at.target()).release(holder);
                    return at.isMoving() && clients.at(at.side()).release(holder) instanceof WriteAnswer.Done done
                            ? done
                            : answer;
                },
                WriteAnswer.Unreachable::new);
    }

    @Override
    public void onChange(Consumer<ClusterKey> listener) {
        clients.onChange(listener);
    }

    @Override
    public void setTimeout(Duration deadline) {
        clients.setTimeout(deadline);
    }

    @Override
    public void reloadCredentials(Map<String, Object> settings) {
        clients.at(clients.sides().getFirst()).reloadCredentials(settings);
    }

    @Override
    public Optional<Quorum> quorum() {
        return knownClient().flatMap(Dcs::quorum);
    }

    @Override
    public List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        return knownClient().map(client -> client.connectFromWitnesses(servers)).orElse(List.of());
    }

    private Optional<Dcs> knownClient() {
        return onlySide().or(() -> place.get().map(Place::side)).map(clients::at);
    }

    @Override
    public void close() {
        clients.close();
    }
}
