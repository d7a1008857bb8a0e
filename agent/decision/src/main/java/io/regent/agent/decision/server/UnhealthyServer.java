package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.takeover.Takeover;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import io.regent.settings.FencingSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * The server runs and is not well: its disk takes no writes, or it lets nobody in. A leader gives up when another
 * member can take over; a standby does not race. Without a successor a sick leader is better than none, and goes on.
 */
public final class UnhealthyServer {

    private UnhealthyServer() {}

    /**
     * A leader whose disk hangs does not renew the lease: a server that waits for its disk cannot be seen to end, but it is fenced
     * before the lease ends, which needs no disk.
     */
    public static Optional<Decision> withoutRenewing(View view) {
        boolean concerns = view.lease() instanceof Lease.Claimed && isDiskStalled(view) && !view.paused();
        if (!concerns) {
            return Decisions.nothing();
        }
        if (view.work() instanceof Running running && running.task() == Task.DEMOTE) {
            return Decisions.waits(Rule.DISK_STALLED);
        }
        return givenUp(view, Rule.DISK_STALLED);
    }

    /** A leader whose server lets nobody in stops it, and then gives the lease up. */
    public static Optional<Decision> decide(View view) {
        boolean concerns = view.lease() instanceof Lease.Mine
                && view.isPrimary()
                && isClosed(view)
                && !view.paused()
                && !(view.work() instanceof Running);
        return concerns ? givenUp(view, Rule.SERVER_HUNG) : Decisions.nothing();
    }

    /**
     * A smart shutdown lets nobody in and lasts as long as its last session, which may be for ever. In pause it is the operator's to
     * end.
     */
    public static Optional<Decision> toldToStop(View view) {
        boolean concerns = view.postgres() instanceof PostgresState.Unresponsive silent
                && silent.toldToStop()
                && !view.paused()
                && !(view.work() instanceof Running);
        return concerns ? Decisions.does(new Action.FinishStop(), Rule.FINISH_STOP) : Decisions.nothing();
    }

    /** Whether this member had better not lead. */
    public static boolean isSick(View view) {
        return isDiskStalled(view) || isClosed(view);
    }

    /** Whether a primary that nobody leads leaves the lease to another member, after the peers were asked. */
    public static boolean yields(View view) {
        return isSick(view) && takeover(view) == Takeover.YES;
    }

    private static Optional<Decision> givenUp(View view, Rule rule) {
        return switch (takeover(view)) {
            case UNKNOWN -> Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_GIVING_UP);
            case YES ->
                Takeover.onceWritable(
                        view,
                        new Decision(
                                hasNothingToStop(view)
                                        ? new Action.ReleaseLease(Optional.empty())
                                        : new Action.Demote(Demotion.IMMEDIATE),
                                rule));
            case NO -> Decisions.nothing();
        };
    }

    /** A server that hangs also makes way for a standby that only the DCS knows of. One that is merely overloaded does not. */
    private static Takeover takeover(View view) {
        boolean hangs = isDiskStalled(view) || HungPostmaster.isConfirmed(view);
        return hangs ? Takeover.possibleDuringOutage(view) : Takeover.possible(view);
    }

    /** Whether the server accepts no writes, and will not, so that the lease can go at once. */
    private static boolean hasNothingToStop(View view) {
        return !view.isPrimary() && !view.startsAsPrimary() && !(view.work() instanceof Running);
    }

    private static boolean isDiskStalled(View view) {
        Duration limit = view.settings().fencing().diskProbeTimeout();
        return limit.isPositive() && view.vitals().diskSilentFor().compareTo(limit) >= 0;
    }

    private static boolean isClosed(View view) {
        FencingSettings fencing = view.settings().fencing();
        int limit = fencing.connectionFailures();
        return HungPostmaster.isConfirmed(view) || (limit > 0 && view.vitals().failedConnections() >= limit);
    }
}
