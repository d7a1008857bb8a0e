package io.regent.agent.simulation.mutant;

import static io.regent.agent.simulation.fault.Kind.CHANGE_TTL;
import static io.regent.agent.simulation.fault.Kind.CUT_FROM_STORE;
import static io.regent.agent.simulation.fault.Kind.CUT_NODES;
import static io.regent.agent.simulation.fault.Kind.FREEZE_BACKEND;
import static io.regent.agent.simulation.fault.Kind.FREEZE_POSTMASTER;
import static io.regent.agent.simulation.fault.Kind.FULL_DISK;
import static io.regent.agent.simulation.fault.Kind.HANG_LOOP;
import static io.regent.agent.simulation.fault.Kind.ISOLATE;
import static io.regent.agent.simulation.fault.Kind.KILL_AGENT;
import static io.regent.agent.simulation.fault.Kind.KILL_SERVER;
import static io.regent.agent.simulation.fault.Kind.LOST_REPLIES;
import static io.regent.agent.simulation.fault.Kind.POWER_CUT;
import static io.regent.agent.simulation.fault.Kind.REINITIALIZE;
import static io.regent.agent.simulation.fault.Kind.RESTART_SERVER;
import static io.regent.agent.simulation.fault.Kind.SLOW_HOOK;
import static io.regent.agent.simulation.fault.Kind.SLOW_REPLICATION;
import static io.regent.agent.simulation.fault.Kind.SLOW_STOP_WORKER;
import static io.regent.agent.simulation.fault.Kind.STALL_DISK;
import static io.regent.agent.simulation.fault.Kind.STOP_AGENT;
import static io.regent.agent.simulation.fault.Kind.STOP_AGENT_PROCESS;
import static io.regent.agent.simulation.fault.Kind.SWITCHOVER;
import static io.regent.agent.simulation.mutant.Ground.CONSENT;
import static io.regent.agent.simulation.mutant.Ground.NO_FENCE;
import static io.regent.agent.simulation.mutant.Ground.NO_SUPERVISOR;
import static io.regent.agent.simulation.mutant.Ground.TIGHT_BUDGET;
import static io.regent.agent.simulation.mutant.Ground.WHOLE;

import java.util.List;

/** What is wrong with how decisions are carried out: changes of the production code. */
final class PerformingMutants {

