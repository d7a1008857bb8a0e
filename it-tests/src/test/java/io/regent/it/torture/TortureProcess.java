package io.regent.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Prerequisites;
import io.regent.it.harness.Shell;
import io.regent.postgres.Prerequisite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@link Torture} for a test. */
final class TortureProcess {

    /** What {@code .ci/isolated} ends with where nobody can make hosts; it says why. */
    private static final int NOT_HERE = 77;

    private TortureProcess() {}

    /**
     * Returns the output of a run that has kept all invariants.
     *
     * @param logs a folder below {@code target/it}
     */
    static String passes(String logs, String... options) {
        Prerequisites.root("make hosts of namespaces");
        Prerequisites.program("ip", "iproute2");
        Prerequisites.program("nft", "nftables");
        Prerequisites.program("mkfs.ext4", "e2fsprogs");
        Prerequisites.program("prometheus", "prometheus");
        Prerequisites.program("haproxy", "haproxy");
        Prerequisites.program("pgbouncer", "pgbouncer");
        Prerequisites.program("openssl", "openssl");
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

        Prerequisite.require(
                torture.code() != NOT_HERE,
                "namespaces and a loop device (%s)".formatted(torture.output().strip()),
                "use a virtual machine or a privileged container");
        assertThat(torture.code()).as("%s", torture.output()).isZero();
        return torture.output();
    }
}
