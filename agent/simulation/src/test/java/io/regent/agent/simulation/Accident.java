package io.regent.agent.simulation;

import io.regent.agent.simulation.engine.Chance;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What strikes at one step of an operation. */
enum Accident {
    NONE,
    RUNNER_KILLED,
    /** For longer than its member key lives, so that it thaws beside its successor. */
    RUNNER_FROZEN,
    RUNNER_ISOLATED,
    RUNNER_LOSES_REPLIES,
    ALL_AGENTS_KILLED,
    /** The host that the step works on. */
    HOST_REBOOTS,
    /** For so long that the operator goes on without it, where that is possible. */
    HOST_LOST,
    ALL_HOSTS_REBOOT,
    DCS_DOWN,
    /** The leader's host fails. */
    FAILOVER,
    SWITCHOVER,
    /** Somebody else gives an order of any kind. */
    SECOND_OPERATOR,
    /** One of the faults of the other simulations, on any member. */
    ANY_FAULT;

    /** Without changes of the configuration, which O19 would blame on the operation, and without the orders that give data up. */
    private static List<Kind> otherFaults() {
        Set<Kind> kinds = Kind.random();
        kinds.removeAll(EnumSet.of(Kind.PAUSE, Kind.CHANGE_TTL, Kind.CHANGE_SYNC, Kind.FAILOVER, Kind.REINITIALIZE));
        return List.copyOf(kinds);
    }

    void strike(Stage stage, Chance chance, Runnable secondOperator) {
        World world = stage.world();
        List<MemberName> all = world.nodes().stream().map(SimulatedNode::name).toList();
        MemberName any = chance.oneOf(all);
        MemberName runner = world.operations().runner().orElse(any);
        MemberName subject = all.stream()
                .filter(name -> world.operations().steps().getLast().contains(name.value()))
                .findFirst()
                .orElse(any);
        Duration beyondTtl = chance.millis(35_000, 70_000);
        switch (this) {
            case NONE -> {}
            case RUNNER_KILLED -> stage.happen(Kind.KILL_AGENT, runner, Duration.ZERO);
            case RUNNER_FROZEN -> stage.happen(Kind.STOP_AGENT_PROCESS, runner, beyondTtl);
            case RUNNER_ISOLATED -> stage.happen(Kind.ISOLATE, runner, beyondTtl);
            case RUNNER_LOSES_REPLIES -> stage.happen(Kind.LOST_REPLIES, runner, beyondTtl);
            case ALL_AGENTS_KILLED -> all.forEach(name -> stage.happen(Kind.KILL_AGENT, name, Duration.ZERO));
            case HOST_REBOOTS -> stage.happen(Kind.POWER_CUT, subject, chance.millis(5_000, 60_000));
            case HOST_LOST -> stage.happen(Kind.POWER_CUT, subject, Duration.ofMinutes(6));
            case ALL_HOSTS_REBOOT ->
                all.forEach(name -> stage.happen(Kind.POWER_CUT, name, chance.millis(5_000, 90_000)));
            case DCS_DOWN -> stage.happen(Kind.STORE_DOWN, any, chance.millis(5_000, 120_000));
            case FAILOVER -> stage.happen(Kind.POWER_CUT, world.leader().orElse(any), beyondTtl);
            case SWITCHOVER -> stage.happen(Kind.SWITCHOVER, any, beyondTtl);
            case SECOND_OPERATOR -> secondOperator.run();
            case ANY_FAULT ->
                stage.happen(chance.oneOf(otherFaults()), any, chance.oneOf(all), chance.millis(500, 95_000));
        }
    }
}
