package io.regent.dcs;

import java.util.Optional;

/** The setting {@code synchronous_mode}: what an acknowledged commit waits for. */
public enum SynchronousMode {
    /** For nothing but the leader's own disk. */
    OFF,
    /** For the named standbys. */
    ON,
    /** For so many of the named standbys. */
    QUORUM;

    /** What a value of the setting means; empty when it is invalid. */
    public static Optional<SynchronousMode> parse(Object value) {
        return value.toString().strip().equalsIgnoreCase("quorum")
                ? Optional.of(QUORUM)
                : BooleanText.parse(value).map(on -> on ? ON : OFF);
    }
}
