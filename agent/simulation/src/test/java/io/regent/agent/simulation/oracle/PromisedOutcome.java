package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.RolloutRun;
import io.regent.postgres.wal.Lsn;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * O19: an operation ends as its journal says. After an abort the primary has the old data. After a restore it continues the recovery target, and a
 * member keeps the old data. After a rolling restart no restart is pending. The configuration is as before, but for PostgreSQL's parameters.
 * Asked when the cluster is healthy again.
 */
public final class PromisedOutcome implements Oracle {

    private final Wal old;
    private final Map<String, Object> config;
    private final int earlierRestores;
    private final long lastRollout;

    /** Remembers a healthy cluster. Its old data are what all members have: a failover may lose more, unless O2 forbids that. */
    public PromisedOutcome(World world) {
        this.old = world.nodes().stream()
                .map(PromisedOutcome::wal)
                .min(Comparator.comparingLong(Wal::end))
                .orElseThrow();
        this.config = config(world);
        this.earlierRestores = world.operations().endedRestores().size();
        this.lastRollout = world.operations().rollout().number();
    }

    @Override
    public Optional<String> complaint(World world) {
        if (!config(world).equals(config)) {
            return Optional.of("O19: the operation has left the configuration " + config(world));
        }
        RolloutRun rollout = world.operations().rollout();
        if (rollout.number() > lastRollout
                && rollout.is(RolloutRun.State.DONE)
                && world.operations().presentForRollout().stream()
                        .anyMatch(name -> world.node(name).server().isRestartPending())) {
            return Optional.of("O19: the rolling restart is done, and a restart is still pending");
        }
        Wal primary = wal(world.node(world.leader().orElseThrow()));
        Optional<RestoreRecord> done = world.operations().endedRestores().stream()
                .skip(earlierRestores)
                .filter(record -> record.isAt(RestoreRecord.Step.DONE))
                .reduce((_, later) -> later);
        if (done.isPresent()) {
            return restored(world, done.get(), primary);
        }
        return old.isPrefixOf(primary)
                ? Optional.empty()
                : Optional.of("O19: the primary lacks the old data, although no restore is done");
    }

    private Optional<String> restored(World world, RestoreRecord done, Wal primary) {
        if (primary.sharedWith(old) != Lsn.parse(done.target()).position()) {
            return Optional.of("O19: the restore is done, and the primary does not continue " + done.target());
        }
        boolean kept = world.nodes().stream()
                .flatMap(node -> node.restoreDirectories().kept().stream())
                .anyMatch(directory -> old.isPrefixOf(directory.data().wal()));
        return kept ? Optional.empty() : Optional.of("O19: no member keeps the old data");
    }

    private static Wal wal(SimulatedNode node) {
        return node.server().data().orElseThrow().wal();
    }

    private static Map<String, Object> config(World world) {
        var document =
                new TreeMap<>(world.cluster().config().orElseThrow().value().document());
        document.remove("pause", false);
        document.remove("postgresql");
        return document;
    }
}
