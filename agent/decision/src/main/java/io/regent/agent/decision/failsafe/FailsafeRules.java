package io.regent.agent.decision.failsafe;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.FailsafeMemory;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import java.util.Optional;

/**
 * The failsafe mode (T1): a primary whose lease, or whose members' last consent, has not ended goes on without the store
 * for as long as every member that could take the lease consents. The argument that nobody else leads meanwhile is in
 * docs/decisions/0013-failsafe.md.
 */
public final class FailsafeRules {

    private FailsafeRules() {}

    /** For a running primary and a silent store; nothing when the mode does not apply, and the primary has to be demoted. */
    public static Optional<Decision> decide(View view) {
        if (!applies(view)) {
            return Decisions.nothing();
        }
        return switch (view.answers().votes()) {
            case FailsafeVotes.NotAsked _ ->
                Decisions.does(new Action.AskFailsafe(FailsafeMembers.voters(view)), Rule.ASK_FAILSAFE);
            case FailsafeVotes.Accepted _ -> Decisions.waits(Rule.LEAD_BY_CONSENT);
            case FailsafeVotes.Refused _ -> Decisions.demotes(Demotion.OFFLINE, Rule.FAILSAFE_REFUSED);
        };
    }

    private static boolean applies(View view) {
        return view.lease() instanceof Lease.Unanswered && !view.isWithoutData() && stillLeads(view);
    }

    /**
     * Whether this member's lease, or the members' consent, has not ended, so that nobody else has led since. A missing or unreadable list, or one
     * without this member, is as good as no mode at all.
     */
    public static boolean stillLeads(View view) {
        boolean confirmed = view.memory()
                .leadership()
                .confirmedUntil()
                .filter(until -> !until.passedAt(view.now()))
                .isPresent();
        return view.settings().failsafe() && confirmed && FailsafeMembers.isListed(view);
    }

    /**
     * A promise that this member knows of binds it even if the store names it as the holder, by a request of old that came late:
     * the lease is given back.
     */
    public static Optional<Decision> keepsPromise(View view) {
        boolean harmless = view.postgres() instanceof PostgresState.Stopped
                || (view.postgres() instanceof PostgresState.Running && !view.isPrimary());
        boolean bound = view.lease() instanceof Lease.Claimed
                && harmless
                && view.notice().filter(notice -> notice.isActiveAt(view.now())).isPresent();
        return bound
                ? Decisions.does(new Action.ReleaseLease(Optional.empty()), Rule.RELEASE_PROMISED)
                : Decisions.nothing();
    }

    /** Why this standby may not take a vacant lease; empty when it may. */
    public static Optional<Rule> forbids(View view) {
        if (FailsafeMembers.leavesOut(view)) {
            return Optional.of(Rule.NOT_LISTED);
        }
        return mayHavePromised(view) ? Optional.of(Rule.MAY_HAVE_PROMISED) : Optional.empty();
    }

    /**
     * Promises are not kept on disk: a new agent waits until every promise that the one before it may have given is over, unless it knows that
     * none of them binds it.
     */
    private static boolean mayHavePromised(View view) {
        boolean alone =
                FailsafeMembers.isListed(view) && view.cluster().failsafe().size() == 1;
        long running = view.now() - FailsafeMemory.firstTurnAt(view);
        return view.settings().failsafe()
                && !alone
                && !FailsafeMemory.isFree(view)
                && running < view.settings().unhurried().ttl().toNanos();
    }
}
