package io.regent.restapi.summary;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A summary of the last leader change, with the time without writes. It is split around the time, so that the reader's client can format the time in its own zone.
 *
 * @param before the words before the time
 * @param after the words after the time
 * @param describesChange false if the sentence only says who has been the leader, or that there was none, for the whole recorded period
 */
public record LeaderChangeSummary(String before, Instant at, String after, boolean describesChange) {

    /** For this long after a leader change, the reports of other members may still be based on a DCS read from before the change. */
    private static final Duration STALE_REPORT_WINDOW = Duration.ofSeconds(5);

    private static final String WITHOUT_DCS =
            " The reachable members have no DCS connection, so another member may have been promoted since.";

    /** Builds the sentence from the members' reports, in any order; empty if no report shows whether there is a leader. */
    public static Optional<LeaderChangeSummary> of(List<LeaderReport> reports) {
        var leaderHistory = new LeaderHistory(reports.stream()
                .sorted(Comparator.comparing(LeaderReport::first))
                .toList());
        leaderHistory.reports.forEach(leaderHistory::addReport);
        return leaderHistory
                .headline()
                .map(sentence -> leaderHistory.isDcsUnreachable()
                        ? new LeaderChangeSummary(
                                sentence.before, sentence.at, sentence.after + WITHOUT_DCS, sentence.describesChange)
                        : sentence);
    }

    /** The fields of the headline in JSON. */
    public Map<String, Object> fields() {
        return new TreeMap<>(Map.of("before", before, "at", at.toString(), "after", after));
    }

    /**
     * The period in which one member is the leader.
     *
     * @param since when the member acquired the leader lease, or was first seen to hold it
     * @param after how the previous leader lost the lease; empty if that is unknown
     */
    private record LeaderTenure(String leader, Instant since, Optional<LeaderLoss> after) {}

    /** Reconstructs the leader changes from the reports, in chronological order. */
    private static final class LeaderHistory {

        private final List<LeaderReport> reports;
        private Optional<LeaderTenure> tenure = Optional.empty();
        /** How the current tenure ended; empty while it lasts. */
        private Optional<LeaderLoss> loss = Optional.empty();

        /**
         * The members that have seen the lease without a holder during this tenure. If one of them later names the same
         * leader, that leader has acquired the lease again.
         */
        private final Set<String> sawVacancy = new HashSet<>();

        LeaderHistory(List<LeaderReport> reports) {
            this.reports = reports;
        }

        void addReport(LeaderReport report) {
            if (tenure.isEmpty() && !report.holder().equals(LeaderReport.NOBODY)) {
                tenure = Optional.of(new LeaderTenure(report.holder(), report.first(), Optional.empty()));
            }
            tenure.ifPresent(currentTenure -> {
                if (report.member().equals(currentTenure.leader()) && loss.isEmpty() && report.releasesLeadership()) {
                    loss = Optional.of(LeaderLoss.fromOwnReport(report, reports));
                } else if (!report.isDcsUnreachable() && !mayBeStale(report, currentTenure)) {
                    addLeaseHolder(report, currentTenure.leader());
                }
            });
        }

        /**
         * Whether the report may name a leader that is no longer current. This happens in two cases. A member that
         * demotes may still name itself, because its entry is timestamped later than the DCS read that it is based on.
         * And shortly after a leader change, other members may still report a DCS read from before the change.
         */
        private static boolean mayBeStale(LeaderReport report, LeaderTenure currentTenure) {
            if (report.demotes() && report.holder().equals(report.member())) {
                return true;
            }
            return !report.holdsLease()
                    && currentTenure.after().isPresent()
                    && report.first().isBefore(currentTenure.since().plus(STALE_REPORT_WINDOW));
        }

        private void addLeaseHolder(LeaderReport report, String leader) {
            boolean same = report.holder().equals(leader);
            if (!same && loss.isEmpty()) {
                loss = Optional.of(LeaderLoss.fromOtherReport(report, leader));
            }
            if (report.holder().equals(LeaderReport.NOBODY)) {
                sawVacancy.add(report.member());
                return;
            }
            boolean again = report.leads() || (!report.holdsLease() && sawVacancy.contains(report.member()));
            if (!same || (loss.isPresent() && again)) {
                sawVacancy.clear();
                tenure = Optional.of(new LeaderTenure(report.holder(), report.first(), loss));
                loss = Optional.empty();
            }
        }

        Optional<LeaderChangeSummary> headline() {
            if (tenure.isEmpty()) {
                return reports.stream()
                        .filter(report -> !report.isDcsUnreachable())
                        .findFirst()
                        .map(report -> new LeaderChangeSummary(
                                "The cluster has had no leader since at least ", report.first(), ".", false));
            }
            LeaderTenure currentTenure = tenure.get();
            return Optional.of(loss.map(lost -> sentence(
                            lost, isDcsUnreachable() ? "no successor is known" : "no member has been promoted"))
                    .or(() -> currentTenure.after().map(lost -> sentence(lost, describePromotion(lost, currentTenure))))
                    .orElseGet(() -> new LeaderChangeSummary(
                            currentTenure.leader() + " has been the leader since at least ",
                            currentTenure.since(),
                            ".",
                            false)));
        }

        /** Whether every member was without the DCS in its latest report. */
        boolean isDcsUnreachable() {
            var latest = new TreeMap<String, LeaderReport>();
            reports.forEach(report -> latest.put(report.member(), report));
            return latest.values().stream().allMatch(LeaderReport::isDcsUnreachable);
        }

        private static LeaderChangeSummary sentence(LeaderLoss lost, String then) {
            return new LeaderChangeSummary(
                    "%s %s at ".formatted(lost.member(), lost.how()),
                    lost.at(),
                    " %s; %s.".formatted(lost.why(), then),
                    true);
        }

        /** Describes the promotion, and the time without writes as far as the reports show it. */
        private String describePromotion(LeaderLoss lost, LeaderTenure currentTenure) {
            String leader = currentTenure.leader();
            List<LeaderReport> leaderReports = reports.stream()
                    .filter(report -> report.member().equals(leader)
                            && report.holdsLease()
                            && !report.first().isBefore(currentTenure.since()))
                    .toList();
            String became = leader.equals(lost.member()) ? "it became the leader again" : leader + " became the leader";
            String later = "%s %s later"
                    .formatted(became, DurationText.of(Duration.between(lost.at(), currentTenure.since())));
            if (isStandbyClusterAt(currentTenure.since())) {
                return later;
            }
            Optional<LeaderReport> resumed =
                    leaderReports.stream().filter(LeaderReport::acceptsWrites).findFirst();
            if (resumed.isEmpty() && leaderReports.stream().anyMatch(LeaderReport::isPrimary)) {
                return became + ", but writes have not resumed";
            }
            if (resumed.isEmpty() && leaderReports.stream().anyMatch(LeaderReport::promotes)) {
                return leader + " is being promoted";
            }
            return resumed.flatMap(report -> WriteOutage.of(lost, currentTenure.since(), report, reports))
                    .map(outage -> became + ". " + outage.sentence())
                    .orElse(later + ". The time without writes is unknown, and can be longer");
        }

        private boolean isStandbyClusterAt(Instant time) {
            return reports.stream().anyMatch(report -> report.first().equals(time) && report.isInStandbyCluster());
        }
    }
}
