package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code ./test torture} for a test. */
final class TortureProcess {

    /** What {@code .ci/isolated} ends with where nobody can make hosts; it says why. */
    private static final int NOT_HERE = 77;

    private TortureProcess() {}

    /** @param logs a folder below {@code target/it} */
    static void passes(String logs, String... options) {
        var top = Distribution.top();
        var command = new ArrayList<>(List.of(
                "env",
                "--chdir=" + top,
                ".ci/isolated",
                top.resolve("target/it").resolve(logs).toString(),
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--class-path=" + System.getProperty("java.class.path"),
                Torture.class.getName()));
        command.addAll(List.of(options));

        var torture = Shell.run(command, Map.of());

        assumeThat(torture.code()).as(torture.output()).isNotEqualTo(NOT_HERE);
        assertThat(torture.code()).as(torture.output()).isZero();
    }
}
