package io.regent.postgres.os;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts a program that a configuration or a server names. */
public final class ForeignProgram {

    /** The rest of root's environment can hold root's secrets. */
    private static final Pattern PASSED_ON = Pattern.compile(
            "PATH|LANG|LANGUAGE|LC_.*|TZ|PG(USER|PASSWORD|PASSFILE|OPTIONS|CLIENTENCODING|CONNECT_TIMEOUT)");

    private static final Duration LAST_ERRORS = Duration.ofSeconds(1);

    private ForeignProgram() {}

    /**
     * For any caller but root, this is {@link ProcessBuilder#start}. For root, the program runs as the user as whom the process works, or else
     * as the user who can replace the program. It gets neither root's environment nor root's terminal, into which it could type commands.
     *
     * @param builder is changed. Of the three streams it may inherit only the error output, which is then relayed
     */
    public static Process start(ProcessBuilder builder) throws IOException {
        Optional<OsUser> user = userOf(builder);
        if (user.isEmpty()) {
            return builder.start();
        }
        if (!builder.redirectError().equals(Redirect.INHERIT)) {
            return startAs(user.get(), builder);
        }
        Process process = startAs(user.get(), builder.redirectError(Redirect.PIPE));
        Thread relay =
                Thread.ofPlatform().daemon().name("errors of a child process").start(() -> relay(process));
        // The reason of a failure must be out before this process exits.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> await(relay)));
        return process;
    }

    private static void relay(Process process) {
        try (InputStream errors = process.getErrorStream()) {
            errors.transferTo(new FileOutputStream(FileDescriptor.err));
        } catch (IOException e) {
            // The program was ended, or nobody reads the errors.
        }
    }

    private static void await(Thread relay) {
        try {
            relay.join(LAST_ERRORS.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<OsUser> userOf(ProcessBuilder builder) {
        String program = builder.command().getFirst();
        return Privileges.actingAs()
                .or(() -> Privileges.isCallerRoot() && program.contains("/")
                        ? Writers.of(Path.of(program)).user()
                        : Optional.empty());
    }

    private static Process startAs(OsUser user, ProcessBuilder builder) throws IOException {
        builder.environment().keySet().removeIf(name -> !PASSED_ON.matcher(name).matches());
        builder.environment()
                .putAll(Map.of("HOME", user.home().toString(), "USER", user.name(), "LOGNAME", user.name()));
        builder.command(Stream.concat(Stream.of("setsid"), user.command(builder.command()).stream())
                .toList());
        // The child leaves the terminal while it is root's: afterwards the user can trace it.
        return Privileges.asRoot(builder::start);
    }
}
