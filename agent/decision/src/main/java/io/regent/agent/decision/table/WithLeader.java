package io.regent.agent.decision.table;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.Abandonment;
import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.leaderchange.LinkedClusterWait;
import io.regent.agent.decision.leaderchange.NamedSuccessor;
import io.regent.agent.decision.leaderchange.SwitchoverRequest;
import io.regent.agent.decision.leaderchange.SyncBeforeLeaseRelease;
import io.regent.agent.decision.leaderchange.WatchdogArming;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.outage.OutageLimits;
import io.regent.agent.decision.race.Candidacy;
import io.regent.agent.decision.race.DeletedLeaderKey;
import io.regent.agent.decision.server.FormerPrimary;
import io.regent.agent.decision.server.RunningStandby;
import io.regent.agent.decision.server.StandbyLeader;
import io.regent.agent.decision.server.StuckServer;
import io.regent.agent.decision.server.UnqueriedStandby;
import io.regent.agent.decision.sync.SyncBeforeWriting;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.SyncMaintenance;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import io.regent.postgres.ServerFacts;
import java.util.Optional;

/** Decides while PostgreSQL is running and the leader lease is held by this member or another, or was just refused. */
final class WithLeader {

    private WithLeader() {}

    static Optional<Decision> decide(View view) {
        return switch (view.lease()) {
            case Lease.Held _ ->
                StandbyLeader.decide(view).or(() -> view.isPrimary() ? asLeader(view) : asNewLeader(view));
            case Lease.Lost _ -> afterLosingLease(view);
            case Lease.HeldByOther _ -> underAnotherLeader(view);
            case Lease.Vacant _, Lease.Claimed _, Lease.Unknown _ -> Decisions.none();
        };
    }

