package io.regent.dcs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state in which nobody may write: every server stays in recovery, the leader's too. Unlike {@code default_transaction_read_only},
 * no client can override it. Reads are served, and it outlasts a failover.
 *
 * <p>Patroni and earlier releases know no such state. So that they obey it, the dynamic configuration encodes it as a
 * {@code standby_cluster} without an upstream, and the leader's member key has the role {@code standby_leader}.
 */
public final class WriteHold {

    private static final String SECTION = "standby_cluster";
    private static final Map<String, Object> OF_NOTHING =
            Map.of("restore_command", "exit 1 # held by regentctl restore");

    /** A member that reads the hold as a standby cluster would drop the logical slots. */
    private static final String IGNORED = "ignore_slots";

    private static final Map<String, Object> LOGICAL = Map.of("type", "logical");

    private WriteHold() {}

    /** Whether the dynamic configuration has it. */
    public static boolean isOn(Map<String, Object> config) {
        return OF_NOTHING.equals(config.get(SECTION));
    }

    /** The configuration with it. */
    public static Map<String, Object> on(Map<String, Object> config) {
        if (isOn(config)) {
            return config;
        }
        var held = new LinkedHashMap<>(config);
        List<Object> ignored = ignored(config);
        ignored.add(LOGICAL);
        held.put(IGNORED, ignored);
        held.put(SECTION, OF_NOTHING);
        return held;
    }

    /** The configuration as it was before, with what others have changed meanwhile. */
    public static Map<String, Object> off(Map<String, Object> config) {
        if (!isOn(config)) {
            return config;
        }
        var free = new LinkedHashMap<>(config);
        List<Object> ignored = ignored(config);
        int ours = ignored.lastIndexOf(LOGICAL);
        if (ours >= 0) {
            ignored.remove(ours);
        }
        free.compute(IGNORED, (_, _) -> ignored.isEmpty() ? null : ignored);
        free.remove(SECTION);
        return free;
    }

    private static List<Object> ignored(Map<String, Object> config) {
        return config.get(IGNORED) instanceof List<?> list ? new ArrayList<>(list) : new ArrayList<>();
    }

    /** Who may still accept writes, by what members have published. */
    public static Optional<Member> writer(Cluster cluster) {
        return cluster.members().stream()
                .filter(member -> member.role()
                        .filter(role -> role == MemberRole.PRIMARY || role == MemberRole.PROMOTED)
                        .isPresent())
                .filter(member -> !isStopped(member))
                .findFirst()
                .or(() -> cluster.leaderMember().filter(leader -> !isHeld(leader)));
    }

    /** A leader is stopped between its shutdown as the primary and its start as a standby. */
    private static boolean isHeld(Member leader) {
        return isStopped(leader)
                || (leader.isRunning() && leader.role().equals(Optional.of(MemberRole.STANDBY_LEADER)));
    }

    private static boolean isStopped(Member member) {
        return member.isIn(MemberState.STOPPED);
    }
}
