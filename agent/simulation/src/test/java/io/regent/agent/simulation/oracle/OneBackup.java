package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.world.SimulatedAgent;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import java.time.Duration;
import java.util.Optional;

/** O16: one member at a time takes a base backup. An agent that is frozen, or has only just thawed, cannot have ended its own yet. */
public final class OneBackup implements Oracle {

    private static final long GRACE = Duration.ofSeconds(1).toNanos();

    @Override
    public Optional<String> complaint(World world) {
        if (!world.wiring().backups()) {
            return Optional.empty();
        }
        Optional<SimulatedNode> first = Optional.empty();
        for (SimulatedNode node : world.nodes()) {
            if (node.agent().filter(SimulatedAgent::isTakingBackup).isPresent()
                    && world.now() > node.processStoodStillUntil() + GRACE) {
                if (first.isPresent()) {
                    return Optional.of("O16: %s and %s take base backups at the same time"
                            .formatted(first.get().name(), node.name()));
                }
                first = Optional.of(node);
            }
        }
        return Optional.empty();
    }
}
