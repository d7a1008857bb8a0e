package io.regent.agent.pooler;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import io.regent.postgres.files.Conninfo;
import io.regent.postgres.server.ServerEnvironment;
import io.regent.settings.PgbouncerSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admin console of one PgBouncer, in a dialogue with {@code psql}. The driver of Java cannot get in: it sends {@code extra_float_digits}, which a
 * PgBouncer refuses unless its operator has told it not to.
 *
 * <p>For one thread at a time.
 */
final class PoolerConsole implements AutoCloseable {

    /** What came of a command. */
    sealed interface Answer {

        /** What went wrong with the command, as the rest of a sentence that begins with the pooler. */
        default Optional<String> failure(String command) {
            return switch (this) {
                case Said said -> said.complaint().map(error -> "rejects %s (%s)".formatted(command, error));
                case Silent(String cause) -> Optional.of("does not answer (%s)".formatted(cause));
            };
        }

        /** The rows of the table that it printed, if any. */
        default Stream<Row> rows() {
            return Stream.empty();
        }

        /** The lines that it printed, a complaint among them. */
        record Said(List<String> lines) implements Answer {

            /** What the pooler has to complain of. */
            Optional<String> complaint() {
                return lines.stream()
                        .filter(line -> line.contains("ERROR:") && !line.contains(BETWEEN_FIELDS))
                        .findFirst();
            }

            /** Notices may precede the table. */
            @Override
            public Stream<Row> rows() {
                List<String> table = lines.stream()
                        .filter(line -> line.contains(BETWEEN_FIELDS))
                        .toList();
                List<String> names = table.isEmpty() ? List.of() : fields(table.getFirst());
                return table.stream()
                        .skip(1)
                        .map(Said::fields)
                        .filter(values -> values.size() == names.size())
                        .map(values -> new Row(names, values));
            }

            private static List<String> fields(String line) {
                return List.of(line.split(BETWEEN_FIELDS, -1));
            }
        }

        /** Nothing came in time, or nobody is there; the console is of no more use. */
        record Silent(String cause) implements Answer {}
    }

    /** One row of a table. */
    record Row(List<String> columns, List<String> values) {

        /** Empty when this version of PgBouncer has no such column. */
        String get(String column) {
            int index = columns.indexOf(column);
            return index < 0 ? "" : values.get(index);
        }
    }

    /** How long an answer may take, the login included. */
    static final Duration ANSWER_LIMIT = Duration.ofSeconds(4);

    /** Stands in no name. */
    static final String BETWEEN_FIELDS = "\u001f";

    private static final Pattern VERSION =
            Pattern.compile("PgBouncer (\\d{1,4})\\.(\\d{1,4})[^" + BETWEEN_FIELDS + "]*");
    private static final Duration TO_CONNECT = Duration.ofSeconds(3);
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    private final MachineClock clock;
    private final @Nullable Process process;
    private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();

    private int major;
    private int minor;

    /** An answer that comes late would be taken for that of the next command. */
    private Optional<Answer> timedOut = Optional.empty();

    private PoolerConsole(MachineClock clock, @Nullable Process process) {
        this.clock = clock;
        this.process = process;
    }

    /**
     * Begins to connect, and does not wait for it. Whatever keeps it from connecting is the answer to the first command.
     *
     * @param psql the program
     */
    static PoolerConsole open(String psql, PgbouncerSettings settings, HostPort where, MachineClock clock) {
        var builder = new ProcessBuilder(
                        psql,
                        "--no-psqlrc",
                        "--no-password",
                        "--no-align",
                        "--field-separator=" + BETWEEN_FIELDS,
                        "--pset=footer=off",
                        Conninfo.empty()
                                .with("host", where.host())
                                .with("port", Integer.toString(where.port()))
                                .with("user", settings.username())
                                .with("dbname", "pgbouncer")
                                .with("connect_timeout", Long.toString(TO_CONNECT.toSeconds()))
                                .toString())
                .redirectErrorStream(true);
        ServerEnvironment.scrub(builder.environment());
        // a PgBouncer refuses who sends options
        builder.environment().remove("PGOPTIONS");
        builder.environment().put("LC_ALL", "C");
        settings.password().ifPresent(password -> builder.environment().put("PGPASSWORD", password));
        try {
            var console = new PoolerConsole(clock, builder.start());
            Thread.ofVirtual().name("console of " + where).start(console::listen);
            return console;
        } catch (IOException e) {
            var console = new PoolerConsole(clock, null);
            console.lines.add(Optional.of(String.valueOf(e.getMessage())));
            console.lines.add(Optional.empty());
            return console;
        }
    }

    private void listen() {
        if (process == null) {
            return;
        }
        try (var output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            output.lines().forEach(line -> lines.add(Optional.of(line)));
        } catch (IOException | RuntimeException e) {
            lines.add(Optional.of(e.toString()));
        }
        lines.add(Optional.empty());
    }

    /** Whether it can still be talked to, as far as this side knows. */
    boolean isOpen() {
        return process != null && process.isAlive() && timedOut.isEmpty();
    }

    /** Whether this is PgBouncer 1.{@code release} or newer; known after the first answer. */
    boolean isAtLeast(int release) {
        return major > 1 || minor >= release;
    }

    Answer ask(String command) throws InterruptedException {
        send(command);
        return receive(Deadline.after(clock.nanos(), ANSWER_LIMIT), ANSWER_LIMIT);
    }

    /** Gives a command. Its version, which is asked for after it, tells where the answer ends. */
    void send(String command) {
        say(command + ";\nSHOW VERSION;\n");
    }

    /**
     * Waits for the answer to the command that was sent.
     *
     * @param limit the time between sending and the deadline
     */
    Answer receive(Deadline end, Duration limit) throws InterruptedException {
        if (timedOut.isPresent()) {
            return timedOut.get();
        }
        var said = new ArrayList<String>();
        while (true) {
            Optional<String> line =
                    lines.poll(Math.max(0, end.leftAt(clock.nanos()).toNanos()), TimeUnit.NANOSECONDS);
            if (line == null) {
                timedOut = Optional.of(new Answer.Silent("no answer within %d s".formatted(limit.toSeconds())));
                return timedOut.get();
            }
            if (line.isEmpty()) {
                lines.add(line);
                return new Answer.Silent(said.isEmpty() ? "the connection is closed" : String.join(" ", said));
            }
            Matcher version = VERSION.matcher(line.get());
            if (version.matches()) {
                major = Integer.parseInt(version.group(1));
                minor = Integer.parseInt(version.group(2));
                return new Answer.Said(List.copyOf(said));
            }
            said.add(line.get());
        }
    }

    /** Who has ended takes no words any more, and has said why. */
    private void say(String words) {
        if (process == null) {
            return;
        }
        try {
            OutputStream input = process.getOutputStream();
            input.write(words.getBytes(StandardCharsets.UTF_8));
            input.flush();
        } catch (IOException e) {
            lines.add(Optional.empty());
        }
    }

    /**
     * Returns at once. A command that the pooler still works on goes on there: a pause that waits for transactions stays a pause, because only an
     * interrupt, which this program is not sent, takes it back.
     */
    @Override
    public void close() {
        if (process == null) {
            return;
        }
        Process child = process;
        Thread.ofVirtual().name("farewell").start(() -> {
            try (var input = child.getOutputStream()) {
                input.flush();
            } catch (IOException e) {
                // it has ended before
            }
            child.onExit()
                    .completeOnTimeout(child, FAREWELL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            child.destroyForcibly();
        });
    }
}
