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
 * Failsafe mode: a primary keeps running without the DCS while every member that could acquire the leader lease accepts its failsafe check. Each
 * check must succeed before the lease, or the previous extension, expires. The safety argument is in docs/decisions/0013-failsafe.md.
 */
public final class FailsafeRules {

    private FailsafeRules() {}

    /**
     * Decides for a running primary that cannot reach the DCS. Empty if failsafe mode does not apply; the primary must
     * then be demoted.
     *
     * @param demotion how the primary is demoted if the failsafe check fails
     */
    public static Optional<Decision> decide(View view, Demotion demotion) {
        if (!applies(view)) {
            return Decisions.none();
        }
        return switch (view.answers().votes()) {
            case FailsafeVotes.NotAsked _ ->
                Decisions.of(new Action.CheckFailsafe(FailsafeTopology.voters(view)), Rule.CHECK_FAILSAFE);
            case FailsafeVotes.Accepted _ -> Decisions.waits(Rule.LEAD_IN_FAILSAFE_MODE);
            case FailsafeVotes.Superseded _ ->
                view.isConfirmedLeader() ? Decisions.waits(Rule.RENEWED_AFTER_FAILSAFE) : Decisions.none();
            case FailsafeVotes.Refused _ -> Decisions.demotes(demotion, Rule.FAILSAFE_REFUSED);
        };
    }

    /**
     * Whether this primary may rely on the failsafe check now. That is also possible with a lease confirmed in this HA
     * cycle, because the DCS can fail again right after the primary has reacquired its expired leader key.
     */
    private static boolean applies(View view) {
        boolean mayHoldLease = view.lease() instanceof Lease.Unknown || view.lease() instanceof Lease.Held;
        return mayHoldLease && !view.isWithoutData() && stillLeads(view);
    }

    /**
     * Whether failsafe mode applies and the lease, or its failsafe extension, has not expired, so that there has been
     * no other leader. The mode does not apply if the topology is missing, unreadable or omits this member.
     */
    public static boolean stillLeads(View view) {
        boolean confirmed = view.memory()
                .leadership()
                .confirmedUntil()
                .filter(until -> !until.passedAt(view.now()))
                .isPresent();
        return view.settings().failsafe() && confirmed && FailsafeTopology.isListed(view);
    }

    /**
     * Releases the lease if the DCS names this member as the leader although it has accepted another primary's failsafe
     * check. That happens if an earlier request to acquire the lease reaches the DCS late.
     */
    public static Optional<Decision> releaseForFailsafe(View view) {
        boolean cannotAcceptWrites = view.postgres() instanceof PostgresState.Stopped
                || (view.postgres() instanceof PostgresState.Running && !view.isPrimary());
        boolean acceptedAnotherPrimary = view.lease() instanceof Lease.Claimed
                && cannotAcceptWrites
                && view.activeNotice().isPresent();
        return acceptedAnotherPrimary ? Decisions.releasesLease(Rule.RELEASE_TO_FAILSAFE_PRIMARY) : Decisions.none();
    }

    /** Why this standby may not take a vacant lease; empty when it may. */
    public static Optional<Rule> promotionObstacle(View view) {
        if (FailsafeTopology.excludesThisMember(view)) {
            return Optional.of(Rule.NOT_IN_FAILSAFE_TOPOLOGY);
        }
        return mustWaitAfterRestart(view) ? Optional.of(Rule.FAILSAFE_RESTART_DELAY) : Optional.empty();
    }

    /**
     * Whether the agent must still wait after its restart. Accepted failsafe checks are not persisted, so a restarted
     * agent does not know whether it has accepted one. It therefore stays out of the leader race for {@code ttl}, but
     * at least 20 seconds, unless it knows that no primary relies on a check accepted before the restart.
     */
    public static boolean mustWaitAfterRestart(View view) {
        boolean alone =
                FailsafeTopology.isListed(view) && view.cluster().failsafe().size() == 1;
        long agentUptime = view.now() - FailsafeMemory.firstCycleAt(view);
        return view.settings().failsafe()
                && !alone
                && !FailsafeMemory.hasNoEarlierFailsafe(view)
                && agentUptime < view.settings().atLeastNormalLease().ttl().toNanos();
    }
}
