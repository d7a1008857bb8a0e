package io.regent.postgres.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Runs one child process to its end: no input, C locale unless told otherwise, output captured up to a bound. When the calling thread is
 * interrupted, or the time is up, the process and all its descendants are killed.
 *
 * @param command the program and its arguments; never a password
 * @param environment additions to the agent's environment, for this child only
 * @param ownLocale whether the locale of the agent's environment is kept, for programs whose result depends on it
 * @param limit how long it may run; empty for programs that take as long as they need
 * @param listener hears each line at once, and says whether that is all that is wanted of it; the others are captured
 * @param watch is asked while it runs whether it is of any use still
 */
public record Program(
        List<String> command,
        Map<String, String> environment,
        boolean ownLocale,
        Optional<Duration> limit,
        Optional<Predicate<String>> listener,
        Optional<Watch> watch) {

    /**
     * Ends the program early.
     *
     * @param pause how long it is left alone between two looks
     * @param objection why it has to end; empty while it may go on
     */
    public record Watch(Duration pause, Supplier<Optional<String>> objection) {}

    private static final int CAPTURED_BYTES = 256 * 1024;
    private static final Duration GRACE = Duration.ofSeconds(2);

    /**
     * How it ended.
     *
     * @param exitCode 0 for success; above 128 when a signal ended it
     * @param output standard output, the first part of it when it is too long
     * @param errors standard error likewise
     */
    public record Result(int exitCode, String output, String errors) {

        /** Whether the program says that it did its work. */
        public boolean succeeded() {
            return exitCode == 0;
        }

        /** The exit code and the last lines of output, without stack traces and without statements that contain a password. */
        public String lastWords() {
            List<String> lines =
                    StackTraces.removeFrom((errors.isBlank() ? output : errors)
                                    .strip()
                                    .lines()
                                    .toList())
                            .stream()
                            .filter(line -> !SETS_PASSWORD.matcher(line).find())
                            .toList();
            String reason = String.join("; ", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
            return "exit code %d: %s".formatted(exitCode, reason);
        }
    }

    private static final int LAST_LINES = 5;

    /** In whatever language PostgreSQL says that this is the statement that failed. */
    private static final Pattern SETS_PASSWORD = Pattern.compile("(?i)\\bPASSWORD\\s+E?'");

    public Program {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    /** A program with nothing but its command. */
    public static Program of(List<String> command) {
        return new Program(command, Map.of(), false, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The same program, ended after the given time. */
    public Program within(Duration time) {
        return new Program(command, environment, ownLocale, Optional.of(time), listener, watch);
    }

    /** The same program with a variable of its own. */
    public Program with(Map<String, String> variables) {
        return new Program(command, variables, ownLocale, limit, listener, watch);
    }

    /** The same program in the agent's locale. */
    public Program inOwnLocale() {
        return new Program(command, environment, true, limit, listener, watch);
    }

    /** The same program, whose lines are heard while it runs; a line ends with a line feed or a carriage return. */
    public Program heardBy(Predicate<String> hears) {
        return new Program(command, environment, ownLocale, limit, Optional.of(hears), watch);
    }

    /** The same program, ended as soon as there is an objection, which is asked for after each pause. */
    public Program unless(Duration pause, Supplier<Optional<String>> objection) {
        return new Program(command, environment, ownLocale, limit, listener, Optional.of(new Watch(pause, objection)));
    }

    /**
     * Runs it. A program that cannot be started or takes too long gives a result that failed.
     *
     * @throws InterruptedException when the thread is interrupted; the process tree is dead then
     */
    public Result run() throws InterruptedException {
        Process process;
        try {
            process = start();
        } catch (IOException e) {
            return new Result(-1, "", e.getMessage() + LineEnds.complaint(command));
        }
        var output = capture(process.getInputStream());
        var errors = capture(process.getErrorStream());
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            // The child may be gone before its input is closed, and its exit code tells more than this.
        }
        try {
            Optional<String> objection = awaitEnd(process);
            if (objection.isPresent()) {
                ProcessTree.end(process.toHandle(), GRACE);
                return new Result(-1, output.getNow(""), objection.get());
            }
            int code = process.exitValue();
            String complaint = code == 0 ? "" : LineEnds.complaint(command).stripLeading();
            return new Result(code, soon(output), soon(errors) + complaint);
        } catch (InterruptedException e) {
            ProcessTree.end(process.toHandle(), GRACE);
            throw e;
        }
    }

    /** Why it has to be ended; empty when it has ended by itself. */
    private Optional<String> awaitEnd(Process process) throws InterruptedException {
        if (limit.isPresent()) {
            return process.waitFor(limit.get().toMillis(), TimeUnit.MILLISECONDS)
                    ? Optional.empty()
                    : Optional.of("timed out after " + limit.get().toSeconds() + " s");
        }
        while (watch.isPresent() && !process.waitFor(watch.get().pause().toMillis(), TimeUnit.MILLISECONDS)) {
            Optional<String> objection = watch.get().objection().get();
            if (objection.isPresent()) {
                return objection;
            }
        }
        process.waitFor();
        return Optional.empty();
    }

    private Process start() throws IOException {
        var builder = new ProcessBuilder(command);
        ServerEnvironment.scrub(builder.environment());
        if (!ownLocale) {
            builder.environment().put("LC_ALL", "C");
        }
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** A grandchild that outlives the child may hold the pipe open, so the text is not waited for without a limit. */
    private static String soon(CompletableFuture<String> text) throws InterruptedException {
        try {
            return text.get(GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return "";
        }
    }

    private CompletableFuture<String> capture(InputStream stream) {
        var text = new CompletableFuture<String>();
        Thread.ofVirtual().name("output of a child process").start(() -> {
            try (stream) {
                if (listener.isPresent()) {
                    text.complete(unheard(stream, listener.get()));
                } else {
                    text.complete(new String(stream.readNBytes(CAPTURED_BYTES), StandardCharsets.UTF_8));
                    stream.transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                text.complete("");
            }
        });
        return text;
    }

    /** The lines that the listener leaves, up to the bound. */
    private static String unheard(InputStream stream, Predicate<String> listener) throws IOException {
        var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
        var kept = new StringBuilder();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (!listener.test(line) && kept.length() + line.length() < CAPTURED_BYTES) {
                kept.append(line).append('\n');
            }
        }
        return kept.toString();
    }
}
