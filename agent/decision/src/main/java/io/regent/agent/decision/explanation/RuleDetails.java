package io.regent.agent.decision.explanation;

import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.AutoReinitialize;
import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.data.ReinitializeQueue;
import io.regent.agent.decision.data.SelfRepair;
import io.regent.agent.decision.leaderchange.EarlyLeaseRelease;
import io.regent.agent.decision.leaderchange.FailoverCheck;
import io.regent.agent.decision.members.NewerHistory;
import io.regent.agent.decision.members.Sites;
import io.regent.agent.decision.outage.LeaderOutage;
import io.regent.agent.decision.race.Candidacy;
import io.regent.agent.decision.race.RaceBackoff;
import io.regent.agent.decision.race.UnfencedPrimary;
import io.regent.agent.decision.server.StandbyRestartQueue;
import io.regent.agent.decision.sync.LostWal;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.DataRefusal;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Outage;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.wal.ByteCount;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Supplies the member names and values that are appended to a rule's log message. */
final class RuleDetails {

    private RuleDetails() {}

    /** The details of the rule for this view; an empty string if its log message needs none. */
    static String of(View view, Rule rule) {
        return switch (rule) {
            case LAGGING, RACE_DESPITE_LAG -> lag(view);
            case BEHIND_TIMELINE, RELEASE_BEHIND_TIMELINE, OLD_PRIMARY, PAUSED_SUPERSEDED -> timelines(view);
            case PEER_AHEAD, PEER_PREFERRED, PEER_HAS_SLOTS, PEER_IN_SITE -> describeBetterCandidate(view, rule);
            case RACE_LATER -> RaceBackoff.receivesWal(view) ? "wal position moved since last heart beat loop" : "";
            case PRIMARY_ALIVE, ANOTHER_PRIMARY, RELEASE_PRIMARY_ALIVE -> primaries(view);
            case UNFENCED_PRIMARY ->
                "start the agent on %s, or stop PostgreSQL there"
                        .formatted(UnfencedPrimary.formerLeaderName(view)
                                .map(MemberName::value)
                                .orElse("its host"));
            case AWAIT_CANDIDATE ->
                view.failoverRequest()
                        .flatMap(FailoverRequest::candidate)
                        .map(MemberName::value)
                        .orElse("");
            case WAIT_FOR_LEADER ->
                view.cluster().leader().isEmpty()
                                && (view.cluster().initialization() instanceof Initialization.Done
                                        || view.hasWriteHold())
                        ? "the cluster exists in the DCS, but this member has no data and there is no leader to clone. Start a member that has data, mount the data volume, or see docs/troubleshooting.md#no-leader"
                        : "";
            case RELEASE_DURING_DEMOTION -> successor(view);
            case RELEASE_PEER_AHEAD -> describeBetterCandidate(view, Rule.PEER_AHEAD);
            case PROMOTION_FAILED -> failedPromotion(view);
            case LEAD_UNCONFIRMED -> WaitingCommits.describe(view).orElse("");
            case FAIL_OVER ->
                LeaderOutage.reason(view).map(outage -> describe(view, outage)).orElse("");
            case LEAD_UNHEALTHY, SWITCHOVER_DISK_FULL ->
                BlockedWrites.faultOfLeader(view).map(WritesBlocked::detail).orElse("");
            case DEMOTE_ON_REQUEST -> view.health().isDiskFull() ? "my disk is full" : "";
            case NOT_SYNC, RELEASE_NOT_SYNC -> syncEligibility(view);
            case TOO_FEW_VOTES -> syncEligibility(view) + peersThatLostWal(view);
            case WAIT_TO_COMPARE, START_UNCOMPARED, FOLLOW_LATER, TIMELINE_CONFLICT, DETACH_TIMELINE_CONFLICT ->
                comparisonResult(view);
            case DATA_UNREADABLE ->
                view.postgres() instanceof PostgresState.UnreadableData(String reason) ? reason : "";
            case AWAIT_HEALTHY_STANDBY, REINITIALIZE_QUEUED, REINITIALIZE_NEXT ->
                ReinitializeQueue.describeAwaited(view);
            case AUTO_REINITIALIZE -> SelfRepair.whyNothingCheaper(view).orElseGet(() -> comparisonResult(view));
            case DATA_KEPT ->
                DataRefusals.current(view).map(DataRefusal::reason).orElse("");
            case AUTO_REINITIALIZE_LATER -> AutoReinitialize.obstacle(view).orElse("");
            case START_UNREWOUND, DIVERGED_STAYS_STOPPED -> view.rewindFailure().orElse("");
            case DIVERGED_STANDBY -> view.rewindFailure().orElseGet(() -> comparisonResult(view));
            case RETRY_LATER ->
                FailedWork.current(view)
                        .map(failedWork -> failedWork.describe(view))
                        .orElse("");
            case AWAIT_RESTART, NEXT_RESTART -> StandbyRestartQueue.describeAwaited(view);
            case RESTART_REJECTING ->
                view.health().failedSessions().map(FailedSessions::reason).orElse("");
            case RESTART_UPDATED_STANDBY -> view.health().receiverFault().orElse("");
            case REQUEST_UNREADABLE -> invalidScheduledTime(view);
            case REQUEST_IMPOSSIBLE -> describeObstacles(view, peer -> FailoverCheck.obstacles(view, peer));
            case AWAIT_REPLAY, REQUEST_UNREPLAYED ->
                describeObstacles(
                        view, peer -> Stream.concat(FailoverCheck.obstacles(view, peer), peer.replayLag().stream()));
            case AWAIT_REWIND, REQUEST_DURING_REWIND ->
                view.cluster().rewindInProgressFrom(view.me()).orElse("");
            case REQUEST_REFUSED, SUCCESSOR_KEPT ->
                FailoverCheck.dcsWriteError(view).orElse("");
            case DEMOTING_ON_REQUEST, STOPPING ->
                shutdownCheckpoint(view)
                        .map(end -> describeObstacles(view, peer -> EarlyLeaseRelease.obstacles(view, peer, end)))
                        .orElse("");
            default -> "";
        };
    }

