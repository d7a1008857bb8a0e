package io.regent.agent.decision.members;

import io.regent.agent.view.DataSource;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import java.util.Optional;
import java.util.stream.Stream;

/** Whom this member streams from. */
public sealed interface FollowTarget {

    /** There is a server to stream from. */
    record Server(DataSource origin) implements FollowTarget {}

    /** Nobody: the log comes from the archive. */
    record Archive() implements FollowTarget {}

    /** The store does not say, so that what is set now is as good as anything. */
    record Unknown() implements FollowTarget {}

    /** What the first of the rows says that applies. */
    static FollowTarget of(View view) {
        if (view.settings().tags().nostream() || (view.holdsWrites() && view.lease() instanceof Lease.Mine)) {
            return new Archive();
        }
        if (isForRemote(view)) {
            return remote(view).<FollowTarget>map(Server::new).orElseGet(Archive::new);
        }
        return KnownMembers.upstream(view)
                .<FollowTarget>map(member -> new Server(
                        remote(view).filter(_ -> mustBypass(view, member)).orElseGet(() -> peer(member.name()))))
                .orElseGet(Unknown::new);
    }

    /**
     * The server whose timeline history the local one is compared with: the leader or, in a standby cluster, the remote
     * primary. Empty if there is no primary, as in a write hold, because pg_rewind needs one.
     */
    static Optional<DataSource> historySource(View view) {
        return view.isStandbyCluster()
                ? remote(view)
                : KnownMembers.leader(view).filter(_ -> !view.holdsWrites()).map(FollowTarget::peer);
    }

    /** Whom to start with: what is not known yet is found out when the server runs. */
    default Optional<DataSource> upstream() {
        return switch (this) {
            case Server(DataSource dataSource) -> Optional.of(dataSource);
            case Archive _, Unknown _ -> Optional.empty();
        };
    }

    /** The leader of a standby cluster follows the remote, and so does everybody while there is no leader. */
    private static boolean isForRemote(View view) {
        boolean leads = view.lease() instanceof Lease.Mine;
        boolean nobodyLeads = view.cluster().leader().isEmpty() && !view.paused();
        return view.isStandbyCluster() && (leads || nobodyLeads);
    }

    /**
     * Each member of a standby cluster is rewound to the remote on its own. One that connects to an upstream on an abandoned timeline fetches that
     * timeline's history file, and PostgreSQL then refuses its next start.
     */
    private static boolean mustBypass(View view, Member upstream) {
        boolean attached = view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && UpstreamChoice.of(peer(upstream.name()), view)
                        .flatMap(wanted -> facts.upstream().filter(wanted::isSameAs))
                        .isPresent();
        return !attached
                && !view.paused()
                && Stream.concat(Stream.of(upstream), view.cluster().leaderMember().stream())
                        .anyMatch(member -> mayBeOnAbandonedTimeline(view, member));
    }

    /** A member publishes no timeline during its rewind. */
    private static boolean mayBeOnAbandonedTimeline(View view, Member member) {
        return !member.isStreaming()
                && member.timeline()
                        .flatMap(theirs -> view.timeline().map(mine -> mine.isBefore(theirs)))
                        .orElse(true);
    }

    private static Optional<DataSource> remote(View view) {
        return view.settings()
                .standbyCluster()
                .filter(cluster -> !cluster.hosts().isEmpty())
                .map(cluster -> new DataSource.Remote());
    }

    private static DataSource peer(MemberName member) {
        return new DataSource.Peer(member);
    }
}
