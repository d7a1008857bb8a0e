package io.regent.agent.decision;

import io.regent.Altered;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.view.ServerHealth;
import io.regent.postgres.wal.SystemIdentifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Short ways to write a {@link ServerHealth}. */
public final class Vitals {

    /** No probe has found anything. Derive variants with {@link Altered}, so that a new component is added only here. */
    public static final ServerHealth HEALTHY = new ServerHealth(
            Duration.ZERO,
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true,
            true);

    private Vitals() {}

    /** Of a server that is healthy but for one component. */
    public static ServerHealth with(String component, Object value) {
        return Altered.with(HEALTHY, component, value);
    }

    /** Of a standby whose upstream has removed the WAL that it needs. */
    public static ServerHealth walRemoved() {
        return with("walRemoved", true);
    }

    /** Of a server whose new sessions have failed for so long. */
    public static ServerHealth sessionsFailFor(int seconds) {
        return with(
                "failedSessions",
                Optional.of(new FailedSessions(false, false, "out of memory", Duration.ofSeconds(seconds))));
    }

    /** Of a standby that has found a primary with another system identifier than this one. */
    static ServerHealth replaced(SystemIdentifier system) {
        return with("replacedSystem", Optional.of(system));
    }
}