    private static String successor(View view) {
        Optional<ShutdownCheckpoint> end = shutdownCheckpoint(view)
                .or(() -> view.postgres() instanceof PostgresState.Stopped(var control, var _)
                        ? Optional.of(EarlyLeaseRelease.shutdownCheckpoint(control))
                        : Optional.empty());
        return queriedPeers(view)
                .findFirst()
                .flatMap(peers -> end.flatMap(checkpoint -> EarlyLeaseRelease.successor(view, peers, checkpoint))
                        .map(member -> "%s has received all WAL (%s)"
                                .formatted(
                                        member, peers.of(member).orElseThrow().position())))
                .orElse("");
    }

    private static String invalidScheduledTime(View view) {
        return view.invalidScheduledTime()
                .map(text -> "'%s' is not a timestamp with a time zone, such as 2030-01-31T10:00+01:00".formatted(text))
                .orElse("");
    }

    private static String lag(View view) {
        return view.facts()
                .flatMap(facts -> Candidacy.lag(view, facts))
                .map(lag -> "%s; the last leader published %s"
                        .formatted(lag.describe(), view.cluster().failoverReferenceLsn()))
                .orElse("");
    }

    private static String failedPromotion(View view) {
        return view.promotionFailedAt()
                .map(at -> "%d s ago, ttl is %d s"
                        .formatted(
                                Duration.ofNanos(view.now() - at).toSeconds(),
                                view.settings().atLeastNormalLease().ttl().toSeconds()))
                .orElse("");
    }

    /** Why the WAL could not be compared with the leader's, or where it differs. */
    private static String comparisonResult(View view) {
        return switch (view.divergence().orElse(new Divergence.Follows())) {
            case Divergence.Inconclusive(String reason) -> reason;
            case Divergence.TimelineConflict(String reason, var _) -> reason;
            case Divergence.Diverged(String reason, var _) -> reason;
            case Divergence.Follows _ -> "";
        };
    }

