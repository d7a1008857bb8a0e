package io.regent.ctl.session;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The operator: what is shown to them and what they answer. Results and questions go to the output, troubles to the
 * error output. UTF-8 whatever the locale.
 */
public final class Terminal {

    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");
    private static final DateTimeFormatter LOG_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss,SSS");
    private static final DateTimeFormatter NOTICE_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSS");

    /** A program such as {@code yes} gives the same invalid answer for ever. */
    private static final int MAX_ATTEMPTS = 10;

    /** An endless input must not fill the heap. */
    private static final int MAX_INPUT_MEGABYTES = 8;

    private static final int MAX_INPUT_BYTES = MAX_INPUT_MEGABYTES * 1024 * 1024;

    /** Whether a person looks at the output. */
    public enum Audience {
        PERSON,
        PROGRAM,
        /** It has called {@code patronictl}, and may take any other text than Patroni's for a failure. */
        PATRONI_SCRIPT
    }

    private final InputStream input;
    private final PrintStream output;
    private final PrintStream errors;
    private final Supplier<Audience> audience;
    private final IntSupplier columns;
    private final LogLevel level;
    private volatile String interruptNote = "";

    /** A terminal over three streams; whether a person looks, and how wide the screen is, is found out when it matters. */
    public Terminal(
            InputStream input,
            PrintStream output,
            PrintStream errors,
            Supplier<Audience> audience,
            IntSupplier columns,
            LogLevel level) {
        this.columns = columns;
        this.level = level;
        this.input = input;
        this.output = output;
        this.errors = errors;
        this.audience = audience;
    }

    /** Whether a person looks at the output. */
    public Audience audience() {
        return audience.get();
    }

    /** How wide the screen is now; empty when a program reads the output. */
    public OptionalInt columns() {
        return audience() == Audience.PERSON ? OptionalInt.of(columns.getAsInt()) : OptionalInt.empty();
    }

    /** Whether somebody may still read the output; a program behind a pipe may have ended. */
    public boolean isRead() {
        return !output.checkError();
    }

    /** Prints text as it is. */
    public void print(String text) {
        output.print(text);
        output.flush();
    }

    /** Prints a line. */
    public void say(String line) {
        print(line + "\n");
    }

    /** Prints a line that begins with the local time. */
    public void sayWithTime(String line) {
        say(now(NOTICE_TIME) + " " + line);
    }

    /** The local time, to the second. */
    public String time() {
        return now(SECONDS);
    }

    /** Prints a line to the errors. */
    public void complain(String line) {
        errors.print(line + "\n");
        errors.flush();
    }

    /** Prints a warning to the errors, unless the operator wants to know of errors only. */
    public void warn(String warning) {
        if (level.compareTo(LogLevel.WARNING) <= 0) {
            complain(now(LOG_TIME) + " - WARNING - " + warning);
        }
    }

    /** Tells of a fault of this program in one line; where it is, to those who look for it. */
    public void tellOfFault(RuntimeException fault) {
        boolean isSearched = level == LogLevel.DEBUG;
        complain("Error: internal error in regentctl: %s%s"
                .formatted(fault, isSearched ? "" : ". Please report it, with the output of LOGLEVEL=DEBUG"));
        if (isSearched) {
            fault.printStackTrace(errors);
        }
    }

    /** Empties the screen, when there is one. */
    public void clear() {
        if (audience() == Audience.PERSON) {
            print("\033[2J\033[1;1H");
        }
    }

    /** Prints a text over the one that the screen shows, line by line, so that nothing flickers. */
    public void redraw(String text) {
        print(audience() == Audience.PERSON ? "\033[1;1H" + text.replace("\n", "\033[K\n") + "\033[J" : text);
    }

    /**
     * Asks a question that an empty line answers with the default.
     *
     * @throws Aborted when there is no answer
     */
    public String ask(String question, String otherwise) {
        print("%s [%s]: ".formatted(question, otherwise));
        String answer = answer();
        return answer.isEmpty() ? otherwise : answer;
    }

    /**
     * Asks a question that has no default, again until there is an answer.
     *
     * @throws Aborted when there is none
     */
    public String ask(String question) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            print(question + ": ");
            String answer = answer();
            if (!answer.isEmpty()) {
                return answer;
            }
        }
        throw new Aborted();
    }

    /**
     * Asks for a whole number, again until there is one.
     *
     * @throws Aborted when there is none
     */
    public int askNumber(String question) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            String answer = ask(question);
            if (answer.matches("[0-9]{1,9}")) {
                return Integer.parseInt(answer);
            }
            say("Error: '" + answer + "' is not a valid integer.");
        }
        throw new Aborted();
    }

    /**
     * Asks for something that nobody shall read on the screen.
     *
     * @throws Aborted when there is no answer
     */
    public String askSecretly(String question) {
        Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (console.isEmpty()) {
            return ask(question);
        }
        char[] secret = console.get().readPassword("%s: ", question);
        if (secret == null) {
            throw new Aborted();
        }
        return new String(secret);
    }

    /**
     * Asks for a yes; an empty line is a no.
     *
     * @throws Aborted when there is no answer
     */
    public boolean confirm(String question) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            print(question + " [y/N]: ");
            switch (answer().toLowerCase(Locale.ROOT)) {
                case "y", "yes" -> {
                    return true;
                }
                case "n", "no", "" -> {
                    return false;
                }
                default -> say("Error: invalid input");
            }
        }
        throw new Aborted();
    }

    /**
     * All that is left of the input.
     *
     * @throws Refusal when that is no text, or too long
     */
    public String rest() {
        try {
            byte[] left = input.readNBytes(MAX_INPUT_BYTES + 1);
            requireWithinLimit(left.length);
            return WrittenText.of(left, "Standard input");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets what Ctrl-C prints from now on in place of "Aborted!"; the empty text resets that. */
    public void onInterrupt(String note) {
        interruptNote = note;
    }

    /** Called when a signal ends the program. */
    public void reportInterrupt() {
        String note = interruptNote;
        complain(note.isEmpty() ? "Aborted!" : note);
    }

    /** Lets time pass. */
    public void pause(Duration span) {
        LockSupport.parkNanos(span.toNanos());
    }

    private String answer() {
        try {
            int next = input.read();
            if (next < 0) {
                throw new Aborted();
            }
            var line = new ByteArrayOutputStream();
            for (; next >= 0 && next != '\n'; next = input.read()) {
                line.write(next);
                requireWithinLimit(line.size());
            }
            return line.toString(StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void requireWithinLimit(int bytes) {
        if (bytes > MAX_INPUT_BYTES) {
            throw new Refusal("Standard input is longer than %d MB".formatted(MAX_INPUT_MEGABYTES));
        }
    }

    private static String now(DateTimeFormatter form) {
        return LocalDateTime.now(ZoneId.systemDefault()).format(form);
    }
}
