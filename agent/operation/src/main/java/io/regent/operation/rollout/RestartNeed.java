package io.regent.operation.rollout;

import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.catalogue.ParameterChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Why a member waits for a restart.
 *
 * @param changes what it would take over; not all products and versions tell that
 */
public record RestartNeed(List<ParameterChange> changes) {

    /** For somebody who restarts for reasons of their own. */
    public static final RestartNeed UNTOLD = new RestartNeed(List.of());

    public RestartNeed {
        changes = List.copyOf(changes);
    }

    /** All members that say that they wait. */
    public static Map<MemberName, RestartNeed> in(Cluster cluster) {
        var needs = new LinkedHashMap<MemberName, RestartNeed>();
        cluster.members().stream()
                .filter(Member::pendingRestart)
                .forEach(member -> needs.put(member.name(), of(member)));
        return needs;
    }

    /** What the member has recorded of it. */
    public static RestartNeed of(Member member) {
        var changes = new ArrayList<ParameterChange>();
        member.data()
                .pendingRestartReason()
                .forEach((name, change) -> changes.add(new ParameterChange(
                        name, change.oldValue().orElse(""), change.newValue().orElse(""))));
        return new RestartNeed(changes);
    }

    /** Whether the primary cannot restart before its standbys have. */
    boolean isForStandbysFirst() {
        return changes.stream().anyMatch(ParameterChange::isForStandbysFirst);
    }

    /** Whether a standby cannot take all of it over before its primary has. */
    public boolean isForPrimaryFirst() {
        return changes.stream().anyMatch(ParameterChange::isForPrimaryFirst);
    }

    /** Whether a standby has taken over all that it can before its primary has. */
    public boolean isLeftToPrimary() {
        return !changes.isEmpty() && changes.stream().allMatch(ParameterChange::isForPrimaryFirst);
    }

    /** The changes for people. */
    public String words() {
        return changes.isEmpty()
                ? "a changed setting"
                : changes.stream().map(RestartNeed::words).collect(Collectors.joining(", "));
    }

    static String words(ParameterChange change) {
        return change.name() + ": " + (change.from().isEmpty() ? "" : change.from() + "->") + change.to();
    }
}