    private static Optional<Decision> asLeader(View view) {
        boolean reacquiredJustNow = view.peers() instanceof Peers.Asked;
        if (reacquiredJustNow && !view.paused() && hasNewerTimelineInDcs(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.OLD_PRIMARY);
        }
        if (reacquiredJustNow && !view.paused() && FailsafeTopology.excludesThisMember(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.UNLISTED_PRIMARY);
        }
        var withoutWatchdog = new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.DEMOTE_WITHOUT_WATCHDOG);
        return WatchdogArming.decide(view, withoutWatchdog)
                .or(() -> SwitchoverRequest.decide(view))
                .or(() -> StuckServer.finishExternalShutdown(view))
                .or(() -> Abandonment.asPrimary(view))
                .or(() -> SyncMaintenance.decide(view))
                .or(() -> Decisions.waits(leaderRule(view)));
    }

    private static Rule leaderRule(View view) {
        if (view.postgres() instanceof Unresponsive) {
            return Rule.LEAD_UNRESPONSIVE;
        }
        if (WaitingCommits.areStuck(view)) {
            return Rule.LEAD_UNCONFIRMED;
        }
        return OutageLimits.isUnhealthy(view)
                        || view.health().isDiskFull()
                        || view.health().failedSessions().isPresent()
                ? Rule.LEAD_UNHEALTHY
                : Rule.LEAD;
    }

    /** This member holds the lease and PostgreSQL is a standby: promotes it, or releases the lease. */
    private static Optional<Decision> asNewLeader(View view) {
        boolean isNamedCandidate = view.failoverRequest()
                .flatMap(FailoverRequest::candidate)
                .filter(view.me()::equals)
                .isPresent();
        if (view.paused() && !isNamedCandidate) {
            return Decisions.releasesLease(Rule.RELEASE_STANDBY_PAUSED);
        }
        if (view.loginFailure().isPresent()) {
            return Decisions.releasesLease(Rule.RELEASE_WITHOUT_LOGIN);
        }
        if (view.postgres() instanceof Unresponsive) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.STOP_UNRESPONSIVE_STANDBY);
        }
        if (FailsafeTopology.excludesThisMember(view)) {
            return Decisions.releasesLease(Rule.RELEASE_UNLISTED);
        }
        if (view.hasFailed(Task.PROMOTE)) {
            return Optional.of(releaseAfterSyncUpdate(view, Rule.RELEASE_AFTER_FAILED_PROMOTION));
        }
        return LinkedClusterWait.beforeWriting(view).or(() -> switch (view.peers()) {
            case Peers.NotAsked _ -> MemberSelection.query(view, Rule.CHECK_BEFORE_PROMOTION);
            case Peers.Asked peers -> checkAndPromote(view, peers, isNamedCandidate);
        });
    }

    /**
     * The last checks before a promotion. The leader key may come from a restored DCS backup instead of a leader race,
     * so the lease is released if there is another primary or newer WAL. A requested candidate may discard a newer
     * timeline; its failover key then stays until it is the primary.
     */
    private static Optional<Decision> checkAndPromote(View view, Peers.Asked peers, boolean isNamedCandidate) {
        if (peers.hasPrimary()) {
            return Decisions.releasesLease(Rule.RELEASE_PRIMARY_ALIVE);
        }
        if (NewerHistory.exists(view) && !isNamedCandidate) {
            return Decisions.releasesLease(Rule.RELEASE_BEHIND_TIMELINE);
        }
        if (isPeerAhead(view, peers)) {
            return Decisions.releasesLease(Rule.RELEASE_PEER_AHEAD);
        }
        if (mustNotLead(view, peers)) {
            return Decisions.releasesLease(Rule.RELEASE_NOT_SYNC);
        }
        return DeletedLeaderKey.beforePromotion(view, peers)
                .or(() -> Abandonment.beforePromotion(view, peers))
                .or(() -> WatchdogArming.isRequiredButUnusable(view)
                        ? Decisions.none()
                        : SyncBeforeWriting.beforePromotion(view))
                .or(() -> NewerHistory.exists(view) ? Decisions.none() : cleanUpFailoverKey(view))
                .or(() -> promotion(view));
    }

    /**
     * Whether a peer has more WAL. Checked only for a lease obtained without a leader race, which would have compared
     * the LSNs.
     */
    private static boolean isPeerAhead(View view, Peers.Asked peers) {
        return !view.hasWonLease()
                && view.dueFailoverRequest().isEmpty()
                && view.postgres() instanceof Running(ServerFacts facts)
                && peers.answers().keySet().stream()
                        .anyMatch(member -> Candidacy.whyPeerIsBetter(view, facts, peers, member, Optional.empty())
                                .filter(Rule.PEER_AHEAD::equals)
                                .isPresent());
    }

    private static boolean mustNotLead(View view, Peers.Asked peers) {
        return view.postgres() instanceof Running(ServerFacts facts)
                && SyncEligibility.obstacle(view, facts, peers, view.failoverRequest())
                        .isPresent();
    }

    private static Optional<Decision> promotion(View view) {
        return WatchdogArming.decide(view, releaseAfterSyncUpdate(view, Rule.RELEASE_WITHOUT_WATCHDOG))
                .or(() -> Decisions.of(new Action.Promote(), Rule.PROMOTE));
    }

    /**
     * Whether the history key has a newer timeline, as when the agent stalled between deciding to acquire the lease and
     * getting it.
     */
    private static boolean hasNewerTimelineInDcs(View view) {
        return view.cluster()
                .history()
                .current()
                .flatMap(newest -> view.timeline().filter(localTimeline -> localTimeline.isBefore(newest)))
                .isPresent();
    }

    private static Optional<Decision> cleanUpFailoverKey(View view) {
        Optional<FailoverRequest> request = view.failoverRequest();
        if (request.isEmpty()) {
            return Decisions.none();
        }
        if (view.answers().refusal().isPresent()) {
            return NamedSuccessor.waitWhileFinalLsnRemains(view);
        }
        if (!view.paused()) {
            return Decisions.of(new Action.ClearFailover(), Rule.REQUEST_DONE);
        }
        return request.orElseThrow().isSwitchover()
                ? Decisions.of(new Action.ReduceFailoverToCandidate(), Rule.REQUEST_REDUCED)
                : Decisions.none();
    }

    private static Optional<Decision> afterLosingLease(View view) {
        if (!view.isPrimary()) {
            return Decisions.waits(Rule.LEASE_LOST_STANDBY);
        }
        return view.paused()
                ? Decisions.waits(Rule.LEASE_LOST_PAUSED)
                : Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.LEASE_LOST);
    }

    private static Optional<Decision> underAnotherLeader(View view) {
        PostgresState postgres = view.postgres();
        if (view.isPrimary()) {
            return view.paused()
                    ? Decisions.waits(Rule.PRIMARY_WITHOUT_LEASE_PAUSED)
                    : Decisions.demotes(StandbyLeader.demotionWithoutLease(view), Rule.PRIMARY_WITHOUT_LEASE);
        }
        return switch (postgres) {
            case Running(ServerFacts facts) ->
                FormerPrimary.underAnotherLeader(view).or(() -> RunningStandby.decide(view, facts));

            case Unresponsive _, NoData _, UnreadableData _, Unfinished _, Stopped _, Starting _ ->
                StuckServer.finishExternalShutdown(view)
                        .or(() -> UnqueriedStandby.decide(view))
                        .or(() -> Decisions.waits(Rule.STANDBY_UNRESPONSIVE));
        };
    }

    /**
     * Releases the lease. If this member has already rewritten the sync key, it first makes other members eligible for
     * promotion.
     */
    private static Decision releaseAfterSyncUpdate(View view, Rule rule) {
        Optional<Decision> others = SyncBeforeLeaseRelease.applies(view)
                ? SyncBeforeLeaseRelease.decide(view, Decisions::none)
                : Decisions.none();
        return others.orElseGet(() -> new Decision(new Action.ReleaseLease(Optional.empty()), rule));
    }
}
