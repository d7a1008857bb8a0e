package io.regent.postgres.server;

import io.regent.postgres.ServerProcess.Activity;
import io.regent.postgres.ServerProcess.Identity;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads the kernel's process table from {@code /proc}, without disk access. */
final class ProcessTable {

    private static final String PROC = "/proc/";
    /** The maximum length of {@code /proc/PID/comm}, including its line feed. */
    private static final int COMMAND_LENGTH = 16;

    private static final String DELETED = " (deleted)";
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,18}) ");

    /**
     * A live process.
     *
     * @param command the first 15 bytes of the program's name
     * @param startTicks the start time, in clock ticks since boot; together with the PID it identifies the process
     */
    record Entry(long pid, long parent, String command, long startTicks) {

        /** The working directory; empty if the kernel hides it. It is read only on demand, because that takes as long as reading all other fields. */
        Optional<String> directory() {
            return workingDirectory(Path.of(PROC + pid, "cwd"));
        }

        Identity identity() {
            return new Identity(pid, startTicks);
        }

        boolean worksIn(String path) {
            return directory().filter(path::equals).isPresent();
        }
    }

    /**
     * The result of a search.
     *
     * @param complete false if processes may be missing, because the agent or the host is out of file descriptors
     */
    record Scan(List<Entry> entries, boolean complete) {}

    private ProcessTable() {}

    /** The process, unless it is gone or a zombie. */
    static Optional<Entry> find(long pid) {
        return Optional.ofNullable(read(pid));
    }

    /** Whether the ID is that of a process, and not of a thread. {@code /proc/ID} exists for threads too, but only processes are listed in {@code /proc}. */
    static boolean isProcess(long pid) {
        return pids().anyMatch(listed -> listed == pid);
    }

    /** Every live process that the predicate accepts. */
    static List<Entry> all(Predicate<Entry> wanted) {
        return pids().mapToObj(ProcessTable::find)
                .flatMap(Optional::stream)
                .filter(wanted)
                .toList();
    }

    /** Every live process with one of these names. For speed, only the name is read of the other processes, of which there may be thousands. */
    static Scan scanByName(Set<String> names) {
        long[] pids = pids().toArray();
        var entries = new ArrayList<Entry>();
        boolean complete = pids.length > 0;
        for (long pid : pids) {
            try {
                if (names.contains(read(pid, "comm", COMMAND_LENGTH).strip())) {
                    parse(read(pid, "stat")).ifPresent(entries::add);
                }
            } catch (IOException e) {
                complete = complete && canReadOwnEntry();
            }
        }
        return new Scan(List.copyOf(entries), complete);
    }

    /** The children of a process that has one thread; empty if it has exited, or the kernel does not list them. */
    static Optional<List<Long>> children(long pid) {
        try {
            return Optional.of(
                    Arrays.stream(read(pid, "task/" + pid + "/children").split(" "))
                            .filter(child -> !child.isEmpty())
                            .map(Long::valueOf)
                            .toList());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static LongStream pids() {
        @Nullable String[] names = new File(PROC).list();
        return Arrays.stream(names == null ? new String[0] : names)
                .filter(name -> name != null && !name.isEmpty() && Character.isDigit(name.charAt(0)))
                .mapToLong(Long::parseLong);
    }

    /**
     * Whether this process can read its own entry in {@code /proc}. If it can, a failed read of another entry means
     * that the other process has exited or is hidden. If not, no file can be opened at all. Both cases cause the same
     * exception.
     */
    private static boolean canReadOwnEntry() {
        try (var stream = new FileInputStream(PROC + "self/comm")) {
            return stream.read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String read(long pid, String file) throws IOException {
        return read(pid, file, Integer.MAX_VALUE);
    }

    /**
     * Reads up to {@code limit} bytes of a file in {@code /proc/PID}. It uses a stream, which is five times faster than
     * {@link Files#readString}. That matters because the table is read during a switchover.
     */
    private static String read(long pid, String file, int limit) throws IOException {
        try (var stream = new FileInputStream(PROC + pid + "/" + file)) {
            return new String(stream.readNBytes(limit), StandardCharsets.ISO_8859_1);
        }
    }

    private static @Nullable Entry read(long pid) {
        try {
            return parse(read(pid, "stat")).orElse(null);
        } catch (IOException e) {
            return null;
        }
    }

    /** Reads a line of {@code /proc/PID/stat}; empty for a process that is dead but not yet reaped. */
    static Optional<Entry> parse(String stat) {
        int open = stat.indexOf('(');
        int close = stat.lastIndexOf(')');
        String[] fields = stat.substring(close + 2).strip().split(" ", -1);
        return switch (fields[0]) {
            case "Z", "X", "x" -> Optional.empty();
            default ->
                Optional.of(new Entry(
                        Long.parseLong(stat.substring(0, open).strip()),
                        Long.parseLong(fields[1]),
                        stat.substring(open + 1, close),
                        Long.parseLong(fields[19])));
        };
    }

    /** The scheduler state from {@code /proc/PID/status}. Empty if the process has exited, or the kernel counts no context switches, as in some sandboxes. */
    static Optional<Activity> activity(Identity process) {
        String status;
        try {
            status = read(process.pid(), "status");
        } catch (IOException e) {
            return Optional.empty();
        }
        Activity.State state = Activity.State.RUNNABLE;
        long switches = 0;
        for (String line : status.split("\n", -1)) {
            String value = line.substring(line.indexOf(':') + 1).strip();
            if (line.startsWith("State:")) {
                state = state(value.charAt(0));
            } else if (line.contains("voluntary_ctxt_switches:")) {
                switches += Long.parseLong(value);
            }
        }
        return switches == 0 ? Optional.empty() : Optional.of(new Activity(process, state, switches));
    }

    private static Activity.State state(char letter) {
        return switch (letter) {
            case 'T', 't' -> Activity.State.STOPPED;
            case 'S' -> Activity.State.ASLEEP;
            case 'D' -> Activity.State.BLOCKED;
            default -> Activity.State.RUNNABLE;
        };
    }

    /** Whether every file descriptor below its soft limit is in use; false if the kernel does not report it. */
    static boolean isOutOfFiles(long pid) {
        try {
            Matcher limit = OPEN_FILES.matcher(read(pid, "limits"));
            @Nullable String[] open = new File(PROC + pid + "/fd").list();
            if (open == null || !limit.find()) {
                return false;
            }
            long allowed = Long.parseLong(limit.group(1));
            return Arrays.stream(open)
                            .filter(name -> name != null && Long.parseLong(name) < allowed)
                            .count()
                    == allowed;
        } catch (IOException e) {
            return false;
        }
    }

    /** The title that a process gives itself; empty when it has none, or is gone. */
    static String title(long pid) {
        try {
            return read(pid, "cmdline").replace('\0', ' ').strip();
        } catch (IOException e) {
            return "";
        }
    }

    /** Whether the arguments follow each other in its command line; the first may be the end of a longer one, and the last its beginning. */
    static boolean hasInCommandLine(long pid, List<String> arguments) {
        byte[] wanted = String.join("\0", arguments).getBytes(StandardCharsets.UTF_8);
        try {
            return read(pid, "cmdline").contains(new String(wanted, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the process has this {@code NAME=value} in its environment. False for another user's process, whose environment is unreadable. */
    static boolean hasInEnvironment(long pid, String assignment) {
        try {
            return List.of(read(pid, "environ").split("\0", -1)).contains(assignment);
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<String> workingDirectory(Path link) {
        try {
            String path = Files.readSymbolicLink(link).toString();
            return Optional.of(path.endsWith(DELETED) ? path.substring(0, path.length() - DELETED.length()) : path);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The start time of the process, in seconds since the epoch, according to the kernel. */
    static OptionalLong startedAt(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(handle -> handle.info().startInstant())
                .map(instant -> OptionalLong.of(instant.getEpochSecond()))
                .orElse(OptionalLong.empty());
    }
}
