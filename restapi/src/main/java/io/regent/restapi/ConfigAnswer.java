package io.regent.restapi;

import io.regent.dcs.DynamicConfig;
import java.util.List;

/** The result of a change to the dynamic configuration. */
public sealed interface ConfigAnswer {

    /**
     * The change is in effect, whether or not it needed a write to the DCS.
     *
     * @param config the resulting configuration
     * @param warnings about settings that the members apply differently from how they are written
     */
    record Current(DynamicConfig config, List<String> warnings) implements ConfigAnswer {

        public Current {
            warnings = List.copyOf(warnings);
        }

        /** A result without warnings. */
        public Current(DynamicConfig config) {
            this(config, List.of());
        }
    }

    /** The DCS has no configuration to merge the patch into. */
    record Missing() implements ConfigAnswer {}

    /**
     * The configuration is invalid; nothing was written.
     *
     * @param reason names the settings, their values and what is allowed
     */
    record Refused(String reason) implements ConfigAnswer {}

    /** Another client changed the configuration concurrently; nothing was written. */
    record Conflict() implements ConfigAnswer {}

    /** The DCS is unreachable or does not accept writes. */
    record Unreachable(String cause) implements ConfigAnswer {}
}
