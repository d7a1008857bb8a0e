package io.regent.ctl.session;

import io.regent.cluster.finding.MemberFindings;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.wire.ClusterReader;
import io.regent.restapi.client.RestAnswer;
import io.regent.transport.json.Json;
import io.regent.transport.json.JsonBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A cluster as its members tell of it while the store is silent. Who they are is what one of them read last; what they do is what each says
 * now, so that nothing old is taken for news.
 */
final class ClusterFromMembers {

    /** What a member says of itself over its API in the words of its record in the store. */
    private static final List<String> SAME_WORDS = List.of(
            "site",
            "state",
            "role",
            "timeline",
            "replication_state",
            "tags",
            "pending_restart",
            "pending_restart_reason",
            "scheduled_restart",
            "stuck",
            "problem",
            WritesBlocked.FIELD,
            "progress");

    private static final List<String> LEADING = List.of("primary", "master", "standby_leader");
    /** What a member was to the cluster, which is not its role in its own record. */
    private static final String PART = "part";

    private static final List<String> SYNCHRONOUS = List.of("sync_standby", "quorum_standby");

    private final Map<ClusterKey, Versioned<String>> entries = new HashMap<>();

    private ClusterFromMembers() {}

    /**
     * Asks for the members at the one that is known, and then each of them.
     *
     * @param apiUrl of the one that is known
     * @return empty when that one does not answer
     */
    static Optional<Cluster> ask(String apiUrl, MemberApis rest) {
        Member asked = new Member(new MemberName(apiUrl), Map.of("api_url", apiUrl));
        Optional<Map<String, Object>> status = answer(rest.read(asked, "health"));
        if (status.isEmpty()) {
            return Optional.empty();
        }
        var word = new ClusterFromMembers();
        Optional<Map<String, Object>> last = answer(rest.read(asked, "cluster?last"));
        List<Member> members = last.map(ClusterFromMembers::members)
                .filter(known -> !known.isEmpty())
                .orElseGet(() -> List.of(itself(asked, status.get())));
        answer(rest.read(asked, "config")).ifPresent(config -> word.put(ClusterKey.CONFIG, Json.compact(config)));
        AtOnce.ask(members, member -> rest.read(member, "health"))
                .forEach((name, answer) -> word.add(name, members, answer));
        last.ifPresent(word::promise);
        return Optional.of(ClusterReader.read(word.entries, 0));
    }

    private static Optional<Map<String, Object>> answer(RestAnswer answer) {
        return answer instanceof RestAnswer.Replied(int _, String body, var _)
                ? Json.parseObject(body)
                : Optional.empty();
    }

    private static Member itself(Member asked, Map<String, Object> status) {
        return status.get("patroni") instanceof Map<?, ?> product && product.get("name") instanceof String name
                ? new Member(new MemberName(name), asked.data())
                : asked;
    }

    private static List<Member> members(Map<String, Object> cluster) {
        var members = new ArrayList<Member>();
        if (cluster.get("members") instanceof List<?> known) {
            for (Object one : known) {
                if (one instanceof Map<?, ?> member && member.get("api_url") instanceof String url) {
                    var record = new LinkedHashMap<String, Object>(
                            Map.of("api_url", url, PART, String.valueOf(member.get("role"))));
                    if (member.get("host") instanceof String host && member.get("port") instanceof Integer port) {
                        record.put("conn_url", "postgres://" + new HostPort(host, port).text() + "/postgres");
                    }
                    members.add(new Member(new MemberName(String.valueOf(member.get("name"))), record));
                }
            }
        }
        return members;
    }

    private void add(MemberName name, List<Member> members, RestAnswer answer) {
        var record = new LinkedHashMap<String, Object>();
        members.stream()
                .filter(member -> member.name().equals(name))
                .forEach(member -> record.putAll(JsonBinding.plain(member.data())));
        answer(answer).ifPresentOrElse(status -> tell(name, status, record), () -> {
            record.put("state", "silent");
            record.put("problem", MemberFindings.UNREACHABLE_API + cause(answer));
        });
        put(ClusterKey.member(name), Json.compact(record));
    }

    private static String cause(RestAnswer answer) {
        return switch (answer) {
            case RestAnswer.Replied(int status, String _, var _) -> "status code=" + status;
            case RestAnswer.Unreachable(String cause) -> cause;
            case RestAnswer.Unanswered(String cause) -> cause;
        };
    }

    private void tell(MemberName name, Map<String, Object> status, Map<String, Object> record) {
        SAME_WORDS.forEach(word -> Optional.ofNullable(status.get(word)).ifPresent(value -> record.put(word, value)));
        Map<?, ?> log = status.get("xlog") instanceof Map<?, ?> positions ? positions : Map.of();
        Optional.ofNullable(log.get("received_location")).ifPresent(at -> {
            record.put("receive_lsn", at);
            record.put("xlog_location", at);
        });
        Optional.ofNullable(log.get("replayed_location")).ifPresent(at -> record.put("replay_lsn", at));
        if (LEADING.contains(String.valueOf(status.get("role")))) {
            put(ClusterKey.LEADER, name.value());
            Optional.ofNullable(log.get("location")).ifPresent(at -> {
                record.put("xlog_location", at);
                put(ClusterKey.STATUS, Json.compact(Map.of("optime", at)));
            });
        }
        Optional.ofNullable(status.get("database_system_identifier"))
                .ifPresent(system -> put(ClusterKey.INITIALIZE, system.toString()));
    }

    /** Who holds every commit stands in the store, and nobody can change it there while it is silent. */
    private void promise(Map<String, Object> last) {
        String standbys = members(last).stream()
                .filter(member -> SYNCHRONOUS.contains(
                        String.valueOf(member.data().unknown().get(PART))))
                .map(member -> member.name().value())
                .collect(Collectors.joining(","));
        Optional.ofNullable(entries.get(ClusterKey.LEADER))
                .filter(_ -> !standbys.isEmpty())
                .ifPresent(leader ->
                        put(ClusterKey.SYNC, Json.compact(Map.of("leader", leader.value(), "sync_standby", standbys))));
    }

    private void put(ClusterKey key, String value) {
        entries.put(key, new Versioned<>(value, 0));
    }
}
