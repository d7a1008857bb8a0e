package io.regent.restapi.summary;

import static io.regent.restapi.summary.Trouble.Severity.CRITICAL;
import static io.regent.restapi.summary.Trouble.Severity.WARNING;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.Drain;
import io.regent.dcs.Fitness;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.Quorum;
import io.regent.dcs.Survival;
import io.regent.dcs.SurvivalGoal;
import io.regent.dcs.TakeoverObstacle;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.RolloutRun;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.SlotName;
import io.regent.restapi.summary.Trouble.Next;
import io.regent.restapi.summary.Trouble.Severity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is wrong with a cluster, as far as a reading of it tells. */
public final class Troubles {

    /** Whether the reading is of now. */
    public enum Store {
        ANSWERS,
        /** Who leads is not known then, so that it means nothing when nobody is named. */
        SILENT
    }

    private static final Set<MemberState> DOWN = EnumSet.of(
            MemberState.INITDB_FAILED,
            MemberState.CUSTOM_BOOTSTRAP_FAILED,
            MemberState.START_FAILED,
            MemberState.RESTART_FAILED,
            MemberState.STOPPED,
            MemberState.STOP_FAILED,
            MemberState.CRASHED);

    private static final Next START_IT = new Next("Start its host or its agent. The member rejoins automatically.");

    private final Cluster cluster;
    private final Advice advice;
    private final ClusterModes modes;
    private final long lagLimit;
    private final UpgradeRecord upgrade;

    /**
     * @param lagLimit {@code maximum_lag_on_failover}, in bytes
     */
    public Troubles(Cluster cluster, Advice advice, long lagLimit) {
        this.cluster = cluster;
        this.advice = advice;
        this.modes = ClusterModes.of(cluster);
        this.lagLimit = lagLimit;
        this.upgrade = UpgradeRecord.in(cluster);
    }

    /**
     * All there is, the worst first.
     *
     * @param missing members that are known not to be there any more, and when they last were
     */
    public List<Trouble> all(Store store, Map<String, Instant> missing) {
        return all(store, missing, blockedWrites(cluster, store));
    }

    /** Without the DCS the records are what the members have just answered, and that of a primary is the last word. */
    public static Optional<WritesBlocked> blockedWrites(Cluster cluster, Store store) {
        if (store == Store.ANSWERS) {
            return WritesBlocked.in(cluster);
        }
        return cluster.leaderMember().map(List::of).orElseGet(cluster::members).stream()
                .flatMap(member -> member.writesBlocked().stream())
                .findFirst();
    }

    /** The same for an agent, which knows more of blocked writes than the DCS shows. */
    public List<Trouble> all(Store store, Map<String, Instant> missing, Optional<WritesBlocked> blocked) {
        if (upgrade.keepsWritersOut() && upgrade.hasWork()) {
            return withUpgrade().stream().toList();
        }
        if (RestoreRecord.in(cluster).ownsPause()) {
            // servers are stopped on purpose, and the usual advice would get in the way
            return Stream.concat(withRestore().stream(), withRollout().stream()).toList();
        }
        return Stream.of(
                        blocked
                                .filter(cause -> !isReportedAsRestore(cause))
                                .map(this::withWrites)
                                .or(() -> withLeader(store))
                                .stream(),
                        cluster.members().stream().flatMap(member -> withMember(member).stream()),
                        missing.entrySet().stream().map(Troubles::withoutMember),
                        withoutOwnerOfSlot(missing.keySet()),
                        cluster.members().stream().flatMap(member -> withPoolers(member).stream()),
                        Drain.members(cluster).stream().map(this::withDrain),
                        withStandbys(store).stream(),
                        withRestore().stream(),
                        withRollout().stream(),
                        withUpgrade().stream(),
                        withPause().stream())
                .flatMap(troubles -> troubles)
                .sorted(Comparator.comparing(Trouble::severity))
                .toList();
    }

    private boolean isReportedAsRestore(WritesBlocked blocked) {
        return blocked.cause() == WritesBlocked.Cause.WRITE_HOLD
                && withRestore().isPresent();
    }

    private Trouble withWrites(WritesBlocked blocked) {
        String what = blocked.sentence() + ".";
        return switch (blocked.cause()) {
            case NO_LEADER -> withoutLeader(what);
            case DCS_UNREACHABLE ->
                new Trouble(CRITICAL, what, new Next("Check the DCS servers and the network to them."));
            case PRIMARY_UNREACHABLE ->
                new Trouble(
                        CRITICAL,
                        what,
                        new Next(
                                "Check its host. A standby is promoted when the leader lease expires, if the DCS is available."));
            case DISK_FULL -> new Trouble(CRITICAL, what, advice.freeSpace());
            case WRITE_HOLD -> new Trouble(CRITICAL, what, advice.releaseWriteHold());
            case READ_ONLY -> new Trouble(CRITICAL, what, advice.allowWrites());
            case SYNC_STANDBY ->
                new Trouble(
                        CRITICAL,
                        what,
                        SurvivalGoal.of(cluster).filter(SurvivalGoal::strict).isPresent()
                                ? advice.relaxSurvival()
                                : advice.synchronousStandby());
            case PRIMARY_STOPPED, NOT_PROMOTED, DISK_HUNG, POSTMASTER_HUNG ->
                new Trouble(CRITICAL, what, advice.explain());
        };
    }

