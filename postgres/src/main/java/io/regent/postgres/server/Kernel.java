package io.regent.postgres.server;

import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import java.time.Duration;

/**
 * What the kernel does with processes and the JDK does not offer: signals other than SIGTERM and SIGKILL (kill(2)), and to sleep until a
 * process has ended that is no child of ours (pidfd_open(2), Linux 5.3 and later).
 *
 * <p>By JNA, which is ready when the agent has started. The first call through {@code java.lang.foreign} takes more than a tenth of a second, and
 * it would be the one that stops a server, promotes it, or fences it.
 */
final class Kernel {

    static final int HUP = 1;
    static final int INT = 2;
    static final int QUIT = 3;
    static final int KILL = 9;
    static final int USR1 = 10;
    static final int TERM = 15;

    /** The same on every architecture. */
    private static final long PIDFD_OPEN = 434;

    private static final short POLLIN = 1;
    private static final int POLLFD_SIZE = 8;
    private static final int POLLFD_EVENTS = 4;

    static {
        Native.register(Kernel.class, "c");
    }

    private Kernel() {}

    /** Sends the signal; a process that is gone is no error. */
    static void signal(long pid, int signal) {
        if (pid <= 1) {
            throw new IllegalArgumentException("cannot send a signal to the invalid PID " + pid);
        }
        int ignored = kill((int) pid, signal);
    }

    /**
     * Sleeps until the process has ended, be it reaped or not, or the time is over.
     *
     * @return whether it could be waited for; not where the kernel is older, or forbids it
     */
    static boolean awaitEnd(long pid, Duration limit) {
        try (var waited = new Memory(POLLFD_SIZE)) {
            int descriptor = (int) syscall(new NativeLong(PIDFD_OPEN), new NativeLong(pid), new NativeLong(0))
                    .longValue();
            try {
                waited.setInt(0, descriptor);
                waited.setInt(POLLFD_EVENTS, POLLIN);
                poll(waited, new NativeLong(1), Math.toIntExact(limit.toMillis()));
            } finally {
                close(descriptor);
            }
            return true;
        } catch (LastErrorException e) {
            return false;
        }
    }

    private static native int kill(int pid, int signal);

    private static native NativeLong syscall(NativeLong number, NativeLong first, NativeLong second)
            throws LastErrorException;

    private static native int poll(Pointer descriptors, NativeLong count, int millis) throws LastErrorException;

    private static native int close(int descriptor);
}