    /** Why the other member is the better candidate, with the values compared. Alert rules match on this wording. */
    static String whyPreferred(View view, ServerFacts facts, Peers.Asked peers, MemberName member, Rule rule) {
        Optional<PeerAnswer.Reached> competitor = peers.of(member);
        if (rule == Rule.PEER_HAS_SLOTS) {
            return "%s lacks fewer logical slots".formatted(member);
        }
        if (rule == Rule.PEER_IN_SITE) {
            return "%s is in site %s".formatted(member, Sites.of(view, member).orElseThrow());
        }
        if (rule == Rule.PEER_PREFERRED) {
            return higherPriority(
                    view,
                    member,
                    competitor.map(peer -> peer.tags().failoverPriority()).orElse(0));
        }
        boolean timelinesDiffer = competitor
                .flatMap(PeerAnswer.Reached::timeline)
                .filter(peerTimeline -> !peerTimeline.equals(facts.timeline()))
                .isPresent();
        WalPosition local = facts.position();
        return "%s: %s against %s"
                .formatted(
                        ahead(member),
                        competitor
                                .map(peer -> describeLsn(peer, timelinesDiffer))
                                .orElse("nothing"),
                        timelinesDiffer ? local : local.lsn());
    }

    /**
     * Why the given member has become the leader instead of this standby; empty if they are equally good candidates. This standby may never have
     * queried it in a leader race, because a demoted leader can name its successor.
     */
    static Optional<String> whyPreferred(View view, ServerFacts facts, Member leader) {
        Lsn published =
                view.lastWithLeader().map(before -> before.status().optime()).orElse(Lsn.NONE);
        if (published.isAfter(facts.position().lsn())) {
            return Optional.of(ahead(leader.name()));
        }
        int priority = leader.tags().failoverPriority();
        return priority > view.settings().tags().failoverPriority()
                ? Optional.of(higherPriority(view, leader.name(), priority))
                : Optional.empty();
    }

    private static String higherPriority(View view, MemberName member, int priority) {
        return "%s has equally tolerable WAL position and priority %d, while this node has priority %d"
                .formatted(member, priority, view.settings().tags().failoverPriority());
    }

    private static String ahead(MemberName member) {
        return "Wal position of %s is ahead of my wal position".formatted(member);
    }

    /** The shutdown checkpoint of a primary that is being demoted, once it is written. */
    static Optional<ShutdownCheckpoint> shutdownCheckpoint(View view) {
        return view.work() instanceof BackgroundWork.Running running ? running.shutDownAt() : Optional.empty();
    }

    private static String describeLsn(PeerAnswer.Reached peer, boolean withTimeline) {
        return peer.timeline()
                .filter(_ -> withTimeline)
                .map(timeline -> new WalPosition(timeline, peer.position()).toString())
                .orElseGet(() -> peer.position().toString());
    }

    /** Describes which members have all acknowledged commits, and how much WAL this member has. */
    private static String syncEligibility(View view) {
        Optional<String> local =
                view.facts().map(facts -> describeWal(view, facts.position().lsn(), Optional.of(facts.timeline())));
        return Synchronous.syncKey(view)
                .map(syncState -> "all acknowledged commits are on %s of %s; this member %s"
                        .formatted(
                                syncState.quorum() == 0
                                        ? "each"
                                        : "at least one out of any " + (syncState.quorum() + 1),
                                Stream.concat(Stream.of(syncState.leader()), syncState.standbys().stream())
                                        .map(MemberName::value)
                                        .distinct()
                                        .collect(Collectors.joining(", ")),
                                local.orElse("reports no LSN")))
                .orElse("");
    }

