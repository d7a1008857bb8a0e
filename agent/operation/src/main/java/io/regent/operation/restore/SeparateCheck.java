package io.regent.operation.restore;

import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.operation.MemberCalls;
import io.regent.operation.model.OperationFailure;
import io.regent.operation.model.Order;
import io.regent.postgres.restore.plan.RestorePlan;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks a recovery target while a restore is open. It writes nothing to the DCS, so that restore is not disturbed at any of its steps. */
public record SeparateCheck(MemberCalls calls, RestoreText text) {

    private static final String ENDPOINT = "restore-check";

    /** The report; empty when the member is of a release that checks only through the restore's record. */
    public Optional<String> run(Order.StartRestore order, Cluster cluster, Duration timeout)
            throws InterruptedException {
        List<MemberSurvey> surveys = calls.survey(cluster);
        MemberSurvey place = place(order.member(), surveys, cluster);
        var body = new HashMap<>(Map.of("target", order.target().text()));
        order.timeline().ifPresent(timeline -> body.put("timeline", timeline.toString()));
        if (calls.lacks(cluster, place.name(), ENDPOINT)) {
            return Optional.empty();
        }
        RestorePlan plan =
                calls.await(cluster, place.name(), ENDPOINT, body, timeout).plan();
        return Optional.of(text.plan(plan, RestoreText.capacity(place, surveys))
                + new CheckWarnings(plan, order.timeline(), cluster)
                        .all().stream().map("%s\n"::formatted).collect(Collectors.joining()));
    }

    /** Spares the restoring member's disk where another member can check. */
    private static MemberSurvey place(Optional<MemberName> wanted, List<MemberSurvey> surveys, Cluster cluster) {
        List<MemberSurvey> meant = surveys.stream()
                .filter(member -> wanted.orElse(member.name()).equals(member.name()))
                .toList();
        RestoreRecord open = RestoreRecord.in(cluster);
        return MemberSurvey.best(
                        meant.stream()
                                .filter(member -> !open.isOn(member.name()))
                                .toList(),
                        cluster)
                .or(() -> MemberSurvey.best(meant, cluster))
                .orElseThrow(() -> OperationFailure.refused(
                        meant.isEmpty()
                                ? "The target cannot be checked: no agent is running"
                                        + wanted.map(" on %s"::formatted).orElse("")
                                : "No member can check the target:"
                                        + RestoreAdmission.lines(meant, MemberSurvey::unfit)));
    }
}
