package io.regent.agent.decision.members;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Selects the other members that this one queries or streams from. */
public final class MemberSelection {

    private MemberSelection() {}

    /**
     * The other members to query: those in the DCS now, those in the last DCS read that showed a leader, and those in the failsafe topology. The last
     * two groups keep an expired member key from hiding a better candidate.
     */
    public static SortedSet<MemberName> others(View view) {
        var others = new TreeSet<MemberName>();
        Stream.concat(
                        view.lastWithLeader().stream().map(Cluster::members).flatMap(List::stream),
                        view.cluster().members().stream())
                .filter(member -> member.apiUrl().isPresent())
                .map(Member::name)
                .filter(name -> !name.equals(view.me()))
                .forEach(others::add);
        if (view.settings().failsafe()) {
            others.addAll(FailsafeTopology.voters(view).keySet());
        }
        return others;
    }

    /** The question to all {@link #others}. */
    public static Optional<Decision> query(View view, Rule rule) {
        return Decisions.of(new Action.QueryPeers(others(view)), rule);
    }

    /**
     * Whether another member is bootstrapping the cluster now, according to both the initialize key and its member key. An initialize key without
     * such a member was left by an interrupted bootstrap.
     */
    public static boolean isAnotherBootstrapping(View view) {
        return view.cluster().initialization() instanceof Initialization.InProgress
                && view.otherMembers().anyMatch(MemberSelection::mayBeBootstrapping);
    }

    private static boolean mayBeBootstrapping(Member member) {
        return member.isRunningPrimary()
                || member.isIn(MemberState.INITDB, MemberState.CUSTOM_BOOTSTRAP, MemberState.BOOTSTRAP_STARTING);
    }

    /** The leader, unless it is this member. Callers remove no data without one, because this member may have the newest data. */
    public static Optional<MemberName> leader(View view) {
        return view.cluster().leader().filter(name -> !name.equals(view.me()));
    }

    /** Whether the leader's member key shows that its promotion is complete. */
    public static boolean isLeaderPromoted(View view) {
        return view.cluster()
                .leaderMember()
                .flatMap(Member::role)
                .filter(MemberRole::isLeader)
                .isPresent();
    }

    /**
     * The member to stream from. That is the {@code replicatefrom} member if it is running and the chain of upstreams has no loop, and otherwise the
     * leader. Empty for a member with the {@code nostream} tag, which gets its WAL only from the archive.
     */
    static Optional<Member> upstream(View view) {
        if (view.settings().tags().nostream()) {
            return Optional.empty();
        }
        Optional<Member> wanted = view.settings()
                .tags()
                .replicatefrom()
                .filter(name -> !name.equals(view.me()))
                .flatMap(view.cluster()::member)
                .filter(Member::isRunning)
                .filter(member -> hasNoUpstreamLoop(view, member));
        return wanted.or(() -> view.cluster().leaderMember())
                .filter(member -> !member.name().equals(view.me()))
                .filter(member -> member.connUrl().isPresent());
    }

    /** Whether the {@code replicatefrom} chain that begins at {@code first} neither leads back to this member nor contains a loop. */
    private static boolean hasNoUpstreamLoop(View view, Member first) {
        var visited = new TreeSet<MemberName>();
        visited.add(view.me());
        Optional<Member> next = Optional.of(first);
        while (next.isPresent()) {
            Member member = next.orElseThrow();
            if (!visited.add(member.name())) {
                return false;
            }
            next = view.cluster().isLedBy(member.name())
                    ? Optional.empty()
                    : member.tags().replicatefrom().flatMap(view.cluster()::member);
        }
        return true;
    }

    /** Whether the member has outdated indexes, and no manual failover names it. */
    public static boolean isRuledOutByIndexes(View view, MemberName member, Optional<FailoverRequest> request) {
        return Fitness.hasOutdatedIndexes(view.cluster(), member)
                && request.filter(manual -> !manual.isSwitchover())
                        .flatMap(FailoverRequest::candidate)
                        .filter(member::equals)
                        .isEmpty();
    }
}
