package io.regent.restapi.client;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;

/**
 * The longest time from when an HA cycle was due to the response of the DCS. It sums up the stalls of the host, Java, the network and the DCS, which
 * a lease has to outlast.
 *
 * @param watchedS for how many seconds that was measured; a day at the most
 */
public record RenewalDelay(
        @JsonProperty(required = true) long longestMs,
        @JsonProperty(required = true) long watchedS) {

    public static final RenewalDelay UNKNOWN = new RenewalDelay(0, 0);

    public static RenewalDelay of(Duration longest, Duration watched) {
        return new RenewalDelay(longest.toMillis(), watched.toSeconds());
    }

    public Duration longest() {
        return Duration.ofMillis(longestMs);
    }

    public Duration watched() {
        return Duration.ofSeconds(watchedS);
    }
}
