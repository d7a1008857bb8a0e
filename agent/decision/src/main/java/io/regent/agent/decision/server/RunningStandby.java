package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.data.SelfRepair;
import io.regent.agent.decision.leaderchange.NamedSuccessor;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.decision.members.UpstreamChoice;
import io.regent.agent.decision.slots.SlotCopying;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberRole;
import io.regent.postgres.Divergence;
import io.regent.postgres.PendingRestart;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Timeline;
import java.time.Duration;
import java.util.Optional;

/** Decides for a running standby. It must stream from the right upstream, and must not follow a leader from whose history it has diverged. */
public final class RunningStandby {

    private static final Duration COMPARE_AGAIN_WITHIN = Duration.ofMillis(100);

    private RunningStandby() {}

    public static Optional<Decision> decide(View view, ServerFacts facts) {
        if (FollowTarget.of(view) instanceof FollowTarget.Unknown) {
            return Decisions.waits(Rule.LEADER_UNKNOWN);
        }
        return NamedSuccessor.awaitPromotion(view, NamedSuccessor.HEAD_START)
                .or(() -> diverged(view, facts))
                .or(() -> changeUpstream(view, facts)
                        .flatMap(follow -> interruptsStreaming(view, facts)
                                ? StandbyRestartQueue.decide(view, follow)
                                : Optional.of(follow)))
                .or(() -> SelfRepair.ofRemovedWal(view))
                .or(() -> StallRepair.decide(view))
                .or(() -> restartAfterUpdate(view, facts)
                        .or(() -> RejectingStandby.decide(view, facts))
                        .or(() -> SlotCopying.decide(view, facts))
                        .flatMap(restart -> StandbyRestartQueue.decide(view, restart)))
                .or(() -> Decisions.waits(view.isStandbyLeader() ? Rule.STANDBY_LEADER : Rule.STANDBY));
    }

    /**
     * Whether changing the upstream would interrupt working replication: the change needs a restart (before PostgreSQL
     * 13), and this standby receives the current primary's WAL. After a change of leader no standby receives that WAL
     * yet, so all may restart at once.
     */
    private static boolean interruptsStreaming(View view, ServerFacts facts) {
        return !facts.followsByReload()
                && !view.leaderChanged()
                && facts.isStreaming()
                && view.cluster()
                        .leaderMember()
                        .filter(leader -> leader.role().equals(Optional.of(MemberRole.PRIMARY)))
                        .flatMap(Member::timeline)
                        .equals(Optional.of(facts.timeline()));
    }

    /**
     * Restarts a standby after a minor update of PostgreSQL, if the old postmaster cannot load the updated {@code libpqwalreceiver} and so would
     * never stream again. The restart clears the pending restart, so it happens only once.
     */
    private static Optional<Decision> restartAfterUpdate(View view, ServerFacts facts) {
        boolean needed = view.health().receiverFault().isPresent()
                && facts.upstream().isPresent()
                && facts.pendingRestart().stream().anyMatch(PendingRestart::isUpdate);
        return needed && !view.paused()
                ? Decisions.of(new Action.RestartStandby(), Rule.RESTART_UPDATED_STANDBY)
                : Decisions.none();
    }

    private static Optional<Decision> diverged(View view, ServerFacts facts) {
        Optional<DataSource> historySource = FollowTarget.historySource(view);
        boolean nothingToFollow = view.paused()
                && !Synchronous.commitsWait(view)
                && changeUpstream(view, facts).isEmpty();
        if (nothingToFollow || historySource.isEmpty() || !comparisonIsDue(view, facts)) {
            return Decisions.none();
        }
        if (view.divergence().isEmpty()) {
            return Decisions.of(new Action.CheckDivergence(historySource.orElseThrow()), Rule.COMPARE);
        }
        Rule stuck = view.isStandbyLeader() ? Rule.DIVERGED_STANDBY_LEADER : Rule.DIVERGED_STANDBY;
        return switch (view.divergence().orElseThrow()) {
            case Divergence.Follows _ -> Decisions.none();
            case Divergence.Inconclusive _ ->
                needsDivergenceCheck(view) && changeUpstream(view, facts).isPresent()
                        ? followLater(view)
                        : Decisions.none();
            case Divergence.Diverged _ -> onOtherTimeline(view, facts, historySource.orElseThrow(), stuck);
            case Divergence.TimelineConflict _ -> irreconcilable(view, facts, historySource.orElseThrow());
        };
    }

    /** A comparison can fail because the leader is being promoted at that moment. Its first commits may wait for this standby, so it tries again soon. */
    private static Optional<Decision> followLater(View view) {
        return Synchronous.commitsWait(view)
                        && !view.paused()
                        && (view.leaderChanged() || !MemberSelection.isLeaderPromoted(view))
                ? Decisions.rechecksWithin(COMPARE_AGAIN_WITHIN, Rule.FOLLOW_LATER)
                : Decisions.waits(Rule.FOLLOW_LATER);
    }

