package io.regent.agent.decision.turn;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeMembers;
import io.regent.agent.decision.members.KnownMembers;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.race.Candidacy;
import io.regent.agent.decision.race.VanishedLeader;
import io.regent.agent.decision.server.RunningStandby;
import io.regent.agent.decision.server.StandbyLeader;
import io.regent.agent.decision.server.UnhealthyServer;
import io.regent.agent.decision.sync.PrimaryDuties;
import io.regent.agent.decision.sync.SyncBeforeWriting;
import io.regent.agent.decision.sync.SyncEntitlement;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.decision.takeover.FullDiskSwitchover;
import io.regent.agent.decision.takeover.NamedSuccessor;
import io.regent.agent.decision.takeover.ReachableStandbys;
import io.regent.agent.decision.takeover.SwitchoverRequest;
import io.regent.agent.decision.takeover.SyncBeforeGivingUp;
import io.regent.agent.decision.takeover.Takeover;
import io.regent.agent.decision.takeover.WatchdogArming;
import io.regent.agent.view.BackgroundWork.Failed;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Peers;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.HalfDone;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/** The server runs, and the lease is ours, or another's, or was just refused (T12). */
final class WithLeader {

    private WithLeader() {}

    static Optional<Decision> decide(View view) {
        return switch (view.lease()) {
            case Lease.Mine _ ->
                StandbyLeader.lead(view).or(() -> view.isPrimary() ? asLeader(view) : asNewLeader(view));
            case Lease.Lost _ -> refused(view);
            case Lease.Theirs _ -> underAnother(view);
            case Lease.Vacant _, Lease.Claimed _, Lease.Unanswered _ -> Decisions.nothing();
        };
    }

