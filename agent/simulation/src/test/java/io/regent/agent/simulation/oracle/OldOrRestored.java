package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.RestoredCopy;
import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.Impairment;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * O17: old and restored data never both serve. Restored data serve only when their restore has come that far. From then on no member with other data
 * acknowledges a commit, and none with abandoned WAL is offered to readers once it could compare its WAL with the primary.
 */
public final class OldOrRestored implements Oracle {

    /** Two HA cycles. */
    private static final long TO_COMPARE = Duration.ofSeconds(25).toNanos();

    /** The index of the newest copy that has served. */
    private int serving = -1;

    /** Since when each member with abandoned WAL has been offered to readers although it could know better. */
    private final Map<MemberName, Long> offeredSince = new HashMap<>();

    @Override
    public Optional<String> complaint(World world) {
        List<RestoredCopy> copies = world.ledger().copies();
        if (copies.isEmpty()) {
            return Optional.empty();
        }
        for (SimulatedNode node : world.nodes()) {
            if (node.server().phase() != Server.Phase.UP) {
                offeredSince.remove(node.name());
                continue;
            }
            Wal wal = node.server().data().orElseThrow().wal();
            for (int later = serving + 1; later < copies.size(); later++) {
                if (copies.get(later).isOriginOf(wal) && (node.canCommit() || servesReaders(node))) {
                    serving = later;
                    if (!world.operations().allowsServing(copies.get(later))) {
                        return Optional.of(
                                "O17: %s serves restored data that are unconfirmed or aborted".formatted(node.name()));
                    }
                }
            }
            if (serving >= 0 && !copies.get(serving).isOriginOf(wal)) {
                if (node.canCommit()) {
                    return Optional.of(
                            "O17: %s commits on old data after the restored ones have served".formatted(node.name()));
                }
                if (wal.isPrefixOf(copies.get(serving).wal()) || !servesReaders(node) || !canCompare(world, node)) {
                    offeredSince.remove(node.name());
                } else if (world.now() - offeredSince.computeIfAbsent(node.name(), _ -> world.now()) > TO_COMPARE) {
                    return Optional.of("O17: %s offers readers old data after the restored ones have served"
                            .formatted(node.name()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean canCompare(World world, SimulatedNode node) {
        return world.leader()
                .map(world::node)
                .filter(SimulatedNode::canCommit)
                .filter(leader -> Stream.of(Impairment.values())
                        .noneMatch(fault -> fault.affects(world, node) || fault.affects(world, leader)))
                .isPresent();
    }

    private static boolean servesReaders(SimulatedNode node) {
        return node.agentAnswers() && node.agent().orElseThrow().saysReplica();
    }
}
