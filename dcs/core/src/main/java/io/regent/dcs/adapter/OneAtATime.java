package io.regent.dcs.adapter;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Lets one at a time do something that takes a while. Waiting for the turn costs budget, too. */
public final class OneAtATime {

    private final ReentrantLock lock = new ReentrantLock();

    /** What is done when the turn has come; it may take further turns. */
    public interface Turn<T> {

        T take() throws StoreUnavailable;
    }

    /**
     * Waits for the turn and takes it.
     *
     * @throws StoreUnavailable when the turn does not come in time
     */
    public <T> T take(Budget budget, Turn<T> turn) throws StoreUnavailable {
        try {
            if (!lock.tryLock(budget.left().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailable("timed out waiting for an earlier DCS request");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailable("interrupted");
        }
        try {
            return turn.take();
        } finally {
            lock.unlock();
        }
    }
}
