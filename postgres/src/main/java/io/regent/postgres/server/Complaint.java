package io.regent.postgres.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds in a server's log what an operator has to know when the server has ended. */
public final class Complaint {

    private static final int PARTS = 6;
    private static final int FATAL_MESSAGES = 3;

    /** PostgreSQL often logs the cause, such as a syntax error or a port in use, just before a FATAL that only sums up. */
    private static final int PRECEDING_MESSAGES = 2;

    /** Reported even after a FATAL, which may be from another process and unrelated to the exit. */
    private static final Pattern EXIT = Pattern.compile("terminated by signal|exited with exit code|shutdown");

    /** Begins the further lines of a message, which may be those of a statement. */
    private static final String CONTINUED = "\t";

    /** The prefix is the operator's choice ({@code log_line_prefix}), and tells nothing about the cause. */
    private static final Pattern MESSAGE =
            Pattern.compile(".*?\\b(LOG|WARNING|ERROR|FATAL|PANIC|DETAIL|HINT|CONTEXT|STATEMENT|LOCATION):  ?(.*)");

    /** What every start and every end says. */
    private static final String LIFE = "starting PostgreSQL .*|listening on .*|(the )?database system (is|was) .*|"
            + "entering standby mode|redo .*|consistent recovery state reached .*|restored log file .*|started streaming WAL .*|"
            + "logical decoding is (en|dis)abled .*|checkpoint (starting|complete).*|shutting down.*|"
            + "starting (archive|backup|point-in-time) recovery.*|completed backup recovery .*|"
            + "restartpoint (starting|complete).*|recovery restart point .*|"
            + "redirecting log output .*|(starting|ending) log output .*";

    /** What follows from an end and does not tell the cause. */
    private static final String CONSEQUENCE = "startup process .* exited with exit code 1|"
            + "aborting startup due to startup process failure|terminating any other active server processes|"
            + "terminating .* due to administrator command|terminating connection .*";

    /** What clients do. It may hold secrets, and a complaint is shown to everybody. */
    private static final String CLIENTS = "statement: .*|execute .*|duration: .*|(dis)?connection.*|automatic .*|"
            + "\\w+ authentication failed for user .*|no pg_hba.conf entry .*|sorry, too many clients already";

    private static final Pattern ROUTINE = Pattern.compile(LIFE + "|" + CONSEQUENCE + "|" + CLIENTS);

    private Complaint() {}

    /** The FATAL and PANIC messages with their context, or else the last unusual messages, or else what was printed before logging began. */
    public static String in(List<String> lines) {
        var complaints = new ArrayList<String>();
        var besides = new ArrayList<String>();
        boolean belongsToComplaint = false;
        for (String line : lines) {
            Matcher message = MESSAGE.matcher(line);
            if (!message.matches()) {
                if (!line.startsWith(CONTINUED)) {
                    besides.add(line);
                }
                continue;
            }
            belongsToComplaint = switch (message.group(1)) {
                case "DETAIL", "HINT" -> belongsToComplaint;
                case "ERROR", "CONTEXT", "STATEMENT", "LOCATION" -> false;
                default -> !ROUTINE.matcher(message.group(2)).matches();
            };
            if (belongsToComplaint) {
                String text = message.group(1) + ": " + message.group(2);
                complaints.add(message.group(1).matches("DETAIL|HINT") ? complaints.removeLast() + "; " + text : text);
            }
        }
        // Of a repeated message the last occurrence counts, because it is nearest to the exit.
        List<String> distinct =
                complaints.reversed().stream().distinct().toList().reversed();
        return String.join("; ", distinct.isEmpty() ? last(PARTS, besides) : aroundFatal(distinct));
    }

    private static List<String> aroundFatal(List<String> messages) {
        List<String> fatal = last(
                FATAL_MESSAGES,
                messages.stream()
                        .filter(message -> message.startsWith("FATAL") || message.startsWith("PANIC"))
                        .toList());
        if (fatal.isEmpty()) {
            return last(PARTS, messages);
        }
        int at = messages.indexOf(fatal.getLast());
        var reported = new HashSet<>(fatal);
        reported.addAll(last(PRECEDING_MESSAGES, messages.subList(0, at)));
        messages.stream().skip(at + 1L).filter(EXIT.asPredicate()).findFirst().ifPresent(reported::add);
        return messages.stream().filter(reported::contains).toList();
    }

    private static List<String> last(int count, List<String> parts) {
        return parts.subList(Math.max(0, parts.size() - count), parts.size());
    }
}
