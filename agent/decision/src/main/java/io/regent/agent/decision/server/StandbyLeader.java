package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.PrimaryDuties;
import io.regent.agent.decision.takeover.SwitchoverRequest;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.util.Optional;

/**
 * The leader of a cluster that replicates another one: it holds the lease, streams from the remote primary, and never becomes a
 * primary while the section {@code standby_cluster} is there.
 */
public final class StandbyLeader {

    private StandbyLeader() {}

    /** The lease is confirmed. Empty in a cluster of its own. */
    public static Optional<Decision> lead(View view) {
        if (!view.isStandbyCluster()) {
            return Decisions.nothing();
        }
        if (view.isPrimary()) {
            return asPrimary(view);
        }
        return switch (view.postgres()) {
            case PostgresState.Running(ServerFacts facts) -> asStandby(view, facts);
            case PostgresState.Unresponsive _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.HalfDone _,
                    PostgresState.Stopped _,
                    PostgresState.Starting _ -> Decisions.waits(Rule.STANDBY_LEADER_SILENT);
        };
    }

    private static Optional<Decision> asStandby(View view, ServerFacts facts) {
        if (view.paused()) {
            return RunningStandby.decide(view, facts);
        }
        return SwitchoverRequest.decide(view)
                .or(() -> PrimaryDuties.withdrawn(view))
                .or(() -> RunningStandby.decide(view, facts));
    }

    /** Not in pause: there a primary goes on until the operator says so (T16, 3). */
    private static Optional<Decision> asPrimary(View view) {
        if (view.paused()) {
            return Decisions.waits(Rule.LEAD);
        }
        return SwitchoverRequest.decide(view)
                .or(() -> Decisions.demotes(Demotion.TO_STANDBY_CLUSTER, Rule.BECOME_STANDBY_CLUSTER));
    }

    /**
     * What a member does about the remote while nobody leads and it does not get the lease itself: it follows it until somebody
     * does. A question about the race goes first.
     */
    public static Optional<Decision> whileNobodyLeads(View view, ServerFacts facts, Optional<Decision> race) {
        boolean loses =
                race.map(Decision::action).filter(Action.Wait.class::isInstance).isPresent();
        return view.isStandbyCluster() && loses && !view.paused()
                ? RunningStandby.redirected(view, facts).or(() -> race)
                : race;
    }

    /** How a primary gives way that has no lease to keep. */
    public static Demotion withoutLease(View view) {
        return view.isStandbyCluster() ? Demotion.TO_STANDBY_CLUSTER : Demotion.IMMEDIATE_NOLOCK;
    }

    /**
     * Whether this member was the last to lead, as far as anybody knows. Where nobody may write, it takes the lease back, in
     * pause as well, also after the store was emptied; then it puts back what was there.
     */
    public static boolean mayTakeBack(View view) {
        Optional<MemberName> last = view.memory().leadership().lastLed().flatMap(cluster -> cluster.leader());
        return !view.wantsPrimary() && last.filter(view.me()::equals).isPresent();
    }
}
