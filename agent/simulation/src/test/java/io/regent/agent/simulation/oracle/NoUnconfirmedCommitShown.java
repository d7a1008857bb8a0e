package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import io.regent.postgres.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * O23: a primary whose commits wait for standbys shows no commit that only it has. No standby confirms a commit that it lacks. With
 * {@code commit_wait_timeout}, no client gets in to find a commit whose wait has ended otherwise, as an idempotent retry would.
 */
final class NoUnconfirmedCommitShown implements Oracle {

    /** The WAL of each member up to its last commit whose wait has ended, while no other member has that commit. */
    private final Map<MemberName, Wal> unconfirmed = new HashMap<>();

    @Override
    public Optional<String> complaint(World world) {
        Optional<String> complaint = world.ledger()
                .falseConfirmation()
                .map("O23: %s has diverged, and has confirmed commits that it lacks"::formatted);
        for (SimulatedNode node : world.nodes()) {
            Optional<String> ofNode = judge(world, node);
            complaint = complaint.or(() -> ofNode);
        }
        return complaint;
    }

    private Optional<String> judge(World world, SimulatedNode node) {
        Server server = node.server();
        server.commits()
                .takeEndedWait()
                .ifPresent(end -> server.data()
                        .filter(_ -> hasTimeout(world))
                        .ifPresent(
                                data -> unconfirmed.put(node.name(), data.wal().upTo(end))));
        Wal commit = unconfirmed.get(node.name());
        if (commit == null) {
            return Optional.empty();
        }
        boolean commitsAlone = server.runsAs(Role.PRIMARY) && !server.commits().areNamesInEffect();
        if (commitsAlone || world.nodes().stream().anyMatch(other -> holds(other, commit) != other.equals(node))) {
            unconfirmed.remove(node.name());
            return Optional.empty();
        }
        return server.runsAs(Role.PRIMARY) && server.accepts() && !server.locksClientsOut()
                ? Optional.of("O23: %s shows clients its commit at %s, which no standby has"
                        .formatted(node.name(), commit.position()))
                : Optional.empty();
    }

    private static boolean hasTimeout(World world) {
        return world.settings()
                .flatMap(settings -> settings.regent().commitWaitTimeout())
                .isPresent();
    }

    private static boolean holds(SimulatedNode node, Wal commit) {
        return node.server()
                .data()
                .filter(data -> data.wal().holds(commit.writer(), commit.end()))
                .isPresent();
    }
}
