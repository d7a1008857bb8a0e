package io.regent.agent.simulation.world;

import io.regent.agent.fence.SupervisorProcess;
import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.server.Server.Phase;
import io.regent.postgres.ServerProcess.Identity;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The process beside the agent that ends the server when nobody tells it of a renewal: what {@code supervisor.sh} does with each line. It
 * lives as long as the machine does.
 */
final class MachineSupervisor implements SupervisorProcess {

    private static final long NANOS_PER_TICK = Duration.ofMillis(10).toNanos();

    private final World world;
    private final SimulatedNode node;
    private boolean runs;
    private int starts;
    private long arming;
    private boolean armed;
    private long until;
    private long postmaster;

    /** When the VIP has to be gone, by the clock of the host; 0 without one. */
    private long addressEnd;

    MachineSupervisor(World world, SimulatedNode node) {
        this.world = world;
        this.node = node;
    }

    @Override
    public CommandPipe connect() {
        if (!runs) {
            runs = true;
            starts++;
        }
        return new Pipe(starts);
    }

    @Override
    public boolean isOutdated() {
        return false;
    }

    @Override
    public void replace(Consumer<CommandPipe> takeOver) {
        throw new UnsupportedOperationException("all simulated agents are of one release");
    }

    @Override
    public OptionalLong pid() {
        return runs ? OptionalLong.of(starts) : OptionalLong.empty();
    }

    @Override
    public Optional<String> takeFencingReport() {
        return Optional.empty();
    }

    @Override
    public Identity agent() {
        return new Identity(1, 1);
    }

    boolean isArmed() {
        return armed;
    }

    /** The machine has lost its power. */
    void losePower() {
        ends();
    }

    private void ends() {
        runs = false;
        addressEnd = 0;
        disarm();
    }

    private void disarm() {
        armed = false;
        arming++;
    }

    private void hear(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "arm" -> {
                armed = true;
                until = Long.parseLong(words[1]) * NANOS_PER_TICK;
                postmaster = Long.parseLong(words[2]);
                watch(++arming);
            }
            case "disarm" -> {
                disarm();
                watchAddress();
            }
            case "exit" -> ends();
            case "address" -> {
                addressEnd = Long.parseLong(words[1]) * NANOS_PER_TICK;
                watchAddress();
            }
            case "agent", "grace" -> {}
            default -> throw new IllegalArgumentException(line);
        }
    }

    /** A clock that stood still is not there yet. */
    private void watch(long mine) {
        world.scheduler().at(node.clock().virtual(until), Order.FENCE, node.machine(), () -> {
            if (arming != mine) {
                return;
            }
            if (node.clock().nanos() < until) {
                watch(mine);
                return;
            }
            act();
        });
    }

    /** The script looks after the VIP only while it has no server to end. */
    private void watchAddress() {
        long end = addressEnd;
        if (armed || end == 0) {
            return;
        }
        world.scheduler().at(node.clock().virtual(end), Order.FENCE, node.machine(), () -> {
            if (armed || addressEnd != end) {
                return;
            }
            if (node.clock().nanos() < end) {
                watchAddress();
                return;
            }
            node.addresses().end();
            addressEnd = 0;
        });
    }

    /** A postmaster that came since is another server; 0 stands for whatever looks like a server. */
    private void act() {
        boolean isMeant = postmaster == 0
                ? !node.server().isBeforePostmaster()
                : postmaster == node.server().incarnation();
        if (isMeant && (node.server().phase() != Phase.DOWN || node.server().hasSurvivor())) {
            world.chronicle().note(node.name(), "the supervisor ends the server");
            node.server().killSoon();
        }
        node.addresses().end();
        ends();
    }

    private final class Pipe implements CommandPipe {

        private final int reader;

        Pipe(int reader) {
            this.reader = reader;
        }

        @Override
        public SendResult send(String line) {
            if (!runs || reader != starts) {
                return SendResult.NO_READER;
            }
            hear(line);
            return SendResult.SENT;
        }

        @Override
        public void close() {}
    }
}
