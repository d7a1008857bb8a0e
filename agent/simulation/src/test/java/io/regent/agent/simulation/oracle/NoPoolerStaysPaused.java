package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.world.Impairment;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** O15: a pooler is resumed, at the latest when the agent beside it has been running with the DCS for as long as two pauses may last. */
public final class NoPoolerStaysPaused implements Oracle {

    /** Twice {@code ttl + loop_wait} with the longest {@code ttl} of any history, and the HA cycles in between. */
    private static final Duration LIMIT = Duration.ofSeconds(160);

    private final Map<MemberName, Long> impairedAt = new HashMap<>();

    @Override
    public Optional<String> complaint(World world) {
        for (SimulatedNode node : world.nodes()) {
            if (node.pooler().pausedAt().isEmpty()) {
                continue;
            }
            if (Impairment.AGENT_DOWN.affects(world, node) || Impairment.DCS_UNREACHABLE.affects(world, node)) {
                impairedAt.put(node.name(), world.now());
            }
            long since = Math.max(node.pooler().pausedAt().getAsLong(), impairedAt.getOrDefault(node.name(), 0L));
            if (world.now() - since > LIMIT.toNanos()) {
                return Optional.of("O15: the PgBouncer of %s stays paused".formatted(node.name()));
            }
        }
        return Optional.empty();
    }
}
