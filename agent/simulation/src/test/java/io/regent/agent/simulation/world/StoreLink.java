package io.regent.agent.simulation.world;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.engine.SimulatedProcess;
import io.regent.agent.simulation.server.Server.Phase;
import io.regent.agent.simulation.world.StoreAccess.Limit;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.DcsSide;
import io.regent.dcs.Deadline;
import io.regent.dcs.GuardedChange;
import io.regent.dcs.HostPort;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.WriteAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The line from one agent to the store. A request takes time to arrive and its answer takes time to come back; either can be
 * lost, an error can come instead, and a request whose sender has given up arrives all the same. Requests of one agent arrive in the order in which they
 * were sent. A store member outside the quorum goes on showing what it showed last, and writes nothing.
 */
final class StoreLink implements Dcs {

    private static final String SILENCE = "no answer in time";
    private static final int ATTEMPTS = 3;
    private static final Duration HELD_UP = Duration.ofMillis(500);
    private static final Duration WITNESS_TIMEOUT = Duration.ofMillis(2_500);

    private static final class Call<T> {

        private Optional<T> answer = Optional.empty();
        private boolean over;
    }

    private final World world;
    private final SimulatedNode node;
    private final SimulatedProcess process;
    private final Dcs connection;
    private final DcsSide side;
    private final Chance chance;
    private final List<Consumer<ClusterKey>> listeners = new ArrayList<>();
    private Duration patience = Duration.ofSeconds(10);
    private long lastArrival;
    private Optional<ReadAnswer> lastRead = Optional.empty();

    StoreLink(World world, SimulatedNode node, SimulatedProcess process, DcsSide side) {
        this.side = side;
        this.world = world;
        this.node = node;
        this.process = process;
        this.connection = world.connect(side);
        this.chance = world.chance(process.name() + " store");
        connection.onChange(this::changed);
    }

    @Override
    public void setTimeout(Duration deadline) {
        patience = deadline;
    }

