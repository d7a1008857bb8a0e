package io.regent.agent.simulation;

import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.fault.Mischief;
import io.regent.agent.simulation.fault.SimulatedFault;
import io.regent.agent.simulation.fault.SimulatedPlan;
import io.regent.agent.simulation.oracle.Healthy;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.Archiver;
import io.regent.agent.simulation.world.Replication;
import io.regent.agent.simulation.world.SimulatedClient;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A cluster that lives on virtual time under the eyes of the oracles. */
final class Stage implements AutoCloseable {

    private final World world;
    private final Mischief mischief;
    private final List<Oracle> oracles;
    private final List<SimulatedClient> clients;
    private Optional<String> complaint = Optional.empty();

    /** A cluster at its birth: its agents are about to start. */
    Stage(long seed, int members, Wiring wiring) {
        this(seed, members, wiring, Oracle.always());
    }

    Stage(long seed, int members, Wiring wiring, List<Oracle> oracles) {
        this.oracles = oracles;
        this.world = new World(seed, members, wiring);
        this.mischief = new Mischief(world);
        this.clients = List.of(new SimulatedClient(world, "client 1"), new SimulatedClient(world, "client 2"));
        var chance = world.chance("beginning");
        world.nodes()
                .forEach(simulatedNode -> world.scheduler()
                        .after(
                                chance.millis(0, 3_000),
                                Order.WORLD,
                                SimulatedHost.ALWAYS_RUNNING,
                                simulatedNode::startAgent));
        Replication.begin(world);
        Archiver.begin(world);
        clients.forEach(SimulatedClient::begin);
    }

    World world() {
        return world;
    }

    /** The first thing that was wrong. */
    Optional<String> complaint() {
        return complaint;
    }

    void plan(SimulatedPlan simulatedPlan) {
        mischief.plan(simulatedPlan);
    }

    /** Lets something happen to a node now. */
    void happen(Kind kind, MemberName node, Duration lasting) {
        happen(kind, node, node, lasting);
    }

    /** @param other the other end of a line, or the candidate */
    void happen(Kind kind, MemberName node, MemberName other, Duration lasting) {
        mischief.happen(new SimulatedFault(Duration.ZERO, lasting, kind, Optional.of(node), other));
    }

    void after(Duration wait, Runnable action) {
        world.scheduler().after(wait, Order.WORLD, SimulatedHost.ALWAYS_RUNNING, action);
    }

    void heal() {
        mischief.heal();
    }

    void stopClients() {
        clients.forEach(SimulatedClient::stop);
    }

    /** Runs for the given time, or until something is wrong; whether nothing was. */
    boolean runFor(Duration time) {
        runUntil(() -> false, time);
        return complaint.isEmpty();
    }

    /** Runs until something is so, or is wrong, or the time is over; whether it is so. */
    boolean runUntil(BooleanSupplier reached, Duration atMost) {
        long end = world.now() + atMost.toNanos();
        BooleanSupplier enough = () -> world.now() >= end || complaint.isPresent() || reached.getAsBoolean();
        if (!enough.getAsBoolean()) {
            run(enough);
        }
        return reached.getAsBoolean();
    }

    /** Whether the cluster becomes whole in time, and stays so. */
    boolean recovers(Duration calm) {
        long end = world.now() + Simulation.RECOVERY.toNanos();
        var healthy = new Healthy();
        while (complaint.isEmpty()) {
            boolean whole = runUntil(() -> healthy.complaint(world).isEmpty(), Duration.ofNanos(end - world.now()));
            if (!whole) {
                healthy.complaint(world).ifPresent(this::complain);
            } else if (!runUntil(() -> healthy.complaint(world).isPresent(), calm)) {
                return complaint.isEmpty();
            }
        }
        return false;
    }

    /** Looks at everything after each event. */
    private void run(BooleanSupplier enough) {
        try {
            world.scheduler().run(() -> {
                oracles.forEach(this::ask);
                return enough.getAsBoolean();
            });
        } catch (IllegalStateException broken) {
            complain("an agent broke: " + broken.getMessage());
        }
    }

    private void ask(Oracle oracle) {
        oracle.complaint(world).ifPresent(this::complain);
    }

    void complain(String what) {
        if (complaint.isEmpty()) {
            complaint = Optional.of(what);
            world.chronicle().note("oracle", what);
        }
    }

    /** Who holds the lease according to the store. */
    Optional<SimulatedNode> leader() {
        return world.leader().map(world::node);
    }

    @Override
    public void close() {
        world.end();
    }

    SimulationVerdict verdict() {
        return new SimulationVerdict(
                complaint, world.scheduler().isDisturbed(), Duration.ofNanos(world.now()), world.rulesFired());
    }

    /** What happened so far. */
    String story() {
        return world.chronicle().text();
    }
}
