package io.regent.dcs.wire;

import io.regent.dcs.DynamicConfig;
import io.regent.transport.json.Json;
import io.regent.transport.json.JsonMeasure;
import java.util.Optional;

/**
 * The text of the key {@code config}. Whoever may write to the store could end every agent with it, so that a document beyond the limits is
 * neither stored by a member nor read by one.
 */
public final class ConfigText {

    /** In characters; many times a large configuration, and what etcd, Consul and ZooKeeper store in one value. */
    public static final int LONGEST = 512 * 1024;

    /** Settings are nested five deep. */
    public static final int DEEPEST = 50;

    /** What its values take in memory, in bytes: 20,000 lines of {@code pg_hba}. */
    private static final long HEAVIEST = 4L << 20;

    /** Every reading of the cluster brings the same text, and it is the largest of all. */
    private static volatile Known last = new Known("{}", Optional.of(DynamicConfig.EMPTY));

    private record Known(String text, Optional<DynamicConfig> config) {}

    private ConfigText() {}

    /** The configuration, or what is said in its place when it goes beyond the limits; empty when it is no JSON or no object. */
    public static Optional<DynamicConfig> read(String text) {
        Known known = last;
        if (!known.text().equals(text)) {
            known = new Known(
                    text,
                    excess(text)
                            .map(DynamicConfig::unread)
                            .or(() -> Json.parseObject(text).map(DynamicConfig::new)));
            last = known;
        }
        return known.config();
    }

    /** In which way a text goes beyond the limits; empty when it does not. */
    public static Optional<String> excess(String text) {
        if (text.length() > LONGEST) {
            return Optional.of(
                    "the configuration has %d characters, at most %d are allowed".formatted(text.length(), LONGEST));
        }
        return excess(JsonMeasure.of(text));
    }

    /** The same of a text that has been measured. */
    public static Optional<String> excess(JsonMeasure measure) {
        if (measure.depth() > DEEPEST) {
            return Optional.of("values are nested more than %d deep".formatted(DEEPEST));
        }
        return measure.memory() > HEAVIEST
                ? Optional.of("the values take %d kB of memory, at most %d kB are allowed"
                        .formatted(measure.memory() >> 10, HEAVIEST >> 10))
                : Optional.empty();
    }
}
