package io.regent.restapi.summary;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One sentence on how the lead changed last. The time in it is told in the zone of whoever reads it.
 *
 * @param before the words before the time
 * @param after those behind it
 * @param tellsOfChange false when it says only who has led all the time
 */
public record Headline(String before, Instant at, String after, boolean tellsOfChange) {

    /** For so long after a change, what other members say may be what they have read before it. */
    private static final Duration HEARSAY = Duration.ofSeconds(5);

    private static final String WITHOUT_DCS =
            " The reachable members have no DCS connection, so another member may have been promoted since.";

    private static final int SHORT_SECONDS = 10;
    private static final int MOST_SECONDS = 120;

    /** From what members tell, in any order; empty when none tells who leads. */
    public static Optional<Headline> of(List<LeadReport> reports) {
        var story = new Story(
                reports.stream().sorted(Comparator.comparing(LeadReport::first)).toList());
        story.reports.forEach(story::hear);
        return story.headline()
                .map(told -> story.isCutOff()
                        ? new Headline(told.before, told.at, told.after + WITHOUT_DCS, told.tellsOfChange)
                        : told);
    }

    /** As JSON has it. */
    public Map<String, Object> fields() {
        return new TreeMap<>(Map.of("before", before, "at", at.toString(), "after", after));
    }

    static String span(Duration span) {
        if (span.toSeconds() < SHORT_SECONDS) {
            return String.format(Locale.ROOT, "%.1f s", Math.max(0, span.toMillis()) / 1000.0);
        }
        return span.toSeconds() < MOST_SECONDS ? span.toSeconds() + " s" : span.toMinutes() + " min";
    }

    /**
     * The lead of one member.
     *
     * @param since when it got it, or was first seen to have it
     * @param after the loss that came before; empty when none is known
     */
    private record Term(String leader, Instant since, Optional<LeadLoss> after) {}

    /** Goes through the reports in the order of time. */
    private static final class Story {

        private final List<LeadReport> reports;
        private Optional<Term> term = Optional.empty();
        /** What has ended the term. */
        private Optional<LeadLoss> loss = Optional.empty();

        /** The members that have seen the lease vacant in this term. A leader that they name afterwards has acquired it again. */
        private final Set<String> sawVacancy = new HashSet<>();

        Story(List<LeadReport> reports) {
            this.reports = reports;
        }

        void hear(LeadReport report) {
            if (term.isEmpty() && !report.holder().equals(LeadReport.NOBODY)) {
                term = Optional.of(new Term(report.holder(), report.first(), Optional.empty()));
            }
            term.ifPresent(now -> {
                if (report.member().equals(now.leader()) && loss.isEmpty() && report.givesUp()) {
                    loss = Optional.of(LeadLoss.toldBy(report, reports));
                } else if (!report.isCutOff() && !isHearsay(report, now)) {
                    hearOfLease(report, now.leader());
                }
            });
        }

        /** A demotion is dated later than the observation that it reports, so a former leader may still name itself. */
        private static boolean isHearsay(LeadReport report, Term now) {
            if (report.demotes() && report.holder().equals(report.member())) {
                return true;
            }
            return !report.holdsLease()
                    && now.after().isPresent()
                    && report.first().isBefore(now.since().plus(HEARSAY));
        }

        private void hearOfLease(LeadReport report, String leader) {
            boolean same = report.holder().equals(leader);
            if (!same && loss.isEmpty()) {
                loss = Optional.of(LeadLoss.seenBy(report, leader));
            }
            if (report.holder().equals(LeadReport.NOBODY)) {
                sawVacancy.add(report.member());
                return;
            }
            boolean again = report.leads() || (!report.holdsLease() && sawVacancy.contains(report.member()));
            if (!same || (loss.isPresent() && again)) {
                sawVacancy.clear();
                term = Optional.of(new Term(report.holder(), report.first(), loss));
                loss = Optional.empty();
            }
        }

        Optional<Headline> headline() {
            if (term.isEmpty()) {
                return reports.stream()
                        .filter(report -> !report.isCutOff())
                        .findFirst()
                        .map(report -> new Headline(
                                "The cluster has had no leader since at least ", report.first(), ".", false));
            }
            Term now = term.get();
            return Optional.of(loss.map(
                            lost -> told(lost, isCutOff() ? "no successor is known" : "no member has been promoted"))
                    .or(() -> now.after().map(lost -> told(lost, takeover(lost, now))))
                    .orElseGet(() -> new Headline(
                            now.leader() + " has been the leader since at least ", now.since(), ".", false)));
        }

        /** Whether every member was without the DCS in its latest report. */
        boolean isCutOff() {
            var latest = new TreeMap<String, LeadReport>();
            reports.forEach(report -> latest.put(report.member(), report));
            return latest.values().stream().allMatch(LeadReport::isCutOff);
        }

        private static Headline told(LeadLoss lost, String then) {
            return new Headline(
                    "%s %s at ".formatted(lost.member(), lost.how()),
                    lost.at(),
                    " %s; %s.".formatted(lost.why(), then),
                    true);
        }

        /** Until the new leader accepted writes, where it tells that. */
        private String takeover(LeadLoss lost, Term now) {
            List<LeadReport> own = reports.stream()
                    .filter(report -> report.member().equals(now.leader())
                            && report.holdsLease()
                            && !report.first().isBefore(now.since()))
                    .toList();
            Optional<Instant> ready = own.stream()
                    .filter(LeadReport::acceptsWrites)
                    .map(LeadReport::first)
                    .findFirst();
            if (ready.isEmpty() && own.stream().anyMatch(LeadReport::promotes)) {
                return now.leader() + " is being promoted";
            }
            return "%s after %s"
                    .formatted(
                            now.leader().equals(lost.member())
                                    ? "it became the leader again"
                                    : now.leader() + " became the leader",
                            span(Duration.between(lost.at(), ready.orElse(now.since()))));
        }
    }
}
