package io.regent.it.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an agent has loaded in its training, every agent loads at its start and keeps. */
class LoadedClassesIT {

    @Test
    void an_agent_does_without_large_libraries_that_it_has_no_use_for() throws IOException {
        List<String> loaded = Files.readAllLines(Distribution.top().resolve("target/regent/lib/regent.classes"));

        assertThat(loaded).anyMatch(line -> line.startsWith("io/regent/agent/Daemon "));
        assertThat(loaded.stream()
                        .filter(line ->
                                line.matches("(picocli|com/sun/jmx/mbeanserver|jdk/jfr|org/apache/ratis/server)/.*")))
                .isEmpty();
    }
}
