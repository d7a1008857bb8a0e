package io.regent.restapi;

import io.regent.dcs.Deadline;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state of this node's watchdog and of failsafe mode.
 *
 * @param failsafeUntil until when the primary may run without the DCS, by the consent that this member last received or gave; empty when failsafe mode is
 *     not active
 * @param failsafeMembers the cached {@code failsafe} key: {@code api_url} by member name; empty when nothing is cached
 */
public record Safeguards(Watchdog watchdog, Optional<Deadline> failsafeUntil, Map<String, String> failsafeMembers) {

    /** Whether a watchdog would reset this host if the agent hung while it is the leader. */
    public enum Watchdog {
        /** The watchdog works, or none is configured. */
        OK,
        /** The default device is unusable, and the cluster's settings make a watchdog optional. */
        OPTIONAL_AND_UNUSABLE,
        /** A watchdog is configured but unusable. */
        UNUSABLE,
        /** The watchdog is unusable and its mode is {@code required}, so this member must not become the leader. */
        REQUIRED_BUT_UNUSABLE
    }

    /** No watchdog problem, and failsafe mode is not active. */
    public static final Safeguards NONE = new Safeguards(Watchdog.OK, Optional.empty(), Map.of());

    public Safeguards {
        failsafeMembers = Collections.unmodifiableMap(new LinkedHashMap<>(failsafeMembers));
    }

    /** Whether a watchdog is required and cannot be relied on. */
    public boolean watchdogFailed() {
        return watchdog == Watchdog.REQUIRED_BUT_UNUSABLE;
    }

    /** Whether failsafe mode is active at the given time of the monotonic clock. */
    public boolean failsafeActiveAt(long nowNanos) {
        return failsafeUntil.filter(until -> !until.passedAt(nowNanos)).isPresent();
    }
}
