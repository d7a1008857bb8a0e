package io.regent.agent.decision.race;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeRules;
import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.server.StandbyLeader;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Initialization;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.WalPosition;
import java.util.Optional;

/** Decides while the leader lease is vacant. */
public final class LeaderRace {

    private LeaderRace() {}

    public static Optional<Decision> decide(View view) {
        if (!(view.lease() instanceof Lease.Vacant)) {
            return Decisions.none();
        }
        return switch (view.postgres()) {
            case Running(ServerFacts facts) ->
                facts.role() == Role.PRIMARY
                        ? asPrimary(view, NewerHistory.isPublishedLsnAhead(view, facts.position()))
                        : StandbyLeader.whileLeaderless(
                                view, facts, RaceBackoff.decide(view).or(() -> Candidacy.decide(view, facts)));
            case Unresponsive server ->
                isCurrentPrimary(view, server) || stayedLeaderByFailsafe(view)
                        ? asPrimary(view, false)
                        : whileUnresponsive(view);
            case Stopped(ControlData control, boolean _) -> StoppedCandidate.decide(view, control);
            case NoData _, UnreadableData _, Unfinished _, Starting _ -> Decisions.none();
        };
    }

    /**
     * Whether a primary that refuses the agent's login may acquire the vacant lease like one that can be queried. It still serves its clients, and
     * fencing needs no session. Its control file shows that it is a primary, but its current LSN is unknown. So unless the cluster is paused, it must
     * have been the last leader, or its last checkpoint must have reached the LSN published in the DCS.
     */
    private static boolean isCurrentPrimary(View view, Unresponsive server) {
        ControlData control = server.control();
        boolean wasLastLeader = view.lastLeader().equals(Optional.of(view.me()));
        return server.loginFailure().isPresent()
                && control.state() == ControlData.State.IN_PRODUCTION
                && (view.paused()
                        || wasLastLeader
                        || !NewerHistory.isPublishedLsnAhead(
                                view, new WalPosition(control.timeline(), control.checkpoint())));
    }

    /**
     * Whether this primary has stayed the leader through failsafe mode, in which the leader key expires while the primary keeps running. No other
     * member can have written WAL since, so the primary may acquire the lease even if its LSN cannot be queried.
     */
    private static boolean stayedLeaderByFailsafe(View view) {
        return view.isPrimary() && !view.paused() && FailsafeRules.stillLeads(view);
    }

    private static Optional<Decision> whileUnresponsive(View view) {
        if (view.paused()) {
            return Decisions.waits(Rule.NO_LEADER_PAUSED);
        }
        return view.isPrimary()
                ? Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.UNVERIFIED_PRIMARY)
                : Decisions.waits(Rule.UNRESPONSIVE_CANDIDATE);
    }

    /** A running primary acquires the vacant lease, unless another member has been promoted in the meantime. */
    private static Optional<Decision> asPrimary(View view, boolean lacksPublishedWal) {
        if (view.paused()) {
            if (!mayLeadPaused(view)) {
                return Decisions.waits(Rule.NO_LEADER_PAUSED);
            }
            return NewerHistory.wasBegunByAnotherMember(view)
                    ? Decisions.waits(Rule.PAUSED_SUPERSEDED)
                    : Decisions.of(new Action.AcquireLease(), Rule.REACQUIRE_LEASE_PAUSED);
        }
        if (WatchdogArming.isRequiredButUnusable(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.STOP_WITHOUT_WATCHDOG);
        }
        if (NewerHistory.exists(view) || lacksPublishedWal) {
            return Decisions.demotes(StandbyLeader.demotionWithoutLease(view), Rule.OLD_PRIMARY);
        }
        if (FailsafeTopology.excludesThisMember(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.UNLISTED_PRIMARY);
        }
        return switch (view.peers()) {
            case Peers.NotAsked _ -> MemberSelection.query(view, Rule.QUERY_PEERS);
            case Peers.Asked peers ->
                peers.hasPrimary() || SyncEligibility.isSuperseded(view)
                        ? Decisions.demotes(StandbyLeader.demotionWithoutLease(view), Rule.ANOTHER_PRIMARY)
                        : reacquire(view);
        };
    }

    private static Optional<Decision> reacquire(View view) {
        return LeaderOutage.decideBeforeReacquiring(view)
                .or(() -> Decisions.of(new Action.AcquireLease(), Rule.REACQUIRE_LEASE));
    }

    /**
     * Whether this primary may acquire the lease while the cluster is paused: its system identifier must match the one
     * in the DCS. A wiped DCS has none to compare with, so it is accepted; the leader writes the identifier again.
     */
    private static boolean mayLeadPaused(View view) {
        return view.isOfThisCluster() || view.cluster().initialization() instanceof Initialization.Absent;
    }
}
