package io.regent.postgres.server;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the pipe by which the children of a postmaster learn of its death. The postmaster has both ends open, and only the read end is non-blocking. That
 * tells it from the logger's pipe, which is written through the standard error, and from the latch's pipe, which is non-blocking at both ends.
 */
final class DeathPipe {

    private static final Pattern FLAGS = Pattern.compile("flags:\\s*([0-7]+)");
    private static final int STANDARD_ERROR = 2;
    private static final int O_WRONLY = 0x1;
    private static final int O_ACCMODE = 0x3;
    private static final int O_NONBLOCK = 0x800;

    private DeathPipe() {}

    /** The file descriptor of its write end; empty if the postmaster has not created it yet, or the kernel hides it. */
    static OptionalInt writeEnd(long postmaster) {
        Path process = Path.of("/proc", Long.toString(postmaster));
        try {
            Map<Integer, Path> pipes = pipes(process);
            for (Map.Entry<Integer, Path> end : pipes.entrySet()) {
                if (end.getKey() > STANDARD_ERROR
                        && Collections.frequency(pipes.values(), end.getValue()) == 2
                        && isBlockingWriter(process, end.getKey())) {
                    return OptionalInt.of(end.getKey());
                }
            }
            return OptionalInt.empty();
        } catch (IOException closedOrHidden) {
            return OptionalInt.empty();
        }
    }

    private static Map<Integer, Path> pipes(Path process) throws IOException {
        var pipes = new HashMap<Integer, Path>();
        try (var descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                Path target = Files.readSymbolicLink(descriptor);
                if (target.toString().startsWith("pipe:")) {
                    pipes.put(Integer.valueOf(descriptor.getFileName().toString()), target);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return pipes;
    }

    private static boolean isBlockingWriter(Path process, int descriptor) throws IOException {
        Matcher flags = FLAGS.matcher(Files.readString(process.resolve("fdinfo/" + descriptor)));
        return flags.find() && (Integer.parseInt(flags.group(1), 8) & (O_ACCMODE | O_NONBLOCK)) == O_WRONLY;
    }
}
