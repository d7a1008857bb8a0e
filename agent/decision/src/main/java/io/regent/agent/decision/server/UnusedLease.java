package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.takeover.SyncBeforeGivingUp;
import io.regent.agent.decision.takeover.Takeover;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Optional;

/**
 * Between taking the lease and accepting writes nothing lasts for ever: after {@code primary_start_timeout} the lease goes to a member that can use
 * it. A promotion waits for {@code restore_command}, and a file that has to be written first for room on the disk, however long that takes.
 *
 * <p>Whatever runs is stopped before the lease goes, because a server that was told to become a primary may do so at any moment.
 */
public final class UnusedLease {

    private UnusedLease() {}

    /** Empty when the lease is used, or may still be, or when nobody else could use it. */
    public static Optional<Decision> decide(View view) {
        boolean concerns = view.lease() instanceof Lease.Mine && !hasLimitOfItsOwn(view);
        Duration unused = Duration.ofNanos(
                view.now() - view.memory().leadership().leaseUnusedSince().orElse(view.now()));
        if (!concerns || since(view).isEmpty() || unused.compareTo(limit(view)) < 0) {
            return Decisions.nothing();
        }
        if (SyncBeforeGivingUp.concerns(view)) {
            return SyncBeforeGivingUp.decide(view, () -> givenUp(view));
        }
        return switch (Takeover.possibleDuringOutage(view)) {
            case UNKNOWN -> Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_GIVING_UP);
            case YES -> givenUp(view);
            case NO -> Decisions.nothing();
        };
    }

    /** Since when the lease is this member's for nothing; empty when it is not, or when that is meant to be so. */
    public static Optional<Long> since(View view) {
        boolean meant =
                view.paused() || !view.wantsPrimary() || view.memory().server().bootstrapping() || isStopping(view);
        if (meant || acceptsWrites(view)) {
            return Optional.empty();
        }
        Optional<Long> before = view.memory().leadership().leaseUnusedSince();
        return switch (view.lease()) {
            case Lease.Mine _ -> Optional.of(before.orElse(view.now()));
            case Lease.Claimed _ -> before;
            case Lease.Unanswered _, Lease.Lost _, Lease.Theirs _, Lease.Vacant _ -> Optional.empty();
        };
    }

    /** With a limit of zero a crashed primary is given up at once, but a new one needs some time. */
    private static Duration limit(View view) {
        Duration wanted = view.settings().primaryStartTimeout();
        return wanted.isZero() ? view.settings().unhurried().ttl() : wanted;
    }

    private static Optional<Decision> givenUp(View view) {
        boolean nothingRuns = view.postgres() instanceof Stopped && !(view.work() instanceof Running);
        Action action = nothingRuns ? new Action.ReleaseLease(view.endOfLog()) : new Action.Demote(Demotion.IMMEDIATE);
        return Takeover.onceWritable(view, new Decision(action, Rule.LEASE_UNUSED));
    }

    /** A start is watched by {@code WhileBusy} and {@link WhileStarting}, which know what an operator allows it. */
    private static boolean hasLimitOfItsOwn(View view) {
        boolean anotherTask = view.work() instanceof Running running && running.task() != Task.PROMOTE;
        return anotherTask || view.postgres() instanceof PostgresState.Starting;
    }

    /** A stop takes as long as it takes, and what comes after it begins anew. */
    private static boolean isStopping(View view) {
        return view.memory().server().steppingDown()
                || (view.work() instanceof Running running
                        && (running.task() == Task.DEMOTE || running.task() == Task.RESTART));
    }

    /** A primary that does not answer may accept writes all the same, unless it is only about to become one. */
    static boolean acceptsWrites(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> facts.role() == Role.PRIMARY;
            case PostgresState.Unresponsive _ -> view.isPrimary() && !isPromoting(view);
            case PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.HalfDone _,
                    Stopped _,
                    PostgresState.Starting _ -> false;
        };
    }

    private static boolean isPromoting(View view) {
        return view.work() instanceof Running running && running.task() == Task.PROMOTE;
    }

    /** What an operator is told of a promotion that goes on for longer than a turn. */
    public static Optional<String> problem(View view) {
        boolean forLong = view.memory()
                .leadership()
                .leaseUnusedSince()
                .filter(since -> view.now() - since
                        >= view.settings().unhurried().loopWait().toNanos())
                .isPresent();
        return forLong && isPromoting(view) && !acceptsWrites(view)
                ? Optional.of("the promotion has not finished: PostgreSQL must first replay all its WAL, and all that"
                        + " restore_command returns")
                : Optional.empty();
    }
}
