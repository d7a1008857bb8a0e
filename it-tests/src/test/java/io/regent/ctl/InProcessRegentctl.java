package io.regent.ctl;

import io.regent.ctl.session.LogLevel;
import io.regent.ctl.session.Terminal;
import io.regent.dcs.DcsBackend;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Runs {@code regentctl} against a real cluster in the JVM of the test, for tests with many command lines: a new JVM spends more than a second
 * of CPU on loading the DCS client. The time zone and the user are those of the test.
 */
public final class InProcessRegentctl {

    private InProcessRegentctl() {}

    /** Like {@link ProcessCluster#ctl(String...)}: with the first member's file, no input, and both outputs as one text. */
    public static Shell.Result run(ProcessCluster cluster, String... arguments) {
        Map<String, String> environment = ProcessCluster.environment(Product.REGENT);
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(
                InputStream.nullInputStream(),
                stream,
                stream,
                () -> Terminal.Audience.PROGRAM,
                () -> 0,
                LogLevel.of(environment));
        int code = new Main(terminal, environment, ServiceLoader.load(DcsBackend.class))
                .run(Stream.concat(cluster.commandLine(Product.REGENT).stream().skip(1), Stream.of(arguments))
                        .toList());
        return new Shell.Result(code, output.toString(StandardCharsets.UTF_8));
    }
}