    /** What is wrong with the leader although no writes are blocked, as in a standby cluster. */
    private Optional<Trouble> withLeader(Store store) {
        if (store == Store.SILENT) {
            return Optional.empty();
        }
        if (cluster.leader().isEmpty()) {
            return Optional.of(withoutLeader(
                    modes.standbyCluster()
                            ? "There is no standby leader: replication from the source cluster has stopped."
                            : "No member holds the leader lease."));
        }
        return cluster.leader()
                .filter(_ -> modes.standbyCluster()
                        && cluster.leaderMember().filter(Member::isRunning).isEmpty())
                .map(leader -> new Trouble(
                        CRITICAL,
                        "The standby leader %s is down: replication from the source cluster has stopped."
                                .formatted(leader),
                        advice.explain()));
    }

    /** Whether the leader's server does not accept writes yet, because it is being promoted. */
    public boolean isTakingOver() {
        return !modes.standbyCluster()
                && !modes.writeHold()
                && cluster.leaderMember()
                        .flatMap(Member::role)
                        .filter(role -> role != MemberRole.PRIMARY)
                        .isPresent();
    }

    private Trouble withoutLeader(String what) {
        if (cluster.initialization() instanceof Initialization.InProgress) {
            return new Trouble(
                    CRITICAL,
                    "The cluster is bootstrapping and has no primary yet.",
                    new Next("Wait for the bootstrap to finish."));
        }
        if (cluster.members().isEmpty()) {
            return new Trouble(
                    CRITICAL,
                    "No member of this cluster is registered in the DCS.",
                    new Next("Check the cluster name (scope), and start the agents."));
        }
        return modes.paused()
                ? new Trouble(
                        CRITICAL,
                        what + " Automatic failover is disabled while the cluster is paused.",
                        advice.resume())
                : new Trouble(CRITICAL, what + " A standby is promoted as soon as one is eligible.", advice.explain())
                        .with(obstacles(cluster.members()));
    }

    private List<Trouble> withMember(Member member) {
        var troubles = new ArrayList<Trouble>();
        boolean leads = cluster.isLedBy(member.name());
        Severity severity = leads ? CRITICAL : WARNING;
        String name = member.name().value();
        Next look = advice.explain(member.name());
        member.stuck()
                .filter(_ -> member.isRunning())
                .ifPresent(why -> troubles.add(new Trouble(
                        severity,
                        "%s is stuck: %s".formatted(name, why),
                        leads ? look : advice.reinitialize(member.name()))));
        member.problem()
                .ifPresent(what -> troubles.add(new Trouble(severity, "%s: %s".formatted(name, what.strip()), look)));
        if (troubles.isEmpty()
                && !leads
                && !upgrade.keeps(member.name())
                && DOWN.stream().map(MemberState::words).anyMatch(member.state().orElse("")::equals)) {
            troubles.add(new Trouble(
                    severity,
                    "PostgreSQL is not running on %s (%s)."
                            .formatted(name, member.state().orElseThrow()),
                    look));
        }
        member.connectionsProblem()
                .ifPresent(
                        what -> troubles.add(
                                new Trouble(
                                        severity,
                                        "%s: %s".formatted(name, what),
                                        new Next(
                                                "Find the sessions in pg_stat_activity, and end idle ones or shrink the applications' pools."))));
        member.vipProblem()
                .ifPresent(
                        what -> troubles.add(
                                new Trouble(
                                        severity,
                                        "%s: %s".formatted(name, what),
                                        new Next(
                                                "Check the vip section of its configuration file, and the output of 'ip address' on that host."))));
        Fitness.sentence(member).ifPresent(what -> troubles.add(new Trouble(WARNING, what, advice.doctor())));
        return troubles;
    }

    private static Optional<Trouble> withPoolers(Member member) {
        return member.pgbouncerProblem()
                .map(what -> new Trouble(
                        CRITICAL,
                        "%s: %s".formatted(member.name(), what),
                        new Next("Check that PgBouncer and its log. The agent tries again in every HA cycle.")));
    }

