package io.regent.postgres.server;

import io.regent.postgres.Upstream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a standby reconnect as soon as its upstream is back. PostgreSQL alone would sleep for {@code wal_retrieve_retry_interval}, while commits go
 * unreplicated. This needs neither the DCS nor the HA cycle. While a WAL receiver runs, the thread just blocks until that process exits.
 */
public final class ReceiverWatch implements AutoCloseable {

    /**
     * The first interval between checks after streaming has ended. It is short because a crashed primary can be back in
     * a tenth of a second, and its commits then wait for a standby. Each further interval is a quarter longer.
     */
    private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(40);

    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(400);

    /** A WAL receiver that runs for this long was not rejected by the upstream. */
    private static final Duration MIN_STREAMING_TIME = Duration.ofSeconds(1);

    /** If the upstream is down for longer than this, PostgreSQL retries at its normal interval. */
    private static final Duration UPSTREAM_RESTART_TIMEOUT = Duration.ofMinutes(5);

    /**
     * How many connection attempts, of about a second each, the upstream may reject before the wake-ups stop. Several
     * are needed because after a stalled connection, the old WAL sender holds the slot until the leader's agent has
     * terminated it.
     */
    private static final int MAX_REJECTIONS = 4;

    private static final Duration RECEIVER_EXIT_TIMEOUT = Duration.ofMinutes(1);

    private final LinuxServerProcess process;
    private final Supplier<Optional<Upstream>> upstream;
    private final Predicate<Upstream> isDown;
    private @Nullable Thread thread;

    /**
     * Creates the watch without starting its thread.
     *
     * @param upstream supplies the upstream of the running standby; empty if there is none
     * @param isDown whether a server is unreachable, starting or stopping
     */
    public ReceiverWatch(
            LinuxServerProcess process, Supplier<Optional<Upstream>> upstream, Predicate<Upstream> isDown) {
        this.process = process;
        this.upstream = upstream;
        this.isDown = isDown;
    }

    /** Watches from now on, for as long as the server is a standby with an upstream. */
    public synchronized void start() {
        if (thread == null || !thread.isAlive()) {
            thread = Thread.ofPlatform().daemon().name("receiver watch").start(this::watch);
        }
    }

    @Override
    public synchronized void close() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    /**
     * Wakes the standby whenever it has no WAL receiver although its upstream is up. If the upstream rejects the
     * standby, the wake-ups stop after a few seconds, so that neither server log fills up.
     */
    private void watch() {
        ConditionWait restart = ConditionWait.of(UPSTREAM_RESTART_TIMEOUT);
        Duration pause = MAX_POLL_INTERVAL;
        int rejections = 0;
        try {
            while (upstream.get().isPresent()) {
                List<Long> receivers = process.childrenWithTitle(ProcessTitle::isReceiver);
                if (!receivers.isEmpty()) {
                    if (awaitExitAndCheckIfStreamed(receivers.getFirst())) {
                        restart = ConditionWait.of(UPSTREAM_RESTART_TIMEOUT);
                        pause = MIN_POLL_INTERVAL;
                        rejections = 0;
                    }
                } else if (!restart.hasTimedOut() && isRejectedByUpstream() && ++rejections == MAX_REJECTIONS) {
                    restart = ConditionWait.of(Duration.ZERO);
                }
                Thread.sleep(restart.hasTimedOut() ? MIN_STREAMING_TIME : pause);
                pause = Collections.min(List.of(pause.plus(pause.dividedBy(4)), MAX_POLL_INTERVAL));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean awaitExitAndCheckIfStreamed(long receiver) throws InterruptedException {
        ConditionWait streamed = ConditionWait.of(MIN_STREAMING_TIME);
        if (!Kernel.awaitExit(receiver, RECEIVER_EXIT_TIMEOUT)) {
            Thread.sleep(MIN_STREAMING_TIME);
            return ProcessTable.find(receiver).isPresent();
        }
        return streamed.hasTimedOut();
    }

    /** Wakes the standby if its upstream is up. Returns true if the standby then does not stream, although the upstream is still up. */
    private boolean isRejectedByUpstream() throws InterruptedException {
        if (!isUpstreamUp()) {
            return false;
        }
        var wakeup = new ReceiverWakeup(process);
        wakeup.wakeStartupProcess();
        return !wakeup.awaitStreaming() && isUpstreamUp();
    }

    private boolean isUpstreamUp() {
        return upstream.get().filter(isDown.negate()).isPresent();
    }
}
