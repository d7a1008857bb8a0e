package io.regent.ctl.output;

import io.regent.agent.forecast.Prediction;
import io.regent.dcs.MemberName;
import io.regent.postgres.wal.ByteCount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One scenario of {@code what-if}, for people and as JSON.
 *
 * @param lost a description of the lost members, sites or DCS
 * @param slotRisks a sentence for each risk to logical slots
 */
public record PredictionText(String lost, Prediction prediction, List<String> slotRisks) {

    /** The readable form, as a paragraph that ends with a newline. */
    public String pretty() {
        List<String> lines = switch (prediction) {
            case Prediction.LeaderStays(var leader, var commits) ->
                List.of(leader + " remains the leader. No commit is lost.", commitsText(commits));
            case Prediction.Failover failover -> failover(failover);
            case Prediction.NoLeader(var reasons) ->
                Stream.concat(
                                Stream.of(
                                        reasons.isEmpty()
                                                ? "NO LEADER: no member is left. Only a backup has the data."
                                                : "NO LEADER: no writes until it returns, or an operator acts."),
                                reasons.entrySet().stream().map(reason -> reason.getKey() + ": " + reason.getValue()))
                        .toList();
        };
        return Stream.concat(lines.stream(), slotRisks.stream())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n  ", "Loss of %s:\n  ".formatted(lost), "\n"));
    }

    private static List<String> failover(Prediction.Failover failover) {
        return List.of(
                "%s becomes the leader within %d s, plus the promotion%s."
                        .formatted(
                                failover.leader(),
                                failover.within().toSeconds(),
                                failover.replayBytes() > 0
                                        ? " (%s of WAL to replay)".formatted(ByteCount.format(failover.replayBytes()))
                                        : ""),
                failover.alternatives().isEmpty()
                        ? ""
                        : "Depending on which has the most WAL at that moment, it may be %s instead."
                                .formatted(String.join(" or ", names(failover.alternatives()))),
                failover.lostBytes().isEmpty()
                        ? "No acknowledged commit is lost."
                        : "ACKNOWLEDGED COMMITS MAY BE LOST: replication is asynchronous, and the lag is %s now."
                                .formatted(ByteCount.format(failover.lostBytes().getAsLong())),
                commitsText(failover));
    }

    private static String commitsText(Prediction.Failover failover) {
        int possibleLeaders = failover.alternatives().size() + 1;
        return failover.blocked().isEmpty() || failover.blocked().size() == possibleLeaders
                ? commitsText(failover.commits())
                : "If %s becomes the leader, %s"
                        .formatted(String.join(" or ", names(failover.blocked())), commitsText(failover.commits()));
    }

    private static String commitsText(Prediction.Commits commits) {
        return switch (commits) {
            case CONTINUE -> "";
            case PAUSE ->
                "Commits wait until the primary has dropped the lost synchronous standby: at most ttl + loop_wait.";
            case BLOCK -> "COMMITS BLOCK until a synchronous standby returns.";
        };
    }

    /** The fields of one scenario. */
    public Map<String, Object> fields() {
        var fields = new LinkedHashMap<String, Object>(Map.of("loss", lost));
        switch (prediction) {
            case Prediction.LeaderStays(var leader, var commits) ->
                putLeaderFields(fields, "unchanged", leader, commits);
            case Prediction.Failover failover -> {
                putLeaderFields(fields, "failover", failover.leader(), failover.commits());
                fields.put("alternatives", names(failover.alternatives()));
                fields.put("seconds", failover.within().toSeconds());
                fields.put("replay_bytes", failover.replayBytes());
                fields.put("may_lose_commits", failover.lostBytes().isPresent());
                failover.lostBytes().ifPresent(bytes -> fields.put("lag_bytes", bytes));
            }
            case Prediction.NoLeader(var reasons) -> {
                var byName = new TreeMap<String, Object>();
                reasons.forEach((member, reason) -> byName.put(member.value(), reason));
                fields.put("result", "no_leader");
                fields.put("reasons", byName);
            }
        }
        if (!slotRisks.isEmpty()) {
            fields.put("slot_risks", slotRisks);
        }
        return fields;
    }

    private static void putLeaderFields(
            Map<String, Object> fields, String result, MemberName leader, Prediction.Commits commits) {
        fields.put("result", result);
        fields.put("leader", leader.value());
        fields.put("commits", commits.name().toLowerCase(Locale.ROOT));
    }

    private static List<String> names(List<MemberName> members) {
        return members.stream().map(MemberName::value).toList();
    }
}
