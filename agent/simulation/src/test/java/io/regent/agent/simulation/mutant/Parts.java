package io.regent.agent.simulation.mutant;

import io.regent.agent.cycle.Fence;
import io.regent.agent.cycle.Performer;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Action.Command;
import io.regent.agent.decision.Action.Question;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.table.EndOfCycleTasks;
import io.regent.agent.fence.Supervision;
import io.regent.agent.routing.address.HostAddresses;
import io.regent.agent.simulation.world.Wiring;
import io.regent.agent.view.View;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.FailsafeCheckAnswer;
import io.regent.restapi.client.MemberApi;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.PeerStatus;
import io.regent.restapi.client.RestAnswer;
import io.regent.settings.values.HostAddress;
import io.regent.watchdog.Watchdog;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The places at the ports of the cycle where something can be broken. */
final class Parts {

    /** What a cycle does with an answer. */
    @FunctionalInterface
    interface Learning {
        View learned(Question question, View before, View answered);
    }

    /** How a question is asked. */
    @FunctionalInterface
    interface Asking {
        View ask(Performer real, Question question, View view);
    }

    /** How a command is carried out. */
    @FunctionalInterface
    interface Doing {
        void carryOut(Performer real, Command command, View view);
    }

    private Parts() {}

    /** Every cycle begins with another view. */
    static Wiring seeing(UnaryOperator<View> instead) {
        return observing(() -> instead);
    }

    /** The same with a state of its own for each agent process. */
    static Wiring observing(Supplier<UnaryOperator<View>> instead) {
        return new Wiring() {
            @Override
            public UnaryOperator<View> distortion() {
                return instead.get();
            }
        };
    }

    /** Answers are misunderstood. */
    static Wiring learning(Learning instead) {
        return asking((real, question, view) -> instead.learned(question, view, real.ask(question, view)));
    }

    /** Questions are asked in another way. */
    static Wiring asking(Asking instead) {
        return performing(real -> new Passing(real) {
            @Override
            public View ask(Question question, View view) {
                return instead.ask(real, question, view);
            }
        });
    }

    /** Another command is carried out. */
    static Wiring doing(BiFunction<Command, View, Command> instead) {
        return carryingOut((real, command, view) -> real.execute(instead.apply(command, view), view));
    }

    static Wiring carryingOut(Doing instead) {
        return performing(real -> new Passing(real) {
            @Override
            public void execute(Command command, View view) {
                instead.carryOut(real, command, view);
            }
        });
    }

    /** Nothing is done instead of some commands. */
    static Wiring never(Predicate<Command> commands) {
        return doing((command, _) -> commands.test(command) ? new Action.Wait() : command);
    }

    /** Other duties are fulfilled. */
    static Wiring finishing(BiFunction<EndOfCycleTasks, View, EndOfCycleTasks> instead) {
        return performing(real -> new Passing(real) {
            @Override
            public void finish(View view, Decision decision, EndOfCycleTasks endOfCycleTasks) {
                real.finish(view, decision, instead.apply(endOfCycleTasks, view));
            }
        });
    }

    /** The end of a turn is left out. */
    static Wiring silent() {
        return performing(real -> new Passing(real) {
            @Override
            public void finish(View view, Decision decision, EndOfCycleTasks endOfCycleTasks) {}
        });
    }

    static Wiring fencing(UnaryOperator<Fence> instead) {
        return new Wiring() {
            @Override
            public Fence fence(Fence real) {
                return instead.apply(real);
            }
        };
    }

    static Wiring supervising(UnaryOperator<Fence> instead) {
        return new Wiring() {
            @Override
            public Supervision supervisor(Supervision real) {
                return new Moved.Told(real, instead.apply(real));
            }
        };
    }

    /** The members' consent is heard in another way. */
    static Wiring hearingConsent(UnaryOperator<FailsafeCheckAnswer> instead) {
        return new Wiring() {

            @Override
            public MemberApi members(MemberApi real) {
                return new MemberApi() {

                    @Override
                    public PeerStatus queryStatus(String apiUrl, Duration timeout) {
                        return real.queryStatus(apiUrl, timeout);
                    }

                    @Override
                    public boolean acceptsConnection(String apiUrl, Duration promptly, Duration timeout) {
                        return real.acceptsConnection(apiUrl, promptly, timeout);
                    }

                    @Override
                    public RestAnswer send(MemberRequest request, Duration connecting, Duration timeout) {
                        return real.send(request, connecting, timeout);
                    }

                    @Override
                    public FailsafeCheckAnswer checkFailsafe(String apiUrl, FailsafeCaller caller, Duration timeout) {
                        // A timeout must end within the round, or nothing that is made of it counts.
                        return instead.apply(real.checkFailsafe(apiUrl, caller, timeout.dividedBy(4)));
                    }
                };
            }
        };
    }

    /** What a standby has replayed since its start is taken for all that it has. */
    static Wiring withoutEndOfLog() {
        return new Wiring() {
            @Override
            public boolean endOfLogIsFound() {
                return false;
            }
        };
    }

    static Wiring watched(UnaryOperator<Watchdog> instead) {
        return new Wiring() {
            @Override
            public Watchdog watchdog(Watchdog real) {
                return instead.apply(real);
            }
        };
    }

    /** The address that clients know stays wherever it has been. */
    static Wiring neverLosingAddresses() {
        return new Wiring() {
            @Override
            public HostAddresses addresses(HostAddresses real) {
                return new HostAddresses() {
                    @Override
                    public Presence lookUp(HostAddress address) throws IOException {
                        return real.lookUp(address);
                    }

                    @Override
                    public void put(String networkInterface, HostAddress address, Duration lifetime)
                            throws IOException {
                        real.put(networkInterface, address, Duration.ofDays(1));
                    }

                    @Override
                    public void remove(String networkInterface, HostAddress address) {}
                };
            }
        };
    }

    private static Wiring performing(UnaryOperator<Performer> instead) {
        return new Wiring() {
            @Override
            public Performer performer(Performer real) {
                return instead.apply(real);
            }
        };
    }
}
