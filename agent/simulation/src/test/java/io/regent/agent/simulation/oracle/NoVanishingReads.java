package io.regent.agent.simulation.oracle;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.simulation.server.Server;
import io.regent.agent.simulation.server.Wal;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.agent.trace.DecisionStep;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.wal.SystemIdentifier;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * O21: in synchronous mode, a former primary serves no reads of its own commits that a later primary lacks. A standby that accepts connections
 * counts as serving reads, whatever its health checks say.
 */
public final class NoVanishingReads implements Oracle {
    /** The WAL of each member up to the last commit that it wrote as the primary. */
    private final Map<MemberName, Wal> written = new TreeMap<>();

    /** The system identifier of that WAL. The rollback of a major upgrade returns to another one, and discards commits on purpose. */
    private final Map<MemberName, SystemIdentifier> systems = new TreeMap<>();

    /** What of that it has shown as a standby. */
    private final Map<MemberName, Wal> shown = new TreeMap<>();

    private final Set<MemberName> withoutPower = new TreeSet<>();
    private long overrides;

    @Override
    public Optional<String> complaint(World world) {
        if (isOverridden(world)) {
            written.clear();
            shown.clear();
        }
        world.nodes().forEach(this::watch);
        return shown.isEmpty()
                ? Optional.empty()
                : world.leader()
                        .map(world::node)
                        .filter(SimulatedNode::canCommit)
                        .flatMap(primary -> judge(world, primary));
    }

    private Optional<String> judge(World world, SimulatedNode primary) {
        var promotions = world.ledger().promotions();
        boolean forced = !promotions.isEmpty() && promotions.getLast().mandate().forced();
        Wal log = primary.server().data().orElseThrow().wal();
        SystemIdentifier system = primary.server().data().orElseThrow().system();
        Optional<String> complaint = shown.entrySet().stream()
                .filter(entry -> system.equals(systems.get(entry.getKey())))
                .filter(entry -> !forced && !entry.getValue().isPrefixOf(log))
                .findFirst()
                .map(entry -> "O21: %s has served reads of its commits up to %s, which the primary %s lacks"
                        .formatted(entry.getKey(), entry.getValue().position(), primary.name()));
        forgetShown();
        return complaint;
    }

    private void forgetShown() {
        shown.keySet().forEach(written::remove);
        shown.clear();
    }

    private void watch(SimulatedNode node) {
        MemberName name = node.name();
        Server server = node.server();
        if (node.isPowered()) {
            withoutPower.remove(name);
        } else if (withoutPower.add(name)) {
            // A simulated standby reports WAL that it has not flushed yet, unlike a real one.
            forgetShown();
        }
        if (server.runsAs(Role.PRIMARY) && !server.isWithoutClients()) {
            Wal log = server.data().orElseThrow().wal();
            if (log.end() > log.branches().getLast().start() + Wal.CHECKPOINT_RECORD) {
                written.put(name, log);
                systems.put(name, server.data().orElseThrow().system());
            }
        }
        Wal own = written.get(name);
        if (own == null) {
            return;
        }
        if (node.sightings().lastCycle().filter(NoVanishingReads::isExcused).isPresent()) {
            written.remove(name);
        } else if (server.accepts()
                && server.role() == Role.STANDBY
                && own.isPrefixOf(server.data().orElseThrow().wal())) {
            shown.put(name, own);
        }
    }

    /** Whether synchronous mode is off, or an operator has just replaced the content of the DCS or the data. */
    private boolean isOverridden(World world) {
        long before = overrides;
        overrides = world.storeRewinds()
                + world.ledger().copies().size()
                + world.ledger().upgrades().size();
        return !world.isSynchronous() || overrides != before;
    }

    /** The limits in docs/fencing.md. */
    private static boolean isExcused(DecisionStep cycle) {
        View view = cycle.view();
        if (!Synchronous.isOn(view) || !view.wantsPrimary() || view.paused()) {
            return true;
        }
        return cycle.decision().action() instanceof Action.StartStandby
                && switch (view.lease()) {
                    case Lease.Held _ -> true;
                    case Lease.Vacant _ ->
                        view.leaderless()
                                        .compareTo(view.settings()
                                                .atLeastNormalLease()
                                                .ttl())
                                >= 0;
                    case Lease.HeldByOther _ ->
                        view.postgres() instanceof PostgresState.Stopped(var control, var _)
                                && control.isUncleanPrimary();
                    case Lease.Claimed _, Lease.Lost _, Lease.Unknown _ -> false;
                };
    }
}
