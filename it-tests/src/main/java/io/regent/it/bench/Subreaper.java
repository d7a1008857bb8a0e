package io.regent.it.bench;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Reaps the servers at once whose parents are gone (prctl(2), PR_SET_CHILD_SUBREAPER). Where process 1 does it late, a stopped
 * postmaster stays a zombie meanwhile, and every figure is wrong by as much.
 */
final class Subreaper {

    private static final int SET_CHILD_SUBREAPER = 36;
    private static final int DO_NOT_WAIT = 1;
    private static final int ANY_CHILD = 0;
    private static final int ENDED = 4;
    private static final int LEAVE_IT = 0x01000000;
    private static final String SERVER = "(postgres)";
    private static final Duration PAUSE = Duration.ofMillis(2);

    /** By then the virtual machine has reaped a child of its own, whose exit code it needs. */
    private static final Duration OWN_CHILD = Duration.ofMillis(500);

    private interface Kernel extends Library {
        Kernel CALLS = Native.load("c", Kernel.class);

        int prctl(int option, long argument2, long argument3, long argument4, long argument5);

        int waitpid(int pid, Pointer status, int options);

        int waitid(int kind, int id, Pointer information, int options);
    }

    private Subreaper() {}

    /** Makes this process one, until it ends. */
    static void begin() {
        if (Kernel.CALLS.prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0) {
            throw new IllegalStateException("prctl(PR_SET_CHILD_SUBREAPER) failed");
        }
        Thread.ofPlatform().name("subreaper").daemon().start(() -> {
            var firstSeen = new HashMap<Integer, Long>();
            while (true) {
                // asleep until a child has ended: what is measured needs the processors
                Kernel.CALLS.waitid(ANY_CHILD, 0, Pointer.NULL, ENDED | LEAVE_IT);
                reapOrphans(firstSeen);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /** Any zombie that stays would keep the thread from sleeping. */
    private static void reapOrphans(Map<Integer, Long> firstSeen) {
        List<Integer> zombies = zombies();
        firstSeen.keySet().retainAll(zombies);
        long now = System.nanoTime();
        for (int pid : zombies) {
            long since = firstSeen.computeIfAbsent(pid, _ -> now);
            if (stat(pid).contains(SERVER) || now - since > OWN_CHILD.toNanos()) {
                Kernel.CALLS.waitpid(pid, Pointer.NULL, DO_NOT_WAIT);
            }
        }
    }

    private static List<Integer> zombies() {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.flatMap(thread -> text(thread.resolve("children")).stream())
                    .flatMap(children -> Stream.of(children.split(" ")))
                    .filter(pid -> !pid.isBlank())
                    .map(pid -> Integer.valueOf(pid.strip()))
                    .filter(pid -> stat(pid).contains(") Z "))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static String stat(int pid) {
        return text(Path.of("/proc/" + pid + "/stat")).orElse("");
    }

    /** Threads and processes go while they are looked at. */
    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
