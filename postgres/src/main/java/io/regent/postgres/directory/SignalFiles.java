package io.regent.postgres.directory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Guards the files that decide whether PostgreSQL is a primary: {@code standby.signal}, {@code recovery.signal}, {@code recovery.conf} and
 * {@code promote}.
 *
 * <p>A demotion interrupts the task that it replaces, but does not wait for a thread that is blocked on the disk. When that thread wakes, it
 * must not undo what the demotion has written. So changes are made one at a time, and none begins on an interrupted thread: the change of a
 * cancelled task either ends before that of its successor begins, or is not made.
 */
public final class SignalFiles {

    private static final ReentrantLock LOCK = new ReentrantLock();

    /** Creates or removes some of these files. */
    @FunctionalInterface
    public interface Change {
        void make() throws IOException;
    }

    private SignalFiles() {}

    /**
     * Makes the change when no other is in progress.
     *
     * @throws InterruptedIOException if the thread is interrupted, which it stays; nothing has changed then
     */
    public static void change(Change change) throws IOException {
        try {
            LOCK.lockInterruptibly();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw cancelled();
        }
        try {
            // lockInterruptibly misses an interrupt that comes between its own check and the acquisition.
            if (Thread.currentThread().isInterrupted()) {
                throw cancelled();
            }
            change.make();
        } finally {
            LOCK.unlock();
        }
    }

    private static InterruptedIOException cancelled() {
        return new InterruptedIOException("the task was cancelled before it changed the role of PostgreSQL");
    }
}
