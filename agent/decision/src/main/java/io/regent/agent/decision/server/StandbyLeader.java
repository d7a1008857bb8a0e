package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.SwitchoverRequest;
import io.regent.agent.decision.sync.SyncMaintenance;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.View;
import io.regent.postgres.ServerFacts;
import java.util.Optional;

/**
 * The rules for the leader of a standby cluster. It holds the lease, streams from the remote primary, and is never promoted while the configuration
 * has a {@code standby_cluster} section.
 */
public final class StandbyLeader {

    private StandbyLeader() {}

    /** Decides for a member with a confirmed lease; empty unless this is a standby cluster. */
    public static Optional<Decision> decide(View view) {
        if (!view.isStandbyCluster()) {
            return Decisions.none();
        }
        if (view.isPrimary()) {
            return asPrimary(view);
        }
        return view.facts()
                .map(facts -> asStandby(view, facts))
                .orElseGet(() -> Decisions.waits(Rule.STANDBY_LEADER_UNRESPONSIVE));
    }

    private static Optional<Decision> asStandby(View view, ServerFacts facts) {
        if (view.paused()) {
            return RunningStandby.decide(view, facts);
        }
        return SwitchoverRequest.decide(view)
                .or(() -> SyncMaintenance.clearSyncKey(view))
                .or(() -> RunningStandby.decide(view, facts));
    }

    /** Demotes the primary of a cluster that has become a standby cluster. While the cluster is paused, the primary keeps running. */
    private static Optional<Decision> asPrimary(View view) {
        if (view.paused()) {
            return Decisions.waits(Rule.LEAD);
        }
        return SwitchoverRequest.decide(view)
                .or(() -> Decisions.demotes(Demotion.TO_STANDBY_CLUSTER, Rule.BECOME_STANDBY_CLUSTER));
    }

    /**
     * Makes a member that waits in the leader race follow the remote primary until there is a standby leader. Any other decision of the race, such as
     * querying the peers or acquiring the lease, takes precedence.
     */
    public static Optional<Decision> whileLeaderless(View view, ServerFacts facts, Optional<Decision> race) {
        boolean loses =
                race.map(Decision::action).filter(Action.Wait.class::isInstance).isPresent();
        return view.isStandbyCluster() && loses && !view.paused()
                ? RunningStandby.changeUpstream(view, facts).or(() -> race)
                : race;
    }

    /** The kind of demotion for a primary that does not hold the lease. */
    public static Demotion demotionWithoutLease(View view) {
        return view.isStandbyCluster() ? Demotion.TO_STANDBY_CLUSTER : Demotion.IMMEDIATE_NOLOCK;
    }

    /**
     * Whether this is a standby cluster or a write hold, and the last leader that this agent saw was this member. No
     * member accepts writes in either case, so this member may reacquire the lease even while the cluster is paused or
     * after the DCS was wiped. It then restores the keys in the DCS.
     */
    public static boolean mayReacquireLease(View view) {
        return !view.wantsPrimary() && view.lastLeader().equals(Optional.of(view.me()));
    }
}
