package io.regent.dcs.kubernetes;

import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The labels by which services find the leader and the standbys, and those of a pod that gets its data.
 *
 * @param label that tells the role, in the operator's words
 * @param leader its value on a leader
 * @param standbyLeader its value on the leader of a standby cluster
 * @param follower its value on a standby
 * @param temporary another label that tells the role in the usual words, while the operator changes those
 * @param bootstrap labels of a pod whose data are in the making
 */
record RoleLabels(
        String label,
        String leader,
        String standbyLeader,
        String follower,
        Optional<String> temporary,
        Map<String, String> bootstrap) {

    static final String PRIMARY = "primary";
    static final String REPLICA = "replica";

    private static final Set<String> IN_THE_MAKING = Set.of(
            MemberState.INITDB.words(),
            MemberState.CUSTOM_BOOTSTRAP.words(),
            MemberState.BOOTSTRAP_STARTING.words(),
            MemberState.CREATING_REPLICA.words());

    /** A role in the operator's words, and in the usual ones. */
    private record Words(String own, String usual) {}

    /**
     * The labels that go with a record; null for one that goes.
     *
     * @param leads whether the member holds the lease
     */
    Map<String, @Nullable String> of(MemberName name, String record, boolean leads) {
        var member = new Member(name, Json.parseObject(record).orElse(Map.of()));
        var labels = new LinkedHashMap<String, @Nullable String>();
        Optional<Words> role = member.role().flatMap(known -> words(known, leads, member.isRunning()));
        labels.put(label, role.map(Words::own).orElse(null));
        temporary.ifPresent(other -> labels.put(other, role.map(Words::usual).orElse(null)));
        boolean bootstraps = member.state().filter(IN_THE_MAKING::contains).isPresent();
        bootstrap.forEach((key, value) -> labels.put(key, bootstraps ? value : null));
        return labels;
    }

    /** Empty when no service may send anybody there. */
    private Optional<Words> words(MemberRole role, boolean leads, boolean isRunning) {
        return switch (role) {
            case PRIMARY, PROMOTED -> leads ? Optional.of(new Words(leader, PRIMARY)) : Optional.empty();
            case STANDBY_LEADER -> leads ? Optional.of(new Words(standbyLeader, PRIMARY)) : Optional.empty();
            case REPLICA -> isRunning ? Optional.of(new Words(follower, REPLICA)) : Optional.empty();
            case DEMOTED, UNINITIALIZED -> Optional.empty();
        };
    }
}
