package io.regent.postgres.local;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks again and again whether a secret stands on the command line of a process of this user, or in its environment. */
final class Canaries implements AutoCloseable {

    private static final long BETWEEN_LOOKS = Duration.ofMillis(10).toNanos();
    /** Tests that run at the same time, as the same user, pass the usual password in {@code PGPASSWORD} on purpose. */
    static final String PASSWORD = "watched-" + LocalServerSettings.CANARY;

    private static final Pattern SECRET = Pattern.compile("watched-canary|sslpassword=");

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    /** Processes of other users, and older ones. A machine that runs other tests has hundreds of them. */
    private final Set<String> foreign = new HashSet<>(processes());

    private final Thread thread = Thread.ofPlatform().daemon().start(this::watch);

    /** Which processes showed one. */
    Set<String> seen() {
        return Set.copyOf(seen);
    }

    private void watch() {
        foreign.remove(Long.toString(ProcessHandle.current().pid()));
        while (!Thread.interrupted()) {
            processes().stream().filter(pid -> !foreign.contains(pid)).forEach(this::look);
            LockSupport.parkNanos(BETWEEN_LOOKS);
        }
    }

    /** The environment comes first: that of another user's process cannot be read, and what such a process is called does not matter here. */
    private void look(String pid) {
        try {
            for (String file : List.of("environ", "cmdline")) {
                var text = new String(Files.readAllBytes(Path.of("/proc/" + pid, file)), StandardCharsets.ISO_8859_1);
                if (SECRET.matcher(text).find()) {
                    seen.add(file + ": " + text.replace('\0', ' '));
                }
            }
        } catch (AccessDeniedException e) {
            foreign.add(pid);
        } catch (IOException e) {
            // it has ended
        }
    }

    private static List<String> processes() {
        return Stream.of(Objects.requireNonNull(new File("/proc").list()))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .toList();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
