package io.regent.agent.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.regent.restapi.LogBacklog;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.event.KeyValuePair;

/**
 * Lines that wait to be written by another thread. Nobody ever waits for a log that does not get on: its lines are dropped, counted, and told
 * about when there is room again.
 */
final class LineQueue extends AsyncAppender {

    /** Under this name an event carries the number of the thread that wrote it, which logback does not keep. */
    static final String THREAD = "thread";

    /** How long the last lines may take at the end, or before another log takes over. */
    private static final Duration FAREWELL = Duration.ofSeconds(10);

    private final Logger own;
    private final AtomicLong lost = new AtomicLong();

    /**
     * @param own who tells about lost lines
     * @param size how many lines may wait
     */
    LineQueue(Logger own, int size) {
        this.own = own;
        setContext(own.getLoggerContext());
        setQueueSize(size);
        setDiscardingThreshold(0);
        setNeverBlock(true);
        setMaxFlushTime((int) FAREWELL.toMillis());
    }

    LogBacklog backlog() {
        return new LogBacklog(getNumberOfElementsInQueue(), lost.get());
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (getRemainingCapacity() == 0) {
            lost.incrementAndGet();
            return;
        }
        long missing = lost.getAndSet(0);
        if (missing > 0) {
            super.append(new LoggingEvent(
                    LineQueue.class.getName(),
                    own,
                    Level.WARN,
                    "Dropped {} log messages: the agent log could not be written fast enough",
                    null,
                    new Object[] {missing}));
        }
        if (event instanceof LoggingEvent fresh) {
            fresh.addKeyValuePair(
                    new KeyValuePair(THREAD, Thread.currentThread().threadId()));
        }
        super.append(event);
    }
}
