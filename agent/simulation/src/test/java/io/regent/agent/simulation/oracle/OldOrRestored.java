package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.RestoredCopy;
import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import java.util.List;
import java.util.Optional;

/**
 * O17: old and restored data never both serve. Restored data serve only when their restore has come that far. From then on no member with other data
 * acknowledges a commit, and none with abandoned WAL is offered to readers once its agent has read the DCS.
 */
public final class OldOrRestored implements Oracle {

    /** The index of the newest copy that has served. */
    private int serving = -1;

    /** The revision of the DCS when that copy began to serve. */
    private long servingSince;

    @Override
    public Optional<String> complaint(World world) {
        List<RestoredCopy> copies = world.ledger().copies();
        if (copies.isEmpty()) {
            return Optional.empty();
        }
        for (SimulatedNode node : world.nodes()) {
            if (node.server().phase() != Server.Phase.UP) {

                continue;
            }
            Wal wal = node.server().data().orElseThrow().wal();
            for (int later = serving + 1; later < copies.size(); later++) {
                if (copies.get(later).isOriginOf(wal) && (node.canCommit() || servesReaders(node))) {
                    serving = later;
                    servingSince = world.cluster().revision();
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
                if (!wal.isPrefixOf(copies.get(serving).wal())
                        && servesReaders(node)
                        && node.agent().orElseThrow().hasRead(servingSince)) {
                    return Optional.of("O17: %s offers readers old data after the restored ones have served"
                            .formatted(node.name()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean servesReaders(SimulatedNode node) {
        return node.agentAnswers() && node.agent().orElseThrow().saysReplica();
    }
}
