package io.regent.agent.simulation;

import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.Wiring;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Goal: whatever fails, no PgBouncer stays paused, all end at the primary, and the members take base backups one at a time. */
class PoolerAndBackupSimulationTest {

    private static final Duration LENGTH = Duration.ofMinutes(12);

    static final Wiring EQUIPPED = new Wiring() {
        @Override
        public boolean backups() {
            return true;
        }

        @Override
        public boolean poolers() {
            return true;
        }
    };

    /** What pauses poolers, and what keeps an agent from resuming them. */
    static final Set<Kind> AROUND_A_PAUSE = EnumSet.of(
            Kind.SWITCHOVER,
            Kind.RESTART_SERVER,
            Kind.RESTART_AND_SWITCHOVER,
            Kind.STOP_AGENT,
            Kind.KILL_AGENT,
            Kind.CUT_NODES,
            Kind.SLOW_NODES,
            Kind.ISOLATE,
            Kind.FREEZE_MACHINE,
            Kind.POWER_CUT,
            Kind.STORE_DOWN,
            Kind.LOST_REPLIES);

    @Test
    void every_kind_of_fault_leaves_poolers_and_backups_in_order() {
        SimulationTest.assertSound(
                new Histories(3, LENGTH, Kind.random(), EQUIPPED).judgedForSafety(), SimulationTest.seeds(1, 15));
    }
}
