package io.regent.agent.simulation.fault;

import io.regent.agent.simulation.engine.Chance;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that will happen to a cluster.
 *
 * @param length when everything is healed
 */
public record SimulatedPlan(Duration length, List<SimulatedFault> faults) {

    private static final Duration PEACE_AT_FIRST = Duration.ofSeconds(60);

    public SimulatedPlan {
        faults = List.copyOf(faults);
    }

    /** A plan by chance, out of the given kinds. */
    public static SimulatedPlan byChance(long seed, Duration length, List<MemberName> members, Set<Kind> kinds) {
        var chance = new Chance(seed, "plan");
        List<Kind> choices = new ArrayList<>(EnumSet.copyOf(kinds));
        var faults = new ArrayList<SimulatedFault>();
        boolean dense = chance.oneIn(2);
        Duration at = PEACE_AT_FIRST;
        while (at.compareTo(length) < 0) {
            Duration lasting = chance.millis(500, 40_000, 4, 95_000);
            boolean leader = chance.oneIn(2);
            MemberName target = chance.oneOf(members);
            MemberName other = members.size() == 1
                    ? target
                    : chance.oneOf(members.stream()
                            .filter(name -> !name.equals(target))
                            .toList());
            faults.add(new SimulatedFault(
                    at, lasting, chance.oneOf(choices), leader ? Optional.empty() : Optional.of(target), other));
            at = at.plus(dense ? chance.millis(200, 20_000) : chance.millis(5_000, 80_000));
        }
        return new SimulatedPlan(length, faults);
    }

    /** The same plan with other faults. */
    public SimulatedPlan with(List<SimulatedFault> others) {
        return new SimulatedPlan(length, others);
    }

    /** The same plan for a short lease: two faults of three last a tenth of their time, which is about as long as the lease. */
    public SimulatedPlan withBriefFaults() {
        var brief = new ArrayList<SimulatedFault>();
        for (SimulatedFault fault : faults) {
            Duration lasting =
                    brief.size() % 3 == 2 ? fault.lasting() : fault.lasting().dividedBy(10);
            brief.add(new SimulatedFault(fault.at(), lasting, fault.kind(), fault.target(), fault.other()));
        }
        return with(brief);
    }

    /** Those of its faults that are a minute apart, each three minutes longer, so that it outlasts the bound on its outage. */
    public SimulatedPlan withLastingFaults() {
        var lasting = new ArrayList<SimulatedFault>();
        for (SimulatedFault fault : faults) {
            if (lasting.isEmpty() || fault.at().minus(lasting.getLast().at()).toMinutes() >= 1) {
                Duration time = Collections.min(List.of(fault.lasting().plusMinutes(3), length.minus(fault.at())));
                lasting.add(new SimulatedFault(fault.at(), time, fault.kind(), fault.target(), fault.other()));
            }
        }
        return with(lasting);
    }

    @Override
    public String toString() {
        return faults.stream()
                .map(simulatedFault -> "  " + simulatedFault + "\n")
                .collect(Collectors.joining());
    }
}
