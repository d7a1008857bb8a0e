package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./test all --resume} keeps of an interrupted run, with the project's scripts and two small lanes. */
class ResumedRunTest {

    private final Path checkout;

    ResumedRunTest(@TempDir Path checkout) {
        this.checkout = checkout;
    }

    @Test
    void only_the_interrupted_lane_runs_again_and_the_report_covers_both() {
        interruptSecondLane("true", "Running");

        assertThat(resume().orFail())
                .containsPattern("Time: .* first\nTime: .* second\n")
                .contains("0 failed");
        assertThat(checkout.resolve("target/first")).doesNotExist();
        assertThat(checkout.resolve("target/second")).exists();
    }

    @Test
    void a_failed_lane_stays_failed() {
        interruptSecondLane("false", "Running");

        assertThat(resume().output()).contains("Failed: first;", "1 failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[ERROR] Tests run: 1, Failures: 1", "trixie: FAILED", "Repeat it with"})
    void an_interruption_does_not_hide_a_reported_failure(String report) {
        interruptSecondLane("true", report);

        assertThat(resume().output()).contains("Failed: second;", "1 failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo more >>pom.xml", "touch -d tomorrow pom.xml", "rm pom.xml", "touch New.java"})
    void changed_sources_are_refused(String change) {
        interruptSecondLane("true", "Running");
        shell(change).orFail();

        assertRefused("a source file has changed");
    }

    @Test
    void another_commit_with_the_same_files_is_refused() {
        String commit = "git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change";
        shell("git init -q && " + commit).orFail();
        interruptSecondLane("true", "Running");
        shell(commit).orFail();

        assertRefused("the commit or a source file has changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"new_run", "forget_reports"})
    void a_run_whose_reports_were_replaced_is_refused(String otherTests) {
        interruptSecondLane("true", "Running");
        shell(otherTests).orFail();

        assertRefused("There is no run to resume");
    }

    private void assertRefused(String reason) {
        Shell.Result result = resume();
        assertThat(result.code()).isOne();
        assertThat(result.output()).contains(reason);
        assertThat(checkout.resolve("target/second")).doesNotExist();
    }

    private void interruptSecondLane(String firstLane, String lastLine) {
        shell("""
                touch pom.xml
                killed() { echo '%s'; kill -KILL $BASHPID; }
                new_resumable_run
                lane first normal - - %s
                lane second normal - - killed
                wait""".formatted(lastLine, firstLane)).orFail();
    }

    private Shell.Result resume() {
        return shell("""
                resume_run
                lane first normal - - touch target/first
                lane second normal first - touch target/second
                wait
                failed=0
                tell_lanes
                echo $failed failed""");
    }

    /** A Git hook that runs the tests sets variables which name the project's own repository. */
    private Shell.Result shell(String script) {
        return Shell.run(
                List.of(
                        "bash",
                        "-uc",
                        "unset $(git rev-parse --local-env-vars); cd \"$0\" || exit; . \"$SCRIPTS/tools.sh\"; . \"$SCRIPTS/lanes.sh\"\n"
                                + script,
                        checkout.toString()),
                Map.of("SCRIPTS", SourceTree.TOP.resolve(".ci").toString(), "GIT_CONFIG_GLOBAL", "/dev/null"));
    }
}
