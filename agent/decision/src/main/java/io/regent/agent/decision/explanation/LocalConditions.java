package io.regent.agent.decision.explanation;

import static io.regent.dcs.ConditionType.CLONE_FAILS;
import static io.regent.dcs.ConditionType.CONNECTIONS_EXHAUSTED;
import static io.regent.dcs.ConditionType.STREAM_STALLED;
import static io.regent.dcs.ConditionType.STUCK;

import io.regent.agent.decision.data.ReinitializeQueue;
import io.regent.agent.decision.outage.CrashRestarts;
import io.regent.agent.decision.outage.Episodes;
import io.regent.agent.decision.outage.OutageEvidence;
import io.regent.agent.decision.server.StuckStandby;
import io.regent.agent.decision.sync.StalledStreams;
import io.regent.agent.view.Outage;
import io.regent.agent.view.View;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.dcs.WritesBlocked;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The conditions that the view shows, for this member's key. Each probe is one row. */
public final class LocalConditions {

    private static final int REPORTED_CRASHES = 3;

    private LocalConditions() {}

    /** The conditions without their times, the root cause of blocked writes first. */
    public static List<Condition> of(View view) {
        return Stream.of(
                        BlockedWrites.faultsOfLeader(view).map(WritesBlocked::asCondition),
                        unreachableLeader(view),
                        BlockedWrites.probedFault(view).stream()
                                .map(fault -> fault.blocked().asCondition().about(fault.name())),
                        StuckStandby.of(view).stream().map(stuck -> new Condition(STUCK, stuck.reason())),
                        ClientLimits.connectionsProblem(view).stream()
                                .map(problem -> new Condition(CONNECTIONS_EXHAUSTED, problem)),
                        repeatedCrashes(view),
                        stalledStreams(view),
                        OutageEvidence.conditions(view),
                        when(
                                ReinitializeQueue.keepsFailing(view),
                                CLONE_FAILS,
                                "the last attempts to clone have failed"))
                .flatMap(Function.identity())
                .toList();
    }

    private static Stream<Condition> unreachableLeader(View view) {
        ConditionType type = BlockedWrites.lostLeader(view).isPresent()
                ? ConditionType.PRIMARY_UNREACHABLE
                : ConditionType.LEADER_UNREACHABLE;
        return BlockedWrites.unreachableLeader(view).stream()
                .map(leader -> new Condition(
                                type,
                                WritesBlocked.unreachable(leader, List.of(view.me()))
                                        .detail())
                        .about(leader));
    }

    /** Each crash ends all sessions, and the server looks healthy between two of them. Crashes in quick succession may be counted as one. */
    private static Stream<Condition> repeatedCrashes(View view) {
        Duration window = view.settings().fencing().crashes().window();
        long crashes = Math.max(
                CrashRestarts.recentRestarts(view),
                Episodes.recent(view, Outage.CRASH_RECOVERY).count());
        return when(
                        crashes >= REPORTED_CRASHES,
                        ConditionType.REPEATED_CRASHES,
                        "PostgreSQL has crashed %d times within %d s. If a query causes that, the server log names it after \"Failed process was running\""
                                .formatted(crashes, window.toSeconds()))
                .map(found -> found.counted(crashes));
    }

    private static Stream<Condition> stalledStreams(View view) {
        return StalledStreams.of(view).keySet().stream()
                .map(standby -> new Condition(STREAM_STALLED, standby + " confirms no new WAL").about(standby));
    }

    private static Stream<Condition> when(boolean holds, ConditionType type, String detail) {
        return holds ? Stream.of(new Condition(type, detail)) : Stream.empty();
    }
}
