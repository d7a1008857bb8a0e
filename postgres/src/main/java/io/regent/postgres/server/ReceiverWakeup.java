package io.regent.postgres.server;

import java.time.Duration;
import java.util.List;

/**
 * Makes a standby retry the connection to its new upstream at once. Its first attempt may come before the slot exists there, or may still use the old
 * address. After each failure the standby sleeps for {@code wal_retrieve_retry_interval}, and SIGHUP to its startup process ends that sleep.
 */
public record ReceiverWakeup(LinuxServerProcess process) {
    /** The intervals between the checks. If the standby is not streaming after them, PostgreSQL retries at its normal interval. */
    private static final List<Duration> CHECK_INTERVALS = List.of(
            Duration.ofMillis(100),
            Duration.ofMillis(100),
            Duration.ofMillis(200),
            Duration.ofMillis(200),
            Duration.ofMillis(400));

    /**
     * Wakes the standby until a WAL receiver is streaming that already existed at the previous check, for one second at most.
     *
     * @return whether a WAL receiver is streaming
     */
    public boolean awaitStreaming() throws InterruptedException {
        List<Long> before = List.of();
        for (Duration pause : CHECK_INTERVALS) {
            Thread.sleep(pause);
            List<Long> receivers = process.childrenWithTitle(ProcessTitle::isReceiver);
            if (receivers.isEmpty()) {
                wakeStartupProcess();
            } else if (receivers.equals(before)
                    && ProcessTable.title(receivers.getFirst()).contains(" streaming ")) {
                return true;
            }
            before = receivers;
        }
        return false;
    }

    /**
     * Terminates a WAL receiver, which SQL cannot do. PostgreSQL starts a new one when it has replayed the received WAL.
     *
     * @return false if that process is no receiver of this server
     */
    public boolean terminate(long receiver) {
        boolean found = process.pidsWithTitle(ProcessTitle::isReceiver).contains(receiver);
        if (found) {
            Kernel.signal(receiver, Kernel.TERM);
        }
        return found;
    }

    void wakeStartupProcess() {
        process.childrenWithTitle(ProcessTitle::isStartup).forEach(startup -> Kernel.signal(startup, Kernel.HUP));
    }
}
