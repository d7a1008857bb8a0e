package io.regent.agent.decision.members;

import io.regent.agent.decision.failsafe.FailsafeTopology;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.operation.OperationKind;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Selects the other members that this one queries, streams from or clones. */
public final class MemberSelection {

    private MemberSelection() {}

    /**
     * The other members to query: those in the DCS now, those in the last DCS read that showed a leader, and those in the failsafe topology. The last
     * two groups keep an expired member key from hiding a better candidate.
     */
    public static SortedSet<MemberName> others(View view) {
        var others = new TreeSet<MemberName>();
        Stream.concat(
                        view.memory().leadership().lastLed().stream()
                                .map(Cluster::members)
                                .flatMap(List::stream),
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

    /**
     * Whether another member is bootstrapping the cluster now, according to both the initialize key and its member key. An initialize key without
     * such a member was left by an interrupted bootstrap.
     */
    public static boolean isAnotherBootstrapping(View view) {
        return view.cluster().initialization() instanceof Initialization.InProgress
                && view.cluster().members().stream()
                        .filter(member -> !member.name().equals(view.me()))
                        .anyMatch(MemberSelection::mayBeBootstrapping);
    }

    private static boolean mayBeBootstrapping(Member member) {
        boolean runsPrimary = member.isRunning()
                && member.role().filter(MemberRole.PRIMARY::equals).isPresent();
        return runsPrimary
                || member.state()
                        .filter(List.of(
                                MemberState.INITDB.text(),
                                MemberState.CUSTOM_BOOTSTRAP.text(),
                                MemberState.BOOTSTRAP_STARTING.text())::contains)
                        .isPresent();
    }

    /** The leader, unless it is this member. Callers remove no data without one, because this member may have the newest data. */
    public static Optional<MemberName> leader(View view) {
        return view.cluster().leader().filter(name -> !name.equals(view.me()));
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

    /**
     * The member to clone. The first choice is a running standby with the {@code clonefrom} tag, the second (only with
     * {@code self_repair}) a healthy streaming standby, and the last the leader. The choice among several standbys
     * depends on this member's name, to spread the load. It is never this member, even if the DCS names it as the
     * leader. Sources in this member's site, including the leader, take precedence over all others. A member that
     * {@linkplain #isListedInSyncKey the sync key lists} clones only the leader.
     *
     * @param fromLeader whether only the leader may be cloned
     */
    public static Optional<DataSource> cloneSource(View view, boolean fromLeader) {
        boolean onlyLeader = fromLeader || isListedInSyncKey(view);
        return cloneSource(view, onlyLeader, view.settings().site())
                .or(() -> cloneSource(view, onlyLeader, Optional.empty()));
    }

    private static Optional<DataSource> cloneSource(View view, boolean fromLeader, Optional<String> site) {
        Optional<DataSource> standby = standbyToClone(
                        view, site, member -> member.tags().clonefrom())
                .or(() -> standbyToClone(view, site, member -> mayCloneInsteadOfLeader(view, member)));
        if (standby.isPresent() && !fromLeader) {
            return standby;
        }
        return view.cluster()
                .leaderMember()
                .filter(leader -> leader.isRunning() && leader.connUrl().isPresent() && leader.matchesSite(site))
                .map(Member::name)
                .filter(name -> !name.equals(view.me()))
                .map(DataSource.Peer::new);
    }

    private static Optional<DataSource> standbyToClone(View view, Optional<String> site, Predicate<Member> suitable) {
        List<MemberName> names = view.cluster().members().stream()
                .filter(member -> member.isRunning() && member.connUrl().isPresent() && member.matchesSite(site))
                .filter(suitable)
                .map(Member::name)
                .filter(name -> !name.equals(view.me()) && !view.cluster().isLedBy(name))
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new DataSource.Peer(names.get(Math.floorMod(view.me().hashCode(), names.size()))));
    }

    /** Whether {@code self_repair} clones this standby instead of the leader. After a failed clone it does not, in case the standby was the cause. */
    private static boolean mayCloneInsteadOfLeader(View view, Member standby) {
        boolean wanted = view.settings().rejoining().selfRepair()
                && view.wantsPrimary()
                && OperationKind.describeOpenOperations(view.cluster()).isEmpty()
                && FailedWork.current(view)
                        .filter(failure -> failure.task() == Task.CLONE)
                        .isEmpty();
        return wanted
                && standby.isStreaming()
                && standby.timeline().isPresent()
                && standby.timeline().equals(view.cluster().leaderMember().flatMap(Member::timeline))
                && standby.replayPauseOrDelay().isEmpty()
                && standby.problem().isEmpty()
                && !standby.data().restartAnnounced();
    }

    /**
     * Whether the sync key lists this member. It can then vote in a failover, or win it, as soon as it runs again. So its new data must have every
     * acknowledged commit. Only a {@code pg_basebackup} of the leader guarantees that.
     */
    public static boolean isListedInSyncKey(View view) {
        return Synchronous.isOn(view)
                && Synchronous.syncState(view)
                        .filter(sync -> sync.includes(view.me()))
                        .isPresent();
    }
}