    private static Trouble withoutMember(Map.Entry<String, Instant> missing) {
        return new Trouble(
                WARNING,
                "%s is missing from the DCS: its agent or host is down or unreachable.".formatted(missing.getKey()),
                START_IT,
                List.of(),
                Optional.of(missing.getValue()));
    }

    /** The record of a member ends with its agent; what is left of it for a while is the name of its replication slot. */
    private Stream<Trouble> withoutOwnerOfSlot(Set<String> named) {
        Set<String> known = Stream.concat(
                        cluster.members().stream().map(member -> member.name().value()), named.stream())
                .map(SlotName::of)
                .collect(Collectors.toSet());
        return cluster.status().retainSlots().stream()
                .filter(slot -> !known.contains(slot) && !cluster.members().isEmpty())
                .map(slot -> new Trouble(
                        WARNING,
                        "The member with the replication slot %s is missing from the DCS: its agent or host is down or unreachable."
                                .formatted(slot),
                        START_IT));
    }

    private Optional<Trouble> withStandbys(Store store) {
        boolean incomplete = store == Store.SILENT
                && cluster.members().stream().anyMatch(member -> member.state().equals(Optional.of("unknown")));
        if (cluster.leader().isEmpty() || incomplete) {
            return Optional.empty();
        }
        String leader = cluster.leader().orElseThrow().value();
        List<Member> others = cluster.members().stream()
                .filter(member -> !cluster.isLedBy(member.name()))
                .toList();
        if (others.isEmpty()) {
            return Optional.of(new Trouble(
                    WARNING,
                    "There is no standby: failover is impossible if %s fails.".formatted(leader),
                    new Next("Start another member.")));
        }
        List<String> obstacles = obstacles(others);
        return obstacles.size() == others.size()
                ? Optional.of(new Trouble(
                                WARNING,
                                "No standby is eligible for promotion if %s fails.".formatted(leader),
                                advice.doctor())
                        .with(obstacles))
                : Optional.empty();
    }

    /**
     * Why the goal of {@code survive} is not met. A cluster without a leader has a worse trouble.
     *
     * @param quorum of the embedded DCS; empty for an external one
     */
    public Optional<Trouble> withSurvival(Optional<Quorum> quorum) {
        return Survival.of(cluster, quorum)
                .filter(survival ->
                        cluster.leader().isPresent() && !survival.gaps().isEmpty())
                .map(survival -> new Trouble(
                                WARNING,
                                "The cluster may not survive the loss of a %s."
                                        .formatted(survival.goal().domain().word()),
                                advice.doctor())
                        .with(survival.gaps().stream().map(Survival.Gap::text).toList()));
    }

    /** Why members may not lead: a line for each that may not. */
    private List<String> obstacles(List<Member> members) {
        return members.stream()
                .flatMap(member -> obstacle(member).map(words -> "%s: %s".formatted(member.name(), words)).stream())
                .toList();
    }

    /** All that keeps a member from leading, as its record tells; empty when it may. */
    public Optional<String> obstacle(Member member) {
        String words = TakeoverObstacle.inRecord(member, cluster.failoverReference(), lagLimit)
                .map(TakeoverObstacle::words)
                .collect(Collectors.joining("; "));
        return Optional.of(words).filter(text -> !text.isEmpty());
    }

    private Optional<Trouble> withRestore() {
        RestoreRecord restore = RestoreRecord.in(cluster);
        return restore.underWay()
                .map(words -> new Trouble(restore.keepsWritersOut() ? CRITICAL : WARNING, words, advice.restore()));
    }

    private Optional<Trouble> withRollout() {
        return Optional.of(RolloutRun.in(cluster))
                .filter(rollout -> rollout.is(RolloutRun.State.STOPPED))
                .map(rollout -> new Trouble(
                        WARNING,
                        "The rolling restart (%s) has stopped: %s".formatted(rollout.what(), rollout.reason()),
                        advice.stoppedRollout()));
    }

    private Optional<Trouble> withUpgrade() {
        return upgrade.underWay()
                .map(words -> new Trouble(upgrade.keepsWritersOut() ? CRITICAL : WARNING, words, advice.upgrade()));
    }

    private Optional<Trouble> withPause() {
        return modes.paused()
                ? Optional.of(new Trouble(
                        WARNING,
                        "The cluster is paused (maintenance mode): automatic failover is disabled.",
                        advice.resume()))
                : Optional.empty();
    }

    private Trouble withDrain(MemberName member) {
        return cluster.isLedBy(member)
                ? new Trouble(
                        WARNING,
                        "%s is marked as drained, but is still the leader.".formatted(member),
                        advice.drain(member))
                : new Trouble(
                        WARNING,
                        "%s is drained: it is not used for failover, synchronous replication, readers or backups."
                                .formatted(member),
                        advice.undrain(member));
    }
}