    private static Optional<Decision> asLeader(View view) {
        boolean takenBackJustNow = view.peers() instanceof Peers.Asked;
        if (takenBackJustNow && !view.paused() && hasMovedOn(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.OLD_PRIMARY);
        }
        if (takenBackJustNow && !view.paused() && FailsafeMembers.leavesOut(view)) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.UNLISTED_PRIMARY);
        }
        var withoutWatchdog = new Decision(new Action.Demote(Demotion.IMMEDIATE), Rule.DEMOTE_WITHOUT_WATCHDOG);
        return WatchdogArming.decide(view, withoutWatchdog)
                .or(() -> SwitchoverRequest.decide(view))
                .or(() -> FullDiskSwitchover.request(view))
                .or(() -> yieldWhenIsolated(view))
                .or(() -> ReachableStandbys.makeWay(view))
                .or(() -> UnhealthyServer.toldToStop(view))
                .or(() -> PrimaryDuties.decide(view))
                .or(() -> Decisions.waits(leads(view)));
    }

    private static Rule leads(View view) {
        if (view.postgres() instanceof Unresponsive) {
            return Rule.LEAD_SILENT_SERVER;
        }
        if (WaitingCommits.areStuck(view)) {
            return Rule.LEAD_UNCONFIRMED;
        }
        return UnhealthyServer.isSick(view) || view.vitals().isDiskFull() ? Rule.LEAD_AILING : Rule.LEAD;
    }

    /** The lease is confirmed and the server is a standby: it becomes the primary, or the lease is let go. */
    private static Optional<Decision> asNewLeader(View view) {
        boolean chosen = view.failover()
                .flatMap(FailoverRequest::candidate)
                .filter(view.me()::equals)
                .isPresent();
        if (view.paused() && !chosen) {
            return release(Rule.RELEASE_STANDBY_PAUSED);
        }
        if (view.loginFailure().isPresent()) {
            return release(Rule.RELEASE_WITHOUT_LOGIN);
        }
        if (view.postgres() instanceof Unresponsive) {
            return Decisions.demotes(Demotion.IMMEDIATE, Rule.STOP_SILENT_STANDBY);
        }
        if (FailsafeMembers.leavesOut(view)) {
            return release(Rule.RELEASE_UNLISTED);
        }
        if (view.work() instanceof Failed(Task task, String _) && task == Task.PROMOTE) {
            return Optional.of(letGo(view, Rule.RELEASE_AFTER_FAILED_PROMOTION));
        }
        return switch (view.peers()) {
            case Peers.NotAsked _ ->
                Decisions.does(new Action.AskPeers(KnownMembers.others(view)), Rule.ASK_BEFORE_PROMOTION);
            case Peers.Asked asked -> promoted(view, asked, chosen);
        };
    }

    /**
     * The entry of the store may be as old as the backup that the store was restored from, and nobody has raced for it: the lease is let go when the cluster is led, or has gone on, elsewhere. A chosen member may lose a newer
     * timeline, and keeps its request until it is the primary.
     */
    private static Optional<Decision> promoted(View view, Peers.Asked asked, boolean chosen) {
        if (asked.hasPrimary()) {
            return release(Rule.RELEASE_PRIMARY_ALIVE);
        }
        if (NewerHistory.exists(view) && !chosen) {
            return release(Rule.RELEASE_BEHIND_TIMELINE);
        }
        if (isOutrun(view, asked)) {
            return release(Rule.RELEASE_PEER_AHEAD);
        }
        if (mustNotLead(view, asked)) {
            return release(Rule.RELEASE_NOT_SYNC);
        }
        return VanishedLeader.beforePromotion(view, asked)
                .or(() -> WatchdogArming.isImpossible(view) ? Decisions.nothing() : SyncBeforeWriting.promoted(view))
                .or(() -> NewerHistory.exists(view) ? Decisions.nothing() : requestSettled(view))
                .or(() -> promotion(view));
    }

    /** Nobody compares positions for an entry of the store that was not raced for; who wins a race has done so. */
    private static boolean isOutrun(View view, Peers.Asked asked) {
        return !view.hasWonLease()
                && Candidacy.request(view).isEmpty()
                && view.postgres() instanceof Running(ServerFacts facts)
                && asked.answers().keySet().stream()
                        .anyMatch(member -> Candidacy.preferred(view, facts, asked, member, Optional.empty())
                                .filter(Rule.PEER_AHEAD::equals)
                                .isPresent());
    }

    private static boolean mustNotLead(View view, Peers.Asked asked) {
        return view.postgres() instanceof Running(ServerFacts facts)
                && SyncEntitlement.against(view, facts, asked, view.failover()).isPresent();
    }

    private static Optional<Decision> promotion(View view) {
        return WatchdogArming.decide(view, letGo(view, Rule.RELEASE_WITHOUT_WATCHDOG))
                .or(() -> Decisions.does(new Action.Promote(), Rule.PROMOTE));
    }

    /** Whether the cluster got a newer timeline while this agent stood still between its decision and the grant. */
    private static boolean hasMovedOn(View view) {
        return view.cluster()
                .history()
                .current()
                .flatMap(newest -> view.timeline().filter(mine -> mine.isBefore(newest)))
                .isPresent();
    }

    private static Optional<Decision> requestSettled(View view) {
        Optional<FailoverRequest> request = view.failover();
        if (request.isEmpty()) {
            return Decisions.nothing();
        }
        if (view.answers().refusal().isPresent()) {
            return NamedSuccessor.kept(view);
        }
        if (!view.paused()) {
            return Decisions.does(new Action.ClearFailover(), Rule.REQUEST_DONE);
        }
        return request.orElseThrow().isSwitchover()
                ? Decisions.does(new Action.ReduceFailoverToCandidate(), Rule.REQUEST_REDUCED)
                : Decisions.nothing();
    }

    private static Optional<Decision> refused(View view) {
        if (!view.isPrimary()) {
            return Decisions.waits(Rule.LOST_STANDBY);
        }
        return view.paused()
                ? Decisions.waits(Rule.LOST_PAUSED)
                : Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.LOST);
    }

    private static Optional<Decision> underAnother(View view) {
        PostgresState postgres = view.postgres();
        if (view.isPrimary()) {
            return view.paused()
                    ? Decisions.waits(Rule.PRIMARY_BESIDE_LEADER_PAUSED)
                    : Decisions.demotes(StandbyLeader.withoutLease(view), Rule.PRIMARY_BESIDE_LEADER);
        }
        return switch (postgres) {
            case Running(ServerFacts facts) ->
                ReachableStandbys.find(view).or(() -> RunningStandby.decide(view, facts));
            case Unresponsive _, NoData _, UnreadableData _, HalfDone _, Stopped _, Starting _ ->
                UnhealthyServer.toldToStop(view).or(() -> Decisions.waits(Rule.STANDBY_SILENT_SERVER));
        };
    }

    /** This member may have promised already that nobody else leads, so that others are let in first. */
    private static Decision letGo(View view, Rule rule) {
        Optional<Decision> others = SyncBeforeGivingUp.concerns(view)
                ? SyncBeforeGivingUp.decide(view, Decisions::nothing)
                : Decisions.nothing();
        return others.orElseGet(() -> new Decision(new Action.ReleaseLease(Optional.empty()), rule));
    }

    private static Optional<Decision> release(Rule rule) {
        return Decisions.does(new Action.ReleaseLease(Optional.empty()), rule);
    }

    /**
     * A leader that reaches the store, but whom no other member reaches, gives the leadership up if the operator wants that
     * ({@code regent.yield_when_isolated_after}): no member streams from it, none of those that the store knows answers it, and
     * that has been so for long enough.
     */
    private static Optional<Decision> yieldWhenIsolated(View view) {
        Optional<Duration> limit = view.settings().failover().yieldWhenIsolatedAfter();
        boolean longEnough = limit.flatMap(wanted ->
                        view.memory().log().unheardSince().filter(since -> view.now() - since >= wanted.toNanos()))
                .isPresent();
        SortedSet<MemberName> others = KnownMembers.others(view);
        if (!longEnough || view.paused() || others.isEmpty()) {
            return Decisions.nothing();
        }
        return switch (view.peers()) {
            case Peers.NotAsked _ -> Decisions.does(new Action.AskPeers(others), Rule.ASK_WHETHER_ISOLATED);
            case Peers.Asked asked ->
                asked.reached().findAny().isPresent()
                        ? Decisions.nothing()
                        : Takeover.onceWritable(
                                view, new Decision(new Action.Demote(Demotion.GRACEFUL), Rule.YIELD_ISOLATED));
        };
    }
}