    @Override
    public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
        node.storeAccess().leavesInDoubt(world.now());
        return call(() -> connection.acquire(candidate, ttl))
                .filter(answer -> !(answer instanceof LeaseAnswer.Unanswered))
                .orElseGet(() -> {
                    node.storeAccess().leavesInDoubt(world.now());
                    return new LeaseAnswer.Unanswered(SILENCE);
                });
    }

    @Override
    public LeaseAnswer renew(MemberName holder, Duration ttl) {
        return call(() -> {
                    node.renewalArrives();
                    return connection.renew(holder, ttl);
                })
                .orElseGet(() -> new LeaseAnswer.Unanswered(SILENCE));
    }

    @Override
    public WriteAnswer release(MemberName holder) {
        return write(() -> connection.release(holder));
    }

    @Override
    public ReadAnswer read() {
        if (node.storeAccess().is(Limit.MINORITY) && lastRead.isPresent()) {
            node.storeAccess().leavesInDoubt(world.now());
            Duration latency = latency();
            boolean inTime = latency.compareTo(patience) <= 0;
            process.sleep(inTime ? latency : patience);
            return inTime ? lastRead.orElseThrow() : new ReadAnswer.Unreachable(SILENCE);
        }
        ReadAnswer answer = call(connection::read).orElseGet(() -> new ReadAnswer.Unreachable(SILENCE));
        lastRead = answer instanceof ReadAnswer.Seen ? Optional.of(answer) : lastRead;
        return answer;
    }

    @Override
    public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
        return write(() -> connection.write(key, value, precondition));
    }

    @Override
    public WriteAnswer apply(GuardedChange change) {
        return write(() -> connection.apply(change));
    }

    @Override
    public WriteAnswer delete(ClusterKey key, Precondition precondition) {
        return write(() -> connection.delete(key, precondition));
    }

    @Override
    public WriteAnswer writeMemberKey(MemberName member, String value, Duration ttl) {
        return call(() -> connection.writeMemberKey(member, value, ttl))
                .orElseGet(() -> new WriteAnswer.Unreachable(SILENCE));
    }

    @Override
    public void onChange(Consumer<ClusterKey> listener) {
        listeners.add(listener);
    }

    @Override
    public List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        if (!world.wiring().isDefaultCluster() || world.nodes().size() != 2) {
            return List.of();
        }
        Optional<Set<MemberName>> reached = send(
                () -> servers.keySet().stream().filter(this::isReachedByWitness).collect(Collectors.toSet()),
                Deadline.after(world.now(), WITNESS_TIMEOUT));
        if (reached.filter(members -> members.size() < servers.size()).isPresent()) {
            process.sleep(SimulatedPostgres.PORT_TIMEOUT);
        }
        return reached.stream().toList();
    }

    private boolean isReachedByWitness(MemberName member) {
        SimulatedNode host = world.node(member);
        return host.isPowered()
                && !host.isFrozen()
                && host.server().phase() != Phase.DOWN
                && world.network().connectsToPostgres(member, SimulatedNetwork.WITNESS);
    }

    @Override
    public void close() {
        connection.close();
    }

    /** The watch is open again, and tells of what may have changed meanwhile. */
    void watchIsBack() {
        tell(ClusterKey.LEADER);
    }

    private void changed(ClusterKey key) {
        if (isHeardFrom() && !node.storeAccess().is(Limit.NO_WATCH)) {
            tell(key);
        }
    }

    private void tell(ClusterKey key) {
        process.after(chance.millis(1, 50), () -> List.copyOf(listeners).forEach(listener -> listener.accept(key)));
    }

    /** Sent once: whoever repeats a conditional write cannot tell its own first attempt from another's. */
    private WriteAnswer write(Supplier<WriteAnswer> request) {
        return send(request, end()).orElseGet(() -> new WriteAnswer.Unreachable(SILENCE));
    }

    /** Sent up to three times, spread over the deadline: the real adapters do not give up at once after errors either. */
    private <T> Optional<T> call(Supplier<T> request) {
        Deadline end = end();
        Duration share = end.leftAt(world.now()).dividedBy(ATTEMPTS);
        Optional<T> answer = Optional.empty();
        for (int attempt = 1; attempt <= ATTEMPTS && answer.isEmpty(); attempt++) {
            Deadline next = attempt == ATTEMPTS ? end : Deadline.after(world.now(), share);
            answer = send(request, next);
            while (answer.isEmpty()
                    && attempt < ATTEMPTS
                    && !next.passedAt(world.now())
                    && !Thread.currentThread().isInterrupted()) {
                process.park(next.leftAt(world.now()));
            }
        }
        return answer;
    }

    private Deadline end() {
        return Deadline.after(world.now(), patience);
    }

    /** Whoever is interrupted hears no answer. */
    private <T> Optional<T> send(Supplier<T> request, Deadline end) {
        var call = new Call<T>();
        Thread caller = Thread.currentThread();
        node.requestsStore();
        lastArrival = Math.max(lastArrival, world.now() + latency().toNanos());
        at(lastArrival, () -> arrive(call, caller, request));
        while (!call.over && !end.passedAt(world.now()) && !caller.isInterrupted()) {
            process.park(end.leftAt(world.now()));
        }
        return call.answer;
    }

    private <T> void arrive(Call<T> call, Thread caller, Supplier<T> request) {
        if (world.network().isStoreHung(node.name())) {
            lastArrival = Math.max(lastArrival, world.now() + HELD_UP.toNanos());
            at(lastArrival, () -> arrive(call, caller, request));
            return;
        }
        boolean reached = world.network().reachesStore(node.name())
                && !world.isStoreDown()
                && !world.conversions().isDown(side);
        if (!reached || node.storeAccess().is(Limit.MINORITY)) {
            return;
        }
        boolean error = node.storeAccess().is(Limit.ERRORS);
        if (error && chance.oneIn(2)) {
            goBack(call, caller, Optional.empty());
            return;
        }
        T answer = request.get();
        world.awaitExpiry();
        goBack(call, caller, error ? Optional.empty() : Optional.of(answer));
    }

    private <T> void goBack(Call<T> call, Thread caller, Optional<T> answer) {
        if (node.storeAccess().is(Limit.LOST_REPLIES) && chance.oneIn(2)) {
            return;
        }
        at(world.now() + latency().toNanos(), () -> {
            if (isHeardFrom()) {
                call.answer = answer;
                call.over = true;
                process.wake(caller);
            }
        });
    }

    private boolean isHeardFrom() {
        return world.network().isReachedByStore(node.name())
                && !world.network().isStoreHung(node.name())
                && !node.storeAccess().is(Limit.MINORITY);
    }

    private void at(long when, Runnable action) {
        world.scheduler().at(when, Order.WORLD, SimulatedHost.ALWAYS_RUNNING, action);
    }

    private Duration latency() {
        if (!world.network().isStoreSlow(node.name())) {
            return chance.millis(1, 20, 200, world.wiring().longestLatency().toMillis())
                    .plus(world.wiring().betweenSites());
        }
        Duration slow = chance.millis(100, 9_000);
        node.storeAccess().delayUntil(world.now() + slow.toNanos());
        return slow;
    }
}
