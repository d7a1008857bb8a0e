package io.regent.ctl.output;

import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.operation.RolloutRun;
import io.regent.restapi.summary.Advice;
import io.regent.restapi.summary.Trouble;
import io.regent.restapi.summary.Trouble.Next;
import io.regent.restapi.summary.Troubles;
import io.regent.restapi.summary.Troubles.Store;
import io.regent.settings.ClusterSettings;
import java.util.Map;
import java.util.stream.Collectors;

/** What is wrong with a cluster and what to do next, for a screen. */
final class TroublesText {

    private TroublesText() {}

    /** Each line ended; nothing for a cluster that is well. */
    static String of(Cluster cluster, Advice advice, Store store, int columns) {
        var text = new StringBuilder();
        for (Trouble trouble :
                new Troubles(cluster, advice, ClusterSettings.maximumLagOnFailover(cluster)).all(store, Map.of())) {
            var lines =
                    new StringBuilder(" %s: %s\n".formatted(trouble.severity(), ClusterText.onOneLine(trouble.text())));
            trouble.details().forEach(detail -> lines.append("   - %s\n".formatted(ClusterText.onOneLine(detail))));
            text.append(Wrapped.lines(lines.toString(), columns)).append(next(trouble.next(), columns));
        }
        return text + restarts(cluster, advice, columns);
    }

    private static String restarts(Cluster cluster, Advice advice, int columns) {
        String waiting = cluster.members().stream()
                .filter(Member::pendingRestart)
                .map(member -> member.name().value())
                .collect(Collectors.joining(", "));
        String pending = waiting.isEmpty() ? "" : Wrapped.lines(" Pending restart: %s.".formatted(waiting), columns);
        RolloutRun rollout = RolloutRun.in(cluster);
        if (rollout.is(RolloutRun.State.RUNNING)) {
            return pending
                    + Wrapped.lines(
                            " " + ClusterText.onOneLine(rollout.underWay().orElseThrow()), columns)
                    + next(advice.runningRollout(), columns);
        }
        // A stopped one is among the troubles, with its own advice.
        return pending.isEmpty() || rollout.isOpen() ? pending : pending + next(advice.rollout(), columns);
    }

    /** A command stands on a line of its own and is never broken, for it is copied. */
    private static String next(Next next, int columns) {
        return Wrapped.lines("   Next: " + next.words(), columns)
                + next.command().map("     %s\n"::formatted).orElse("");
    }
}
