package io.regent.restapi.metrics;

import io.regent.restapi.Heartbeat;
import io.regent.restapi.StatusSnapshot;
import java.time.Duration;

/** The families of {@code GET /metrics} that are other ones from one moment to the next. They follow those of {@link Metrics}. */
public final class HeartbeatMetrics {

    private static final int CHARACTERS = 1_024;

    private HeartbeatMetrics() {}

    /** The text at the given reading of the monotonic clock; ends with a newline. */
    public static String of(StatusSnapshot status, long nowNanos) {
        var text = new Exposition(status.node(), CHARACTERS);
        Heartbeat heartbeat = status.heartbeat();
        text.gauge(
                "regent_leader",
                "Value is 1 if this node holds a lease that is still valid, 0 otherwise.",
                heartbeat.leadsAt(nowNanos));
        text.gauge(
                "regent_lease_remaining_seconds",
                "Seconds until the lease of this node ends unless it is renewed, 0 if it holds none.",
                heartbeat.leaderUntil().map(until -> until.leftAt(nowNanos)).orElse(Duration.ZERO));
        text.gauge(
                "regent_heartbeat_remaining_seconds",
                "Seconds until /liveness fails unless the loop runs again, 0 if it fails already.",
                heartbeat.aliveUntil().leftAt(nowNanos));
        return text.toString();
    }
}
