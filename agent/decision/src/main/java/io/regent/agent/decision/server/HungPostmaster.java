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
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import io.regent.settings.FencingSettings;
import java.util.Optional;

/**
 * A hung postmaster forwards no signal, so it neither promotes nor stops the server, and whatever waits for that waits for ever. Where the
 * cluster's writes depend on it, it is killed. {@link UnhealthyServer} covers a primary on which no work runs.
 */
public final class HungPostmaster {

    private HungPostmaster() {}

    public static Optional<Decision> decide(View view) {
        boolean runs = view.postgres() instanceof PostgresState.Running
                || view.postgres() instanceof PostgresState.Unresponsive;
        if (!runs || !isConfirmed(view) || view.paused()) {
            return Decisions.nothing();
        }
        return switch (view.lease()) {
            case Lease.Mine _ -> asLeader(view);
            case Lease.Vacant _ -> withoutLeader(view);
            case Lease.Claimed _, Lease.Lost _, Lease.Theirs _, Lease.Unanswered _ -> Decisions.nothing();
        };
    }

    /** Whether the postmaster hangs, and {@code connection_failures} does not ask for more patience. */
    static boolean isConfirmed(View view) {
        FencingSettings fencing = view.settings().fencing();
        return view.vitals().postmasterHungFor().isPresent()
                && fencing.connectionFailures() > 0
                && !fencing.isMorePatientThanUsual();
    }

    /** What {@code regentctl list} says of it. The text has no duration, so that the member's record is not rewritten in every cycle. */
    public static Optional<String> problem(View view) {
        return view.vitals()
                .postmasterHungFor()
                .map(
                        _ ->
                                "the postmaster hangs: PostgreSQL accepts no new connection, and cannot be promoted or stopped");
    }

    private static Optional<Decision> asLeader(View view) {
        if (view.work() instanceof Running running && !waitsForPostmaster(view, running)) {
            return Decisions.nothing();
        }
        if (view.wantsPrimary() && !UnusedLease.acceptsWrites(view)) {
            // No successor is needed: with synchronous replication this member may be the only eligible one, once it is
            // restarted.
            return Takeover.onceWritable(
                    view, new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.HUNG_BEFORE_PROMOTION));
        }
        return view.work() instanceof Running || !view.isPrimary() ? forSuccessor(view) : Decisions.nothing();
    }

    /** Sessions that are open still work, which is better than no leader. */
    private static Optional<Decision> forSuccessor(View view) {
        return switch (Takeover.possible(view)) {
            case UNKNOWN -> Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_GIVING_UP);
            case YES ->
                Takeover.onceWritable(view, new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.SERVER_HUNG));
            case NO -> Decisions.nothing();
        };
    }

    /** After the shutdown checkpoint the lease goes to the successor without the postmaster. */
    private static boolean waitsForPostmaster(View view, Running running) {
        return switch (running.task()) {
            case PROMOTE, RESTART -> true;
            case DEMOTE ->
                running.shutDownAt().isEmpty()
                        && view.memory()
                                .server()
                                .demoting()
                                .filter(Demotion.GRACEFUL::equals)
                                .isPresent();
            case BOOTSTRAP,
                    CUSTOM_BOOTSTRAP,
                    CLONE,
                    START_PRIMARY,
                    START_STANDBY,
                    FOLLOW,
                    COPY_SLOTS,
                    REWIND,
                    RECOVER -> false;
        };
    }

    /** The standby may be the only eligible member, or the one that the others wait for. It races after its restart. */
    private static Optional<Decision> withoutLeader(View view) {
        return view.isPrimary()
                        || view.work() instanceof Running
                        || !view.settings().tags().mayLead()
                ? Decisions.nothing()
                : Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.RESTART_HUNG_STANDBY);
    }
}
