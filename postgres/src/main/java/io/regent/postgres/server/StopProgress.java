package io.regent.postgres.server;

import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.StopListener;
import io.regent.postgres.control.ControlFields;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.control.PostmasterFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Polls the progress of a fast shutdown, and reports each event to the listener once. It runs no program, so frequent polling is cheap. */
final class StopProgress {

    /** The interval between checks for the last session. Scanning the process table is slow, and the watchdog does not need that event urgently. */
    private static final Duration SESSION_CHECK_INTERVAL = Duration.ofMillis(250);

    private final DataDirectory data;
    private final LinuxServerProcess process;
    private final ControlFields layout;
    private final StopListener listener;
    private final List<Long> senders = new ArrayList<>();
    private boolean shutDown;
    private boolean sessionsGone;
    private ConditionWait nextSessionCheck = ConditionWait.of(SESSION_CHECK_INTERVAL);

    /**
     * Begins to track one shutdown.
     *
     * @param layout provides the WAL page size and segment size
     */
    StopProgress(DataDirectory data, LinuxServerProcess process, ControlFields layout, StopListener listener) {
        this.data = data;
        this.process = process;
        this.layout = layout;
        this.listener = listener;
    }

    void poll() {
        if (shutDown) {
            if (senders.removeIf(sender -> ProcessTable.find(sender).isEmpty()) && senders.isEmpty()) {
                listener.onWalSendersExited();
            }
            return;
        }
        Optional<ShutdownCheckpoint> checkpoint = data.shutdownCheckpoint(layout);
        shutDown = checkpoint.isPresent();
        if (shutDown) {
            // List the WAL senders before the listener queries the standbys, so that no exit in between is missed.
            senders.addAll(process.childrenWithTitle(ProcessTitle::isSender));
        }
        checkpoint.ifPresent(listener::onShutdownCheckpoint);
        if (!shutDown && !sessionsGone && nextSessionCheck.hasTimedOut()) {
            nextSessionCheck = ConditionWait.of(SESSION_CHECK_INTERVAL);
            sessionsGone = rejectsConnections() && !process.sessionsAlive();
            if (sessionsGone) {
                listener.onSessionsEnded();
            }
        }
    }

    private boolean rejectsConnections() {
        return process.adopt(data).filter(PostmasterFile::isStopping).isPresent();
    }
}
