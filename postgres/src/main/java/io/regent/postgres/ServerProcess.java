package io.regent.postgres;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The live processes of the local server: the postmaster and all processes that it has forked.
 *
 * <p>Reads only the kernel's process table, and uses no disk, lock or connection. So any thread may call it, even while another operation hangs. A process is
 * identified by PID, start time and data directory together. A zombie counts as exited.
 */
public interface ServerProcess {

    /** The name that the kernel gives a process of this program: the first 15 characters of its file name. */
    static String nameOf(String program) {
        String file = program.substring(program.lastIndexOf('/') + 1);
        return file.substring(0, Math.min(file.length(), 15));
    }

    /** The signals that fencing can send. */
    enum Signal {
        /** SIGQUIT: exit at once, as in an immediate shutdown. */
        QUIT,
        /** SIGKILL. */
        KILL
    }

    /**
     * Identifies a process uniquely until the host reboots.
     *
     * @param pid the process ID, which the kernel may reuse later
     * @param startTicks the start time, in clock ticks since boot
     */
    record Identity(long pid, long startTicks) {}

    /**
     * The scheduler state of a process.
     *
     * @param switches the number of context switches, which stays the same while the process does not run
     */
    record Activity(Identity process, State state, long switches) {
        /** The process state, as {@code ps} shows it. */
        public enum State {
            /** Running or runnable (R). */
            RUNNABLE,
            /** In interruptible sleep (S), waiting for an event such as a client or a lock. A signal wakes it. */
            ASLEEP,
            /** In uninterruptible sleep (D), waiting for a disk or for memory. */
            BLOCKED,
            /** Stopped by a signal or a debugger (T). */
            STOPPED
        }

        public boolean isStopped() {
            return state == State.STOPPED;
        }
    }

    /** The scheduler state of the last seen postmaster; empty if there is none, or the kernel does not report it. */
    default Optional<Activity> activity() {
        return Optional.empty();
    }

    /** Whether a signal or a debugger has stopped a child of the postmaster. */
    default boolean hasStoppedChild() {
        return false;
    }

    /** Sends the signal to the postmaster and to every other process of the server; does nothing when there is none. */
    void signal(Signal signal);

    /** The postmaster's pid; empty when there is none. */
    OptionalLong pid();

    /** The postmaster that was last seen in {@code postmaster.pid}; empty if none was seen, or it has exited. */
    Optional<Identity> postmaster();

    /** The file descriptor by which that postmaster keeps the pipe open that tells its children of its death; empty if it is not known. */
    default OptionalInt deathPipe(Identity postmaster) {
        return OptionalInt.empty();
    }

    /**
     * The process that this agent or an earlier one has launched to become the postmaster, until it is seen in {@code postmaster.pid}. It may hang before it
     * has the server's process name or working directory. {@link #signal} reaches it, and it counts for {@link #backendsAlive}.
     */
    default Optional<Identity> starting() {
        return Optional.empty();
    }

    /**
     * Waits until the last seen postmaster has exited, without polling if the kernel supports that.
     *
     * @param limit the longest wait. The call may return much earlier if no postmaster is known or the kernel lacks that support
     */
    void awaitExit(Duration limit) throws InterruptedException;

    /**
     * The process titles of the postmaster's children, for example {@code archiver archiving 0000…}. Reading a title can block if that process hangs, so
     * fencing must not call this.
     */
    List<String> titles();

    /** Whether a postmaster runs on the data directory. True while the process table cannot be read. */
    boolean isAlive();

    /** Whether a client backend, or any other process that can run statements, is alive. A process of unknown type counts as one. */
    default boolean sessionsAlive() {
        return backendsAlive();
    }

    /** Whether any server process other than the postmaster is alive, and so might still commit. True while the process table cannot be read. */
    boolean backendsAlive();
}
