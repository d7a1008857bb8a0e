package io.regent.agent.decision.members;

import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.util.Optional;

/** The sites of the members, and the site in which the next leader should be. */
public final class Sites {
    private Sites() {}

    /** The member's site. It is also known if the member key has expired since the cluster last had a leader. */
    public static Optional<String> of(View view, MemberName member) {
        return member.equals(view.me())
                ? view.settings().site()
                : view.cluster()
                        .member(member)
                        .or(() -> view.lastWithLeader().flatMap(cluster -> cluster.member(member)))
                        .flatMap(Member::site);
    }

    /** The site of the last leader, with a fallback for a wiped DCS, which has no status key. */
    public static Optional<String> current(View view) {
        return view.cluster()
                .status()
                .currentSite()
                .or(() -> view.lastWithLeader().flatMap(Cluster::leaderMember).flatMap(Member::site));
    }

    /** Whether the member is in the site that a switchover asks for or, without such a request, in the last leader's. */
    public static boolean isPreferred(View view, MemberName member) {
        Optional<String> preferred =
                view.dueFailoverRequest().flatMap(FailoverRequest::site).or(() -> current(view));
        return preferred.isPresent() && preferred.equals(of(view, member));
    }

    /** False if the request asks for another site than the member's. */
    public static boolean satisfies(View view, MemberName member, Optional<FailoverRequest> request) {
        Optional<String> wanted = request.flatMap(FailoverRequest::site);
        return wanted.isEmpty() || wanted.equals(of(view, member));
    }
}
