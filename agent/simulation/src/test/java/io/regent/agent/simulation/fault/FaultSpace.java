package io.regent.agent.simulation.fault;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.engine.SimulatedHost;
import io.regent.agent.simulation.server.ServerParts.Failure;
import io.regent.agent.simulation.server.ServerParts.Part;
import io.regent.agent.simulation.world.SimulatedNetwork;
import io.regent.agent.simulation.world.SimulatedNetwork.Port;
import io.regent.agent.simulation.world.SimulatedNetwork.Trouble;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Draws faults of one host from two products. A fault of its links is a direction, the peers at the other end, the ports, and what happens to the
 * packets. A fault of a part of the member is that part, stopped or answering with errors.
 */
public final class FaultSpace {

    /**
     * A fault that was drawn.
     *
     * @param ofDisk whether the longer bound for a hung or full disk applies
     * @param begin lets it happen; it ends by itself
     */
    public record Fault(String description, boolean ofDisk, boolean killsAgent, Runnable begin) {}

    private enum Direction {
        INBOUND,
        OUTBOUND,
        BOTH
    }

    private enum Packets {
        DROPPED(Trouble.HUNG),
        REJECTED(Trouble.CUT),
        SLOW(Trouble.SLOW);

        private final Trouble trouble;

        Packets(Trouble trouble) {
            this.trouble = trouble;
        }
    }

    private enum MemberPart {
        HOST,
        AGENT,
        HA_LOOP,
        POSTMASTER,
        NEW_SESSIONS,
        REMOTE_SESSIONS,
        COMMITS,
        WAL_SENDERS,
        WAL_RECEIVER,
        DISK,
        DCS_VOTER,
        REST_API
    }

    private final World world;
    private final Chance chance;
    private final Mischief mischief;
    private final SimulatedNode host;
    private final List<SimulatedNode> peers;

    public FaultSpace(World world, SimulatedNode host) {
        this.world = world;
        this.chance = world.chance("fault space");
        this.mischief = new Mischief(world);
        this.host = host;
        this.peers = world.nodes().stream().filter(node -> node != host).toList();
    }

    /** A fault of the host's links or of one of its parts. */
    public Fault draw(Duration lasting) {
        return chance.oneIn(2) ? ofLinks(lasting) : ofPart(lasting);
    }

    private Fault ofLinks(Duration lasting) {
        Direction direction = chance.oneOf(List.of(Direction.values()));
        Packets packets = chance.oneOf(List.of(Packets.values()));
        boolean onePeer = chance.oneIn(4);
        List<SimulatedNode> others = onePeer ? List.of(chance.oneOf(peers)) : peers;
        List<Port> ports =
                Stream.of(Port.values()).filter(_ -> !chance.oneIn(3)).toList();
        boolean dcs = ports.isEmpty() || chance.oneIn(4);
        boolean clients = mayCutClients(direction, others, ports) && packets != Packets.SLOW && chance.oneIn(2);
        boolean witness = peers.size() == 1
                && direction != Direction.OUTBOUND
                && ports.contains(Port.POSTGRES)
                && (clients || !onePeer);
        String description = "%s %s%s %s, with %s%s%s"
                .formatted(
                        direction,
                        ports,
                        dcs ? " and DCS" : "",
                        packets,
                        others.stream().map(SimulatedNode::name).toList(),
                        witness ? " and the witness" : "",
                        clients ? " and clients" : "");
        return new Fault(description, false, false, () -> {
            ports.forEach(port -> block(direction, others, port, packets, lasting));
            if (witness) {
                block(SimulatedNetwork.WITNESS, host.name(), Port.POSTGRES, packets, lasting);
            }
            if (dcs) {
                happen(dcsFault(direction, packets), lasting);
            }
            if (clients) {
                happen(Kind.CUT_FROM_CLIENTS, lasting);
            }
        });
    }

    /** No agent can see a fault that only clients have. */
    private boolean mayCutClients(Direction direction, List<SimulatedNode> others, List<Port> ports) {
        return ports.contains(Port.POSTGRES) && others.equals(peers) && direction != Direction.OUTBOUND;
    }

