package io.regent.postgres;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The living processes of the local server: the postmaster and everything it forked.
 *
 * <p>Looks only into the kernel's process table: no disk, no lock, no connection. Any thread may call it while any other
 * operation hangs. A process belongs to the server by pid, start time and data directory together; a zombie counts as gone.
 */
public interface ServerProcess {

    /** The name that the kernel gives a process of this program: the first 15 characters of its file name. */
    static String nameOf(String program) {
        String file = program.substring(program.lastIndexOf('/') + 1);
        return file.substring(0, Math.min(file.length(), 15));
    }

    /** What may be sent. */
    enum Signal {
        /** Quit at once, as in an immediate shutdown. */
        QUIT,
        /** Ended by the kernel. */
        KILL
    }

    /**
     * One process of this machine until it is started anew.
     *
     * @param pid its number, which another process may be given later
     * @param startTicks when it started, in clock ticks since the machine did
     */
    record Identity(long pid, long startTicks) {}

    /**
     * What the kernel's scheduler knows of a process.
     *
     * @param switches how often it has left a processor; the same as before when it has not run since
     */
    record Activity(Identity process, State state, long switches) {
        /** Why it is on no processor, if it is on none. */
        public enum State {
            /** It runs, or would if a processor were free. */
            RUNNABLE,
            /** It waits for an event, such as a client or a lock. A signal wakes it. */
            ASLEEP,
            /** It waits for a disk or for memory. */
            BLOCKED,
            /** A signal or a debugger has stopped it. */
            STOPPED
        }

        public boolean isStopped() {
            return state == State.STOPPED;
        }
    }

    /** That of the postmaster last seen; empty when there is none, or the kernel does not tell. */
    default Optional<Activity> activity() {
        return Optional.empty();
    }

    /** Sends the signal to the postmaster and to every other process of the server; does nothing when there is none. */
    void signal(Signal signal);

    /** The postmaster's pid; empty when there is none. */
    OptionalLong pid();

    /** The living postmaster as last seen in the data directory; empty when none was seen, or it is gone. */
    Optional<Identity> postmaster();

    /**
     * The living process that was started to become the postmaster, by this agent or an earlier one, until it is seen as the postmaster.
     * It may hang before it has the server's name or working directory. Signals reach it, and it counts for {@link #backendsAlive}.
     */
    default Optional<Identity> starting() {
        return Optional.empty();
    }

    /**
     * Waits until the postmaster last seen has ended, in the kernel where that is possible.
     *
     * @param limit when to give up; where there is nobody to wait for, or the kernel does not help, it may come back much earlier
     */
    void awaitEnd(Duration limit) throws InterruptedException;

    /**
     * What the server's processes other than the postmaster call themselves, for example {@code archiver archiving 0000…}. Reads their
     * memory and may wait for one that hangs, so it is not for the fence.
     */
    List<String> titles();

    /** Whether a postmaster runs on the data directory. True while the process table cannot be read. */
    boolean isAlive();

    /**
     * Whether somebody's session lives, or any other process in which statements run. One of which it is not known counts as
     * such.
     */
    default boolean sessionsAlive() {
        return backendsAlive();
    }

    /** Whether any process of the server other than the postmaster lives, which might still commit. True while the process table cannot be read. */
    boolean backendsAlive();
}