    /**
     * Decides for a standby whose WAL goes beyond the point where the leader's timeline forked. It must not connect to a primary whose commits wait
     * for standbys. It would report the end of its own WAL, which PostgreSQL takes for the confirmation of every commit before that LSN.
     */
    private static Optional<Decision> onOtherTimeline(
            View view, ServerFacts facts, DataSource historySource, Rule stuck) {
        if (!Synchronous.commitsWait(view)) {
            return view.paused()
                    ? Decisions.none()
                    : Rejoin.decide(view, historySource).or(() -> Decisions.waits(stuck));
        }
        Optional<Decision> rejoin = view.paused() ? Decisions.none() : Rejoin.decide(view, historySource);
        boolean isConnected =
                facts.upstream().isPresent() && changeUpstream(view, facts).isEmpty();
        return rejoin.filter(next -> !(next.action() instanceof Action.Wait))
                .or(() -> isConnected ? Decisions.of(new Action.Follow(Optional.empty()), stuck) : rejoin)
                .or(() -> Decisions.waits(stuck));
    }

    /**
     * Decides for a standby whose WAL differs from the leader's on the same timeline ID. Only reinitializing helps, and
     * until then the leader's WAL must not reach this standby. So the standby disconnects from any upstream, even from
     * a former leader, which would pass on the new leader's WAL once it is reinitialized.
     */
    private static Optional<Decision> irreconcilable(View view, ServerFacts facts, DataSource historySource) {
        Optional<Decision> reinitialize = view.paused() ? Decisions.none() : Rejoin.decide(view, historySource);
        if (reinitialize.filter(next -> !(next.action() instanceof Action.Wait)).isPresent()) {
            return reinitialize;
        }
        return facts.upstream().isPresent()
                ? Decisions.of(new Action.Follow(Optional.empty()), Rule.DETACH_TIMELINE_CONFLICT)
                : reinitialize.or(() -> Decisions.waits(Rule.TIMELINE_CONFLICT));
    }

    /**
     * Whether the upstream may be followed only after its WAL was compared with the local WAL. PostgreSQL refuses to stream from a timeline that
     * forked before the end of the local WAL, but only after the standby has reported that LSN. And it assumes that timelines with the same ID are identical, including those in the leader's history,
     * which is false if two servers were promoted independently.
     */
    static boolean needsDivergenceCheck(View view) {
        return FollowTarget.of(view)
                .upstream()
                .flatMap(dataSource -> FollowTarget.historySource(view).filter(dataSource::equals))
                .isPresent();
    }

    private static boolean leaderIsOnOtherTimeline(View view, Timeline localTimeline) {
        return view.leaderTimeline()
                .filter(leaderTimeline -> !leaderTimeline.equals(localTimeline))
                .isPresent();
    }

    /**
     * Whether the timeline histories must be compared. That is needed after a change of leader, and if this standby is not streaming while the leader
     * is on another timeline. The leader's timeline can also be older, because a cluster that becomes a standby cluster again is rewound. A standby
     * leader gets no notice of a failover in the remote cluster, so it compares whenever it is not streaming.
     */
    private static boolean comparisonIsDue(View view, ServerFacts facts) {
        boolean mayHaveDiverged =
                !facts.isStreaming() && (leaderIsOnOtherTimeline(view, facts.timeline()) || view.isStandbyLeader());
        return view.memory().replication().divergenceDue()
                || view.leaderChanged()
                || mayHaveDiverged
                || StallRepair.isStuckWithoutCause(view)
                || isUpstreamChangeUnfinished(view);
    }

    /**
     * Whether the switch to a new upstream has just failed, or has left the standby without any. The old upstream may have sent WAL since the
     * last comparison.
     */
    public static boolean isUpstreamChangeUnfinished(View view) {
        return view.hasSucceeded(Task.FOLLOW)
                ? view.facts().flatMap(ServerFacts::upstream).isEmpty()
                        && !view.settings().tags().nostream()
                : view.hasFailed(Task.FOLLOW);
    }

    /** A decision to change the upstream; empty if the standby is already configured for the right one, or if the right one is unknown. */
    static Optional<Decision> changeUpstream(View view, ServerFacts facts) {
        return switch (FollowTarget.of(view)) {
            case FollowTarget.Unknown _ -> Decisions.none();
            case FollowTarget.Archive _ ->
                facts.upstream().isEmpty()
                        ? Decisions.none()
                        : Decisions.of(new Action.Follow(Optional.empty()), Rule.FOLLOW_ARCHIVE);
            case FollowTarget.Server(DataSource dataSource) ->
                UpstreamChoice.of(dataSource, view)
                        .filter(wanted ->
                                !facts.upstream().filter(wanted::isSameAs).isPresent())
                        .map(wanted ->
                                new Decision(new Action.Follow(Optional.of(dataSource)), rule(view, dataSource)));
        };
    }

    private static Rule rule(View view, DataSource dataSource) {
        return switch (dataSource) {
            case DataSource.Peer _ -> Rule.FOLLOW;
            case DataSource.Remote _ -> view.isStandbyLeader() ? Rule.LEAD_STANDBY_CLUSTER : Rule.FOLLOW_REMOTE;
        };
    }

    /** Whether this standby streams from its intended upstream, on the leader's timeline. */
    public static boolean streamsFromLeader(View view) {
        boolean streaming = view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.isStreaming()
                && view.leaderTimeline().filter(facts.timeline()::equals).isPresent()
                && changeUpstream(view, facts).isEmpty();
        return streaming && !view.leaderChanged();
    }
}
