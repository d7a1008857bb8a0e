package io.regent.ctl.output;

import io.regent.dcs.MemberName;
import io.regent.restapi.summary.DecisionEntry;
import io.regent.restapi.summary.LeaderChangeSummary;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the decisions of several members in chronological order. */
public final class DecisionsText {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS");
    private static final Comparator<ReportedDecision> BY_TIME = Comparator.comparing(
                    (ReportedDecision reported) -> reported.entry().first())
            .thenComparing(ReportedDecision::member);

    private DecisionsText() {}

    /** One line of JSON; ends with a newline. */
    public static String json(
            String cluster,
            Optional<String> headline,
            List<ReportedDecision> reported,
            SortedMap<MemberName, String> unreachableCauses) {
        var document = new LinkedHashMap<String, Object>();
        document.put("cluster", cluster);
        headline.ifPresent(sentence -> document.put("headline", sentence));
        document.put(
                "decisions",
                reported.stream().sorted(BY_TIME).map(DecisionsText::entry).toList());
        var unreachable = new LinkedHashMap<String, String>();
        unreachableCauses.forEach((member, cause) -> unreachable.put(member.value(), cause));
        document.put("unreachable", unreachable);
        return JsonText.of(document) + "\n";
    }

    /**
     * One sentence about the last leader change; empty if no decision shows whether there is a leader.
     *
     * @param now the current time; the date is left out if the change was today
     */
    public static Optional<String> headline(List<ReportedDecision> reported, ZonedDateTime now) {
        return LeaderChangeSummary.of(reported.stream()
                        .flatMap(ReportedDecision::leaderReport)
                        .toList())
                .map(headline -> {
                    ZonedDateTime at = headline.at().atZone(now.getZone());
                    String form = at.toLocalDate().equals(now.toLocalDate()) ? "HH:mm:ss" : "uuuu-MM-dd HH:mm:ss";
                    return headline.before() + DateTimeFormatter.ofPattern(form).format(at) + headline.after();
                });
    }

    private static Map<String, Object> entry(ReportedDecision decision) {
        var entry = new LinkedHashMap<String, Object>();
        entry.put("member", decision.member().value());
        entry.putAll(decision.json());
        return entry;
    }

    /**
     * The readable form: a line for each decision, followed by its inputs and its verdicts on other members. Every line ends with a newline.
     *
     * @param zone the time zone of the timestamps
     */
    public static String timeline(List<ReportedDecision> reported, ZoneId zone) {
        return entries(reported, zone)
                .flatMap(List::stream)
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    /** The first line of each entry of the {@link #timeline}, without a newline. */
    static List<String> oneLineEach(List<ReportedDecision> reported, ZoneId zone) {
        return entries(reported, zone).map(List::getFirst).toList();
    }

    private static Stream<List<String>> entries(List<ReportedDecision> reported, ZoneId zone) {
        int widest = reported.stream()
                .mapToInt(decision -> decision.member().value().length())
                .max()
                .orElse(0);
        return reported.stream().sorted(BY_TIME).map(decision -> lines(decision, widest, TIME.withZone(zone)));
    }

    private static List<String> lines(ReportedDecision decision, int widest, DateTimeFormatter time) {
        DecisionEntry entry = decision.entry();
        var lines = new ArrayList<String>();
        String repetitions =
                entry.cycles() > 1 ? ", %d times until %s".formatted(entry.cycles(), time.format(entry.last())) : "";
        lines.add("%s %s  %s (%s%s)"
                .formatted(
                        time.format(entry.first()),
                        padded(decision.member().value(), widest),
                        entry.outcome().decision(),
                        entry.outcome().rule(),
                        repetitions));
        List<DecisionEntry.Step> steps = entry.steps();
        if (steps.size() > 1) {
            lines.add("    after: "
                    + steps.subList(0, steps.size() - 1).stream()
                            .map(step -> "%s (%s)".formatted(step.decision(), step.rule()))
                            .collect(Collectors.joining("; ")));
        }
        Stream.of(entry.facts(), entry.figures())
                .flatMap(inputs -> inputs.entrySet().stream())
                .map(input -> "%s: %s".formatted(input.getKey(), input.getValue()))
                .reduce((one, other) -> one + "; " + other)
                .ifPresent(inputs -> lines.add("    seen: " + inputs));
        entry.findings().forEach(finding -> lines.add("    " + finding.text()));
        return lines;
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(width - text.length());
    }
}
