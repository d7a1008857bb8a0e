package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.Impairment;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.Tags;
import io.regent.postgres.Role;
import io.regent.settings.ClusterSettings;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * O20: no commit is acknowledged with fewer copies than configured while enough standbys are healthy and reachable. A standby counts once it has
 * streamed for long enough to be chosen, and goes on counting through restarts, crashes and promotions of the primary.
 */
final class EnoughCopies implements Oracle {

    /** One to publish the standby's state, one to set synchronous_standby_names, and one to spare. */
    private static final int CYCLES_TO_BE_CHOSEN = 3;

    private static final Set<Impairment> HARMLESS = Set.of(Impairment.OPERATOR_REQUEST);

    private final FaultLog faults;
    private final Map<SimulatedNode, Long> streamingSince = new HashMap<>();
    private final Set<SimulatedNode> counted = new HashSet<>();
    private Optional<SynchronousSettings> wanted = Optional.empty();

    EnoughCopies(FaultLog faults) {
        this.faults = faults;
    }

    @Override
    public Optional<String> complaint(World world) {
        Optional<SynchronousSettings> now = world.settings()
                .filter(settings ->
                        world.isSynchronous() && settings.standbyCluster().isEmpty())
                .map(ClusterSettings::synchronous);
        if (!now.equals(wanted)) {
            wanted = now;
            streamingSince.clear();
            counted.clear();
        }
        int copies = world.ledger().takeFewestCopies();
        if (wanted.isEmpty()) {
            return Optional.empty();
        }
        int needed = wanted.orElseThrow().nodeCount();
        if (faults.sample(world) || copies < needed) {
            faults.lastLeader().ifPresent(leader -> world.nodes().forEach(node -> track(world, node, leader)));
        }
        return copies < needed && counted.size() >= needed
                ? Optional.of("O20: a commit is acknowledged with %d of %d copies although %s are healthy and reachable"
                        .formatted(
                                copies,
                                needed,
                                counted.stream()
                                        .map(SimulatedNode::name)
                                        .sorted()
                                        .toList()))
                : Optional.empty();
    }

    private void track(World world, SimulatedNode node, SimulatedNode leader) {
        // The primary takes a disconnected standby for lost when its agent does not answer.
        boolean seemsLost = world.network().takeLostAnswer(node.name(), leader.name())
                && (!node.server().isStreaming() || hasJustStarted(world, leader));
        boolean healthy = !node.equals(leader)
                && !seemsLost
                && !awaitsCheckpointer(leader.server())
                && isHealthy(world, node, leader)
                && canFollow(node, leader.server());
        if (!healthy) {
            counted.remove(node);
        }
        if (!healthy || !node.server().isStreaming() || !faults.of(leader).isEmpty() || !leader.canCommit()) {
            streamingSince.remove(node);
            return;
        }
        Duration streamed = Duration.ofNanos(world.now() - streamingSince.computeIfAbsent(node, _ -> world.now()));
        if (streamed.compareTo(leader.timing().atLeastNormalLease().loopWait().multipliedBy(CYCLES_TO_BE_CHOSEN)) > 0) {
            counted.add(node);
        }
    }

    /** Outside strict mode such a leader continues alone, with no standby in the sync key. */
    private static boolean awaitsCheckpointer(Server leader) {
        return leader.commits().isCheckpointerBusy() && !leader.commits().areNamesInEffect();
    }

    /** The leader's first HA cycle has seen no standby yet. */
    private static boolean hasJustStarted(World world, SimulatedNode leader) {
        return world.now() - leader.server().writingSince()
                < leader.timing().loopWait().toNanos();
    }

    private boolean isHealthy(World world, SimulatedNode node, SimulatedNode leader) {
        Tags tags = node.tags(faults.cluster(world));
        return HARMLESS.containsAll(faults.of(node))
                && node.server().runsAs(Role.STANDBY)
                && world.network().connectsToPostgres(leader.name(), node.name())
                && !tags.nosync()
                && !isAboutToStop(world, node)
                && !tags.nostream()
                && wanted.orElseThrow()
                        .crossSite()
                        .allows(leader.file().site(), node.file().site());
    }

    /** The leader releases a synchronous standby before it is restarted or reinitialized. */
    private static boolean isAboutToStop(World world, SimulatedNode node) {
        long expired = world.now() - node.timing().atLeastNormalLease().ttl().toNanos();
        long askedAt = Math.max(node.restartAskedAt(), node.reinitializeAskedAt());
        return askedAt > Math.max(expired, node.server().startedAt());
    }

    /** A standby cannot stream if it has diverged, if its WAL is gone, or if the running primary accepts no connections. */
    private static boolean canFollow(SimulatedNode node, Server primary) {
        if (!primary.canCommit()) {
            return true;
        }
        Wal own = node.server().data().orElseThrow().wal();
        return (node.server().isStreaming() || primary.letsIn())
                && own.isPrefixOf(primary.data().orElseThrow().wal())
                && primary.oldLog().reachesBackTo(own.end());
    }
}
