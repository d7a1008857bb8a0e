package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A probe that runs periodically, on a thread of its own, which may hang with the probed resource. */
abstract class RepeatedProbe implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RepeatedProbe.class);

    final MachineClock clock;
    private final Supplier<Duration> usualInterval;
    private final Thread thread;
    private boolean started;
    private volatile boolean closed;

    /** @param name the name of the thread */
    RepeatedProbe(MachineClock clock, String name, Supplier<Duration> usualInterval) {
        this.usualInterval = usualInterval;
        this.clock = clock;
        this.thread = clock.thread(name, this::repeat);
    }

    /** Probes once. */
    abstract void check();

    /** The time until the next check; evaluated after each one. */
    Duration interval() {
        return usualInterval.get();
    }

    /** Starts the probe's thread, unless it runs already. For one caller's thread only. */
    public void start() {
        if (!started) {
            started = true;
            thread.start();
        }
    }

    /** Runs the next probe without waiting for the interval to end. */
    void probeNow() {
        LockSupport.unpark(thread);
    }

    @Override
    public void close() {
        closed = true;
        probeNow();
    }

    private void repeat() {
        boolean failing = false;
        while (!closed) {
            try {
                check();
                failing = false;
            } catch (RuntimeException e) {
                // If the thread ended, the HA loop would rely on the last result for ever.
                if (!failing) {
                    LOG.warn("The {} has failed, and is repeated", thread.getName(), e);
                }
                failing = true;
            }
            clock.park(interval());
        }
    }
}
