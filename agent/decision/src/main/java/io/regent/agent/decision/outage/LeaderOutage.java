package io.regent.agent.decision.outage;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.leaderchange.StartInPlace;
import io.regent.agent.decision.leaderchange.SyncBeforeLeaseRelease;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.sync.StalledStreams;
import io.regent.agent.decision.sync.SyncEligibility;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether the leader gives up the lease because a new client cannot get a commit acknowledged. It does when an {@link Outage} is
 * {@linkplain OutageLimits overdue} and a {@linkplain OutageSuccessors successor} could end it. Otherwise it stays, because an unhealthy leader is better than none.
 */
public final class LeaderOutage {

    /**
     * These are judged before the renewal, which may extend the lease even if its response is lost. Processes on a hung disk may never be seen to exit, so
     * that lease is left to expire, and the fence needs no disk.
     */
    private static final Set<Outage> BEFORE_RENEWAL = EnumSet.of(Outage.DISK_HANGS, Outage.DEMOTED_REPEATEDLY);

    /** The repairs and the standbys' proofs each need an HA cycle of the leader. It runs that often for the first seconds of an outage. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration RECHECKS_FROM = Duration.ofMillis(1_500);
    private static final Duration RECHECKS_UNTIL = Duration.ofSeconds(15);

    private LeaderOutage() {}

    /** Decides while the DCS names this member as the leader, and the lease has not been renewed in this HA cycle. */
    public static Optional<Decision> decideBeforeRenewal(View view) {
        return view.lease() instanceof Lease.Claimed ? decideOnOverdue(view) : Decisions.none();
    }

    /** Decides with a confirmed lease. */
    public static Optional<Decision> decide(View view) {
        return view.lease() instanceof Lease.Held ? decideOnOverdue(view) : Decisions.none();
    }

    /** Decides for a primary that could acquire the vacant lease. Call after the peers were queried. */
    public static Optional<Decision> decideBeforeReacquiring(View view) {
        return reason(view).flatMap(_ -> Decisions.demotes(Demotion.IMMEDIATE_NOLOCK, Rule.FAIL_OVER));
    }

    /** The outage for which this member gives up the lease. */
    public static Optional<Outage> reason(View view) {
        return overdue(view)
                .filter(outage -> awaitsDemotion(view, outage)
                        || needsSyncKeyChange(view, outage)
                        || OutageSuccessors.check(view, outage) == FailoverCheck.YES)
                .findFirst();
    }

    /** Whether the decision gives up the lease for one of these outages. */
    public static boolean failsOverFor(View view, Decision decision, Outage... outages) {
        return decision.rule() == Rule.FAIL_OVER
                && reason(view).filter(List.of(outages)::contains).isPresent();
    }

    /**
     * Whether this member stays out of the leader race after repeated outages of its own. Call after the peers were queried. It races after all if the
     * lease stays vacant for {@code ttl}, and for at least 20 seconds, because the others may be deferring too.
     */
    public static boolean defersToOthers(View view) {
        boolean afterCrashes = view.memory().server().crashes().gaveUpAt().isPresent()
                && OutageSuccessors.check(view, Outage.CRASHED_REPEATEDLY) == FailoverCheck.YES;
        boolean afterDemotions = OutageLimits.isDemotedTooOften(view)
                && OutageSuccessors.check(view, Outage.DEMOTED_REPEATEDLY) == FailoverCheck.YES;
        return !view.isLeaderlessForTtl() && (afterCrashes || afterDemotions);
    }

    /**
     * The standbys that should refuse this primary's failsafe check if they reach the DCS, because its clients cannot commit and a failover loses nothing.
     * Without the DCS no stream is repaired and no standby can prove anything, so the limits are short.
     */
    public static List<MemberName> successorsInFailsafeMode(View view) {
        // If this primary reads a vacant lease and cannot acquire it, the DCS rejects writes, also those of a standby.
        boolean seesVacantLease =
                view.dcs() instanceof DcsView.Seen && view.cluster().leader().isEmpty();
        boolean cannotCommit = OutageLimits.isUnhealthy(view)
                || view.health()
                        .failedSessions()
                        .filter(_ -> view.settings().fencing().failsOverQuickly())
                        .isPresent()
                || OutageLimits.isOverdue(view, Outage.DISK_FULL)
                || Episodes.hasLasted(view, Outage.UNCONFIRMED, WaitingCommits.ACKNOWLEDGEMENT_LIMIT);
        Set<MemberName> standbys = view.settings().boundsOutages() && cannotCommit
                ? MemberSelection.others(view)
                : StalledStreams.blockingCommits(view);
        List<MemberName> eligible = standbys.stream()
                .filter(name -> view.cluster()
                        .member(name)
                        .filter(member -> !member.tags().allowsPromotion())
                        .isEmpty())
                .filter(name -> SyncEligibility.mayBeNextLeader(view, name))
                .toList();
        return Synchronous.isOn(view) && !seesVacantLease && SyncEligibility.allowsOneOf(view, eligible)
                ? eligible
                : List.of();
    }

