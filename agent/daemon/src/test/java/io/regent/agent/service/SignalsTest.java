package io.regent.agent.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.Await;
import io.regent.Kill;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Handlers of Unix signals, tried with one that no shell or build tells its children to ignore, as {@code nohup} does with SIGHUP. */
class SignalsTest {

    @Test
    void a_signal_is_heard_each_time() throws IOException, InterruptedException {
        var heard = new AtomicInteger();
        Signals.on("WINCH", heard::incrementAndGet);

        signal();
        Await.until(() -> heard.get() == 1);
        signal();

        Await.until(() -> heard.get() == 2);
    }

    @Test
    void a_signal_that_cannot_be_handled_is_named() {
        assertThatThrownBy(() -> Signals.on("KILL", () -> {}))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("SIGKILL");
    }

    private static void signal() {
        assertThat(Kill.send("WINCH", ProcessHandle.current().pid())).isTrue();
    }
}
