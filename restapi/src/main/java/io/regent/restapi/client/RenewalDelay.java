package io.regent.restapi.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How long it has taken at the worst from the moment at which a turn was due to the store's answer: the pauses of the host, of Java, of the
 * network and of the store together, which a lease has to outlast.
 *
 * @param watched for how long that was looked at; a day at the most
 */
public record RenewalDelay(Duration longest, Duration watched) {

    /** Its name in the answer to {@code GET /patroni}. */
    public static final String FIELD = "renewal_delay";

    public static final RenewalDelay UNKNOWN = new RenewalDelay(Duration.ZERO, Duration.ZERO);

    /** Reads {@link #fields}; empty when they are not there. */
    public static Optional<RenewalDelay> of(Map<String, Object> fields) {
        return fields.get("longest_ms") instanceof Number longest && fields.get("watched_s") instanceof Number watched
                ? Optional.of(
                        new RenewalDelay(Duration.ofMillis(longest.intValue()), Duration.ofSeconds(watched.intValue())))
                : Optional.empty();
    }

    /** As it stands there. */
    public Map<String, Object> fields() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("longest_ms", longest.toMillis());
        fields.put("watched_s", watched.toSeconds());
        return fields;
    }
}