    private static String peersThatLostWal(View view) {
        return view.peers() instanceof Peers.Asked peers
                ? LostWal.peers(view, peers).stream()
                        .map(member ->
                                "; %s does not count, because it has lost WAL that it had confirmed".formatted(member))
                        .collect(Collectors.joining())
                : "";
    }

    /** Describes how much WAL a member has, and how far that is behind the last leader's published LSN. */
    static String describeWal(View view, Lsn lsn, Optional<Timeline> timeline) {
        String description = "has WAL up to " + lsn
                + timeline.map(number -> " on timeline " + number).orElse("");
        Lsn published = view.cluster().status().optime();
        long lost = lsn.bytesBehind(published);
        return lost == 0
                ? description
                : "%s, %s less than the last leader published (%s)"
                        .formatted(description, ByteCount.format(lost), published);
    }

    private static String timelines(View view) {
        if (NewerHistory.exists(view)) {
            return "mine is %s, the newest known is %s"
                    .formatted(
                            view.timeline().orElseThrow(),
                            NewerHistory.newestTimeline(view).orElseThrow());
        }
        return view.facts()
                .filter(facts -> NewerHistory.isPublishedLsnAhead(view, facts.position()))
                .map(facts -> "my WAL ends at %s, the last leader published %s"
                        .formatted(
                                facts.position().lsn(), view.cluster().status().optime()))
                .orElse("");
    }

    private static String describeBetterCandidate(View view, Rule rule) {
        Optional<MemberName> demotedLeader = view.dueFailoverRequest().flatMap(FailoverRequest::leader);
        return view.facts().stream()
                .flatMap(facts -> queriedPeers(view)
                        .flatMap(peers -> peers.answers().keySet().stream()
                                .filter(member -> Candidacy.whyPeerIsBetter(view, facts, peers, member, demotedLeader)
                                        .filter(rule::equals)
                                        .isPresent())
                                .map(member -> whyPreferred(view, facts, peers, member, rule))))
                .findFirst()
                .orElse("");
    }

    private static String primaries(View view) {
        return queriedPeers(view)
                .flatMap(peers -> peers.answers().keySet().stream()
                        .filter(member -> peers.of(member)
                                .filter(PeerAnswer.Reached::accepting)
                                .isPresent()))
                .map(MemberName::value)
                .collect(Collectors.joining(", "));
    }

    /** Lists each queried member with the reason why it cannot be the successor. */
    private static String describeObstacles(
            View view, Function<PeerAnswer.Reached, Stream<PromotionObstacle>> obstacles) {
        return queriedPeers(view)
                .flatMap(peers -> peers.answers().entrySet().stream())
                .map(entry -> entry.getKey()
                        + switch (entry.getValue()) {
                            case PeerAnswer.Unreached(String cause, boolean _) -> " is unreachable (" + cause + ")";
                            case PeerAnswer.Reached reached ->
                                ": "
                                        + obstacles
                                                .apply(reached)
                                                .findFirst()
                                                .map(PromotionObstacle::describe)
                                                .or(() -> view.cluster()
                                                        .member(entry.getKey())
                                                        .flatMap(Member::leaderVipProblem))
                                                .or(() -> Optional.of(
                                                                new PromotionObstacle.OutdatedIndexes().describe())
                                                        .filter(_ -> Fitness.hasOutdatedIndexes(
                                                                view.cluster(), entry.getKey())))
                                                .orElse("eligible, but not the candidate");
                        })
                .collect(Collectors.joining("; "));
    }

    private static Stream<Peers.Asked> queriedPeers(View view) {
        return view.peers() instanceof Peers.Asked peers ? Stream.of(peers) : Stream.empty();
    }

    private static String describe(View view, Outage outage) {
        Optional<String> detail = switch (outage) {
            case SESSIONS_FAIL -> view.health().failedSessions().map(FailedSessions::reason);
            case UNCONFIRMED -> WaitingCommits.describe(view);
            default -> Optional.empty();
        };
        return outage.description() + detail.map(" (%s)"::formatted).orElse("");
    }
}
