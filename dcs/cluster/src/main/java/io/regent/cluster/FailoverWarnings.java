package io.regent.cluster;

import io.regent.dcs.Cluster;
import io.regent.dcs.Defaults;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a manual failover costs: commits that the candidate lacks, and writes for want of a standby. Only a cluster with Regent's defaults gets these. */
public final class FailoverWarnings {

    private FailoverWarnings() {}

    /** Sentences without the last full stop. */
    public static List<String> of(Cluster cluster, MemberName candidate) {
        boolean hasRegentDefaults = cluster.config()
                .filter(stored -> stored.value().defaults() == Defaults.REGENT)
                .isPresent();
        return cluster.member(candidate).filter(_ -> hasRegentDefaults).stream()
                .flatMap(primary -> Stream.of(lostCommits(cluster, primary), blockedWrites(cluster, primary)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> lostCommits(Cluster cluster, Member primary) {
        if (leaderRuns(cluster)) {
            return Optional.empty();
        }
        List<Member> ahead = cluster.members().stream()
                .filter(member -> isAhead(member, primary))
                .toList();
        return Optional.of("Commits that %s has not received will be lost, even acknowledged ones%s"
                .formatted(primary.name(), ahead.isEmpty() ? "" : ". There is more WAL on " + names(ahead)));
    }

    private static Optional<String> blockedWrites(Cluster cluster, Member primary) {
        return Optional.of(FailoverPolicy.of(cluster))
                .filter(FailoverPolicy::strict)
                .flatMap(policy -> cause(cluster, policy, primary))
                .map(cause -> "Writes will stop after the failover, because commits wait for a standby in strict mode: "
                        + cause);
    }

    private static Optional<String> cause(Cluster cluster, FailoverPolicy policy, Member primary) {
        List<Member> standbys = cluster.members().stream()
                .filter(member -> member.isRunning() && policy.allowsAsSynchronousStandby(primary, member))
                .toList();
        if (standbys.isEmpty()) {
            return Optional.of("no other running member can be one. Start a member, or turn strict mode off");
        }
        boolean allDiverge = !leaderRuns(cluster) && standbys.stream().allMatch(standby -> isAhead(standby, primary));
        return Optional.of(standbys)
                .filter(_ -> allDiverge)
                .map(FailoverWarnings::names)
                .map(names -> "%s lacks WAL of %s, which cannot follow before a rewind. See regentctl list afterwards"
                        .formatted(primary.name(), names));
    }

    /** While the leader runs, the candidate can still catch up. */
    private static boolean leaderRuns(Cluster cluster) {
        return cluster.leaderMember().filter(Member::isRunning).isPresent();
    }

    private static String names(List<Member> members) {
        return members.stream().map(member -> member.name().value()).collect(Collectors.joining(", "));
    }

    private static boolean isAhead(Member one, Member other) {
        return one.walLsn().flatMap(own -> other.walLsn().filter(own::isAfter)).isPresent();
    }
}
