package io.regent.restapi.status;

import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.WritesBlocked;
import io.regent.transport.json.JsonBinding;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the members have just responded to {@code GET /patroni}. A member in neither map has not been queried.
 *
 * @param failures why a member gave no status
 */
public record MemberReports(Map<MemberName, Map<String, ?>> statuses, Map<MemberName, String> failures) {

    public static final MemberReports NONE = new MemberReports(Map.of(), Map.of());

    /** The fields of a member key that remain useful when the key is outdated. */
    private static final List<String> IDENTITY = List.of("conn_url", "api_url", "tags", "version", "regent");

    /** The fields that have the same name in a status and in a member key. */
    private static final List<String> REPORTED = List.of(
            "state",
            "role",
            "timeline",
            "replication_state",
            "pending_restart",
            "pending_restart_reason",
            "scheduled_restart",
            "stuck",
            "problem",
            "progress",
            WritesBlocked.FIELD);

    private static final Map<String, String> LSN_FIELDS =
            Map.of("location", "xlog_location", "received_location", "receive_lsn", "replayed_location", "replay_lsn");

    public MemberReports {
        statuses = Map.copyOf(statuses);
        failures = Map.copyOf(failures);
    }

    MemberReports with(MemberName member, Map<String, ?> status) {
        var all = new HashMap<>(statuses);
        all.put(member, status);
        return new MemberReports(all, failures);
    }

    Optional<Object> volumes(MemberName member) {
        return Optional.ofNullable(statuses.getOrDefault(member, Map.of()).get("volumes"));
    }

    /** Replaces the member keys of an outdated DCS read. The leader is the one member that reports that role, if there is exactly one. */
    Cluster replaceKeysOf(Cluster last) {
        List<Member> members = last.members().stream().map(this::reported).toList();
        List<MemberName> leaders = members.stream()
                .filter(member -> member.isRunning()
                        && member.role().filter(MemberRole::leads).isPresent())
                .map(Member::name)
                .toList();
        return new Cluster(
                last.initialization(),
                last.config(),
                leaders.size() == 1 ? Optional.of(leaders.getFirst()) : Optional.empty(),
                members,
                last.status(),
                last.failover(),
                last.sync(),
                last.history(),
                last.failsafe(),
                last.others(),
                last.revision());
    }

    private Member reported(Member last) {
        var fields = new LinkedHashMap<>(JsonBinding.plain(last.data()));
        fields.keySet().retainAll(IDENTITY);
        Map<String, ?> status = statuses.getOrDefault(last.name(), Map.of("state", "unknown"));
        REPORTED.forEach(field -> Optional.ofNullable(status.get(field)).ifPresent(value -> fields.put(field, value)));
        if (status.get("xlog") instanceof Map<?, ?> wal) {
            LSN_FIELDS.forEach((from, to) -> Optional.ofNullable(wal.get(from)).ifPresent(lsn -> fields.put(to, lsn)));
        }
        return new Member(last.name(), fields);
    }
}
