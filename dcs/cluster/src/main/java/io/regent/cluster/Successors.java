package io.regent.cluster;

import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Whom a requested switchover is going to promote. */
public final class Successors {

    private Successors() {}

    /**
     * The named candidate, or else the standbys among which the leader chooses. The DCS may be a cycle behind a standby that has just restarted,
     * so one that does not stream or is not synchronous there counts if there is no better one.
     */
    public static List<Member> of(Cluster cluster, FailoverRequest request) {
        if (request.candidate().isPresent()) {
            return request.candidate().flatMap(cluster::member).stream().toList();
        }
        List<Candidate> allowed = Candidates.of(cluster, Purpose.SWITCHOVER).all().stream()
                .filter(candidate -> candidate.member().tags().mayLead())
                .filter(candidate -> candidate.member().matchesSite(request.site()))
                .toList();
        List<Candidate> ready = preferring(
                allowed,
                candidate -> candidate.isEligible() && candidate.member().isStreaming());
        List<Member> fit = preferring(ready, candidate -> !Fitness.isUnfit(candidate.member())).stream()
                .map(Candidate::member)
                .toList();
        var slots = SlotRisks.of(cluster);
        int fewest = fit.stream()
                .mapToInt(member -> slots.lackedBy(member).size())
                .min()
                .orElse(0);
        return fit.stream()
                .filter(member -> slots.lackedBy(member).size() == fewest)
                .toList();
    }

    /** What an operator has to accept before that switchover. */
    public static List<String> warnings(Cluster cluster, FailoverRequest request) {
        var slots = SlotRisks.of(cluster);
        return of(cluster, request).stream()
                .flatMap(member -> Stream.of(Fitness.sentence(member), slots.atSwitchoverTo(member)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static List<Candidate> preferring(List<Candidate> candidates, Predicate<Candidate> preferred) {
        List<Candidate> found = candidates.stream().filter(preferred).toList();
        return found.isEmpty() ? candidates : found;
    }
}
