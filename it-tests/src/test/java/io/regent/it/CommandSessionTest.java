package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Shell;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The kernel gives each session an autogroup, so a command that leads one does not share its CPU time with the test JVMs. */
class CommandSessionTest {

    @Test
    void an_unprivileged_command_leads_a_session_and_keeps_its_exit_code() {
        Shell.Result result =
                Shell.runUnprivileged(List.of("sh", "-c", "cut -d ' ' -f 1,6 /proc/$$/stat; exit 3"), Map.of());

        assertThat(result.output()).as("process ID and session ID").matches("(\\d+) \\1\n");
        assertThat(result.code()).isEqualTo(3);
    }
}
