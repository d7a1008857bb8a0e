package io.regent.agent.decision.data;

import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.OperationKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses the member from which this one copies its data directory. */
public final class CloneSource {

    private CloneSource() {}

    /**
     * The member to clone. The first choice is a running standby with the {@code clonefrom} tag, the second (only with
     * {@code self_repair}) a healthy streaming standby, and the last the leader. The choice among several standbys
     * depends on this member's name, to spread the load. It is never this member, even if the DCS names it as the
     * leader. Sources in this member's site, including the leader, take precedence over all others. A member that
     * {@linkplain #isListedInSyncKey the sync key lists} clones only the leader. A damaged standby is never
     * chosen, and a damaged leader only as the last resort, which {@link DataGate} refuses if this member has data.
     *
     * @param fromLeader whether only the leader may be cloned
     */
    public static Optional<DataSource> choose(View view, boolean fromLeader) {
        boolean onlyLeader = fromLeader || isListedInSyncKey(view);
        return choose(view, onlyLeader, view.settings().site())
                .or(() -> choose(view, onlyLeader, Optional.empty()))
                .or(() -> leader(view, _ -> true));
    }

    private static boolean isSound(Member member) {
        return member.data().damage().isEmpty();
    }

    private static Optional<DataSource> choose(View view, boolean fromLeader, Optional<String> site) {
        Optional<DataSource> standby = standbyToClone(
                        view, site, member -> member.tags().clonefrom())
                .or(() -> standbyToClone(view, site, member -> mayCloneInsteadOfLeader(view, member)));
        if (standby.isPresent() && !fromLeader) {
            return standby;
        }
        return leader(view, leader -> leader.matchesSite(site) && isSound(leader));
    }

    private static Optional<DataSource> leader(View view, Predicate<Member> suitable) {
        return view.cluster()
                .leaderMember()
                .filter(leader -> leader.isRunning() && leader.connUrl().isPresent())
                .filter(suitable)
                .map(Member::name)
                .filter(name -> !name.equals(view.me()))
                .map(DataSource.Peer::new);
    }

    private static Optional<DataSource> standbyToClone(View view, Optional<String> site, Predicate<Member> suitable) {
        List<MemberName> names = view.cluster().members().stream()
                .filter(member -> member.isRunning() && member.connUrl().isPresent() && member.matchesSite(site))
                .filter(suitable)
                .filter(CloneSource::isSound)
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
                && standby.timeline().equals(view.leaderTimeline())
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