    private static Kind dcsFault(Direction direction, Packets packets) {
        return switch (packets) {
            case SLOW -> Kind.SLOW_STORE;
            case REJECTED -> Kind.STORE_ERRORS;
            case DROPPED ->
                switch (direction) {
                    case INBOUND -> Kind.CUT_WAY_FROM_STORE;
                    case OUTBOUND -> Kind.CUT_WAY_TO_STORE;
                    case BOTH -> Kind.HANG_STORE;
                };
        };
    }

    private void block(Direction direction, List<SimulatedNode> others, Port port, Packets packets, Duration lasting) {
        for (SimulatedNode other : others) {
            if (direction != Direction.OUTBOUND) {
                block(other.name(), host.name(), port, packets, lasting);
            }
            if (direction != Direction.INBOUND) {
                block(host.name(), other.name(), port, packets, lasting);
            }
        }
    }

    private void block(MemberName client, MemberName server, Port port, Packets packets, Duration lasting) {
        String from = client.value();
        String to = port.of(server.value());
        world.network().trouble(from, to, packets.trouble);
        after(lasting, () -> world.network().relieve(from, to, packets.trouble));
    }

    private Fault ofPart(Duration lasting) {
        MemberPart part = chance.oneOf(List.of(MemberPart.values()));
        Failure failure = chance.oneOf(List.of(Failure.values()));
        boolean ofDisk = part == MemberPart.DISK || (part == MemberPart.COMMITS && failure == Failure.ERRORS);
        boolean killsAgent = (part == MemberPart.AGENT || part == MemberPart.HA_LOOP) && failure == Failure.ERRORS;
        return new Fault(part + " " + failure, ofDisk, killsAgent, () -> fail(part, failure, lasting));
    }

    /** PostgreSQL answers a commit with an error of the host only if the disk is full. Any other such error is a crash. */
    private void fail(MemberPart part, Failure failure, Duration lasting) {
        boolean stopped = failure == Failure.STOPPED;
        switch (part) {
            case HOST -> happen(stopped ? Kind.FREEZE_MACHINE : Kind.POWER_CUT, lasting);
            case AGENT -> happen(stopped ? Kind.STOP_AGENT_PROCESS : Kind.KILL_AGENT, lasting);
            case HA_LOOP -> happen(stopped ? Kind.HANG_LOOP : Kind.KILL_AGENT, lasting);
            case POSTMASTER ->
                happen(
                        stopped ? Kind.FREEZE_POSTMASTER : chance.oneOf(List.of(Kind.KILL_SERVER, Kind.KILL_BACKEND)),
                        lasting);
            case NEW_SESSIONS -> fail(Part.NEW_SESSIONS, failure, lasting);
            case REMOTE_SESSIONS -> fail(Part.REMOTE_SESSIONS, failure, lasting);
            case COMMITS -> {
                if (stopped) {
                    fail(Part.COMMITS, failure, lasting);
                } else {
                    happen(Kind.DISK_FILLS, lasting);
                }
            }
            case WAL_SENDERS -> fail(Part.WAL_SENDERS, failure, lasting);
            case WAL_RECEIVER -> fail(Part.WAL_RECEIVER, failure, lasting);
            case DISK -> happen(stopped ? Kind.STALL_DISK : Kind.FULL_DISK, lasting);
            case DCS_VOTER -> {
                happen(stopped ? Kind.CUT_FROM_STORE : Kind.STORE_ERRORS, lasting);
                // the others elect a new leader of the DCS
                happen(Kind.STORE_DOWN, chance.millis(100, 1_500));
            }
            case REST_API ->
                block(Direction.INBOUND, peers, Port.REST_API, stopped ? Packets.DROPPED : Packets.REJECTED, lasting);
        }
    }

    private void fail(Part part, Failure failure, Duration lasting) {
        host.server().parts().fail(part, failure);
        after(lasting, () -> host.server().parts().repair(part));
    }

    private void happen(Kind kind, Duration lasting) {
        mischief.happen(new SimulatedFault(Duration.ZERO, lasting, kind, Optional.of(host.name()), host.name()));
    }

    private void after(Duration wait, Runnable action) {
        world.scheduler().after(wait, Order.WORLD, SimulatedHost.ALWAYS_RUNNING, action);
    }
}
