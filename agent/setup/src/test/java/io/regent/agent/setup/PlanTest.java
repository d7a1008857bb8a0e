package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanTest {

    private final List<String> events = new ArrayList<>();
    private final List<Runnable> signalHandlers = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "no\n"})
    void nothing_is_applied_without_a_yes(String answer) {
        assertThatThrownBy(plan(answer)::run).hasMessageContaining("--yes");
        assertThat(events).isEmpty();
    }

    @Test
    void an_endless_line_is_no_yes() throws IOException {
        try (var zeros = Files.newInputStream(Path.of("/dev/zero"))) {
            assertThatThrownBy(plan(zeros)::run).hasMessageContaining("--yes");
        }
        assertThat(events).isEmpty();
    }

    @Test
    void a_signal_undoes_the_steps_in_reverse() {
        Plan plan = plan("y\n");
        plan.add("Ctrl-C", _ -> signalHandlers.forEach(Runnable::run));
        plan.add("c", _ -> events.add("c"));

        assertThatThrownBy(plan::run).hasMessageContainingAll("interrupted", "were undone");
        assertThat(events).containsExactly("a", "b", "undo b", "undo a");
    }

    @Test
    void the_files_of_a_server_that_does_not_stop_are_kept() {
        Plan plan = plan("yes\n");
        plan.add("start", undo -> {
            undo.add("stop", () -> {
                throw new IOException("it hangs");
            });
            throw new IOException("timed out");
        });

        assertThatThrownBy(plan::run)
                .hasMessageContainingAll("timed out", "it hangs", "- stop\n  - delete b\n  - delete a");
        assertThat(events).containsExactly("a", "b");
    }

    private Plan plan(String answer) {
        return plan(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));
    }

    private Plan plan(InputStream in) {
        var plan =
                new Plan(new InitOptions(), in, new PrintStream(OutputStream.nullOutputStream()), signalHandlers::add);
        for (String step : List.of("a", "b")) {
            plan.add(step, undo -> {
                undo.add("delete " + step, () -> events.add("undo " + step));
                events.add(step);
            });
        }
        return plan;
    }
}
