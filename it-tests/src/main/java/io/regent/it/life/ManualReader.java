package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.WaitFor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Types commands of the manual on the host in their prompt, answers each question with yes, and compares the output with the page. */
final class ManualReader {

    private final Lab lab;
    private final List<String> differences = new ArrayList<>();

    ManualReader(Lab lab) {
        this.lab = lab;
    }

    String type(String section, String typed) {
        return type(section, typed, UnaryOperator.identity());
    }

    /** @param completion fills in what the page cannot know, such as a token */
    String type(String section, String typed, UnaryOperator<String> completion) {
        String printed = run(typed, completion);
        if (!pageShows(section, typed, printed)) {
            differences.add("docs/%s does not show this:%n%s%n%s".formatted(section, typed, printed));
        }
        return printed;
    }

    /** Repeats a command that changes nothing until it prints what the page shows, because the agents may still be at work. */
    void await(String section, String typed) {
        try {
            WaitFor.until(
                    typed, WaitFor.WAIT_LIMIT, () -> pageShows(section, typed, run(typed, UnaryOperator.identity())));
        } catch (AssertionError _) {
            type(section, typed);
        }
    }

    /** Differences are reported at the end, so that one run shows every page that is outdated. */
    void assertPagesAreCurrent() {
        assertThat(differences)
                .withFailMessage(() -> String.join("\n", differences))
                .isEmpty();
    }

    private String run(String typed, UnaryOperator<String> completion) {
        String[] hostAndCommand = typed.split("# ", 2);
        // A terminal would echo the answer.
        return lab.host(hostAndCommand[0])
                .runRecorded("%s < <(yes)", completion.apply(hostAndCommand[1]))
                .replace("[y/N]: ", "[y/N]: y\n");
    }

    private static boolean pageShows(String section, String typed, String printed) {
        return ShownOutput.onPage(section.substring(0, section.indexOf('#'))).stream()
                .filter(shown ->
                        shown.section().equals(section) && shown.typed().equals(typed))
                .anyMatch(shown -> OutputComparison.matches(shown.output(), printed));
    }
}
