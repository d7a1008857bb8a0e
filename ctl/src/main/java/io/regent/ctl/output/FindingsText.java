package io.regent.ctl.output;

import io.regent.cluster.finding.Finding;
import java.util.List;
import java.util.stream.Collectors;

/** What is wrong with a cluster and what to do next, for a screen. */
final class FindingsText {

    private FindingsText() {}

    /** Each line ended; nothing for a healthy cluster. */
    static String of(List<Finding> findings, int columns) {
        return findings.stream().map(finding -> of(finding, columns)).collect(Collectors.joining());
    }

    /** A command stands on a line of its own and is never broken, because it is copied. */
    private static String of(Finding finding, int columns) {
        String label = finding.isProblem() ? finding.severity() + ": " : "";
        var lines = new StringBuilder(" %s%s\n".formatted(label, ClusterText.onOneLine(finding.cause())));
        finding.details().forEach(detail -> lines.append("   - %s\n".formatted(ClusterText.onOneLine(detail))));
        return Wrapped.lines(lines.toString(), columns)
                + Wrapped.lines("   Next: " + finding.remedy().words(), columns)
                + finding.remedy().command().map("     %s\n"::formatted).orElse("");
    }
}
