package io.regent.it.harness;

import io.regent.ToolCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** What runs a member: our agent, or the one that Debian packages. */
public enum Product {
    REGENT("io.regent.agent.Main") {
        @Override
        public Path agent() {
            return Distribution.program("regent");
        }

        @Override
        public Path commandLine() {
            return Distribution.program("regentctl");
        }
    },
    PATRONI("/usr/bin/patroni") {
        @Override
        public Path agent() {
            return programOfPatroni("patroni");
        }

        @Override
        public Path commandLine() {
            return programOfPatroni("patronictl");
        }
    };

    private final String process;

    Product(String process) {
        this.process = process;
    }

    /** What {@code .ci/patroni} has unpacked is the version whose place Regent takes; an older one may be installed. */
    private static Path programOfPatroni(String name) {
        Path unpacked = ToolCache.folder("patroni").resolve("bin").resolve(name);
        return Files.isExecutable(unpacked) ? unpacked : Path.of("/usr/bin", name);
    }

    /** What the command line of a running agent names. */
    String process() {
        return process;
    }

    /** {@code regent} or {@code patroni}. */
    public abstract Path agent();

    /** {@code regentctl} or {@code patronictl}. */
    public abstract Path commandLine();

    public boolean installed() {
        return Files.isExecutable(agent());
    }

    Map<String, String> environment() {
        return Map.of(
                "REGENT_JAVA_HOME", System.getProperty("java.home"), "HOME", "/tmp", "LC_ALL", "C.UTF-8", "TZ", "UTC");
    }
}
