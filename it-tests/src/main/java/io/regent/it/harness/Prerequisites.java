package io.regent.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Fails a test on a machine that lacks what the test needs, and says how to get it. A skipped test would let the run pass. */
public final class Prerequisites {

    private Prerequisites() {}

    /** @param purpose completes "This test needs root to ..." */
    public static void root(String purpose) {
        assertThat(System.getProperty("user.name"))
                .withFailMessage("This test needs root to %s. Run it with sudo.", purpose)
                .isEqualTo("root");
    }

    /** The program must be on the {@code PATH}. */
    public static void program(String name, String debianPackage) {
        assertThat(Stream.of(System.getenv("PATH").split(":")))
                .withFailMessage("This test needs %s on the PATH. Install it: apt-get install %s", name, debianPackage)
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
    }

    public static void patroni() {
        assertThat(Product.PATRONI.installed())
                .withFailMessage("This test needs Patroni. Install it: apt-get install patroni, then .ci/patroni")
                .isTrue();
    }
}
