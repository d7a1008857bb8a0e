package io.regent.agent.simulation.world;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.engine.Order;
import io.regent.agent.simulation.server.BackupRepository;
import io.regent.agent.simulation.server.Wal;
import io.regent.postgres.Role;

/** The archiver of one server: a primary hands its WAL to the repository, a moment after it has written it. */
public final class Archiver {

    private final World world;
    private final SimulatedNode node;
    private final Chance chance;
    private long writer;
    private long segment;

    private Archiver(World world, SimulatedNode node) {
        this.world = world;
        this.node = node;
        this.chance = world.chance(node.name() + " archiver");
    }

    /** Starts the archivers, where the cluster has backups. */
    public static void begin(World world) {
        if (world.wiring().backups()) {
            world.nodes().forEach(node -> new Archiver(world, node).next());
        }
    }

    private void next() {
        world.scheduler().after(chance.millis(200, 2_000), Order.SERVER, node.machine(), () -> {
            if (node.server().runsAs(Role.PRIMARY) && !node.disk().isStalled()) {
                archive(node.server().data().orElseThrow().wal());
            }
            next();
        });
    }

    private void archive(Wal wal) {
        long current = wal.end() / BackupRepository.SEGMENT_BYTES;
        if (wal.writer() != writer || current != segment) {
            writer = wal.writer();
            segment = current;
            world.ledger().copies().stream()
                    .filter(copy -> copy.isOriginOf(wal))
                    .forEach(world.repository()::archiveHistory);
            world.repository().archive(wal);
        }
    }
}
