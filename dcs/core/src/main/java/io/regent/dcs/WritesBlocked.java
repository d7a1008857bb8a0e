package io.regent.dcs;

import io.regent.transport.json.JsonBinding;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Why clients cannot commit. {@code regentctl list}, the metrics, the alert and the console all derive their report from this value.
 *
 * @param cause a type that {@linkplain ConditionType#blocksWrites blocks writes}
 * @param detail names the member and what happened to it; has no final period
 */
public record WritesBlocked(ConditionType cause, String detail) {

    /** The name of this field in the REST API. */
    public static final String FIELD = "writes_blocked";

    /** Why writes are blocked according to a read of the DCS. Empty while writes work, and in a standby cluster, which never accepts writes. */
    public static Optional<WritesBlocked> in(Cluster cluster) {
        if (cluster.config().filter(config -> config.value().isStandbyCluster()).isPresent()) {
            return Optional.empty();
        }
        if (ClusterModes.of(cluster).writeHold() && !hasRunningPrimary(cluster)) {
            return Optional.of(writeHold());
        }
        if (LinkedCluster.promotedLaterThan(cluster).isPresent() && !hasRunningPrimary(cluster)) {
            return Optional.of(superseded());
        }
        if (cluster.leader().isEmpty()) {
            return hasUnmanagedPrimary(cluster)
                    ? Optional.empty()
                    : Optional.of(new WritesBlocked(ConditionType.NO_LEADER, "no member holds the leader lease"));
        }
        MemberName name = cluster.leader().orElseThrow();
        if (cluster.leaderMember().isEmpty() && !cluster.hasUpstreamWithoutMemberKey()) {
            return Optional.of(new WritesBlocked(
                    ConditionType.PRIMARY_UNREACHABLE,
                    name + " holds the leader lease, but its member key has expired"));
        }
        return unreachableForAll(cluster, name)
                .or(() -> cluster.members().stream()
                        .flatMap(member -> member.writesBlockedOn(name).stream())
                        .findFirst())
                .or(() -> cluster.leaderMember().flatMap(WritesBlocked::ofLeader));
    }

    /**
     * Whether the cluster is paused and a primary still runs. In maintenance mode a primary keeps accepting writes
     * without the lease, even without its agent.
     */
    private static boolean hasUnmanagedPrimary(Cluster cluster) {
        return cluster.config().filter(config -> config.value().isPaused()).isPresent()
                && (cluster.hasUpstreamWithoutMemberKey() || hasRunningPrimary(cluster));
    }

    private static boolean hasRunningPrimary(Cluster cluster) {
        return cluster.members().stream()
                .anyMatch(member -> member.isRunning() && member.role().equals(Optional.of(MemberRole.PRIMARY)));
    }

    /**
     * Reports the primary as unreachable if all running standbys that publish conditions say so. If
     * one standby still reaches the leader, the primary is up, and the fault is in the network of the other standbys.
     */
    private static Optional<WritesBlocked> unreachableForAll(Cluster cluster, MemberName leader) {
        List<Member> witnesses = cluster.members().stream()
                .filter(member -> !member.name().equals(leader) && member.publishesConditions() && member.isRunning())
                .toList();
        return !witnesses.isEmpty()
                        && witnesses.stream().allMatch(member -> member.has(ConditionType.PRIMARY_UNREACHABLE, leader))
                ? Optional.of(
                        unreachable(leader, witnesses.stream().map(Member::name).toList()))
                : Optional.empty();
    }

    /** Why writes are blocked according to the leader's member key. The leader's own report comes first, since it has the root cause, such as a full disk. */
    public static Optional<WritesBlocked> ofLeader(Member leader) {
        if (leader.writesBlocked().isPresent()) {
            return leader.writesBlocked();
        }
        if (!leader.isRunning()) {
            return Optional.of(stopped(leader.name(), leader.state().orElse("unknown")));
        }
        return leader.role().filter(role -> role != MemberRole.PRIMARY).map(_ -> notPromoted(leader.name()));
    }

    /** Standbys get no WAL, and reach neither the leader's REST API nor its PostgreSQL. */
    public static WritesBlocked unreachable(MemberName leader, List<MemberName> from) {
        return new WritesBlocked(
                ConditionType.PRIMARY_UNREACHABLE,
                "the primary %s is unreachable from %s"
                        .formatted(
                                leader,
                                String.join(
                                        ", ",
                                        from.stream().map(MemberName::value).toList())));
    }

    /** The leader's PostgreSQL is down; {@code state} is the text of a {@link MemberState}. */
    public static WritesBlocked stopped(MemberName leader, String state) {
        return new WritesBlocked(
                ConditionType.PRIMARY_STOPPED,
                "%s holds the leader lease, but PostgreSQL is down (%s)".formatted(leader, state));
    }

    /** The leader's server is still in recovery. */
    public static WritesBlocked notPromoted(MemberName leader) {
        return new WritesBlocked(
                ConditionType.NOT_PROMOTED, leader + " holds the leader lease, but is not promoted yet");
    }

    /** A {@link WriteHold} is on. */
    public static WritesBlocked writeHold() {
        return new WritesBlocked(ConditionType.WRITE_HOLD, "a restore keeps every member read-only");
    }

    /** The write hold of a cluster whose linked cluster was promoted later. */
    public static WritesBlocked superseded() {
        return new WritesBlocked(
                ConditionType.WRITE_HOLD, "the linked cluster was promoted, so every member of this one is read-only");
    }

    /** The leader's postmaster hangs. */
    public static WritesBlocked postmasterHung(MemberName leader) {
        return new WritesBlocked(
                ConditionType.POSTMASTER_HUNG, "PostgreSQL on %s accepts no new connections".formatted(leader));
    }

    /** Commits on the leader wait for a synchronous standby. */
    public static WritesBlocked awaitingStandby(MemberName leader) {
        return new WritesBlocked(
                ConditionType.SYNC_STANDBY, "commits on %s wait for a synchronous standby".formatted(leader));
    }

    /** This value as a member publishes it. */
    public Condition asCondition() {
        return new Condition(cause, detail);
    }

    /** This value as the fields of a JSON object. */
    public Map<String, Object> fields() {
        return JsonBinding.toMap(this);
    }

    /** The message for users, without a final period. */
    public String message() {
        return "Writes are blocked (%s): %s".formatted(cause.word(), detail);
    }

    /** The message of an observer that cannot read the DCS, and so cannot rule out a primary that it does not reach. */
    public String messageWithoutDcs() {
        return EnumSet.of(ConditionType.NO_LEADER, ConditionType.DCS_UNREACHABLE, ConditionType.PRIMARY_UNREACHABLE)
                        .contains(cause)
                ? message()
                        + ". This is only the view from this host: if it is cut off, another member may be accepting writes"
                : message();
    }
}
