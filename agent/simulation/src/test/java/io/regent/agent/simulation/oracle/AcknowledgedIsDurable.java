package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * O2: whoever begins to write has every commit that was acknowledged under synchronous replication. What an operator gives up
 * by a failover to a member of his choice, or by a restore, is given up. Commits of an asynchronous
 * cluster are not asked for; their loss is bounded by {@link BoundedLoss}.
 */
public final class AcknowledgedIsDurable implements Oracle {

    private final Set<Long> judged = new HashSet<>();

    @Override
    public Optional<String> complaint(World world) {
        for (SimulatedNode simulatedNode : world.nodes()) {
            if (simulatedNode.canCommit() && simulatedNode.supervision().protects()) {
                var log = simulatedNode.server().data().orElseThrow().wal();
                if (judged.add(log.writer())) {
                    if (isNewlyRestored(world, log) || isForced(world, simulatedNode)) {
                        world.ledger().giveUp(log);
                    }
                    long missing = world.ledger().missingFrom(log);
                    return missing == 0
                            ? Optional.empty()
                            : Optional.of("O2: %s writes without what %d earlier primaries acknowledged"
                                    .formatted(simulatedNode.name(), missing));
                }
            }
        }
        return Optional.empty();
    }

    private boolean isNewlyRestored(World world, Wal log) {
        return judged.addAll(world.ledger().copies().stream()
                .filter(copy -> copy.isOriginOf(log))
                .map(copy -> copy.wal().writer())
                .toList());
    }

    private static boolean isForced(World world, SimulatedNode simulatedNode) {
        var promotions = world.ledger().promotions();
        return !promotions.isEmpty()
                && promotions.getLast().node().equals(simulatedNode.name())
                && promotions.getLast().mandate().forced();
    }
}
