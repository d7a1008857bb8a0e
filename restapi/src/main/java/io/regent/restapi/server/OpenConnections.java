package io.regent.restapi.server;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.ChannelListener;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/**
 * The connections that are open. Each takes some kilobytes of a small heap and one of the agent's descriptors, so there are never more than
 * so many: one more costs the oldest its place. Whoever asks now is answered, however many are there and say nothing.
 */
final class OpenConnections {

    private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);

    private final int most;
    private final LinkedHashSet<StreamConnection> open = new LinkedHashSet<>();

    OpenConnections(int most) {
        this.most = most;
    }

    /**
     * Counts a connection in until it is closed. Whoever else listens for its end must have said so before.
     *
     * @param whenClosed may be called more than once
     */
    void add(StreamConnection connection, Runnable whenClosed) {
        ChannelListener<? super StreamConnection> next = connection.getCloseListener();
        connection.setCloseListener(closed -> {
            remove(closed);
            whenClosed.run();
            ChannelListeners.invokeChannelListener(closed, next);
        });
        if (!connection.isOpen()) {
            whenClosed.run();
        }
        joined(connection).ifPresent(OpenConnections::close);
    }

    /** Whether a quarter of the places is taken. */
    synchronized boolean isCrowded() {
        return open.size() >= most / 4;
    }

    private synchronized void remove(StreamConnection connection) {
        open.remove(connection);
    }

    /** The connection that has to go for this one. */
    private synchronized Optional<StreamConnection> joined(StreamConnection connection) {
        if (connection.isOpen()) {
            open.add(connection);
        }
        return open.size() > most ? Optional.of(open.removeFirst()) : Optional.empty();
    }

    /** On its own thread, which may be working with it. */
    private static void close(StreamConnection connection) {
        try {
            connection.getIoThread().execute(() -> IoUtils.safeClose(connection));
        } catch (RejectedExecutionException e) {
            LOG.debug("The server is being closed", e);
        }
    }
}
