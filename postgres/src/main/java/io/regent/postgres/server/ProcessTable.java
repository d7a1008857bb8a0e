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
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The kernel's process table as {@code /proc} shows it. Reads memory of the kernel, never a disk. */
final class ProcessTable {

    private static final String PROC = "/proc/";
    /** Of {@code /proc/PID/comm}, with the end of its line. */
    private static final int COMMAND_LENGTH = 16;

    private static final String DELETED = " (deleted)";

    /**
     * A living process.
     *
     * @param command the first 15 bytes of the program's name
     * @param startTicks when it started, in clock ticks since the machine did; together with the pid it is unique
     */
    record Entry(long pid, long parent, String command, long startTicks) {

        /** Its working directory; empty where the kernel does not tell. Asked for of few, because it takes as long as the rest. */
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

    /** Whether the number is a process's own, and not that of one of its threads, which the kernel finds as well when it is asked for it. */
    static boolean isProcess(long pid) {
        return pids().anyMatch(listed -> listed == pid);
    }

    /** Every living process that the predicate accepts. */
    static List<Entry> all(Predicate<Entry> wanted) {
        return pids().mapToObj(ProcessTable::find)
                .flatMap(Optional::stream)
                .filter(wanted)
                .toList();
    }

    /** Every living process with one of the names. A machine may have thousands of others, and of these only the name is read. */
    static Scan named(Set<String> names) {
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

    private static LongStream pids() {
        @Nullable String[] names = new File(PROC).list();
        return Arrays.stream(names == null ? new String[0] : names)
                .filter(name -> name != null && !name.isEmpty() && Character.isDigit(name.charAt(0)))
                .mapToLong(Long::parseLong);
    }

    /** Tells a process that has exited, or is hidden, from a failure to open any file. The exception is the same for both. */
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

    /** A stream takes a fifth of the time of {@link Files#readString}, and the table is read in the middle of a hand-over. */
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

    /** What {@code /proc/PID/status} says of it; empty when it is gone, and under a kernel that counts no switches, as a sandbox's. */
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

    /** Whether the process was started with the variable and value; not known of processes of other users. */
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

    /** When a process of the table was started, in seconds of the epoch by the kernel's own reckoning. */
    static OptionalLong startedAt(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(handle -> handle.info().startInstant())
                .map(instant -> OptionalLong.of(instant.getEpochSecond()))
                .orElse(OptionalLong.empty());
    }
}
