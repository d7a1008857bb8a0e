package io.regent.it.life;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares an output in the manual with a real one. It ignores only what differs between two runs of the same command. */
final class OutputComparison {

    /** On a page, this line stands for any number of lines. */
    private static final String LEFT_OUT = "...";

    private static final String MEMBER = "<member>";

    private record Variable(Pattern pattern, String placeholder) {

        Variable(String regex, String placeholder) {
            this(Pattern.compile(regex), placeholder);
        }
    }

    private static final List<Variable> VARIABLES = List.of(
            new Variable("\\b\\p{XDigit}{8}\\.\\p{XDigit}{32}\\.\\p{XDigit}{32}\\b", "<token>"),
            new Variable("\\b\\d{8}-\\d{6}(F(_\\d{8}-\\d{6}[DI])?)?\\b", "<label>"),
            new Variable("\\b\\d{4}-\\d\\d-\\d\\d([ T]\\d\\d:\\d\\d(:\\d\\d([.,]\\d+)?)?)?", "<time>"),
            new Variable("\\b\\d+(\\.\\d+){3}\\b", "<address>"),
            new Variable("\\b\\p{XDigit}{1,8}/\\p{XDigit}{6,8}\\b", "<lsn>"),
            new Variable("\\b\\p{XDigit}{4}(-\\p{XDigit}{4}){2}\\b|\\b\\p{XDigit}{8,}\\b", "<id>"),
            new Variable("\\b\\d+(\\.\\d+)? (bytes|[kMG]B)\\b", "<size>"),
            new Variable("\\b\\d+(\\.\\d+)? (s|min)\\b", "<duration>"),
            new Variable("\\b(timeline |xid |before:|yml:)\\d+", "$1<number>"),
            // Regent chooses the member for many steps, such as the candidate of a switchover.
            new Variable("\\b(db|west)\\d+\\b", MEMBER),
            new Variable("(?<=\\|) +\\d+ (?=\\|)", " <number> "),
            new Variable("-{3,}", "---"),
            new Variable("\\s+", " "));

    private OutputComparison() {}

    static boolean matches(String shown, String printed) {
        String expected = lines(shown).stream()
                .map(line -> line.equals(LEFT_OUT) ? "(?s:.*\n)?" : Pattern.quote(line + "\n"))
                .collect(Collectors.joining());
        return lines(printed).stream()
                .map(line -> line + "\n")
                .collect(Collectors.joining())
                .matches(expected);
    }

    /** Consecutive lines that each begin with a member are sorted, because their order depends on which member has which role. */
    private static List<String> lines(String output) {
        var lines = new ArrayList<>(output.lines()
                .filter(line -> !line.isBlank())
                .map(OutputComparison::withPlaceholders)
                .toList());
        int start = 0;
        for (int end = 0; end <= lines.size(); end++) {
            if (end == lines.size() || !beginsWithMember(lines.get(end))) {
                lines.subList(start, end).sort(null);
                start = end + 1;
            }
        }
        return lines;
    }

    private static boolean beginsWithMember(String line) {
        return line.startsWith(MEMBER) || line.startsWith("| " + MEMBER);
    }

    private static String withPlaceholders(String line) {
        String result = line.strip();
        for (Variable variable : VARIABLES) {
            result = variable.pattern().matcher(result).replaceAll(variable.placeholder());
        }
        return result;
    }
}
