package io.regent.restapi.summary;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An upper bound of the time without writes during a leader change.
 *
 * <p>The loss of the leader lease is not the start of an outage: a lost host keeps its lease for up to {@code ttl}, and a hung server for longer. So the
 * time counts from the last evidence that writes worked.
 *
 * @param basis the words that say from when the time is counted
 */
record WriteOutage(Duration atMost, String basis) {

    /**
     * The outage that ended with the report {@code resumed}; empty if no report shows when writes last worked.
     *
     * @param acquired when the new leader acquired the lease. Later commits are its own
     */
    static Optional<WriteOutage> of(
            LeaderLoss loss, Instant acquired, LeaderReport resumed, List<LeaderReport> reports) {
        if (loss.isPlanned()) {
            return between(loss.at(), resumed, "the start of the demotion");
        }
        // Another standby can have commits that were never acknowledged. It counts only for a leader that returns,
        // which has replayed nothing itself.
        boolean leaderReturned = resumed.member().equals(loss.member());
        return reports.stream()
                .filter(report -> leaderReturned || report.member().equals(resumed.member()))
                .flatMap(report -> report.lastCommit().stream())
                .filter(acquired::isAfter)
                .max(Comparator.naturalOrder())
                .flatMap(commit -> between(commit, resumed, "the last replicated commit, so idle time is included"));
    }

    /** Empty if the order of the two times shows that the members' clocks differ. */
    private static Optional<WriteOutage> between(Instant start, LeaderReport resumed, String basis) {
        return Optional.of(Duration.between(start, resumed.first()))
                .filter(Duration::isPositive)
                .map(span -> new WriteOutage(span, basis));
    }

    String sentence() {
        return "Writes stopped for at most %s, counted from %s".formatted(DurationText.roundedUp(atMost), basis);
    }
}
