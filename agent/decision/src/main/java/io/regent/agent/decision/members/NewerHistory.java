package io.regent.agent.decision.members;

import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.History;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects that the cluster has a newer timeline or more WAL than this member. Making this member the leader would
 * discard acknowledged commits.
 */
public final class NewerHistory {

    private NewerHistory() {}

    /**
     * Whether the history key, a member key or a peer's response shows a newer timeline. A member whose lag exceeds
     * {@code maximum_lag_on_failover} is ignored: its timeline was abandoned, for example because an older primary
     * regained the lease during a pause. It cannot be promoted, and must not block the others. Always false in a
     * standby cluster, where only the remote primary's history counts.
     */
    public static boolean exists(View view) {
        return view.timeline()
                .filter(localTimeline -> !view.isStandbyCluster())
                .filter(localTimeline ->
                        newestTimeline(view).filter(localTimeline::isBefore).isPresent())
                .isPresent();
    }

    /**
     * Whether the history key shows a newer timeline that another member began. This excludes a primary that an
     * operator restored to an older timeline, with no other leader since.
     */
    public static boolean wasBegunByAnotherMember(View view) {
        History published = view.cluster().history();
        boolean newer = view.timeline().isPresent()
                && published
                        .current()
                        .filter(view.timeline().orElseThrow()::isBefore)
                        .isPresent();
        return newer
                && published
                        .entries()
                        .getLast()
                        .newLeader()
                        .filter(leader -> !leader.equals(view.me().value()))
                        .isPresent();
    }

    /** The newest timeline in the history key, the other member keys and the peers' responses. */
    public static Optional<Timeline> newestTimeline(View view) {
        return Stream.of(view.cluster().history().current().stream(), fromMemberKeys(view), fromPeerResponses(view))
                .flatMap(timelines -> timelines)
                .max(Comparator.naturalOrder());
    }

    /** Whether a leader has published an LSN beyond {@code end} on the same timeline. */
    public static boolean isPublishedLsnAhead(View view, WalPosition end) {
        return end.timeline().equals(view.publishedTimeline())
                && view.cluster().status().optime().isAfter(end.lsn());
    }

    /** Whether {@code end} is more than {@code maximum_lag_on_failover} behind the LSN that counts in a failover. */
    public static boolean exceedsMaximumLag(View view, Lsn end) {
        return PromotionObstacle.lag(
                        end,
                        view.cluster().failoverReferenceLsn(),
                        view.settings().maximumLagOnFailover())
                .isPresent();
    }

    private static Stream<Timeline> fromMemberKeys(View view) {
        return view.otherMembers()
                .filter(member -> member.walLsn()
                        .filter(end -> exceedsMaximumLag(view, end))
                        .isEmpty())
                .flatMap(member -> member.timeline().stream());
    }

    private static Stream<Timeline> fromPeerResponses(View view) {
        return view.peers() instanceof Peers.Asked peers
                ? peers.reached()
                        .filter(peer -> !exceedsMaximumLag(view, peer.position()))
                        .flatMap(peer -> peer.timeline().stream())
                : Stream.empty();
    }
}
