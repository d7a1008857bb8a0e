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

/** Looks how far the stop of a primary has come, and tells each thing once. No look starts a program, so that it can be taken often. */
final class StopProgress {

    /** The process table is long, and the watchdog that waits for the last session is in no hurry. */
    private static final Duration BETWEEN_COUNTS = Duration.ofMillis(250);

    private final DataDirectory data;
    private final LinuxServerProcess process;
    private final ControlFields layout;
    private final StopListener listener;
    private final List<Long> senders = new ArrayList<>();
    private boolean shutDown;
    private boolean sessionsGone;
    private ConditionWait nextCount = ConditionWait.of(BETWEEN_COUNTS);

    /**
     * @param layout how long the pages and segments of the log are
     */
    StopProgress(DataDirectory data, LinuxServerProcess process, ControlFields layout, StopListener listener) {
        this.data = data;
        this.process = process;
        this.layout = layout;
        this.listener = listener;
    }

    void look() {
        if (shutDown) {
            if (senders.removeIf(sender -> ProcessTable.find(sender).isEmpty()) && senders.isEmpty()) {
                listener.sendersGone();
            }
            return;
        }
        Optional<ShutdownCheckpoint> checkpoint = data.shutdownCheckpoint(layout);
        shutDown = checkpoint.isPresent();
        if (shutDown) {
            // Before the listener asks the standbys, so that no exit falls between the two.
            senders.addAll(process.titled(ProcessTitle::isSender));
        }
        checkpoint.ifPresent(listener::shutDownAt);
        if (!shutDown && !sessionsGone && nextCount.isOver()) {
            nextCount = ConditionWait.of(BETWEEN_COUNTS);
            sessionsGone = letsNobodyIn() && !process.sessionsAlive();
            if (sessionsGone) {
                listener.sessionsGone();
            }
        }
    }

    private boolean letsNobodyIn() {
        return process.adopt(data).filter(PostmasterFile::isStopping).isPresent();
    }
}