    /** How soon the leader needs its next HA cycle; empty if the regular one will do. */
    public static Optional<Duration> recheckWithin(View view) {
        boolean urgent = Stream.of(Outage.SESSIONS_FAIL, Outage.UNREACHABLE, Outage.UNCONFIRMED)
                .anyMatch(outage ->
                        Episodes.hasLasted(view, outage, outage == Outage.UNCONFIRMED ? RECHECKS_FROM : Duration.ZERO)
                                && !Episodes.hasLasted(view, outage, RECHECKS_UNTIL));
        return Optional.of(RECHECK_INTERVAL)
                .filter(_ -> urgent && view.settings().timing().isShort() && view.lease() instanceof Lease.Held);
    }

    private static Stream<Outage> overdue(View view) {
        return Stream.of(Outage.values())
                .filter(outage -> !view.paused()
                        && switch (view.lease()) {
                            case Lease.Claimed _ -> BEFORE_RENEWAL.contains(outage);
                            case Lease.Held _ -> !BEFORE_RENEWAL.contains(outage);
                            case Lease.Vacant _ -> outage == Outage.DISK_HANGS || outage == Outage.NO_RESPONSE;
                            case Lease.Lost _, Lease.HeldByOther _, Lease.Unknown _ -> false;
                        })
                .filter(outage -> OutageLimits.isOverdue(view, outage));
    }

    private static Optional<Decision> decideOnOverdue(View view) {
        return overdue(view).flatMap(outage -> decideOn(view, outage).stream()).findFirst();
    }

    private static Optional<Decision> decideOn(View view, Outage outage) {
        if (awaitsDemotion(view, outage)) {
            return Decisions.waits(Rule.FAIL_OVER);
        }
        return needsSyncKeyChange(view, outage)
                ? SyncBeforeLeaseRelease.decide(view, () -> giveUpLease(view, outage))
                : OutageSuccessors.check(view, outage).then(view, () -> giveUpLease(view, outage));
    }

    private static boolean awaitsDemotion(View view, Outage outage) {
        return outage == Outage.DISK_HANGS && view.lease() instanceof Lease.Claimed && view.isRunning(Task.DEMOTE);
    }

    private static boolean needsSyncKeyChange(View view, Outage outage) {
        return outage == Outage.NOT_PRIMARY && SyncBeforeLeaseRelease.applies(view);
    }

    private static Optional<Decision> giveUpLease(View view, Outage outage) {
        return Optional.of(outage)
                .filter(Outage.DISK_FULL::equals)
                .flatMap(_ -> OutageSuccessors.switchoverToFreeSpace(view))
                .flatMap(request -> Decisions.of(new Action.NameSuccessor(request), Rule.SWITCHOVER_DISK_FULL))
                .or(() -> FailoverCheck.afterTestWrite(view, new Decision(action(view, outage), Rule.FAIL_OVER)));
    }

    /** A server that was asked to promote may become a primary at any moment, so it is stopped before the lease is released, like a primary. */
    private static Action action(View view, Outage outage) {
        boolean isStandby = !view.isPrimary() && !view.startsAsPrimary();
        if (!view.isBusy()
                && (BEFORE_RENEWAL.contains(outage) ? isStandby : view.postgres() instanceof PostgresState.Stopped)) {
            return new Action.ReleaseLease(
                    outage == Outage.NOT_PRIMARY ? StartInPlace.finalLsn(view) : Optional.empty());
        }
        // Open sessions still commit, and only a clean shutdown sends the commits that waited for no standby.
        boolean graceful =
                outage == Outage.ISOLATED || (outage == Outage.SESSIONS_FAIL && !FailoverCheck.losesNothing(view));
        return new Action.Demote(graceful ? Demotion.GRACEFUL : Demotion.IMMEDIATE);
    }
}
