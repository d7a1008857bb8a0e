package io.regent.agent.simulation.mutant;

import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.world.SelfRepairing;
import io.regent.agent.simulation.world.Wiring;
import io.regent.dcs.SynchronousMode;
import io.regent.settings.SynchronousSettings;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Where a mutant lives. Layers of safety hide each other's faults, so those that would hide it are not there. */
enum Ground {
    /** Three members, and every layer works. */
    WHOLE(3, Wiring.whole()),
    /** A cluster of two, where one that is left has nobody to ask. */
    PAIR(2, Wiring.whole()),
    /** The same, where the second crash or demotion for a lost DCS makes a member defer to the other, for longer than a history lasts. */
    TIGHT_BUDGET(2, Wiring.with("regent", Map.of("crash_budget", 1, "crash_window", 3_600, "crash_hold", 3_600))),
    /** Neither fence timer nor supervisor, so that only the cycle protects. */
    NO_FENCE(3, Wiring.withoutFence()),
    NO_SUPERVISOR(3, new Wiring() {
        @Override
        public boolean supervisor() {
            return false;
        }
    }),
    /** The supervisor, and no fence timer. */
    SUPERVISOR(3, new Wiring() {
        @Override
        public boolean fence() {
            return false;
        }

        @Override
        public boolean supervisor() {
            return true;
        }
    }),
    /** The watchdog, and neither fence timer nor supervisor. */
    WATCHDOG(3, Wiring.watchdogInsteadOfFence()),
    /** Without an archive, so that two promotions may choose the same timeline. */
    NO_ARCHIVE(3, Wiring.withoutArchive()),
    /** Where diverged data may only be replaced by a copy. */
    NO_REWIND(3, Wiring.withoutRewind()),
    /** With {@code failsafe_mode}. */
    CONSENT(3, withFailsafe()),
    /** The same in a cluster of two, where one answer decides. */
    CONSENT_OF_ONE(2, withFailsafe()),
    /** With {@code synchronous_mode}. */
    SYNCHRONOUS(3, Wiring.synchronous(new SynchronousSettings(SynchronousMode.ON, false, 1, -1))),
    /** Where faults go on for minutes. */
    LASTING(3, lasting(SynchronousSettings.NONE)),

    /** The same with {@code synchronous_mode}. */
    LASTING_SYNCHRONOUS(3, lasting(new SynchronousSettings(SynchronousMode.ON, false, 1, -1))),

    /** A cluster of two with the safeguards of Regent's defaults. */
    REGENT_DEFAULTS(2, Wiring.withRegentDefaults()),
    /** With {@code self_repair}. */
    SELF_REPAIR(3, new SelfRepairing(false)),
    /** With {@code synchronous_mode: quorum}. */
    QUORUM(3, Wiring.synchronous(new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1))),

    /** With strict quorum commit and {@code commit_wait_timeout}. */
    COMMIT_TIMEOUT(3, withCommitTimeout());

    /** What happens on a ground. */
    record Trouble(Ground ground, Set<Kind> faults) {

        /** What is broken is a change of the production code. */
        Experiment patched(Patch... changes) {
            return broken().and(changes);
        }

        /** What is broken, from the inside outwards. */
        Experiment broken(Wiring... parts) {
            return new Experiment(
                    ground.members, faults, new Broken(ground.wiring, List.of(parts)), ground.wiring, List.of());
        }
    }

    private final int members;

    @SuppressWarnings("ImmutableEnumChecker") // none has a state
    private final Wiring wiring;

    Ground(int members, Wiring wiring) {
        this.members = members;
        this.wiring = wiring;
    }

    Trouble under(Kind first, Kind... others) {
        return new Trouble(this, EnumSet.of(first, others));
    }

    private static Wiring lasting(SynchronousSettings wanted) {
        return new Wiring() {
            @Override
            public boolean faultsLast() {
                return true;
            }

            @Override
            public SynchronousSettings synchronous() {
                return wanted;
            }
        };
    }

    private static Wiring withCommitTimeout() {
        return new Wiring() {
            @Override
            public SynchronousSettings synchronous() {
                return new SynchronousSettings(SynchronousMode.QUORUM, true, 1, -1);
            }

            @Override
            public Map<String, Object> cluster() {
                return Map.of("regent", Map.of("commit_wait_timeout", 20));
            }
        };
    }

    private static Wiring withFailsafe() {
        return new Wiring() {
            @Override
            public boolean failsafeMode() {
                return true;
            }
        };
    }
}
