package io.regent.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes with which the launcher starts Java. A limit on the process stands in for {@code vm.overcommit_memory = 2}. */
class CommittedMemoryTest {

    private static final Pattern FLAG = Pattern.compile("(\\w+) += (\\d+) ");

    @ParameterizedTest
    @ValueSource(strings = {"regent.yml", "raft-witness"})
    void under_a_limit_the_heap_and_the_code_cache_never_have_to_grow(String argument) throws Exception {
        Map<String, String> flags = flags("ulimit -d 2000000", argument);

        assertThat(flags.get("MinHeapSize")).isNotNull().isEqualTo(flags.get("MaxHeapSize"));
        assertThat(flags.get("InitialCodeCacheSize")).isEqualTo(flags.get("ReservedCodeCacheSize"));
        assertThat(flags).containsEntry("TrimNativeHeapInterval", "0");
    }

    private static Map<String, String> flags(String limit, String argument) throws Exception {
        var launcher = new ProcessBuilder("sh", "-c", limit + " && exec sh src/main/dist/bin/regent " + argument);
        launcher.environment().put("REGENT_JAVA_HOME", System.getProperty("java.home"));
        launcher.environment().put("REGENT_JAVA_OPTS", "-XX:+PrintFlagsFinal --version");
        String output = new String(
                launcher.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
        return FLAG.matcher(output).results().collect(Collectors.toMap(flag -> flag.group(1), flag -> flag.group(2)));
    }
}