    static final List<Mutant> ALL = List.of(
            new Mutant(
                    "RESTARTS_WHATEVER_THE_STOP_TOOK",
                    "starts a primary again without another look at the lease, however long its stop took",
                    "O1",
                    WHOLE.under(RESTART_SERVER, SLOW_STOP_WORKER, HANG_LOOP, STOP_AGENT_PROCESS)
                            .patched(Patch.daemon(
                                    "execution/ServerCommands",
                                    "() -> notifyIfWritable(underTheLease(this::startAsPrimary)));",
                                    "() -> postgres.start(new StartAs.Primary()));"))),
            new Mutant(
                    "PROMOTES_ALTHOUGH_CANCELLED",
                    "goes on with a promotion that other work has taken the place of",
                    "O1",
                    WHOLE.under(SLOW_HOOK, POWER_CUT, ISOLATE, CUT_FROM_STORE)
                            .patched(
                                    Patch.daemon(
                                            "execution/BackgroundTaskRunner",
                                            "interrupted.forEach(worker -> worker.thread.interrupt());",
                                            ""),
                                    Patch.daemon(
                                            "execution/BackgroundTaskRunner",
                                            "committed = job == this && !cancelled;",
                                            "committed = true;"),
                                    Patches.WRITING_WITHOUT_LOOKING)),
            new Mutant(
                    "FORGETS_A_SURVIVOR",
                    "takes a stop for done when the postmaster is gone",
                    "O1",
                    WHOLE.under(FREEZE_BACKEND, CUT_FROM_STORE, ISOLATE)
                            .patched(Patch.daemon(
                                    "execution/ServerStop",
                                    "while (process.isAlive() || process.backendsAlive()) {",
                                    "while (process.isAlive()) {"))),
            new Mutant(
                    "STOPS_WITHOUT_HURRY",
                    "gives the server all the time it wants when the lease cannot be renewed",
                    "O1",
                    NO_FENCE.under(ISOLATE, CUT_FROM_STORE, FREEZE_POSTMASTER)
                            .patched(Patch.daemon(
                                    "execution/ServerStop",
                                    "? postgres.stop(StopMode.FAST, left, stopListener(end -> {}))",
                                    "? postgres.stop(StopMode.FAST, UNLIMITED, stopListener(end -> {}))"))),
            new Mutant(
                    "WAITS_FOR_THE_STORE_TOO_LONG",
                    "waits for an answer of the store, however much of the lease is left",
                    "O1",
                    NO_FENCE.under(ISOLATE)
                            .patched(Patch.daemon(
                                    "waiting/TimeLimitedDcs",
                                    "Duration fitting = left.compareTo(retryTimeout) < 0 ? left : retryTimeout;",
                                    "Duration fitting = retryTimeout.multipliedBy(3);"))),
            new Mutant(
                    "TELLS_NOBODY_THAT_IT_LEADS_NO_MORE",
                    "answers load balancers as before when it has given the lease up",
                    "O8",
                    WHOLE.under(SWITCHOVER)
                            .patched(Patch.daemon(
                                    "member/PublishedStatus",
                                    "public void notLeading() {\n        withLease(Optional.empty());",
                                    "public void notLeading() {"))),
            new Mutant(
                    "FENCES_POLITELY",
                    "asks the server to end and never makes it",
                    "O1",
                    NO_SUPERVISOR
                            .under(HANG_LOOP, FREEZE_POSTMASTER, CUT_NODES)
                            .patched(Patch.daemon(
                                    "fence/FenceTimer",
                                    "process.signal(Signal.KILL);",
                                    "process.signal(Signal.QUIT);"))),
            new Mutant(
                    "FENCES_ONCE",
                    "leaves the fence alone once it was armed and disarmed",
                    "O1",
                    NO_SUPERVISOR
                            .under(SWITCHOVER, HANG_LOOP, KILL_SERVER)
                            .patched(Patch.daemon(
                                    "fence/FenceTimer",
                                    "if (before == null || until.compareTo(before) < 0) {",
                                    "if (before != null && until.compareTo(before) < 0) {"))),
            new Mutant(
                    "SHORTENS_THE_LEASE_LATE",
                    "goes by a shorter ttl only when the store has answered",
                    "O8",
                    WHOLE.under(CHANGE_TTL, LOST_REPLIES, HANG_LOOP)
                            .patched(
                                    Patch.daemon(
                                            "execution/Leadership",
                                            "if (until().filter(current -> current.compareTo(end) > 0).isPresent()) {",
                                            "if (view.me().value().isEmpty()) {"),
                                    Patch.daemon(
                                            "execution/Leadership",
                                            "lease.until().ifPresent(until -> shortenTo(until, view));",
                                            "lease.until().ifPresent(until -> fenceAt(until, view));"))),
            new Mutant(
                    "TAKES_A_DEAD_SERVER_FOR_A_SILENT_ONE",
                    "does not see in the process table that a server has ended whose disk hangs",
                    "O7",
                    WHOLE.under(STALL_DISK, KILL_SERVER, RESTART_SERVER)
                            .patched(Patch.daemon(
                                    "observation/ServerWatcher",
                                    "return ran && hangs && !processesLive();",
                                    "return ran && !hangs && !processesLive();"))),
            new Mutant(
                    "HOLDS_BACK_FOR_EVER",
                    "leaves the race to others that do the same",
                    "O4",
                    // Only one member gives way for repeated crashes, so the other must defer for its link to the DCS.
                    TIGHT_BUDGET
                            .under(KILL_SERVER, CUT_FROM_STORE)
                            .patched(Patch.decision(
                                    "decision/outage/LeaderOutage",
                                    "return !view.isLeaderlessForTtl() &&",
                                    "return true &&"))),
            new Mutant(
                    "TELLS_NO_SCRIPT_OF_A_NEW_ROLE",
                    "tells the scripts only of starts and stops",
                    "O4",
                    WHOLE.under(SWITCHOVER, POWER_CUT)
                            .patched(
                                    Patch.daemon(
                                            "callback/Callbacks",
                                            "step.call().ifPresent(call -> run(stateChanges, call));",
                                            "step.call().filter(call -> call.event() != Callback.Event.ROLE_CHANGE).ifPresent(call -> run(stateChanges, call));"))),
            new Mutant(
                    "EXTENDS_A_CONSENT",
                    "leads for longer than the members have promised to wait",
                    "O1",
                    CONSENT.under(CUT_FROM_STORE, STOP_AGENT_PROCESS)
                            .patched(Patch.decision(
                                    "cycle/FailsafeRound",
                                    "Deadline extension = Deadline.after(sent, shortestPromise);",
                                    "Deadline extension = Deadline.after(sent, shortestPromise.multipliedBy(3));"))),
            new Mutant(
                    "ARMS_THE_FENCE_WHEN_IT_IS_TOO_LATE",
                    "arms the fence for the end of the lease and not before it",
                    "O1",
                    NO_SUPERVISOR
                            .under(HANG_LOOP, FREEZE_POSTMASTER, CUT_NODES)
                            .patched(Patch.daemon(
                                    "execution/Leadership",
                                    "fence.arm(until.minus(view.settings().fenceMargin()));",
                                    "fence.arm(Deadline.after(until.nanos(), view.settings().fenceMargin()));"))),
            new Mutant(
                    "STARTS_A_COPY_THAT_IS_NOT_DONE",
                    "begins with the server while its data are still being copied",
                    "O4",
                    WHOLE.under(REINITIALIZE, KILL_AGENT, POWER_CUT)
                            .patched(Patch.daemon(
                                    "execution/BackgroundTaskRunner",
                                    "return new BackgroundWork.Running(job.task, past, job.committed, job.shutDownAt);",
                                    "return new BackgroundWork.Idle();"))),
            new Mutant(
                    "FOLLOWS_WHOM_IT_FOLLOWED",
                    "does not point a standby to its new leader",
                    "O7",
                    WHOLE.under(SWITCHOVER)
                            .patched(Patch.daemon(
                                    "execution/ServerCommands",
                                    "upstream -> after(beforeStopProgram.beforeUpstreamChange(view), () -> changeUpstream(view, upstream));",
                                    "upstream -> beforeStopProgram.beforeUpstreamChange(view);"))),
            new Mutant(
                    "LEAVES_A_CRASHED_SERVER_ALONE",
                    "forgets to look again after work has failed",
                    "O4",
                    WHOLE.under(KILL_SERVER, FULL_DISK)
                            .patched(Patch.daemon(
                                    "execution/ServerCommands",
                                    "progress -> underTheLease(() -> withConfig(start)),",
                                    "progress -> new Outcome.Done(),"))),
            new Mutant(
                    "RELEASES_NOTHING",
                    "forgets the lease without telling the store",
                    "O4",
                    WHOLE.under(SWITCHOVER, STOP_AGENT)
                            .patched(Patch.decision(
                                    "cycle/LeaseHolder",
                                    "return dcs.release(me);",
                                    "return new WriteAnswer.Done(0);"))),
            new Mutant(
                    "TAKES_A_STOP_THAT_LASTS_FOR_DONE",
                    "takes a server for stopped that was only told to stop",
                    "O1",
                    NO_FENCE.under(ISOLATE, FREEZE_POSTMASTER, CUT_FROM_STORE)
                            .patched(
                                    Patch.daemon(
                                            "execution/ServerStop",
                                            "        Outcome stopped = postgres.stop(StopMode.IMMEDIATE, IMMEDIATE_STOP, end -> {});\n        return switch (stopped) {\n            case Outcome.Done _, Outcome.Cancelled _ -> stopped;\n            case Outcome.Failed _, Outcome.Impossible _, Outcome.NotReady _, Outcome.StillRunning _ -> kill();\n        };",
                                            "        postgres.stop(StopMode.IMMEDIATE, IMMEDIATE_STOP, end -> {});\n        return new Outcome.Done();"))),
            new Mutant(
                    "REPORTS_A_REWIND_THAT_WAS_NOT_DONE",
                    "says that data were rewound, and leaves them as they are",
                    "O6",
                    WHOLE.under(ISOLATE, POWER_CUT, SLOW_REPLICATION)
                            .patched(Patch.daemon(
                                    "execution/DataReplacement",
                                    "postgres.rewind(source, arguments, repository)",
                                    "DONE"))),
            new Mutant(
                    "REPORTS_A_COPY_THAT_WAS_NOT_MADE",
                    "says that data were copied, and has none",
                    "O7",
                    WHOLE.under(REINITIALIZE)
                            .patched(Patch.daemon(
                                    "execution/ServerCommands",
                                    "postgres.cloneFrom(Optional.of(upstream), plan)",
                                    "DONE"))),
            new Mutant(
                    "PROMOTES_NOBODY_IN_THE_END",
                    "says that a server was promoted, and has not promoted it",
                    "O7",
                    WHOLE.under(POWER_CUT)
                            .patched(Patch.daemon(
                                    "execution/ServerCommands",
                                    "return notifyIfWritable(resumes ? resumeHeldPrimary() : promoteStandby(view));",
                                    "return DONE;"))));

    private PerformingMutants() {}
}
