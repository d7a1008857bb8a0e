package io.regent.agent.simulation;

import io.regent.agent.decision.Rule;
import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.fault.FaultSpace;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.SimulatedClient;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.postgres.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * A default cluster in which up to three faults of the {@link FaultSpace} hit one host. O22: a client that connects anew for each commit gets one
 * acknowledged within the bound of docs/guarantees.md, while the faults last and after they have ended.
 */
record OneHostHistory(DefaultCluster cluster, long seed) {

    static final Duration BOUND = Duration.ofSeconds(15);
    private static final Duration DISK_BOUND = Duration.ofSeconds(30);

    /** An agent that is back within that time keeps its lease, and restarts the timer of another fault. A failsafe acknowledgement lasts as long. */
    private static final Duration TTL = Duration.ofSeconds(5);

    /** Failsafe mode keeps new agents out of the leader race for 20 s. */
    private static final Duration SETTLING = Duration.ofSeconds(21);

    private static final Duration LONGEST_FAULT = Duration.ofSeconds(45);

    /** @param summary the host, its faults, the longest outage, and what was wrong */
    record Result(boolean sound, String summary, String story) {}

    Result run() {
        try (var stage = new Stage(seed, cluster.members(), cluster, Oracle.safety())) {
            if (!stage.recovers(SETTLING)) {
                return new Result(false, "seed %d: %s".formatted(seed, stage.complaint()), stage.story());
            }
            World world = stage.world();
            Chance chance = world.chance("one host");
            SimulatedNode host = chance.oneIn(3) ? chance.oneOf(world.nodes()) : Play.leader(stage);
            String role = host == Play.leader(stage) ? "leader" : "standby";
            List<FaultSpace.Fault> faults = draw(new FaultSpace(world, host), chance);
            if (chance.oneIn(2)) {
                stage.stopClients();
            }
            Duration together = chance.millis(0, 5_000);
            faults.forEach(fault -> stage.after(together.plus(chance.millis(0, 500)), () -> {
                world.chronicle().note(host.name(), "FAULT " + fault.description());
                fault.begin().run();
            }));
            var continuedAlone = new AtomicBoolean();
            Duration longest = longestOutage(stage, () -> continuedAlone.compareAndSet(false, leadsAlone(host, world)));
            Duration bound = bound(faults, world);
            if (longest.compareTo(bound) > 0 && !(faults.size() > 1 && continuedAlone.get())) {
                stage.complain("O22: writes stopped for longer than %d s".formatted(bound.toSeconds()));
            }
            boolean sound = stage.recovers(Duration.ofSeconds(1));
            String summary = "seed %d, %d members, %s %s, %s: outage of %d ms %s"
                    .formatted(
                            seed,
                            cluster.members(),
                            role,
                            host.name(),
                            faults.stream().map(FaultSpace.Fault::description).toList(),
                            longest.toMillis(),
                            stage.complaint().orElse(""));
            return new Result(sound, summary, sound ? "" : stage.story());
        }
    }

    private static Duration bound(List<FaultSpace.Fault> faults, World world) {
        Duration usual = faults.stream().anyMatch(FaultSpace.Fault::ofDisk) ? DISK_BOUND : BOUND;
        boolean restartsAgent = faults.size() > 1 && faults.stream().anyMatch(FaultSpace.Fault::killsAgent);
        boolean awaitsAcknowledgements =
                world.rulesFired().keySet().containsAll(List.of(Rule.LEAD_IN_FAILSAFE_MODE, Rule.FAILSAFE_REFUSED));
        return restartsAgent || awaitsAcknowledgements ? usual.plus(TTL) : usual;
    }

    private static List<FaultSpace.Fault> draw(FaultSpace space, Chance chance) {
        Duration lasting = chance.oneIn(3) ? chance.millis(500, LONGEST_FAULT.toMillis()) : LONGEST_FAULT;
        return Stream.generate(() -> space.draw(lasting))
                .limit(chance.oneIn(2) ? 1 : 2 + chance.below(2))
                .toList();
    }

    /** If one fault has made the primary of two data members continue alone, no standby is eligible when another fault stops it. */
    private boolean leadsAlone(SimulatedNode host, World world) {
        return cluster.members() == 2
                && world.leader().equals(Optional.of(host.name()))
                && host.server().runsAs(Role.PRIMARY)
                && !host.server().commits().hasNames();
    }

    static Duration longestOutage(Stage stage, Runnable afterEachEvent) {
        var client = SimulatedClient.reconnecting(stage.world());
        client.begin();
        var longest = new AtomicLong();
        stage.runUntil(
                () -> {
                    afterEachEvent.run();
                    longest.accumulateAndGet(client.outage().toNanos(), Math::max);
                    return false;
                },
                LONGEST_FAULT.plus(DISK_BOUND));
        return Duration.ofNanos(longest.get());
    }
}
