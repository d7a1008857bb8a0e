package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.postgres.LoginRole;
import io.regent.postgres.PostgresState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries new logins of the agent's roles periodically. Open sessions outlive a changed password or {@code pg_hba.conf}, so a refusal would
 * otherwise show only at the next restart or failover.
 */
public final class LoginProbe extends RepeatedProbe {

    private static final Logger LOG = LoggerFactory.getLogger(LoginProbe.class);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

    /** Shorter, so that an operator soon sees whether a fix has worked. */
    private static final Duration PROBE_INTERVAL_WHILE_REFUSED = Duration.ofSeconds(10);

    private final Function<LoginRole, Optional<String>> refusal;
    private final BooleanSupplier usesRewind;
    private final Runnable restoreGrants;
    private volatile boolean hasSession;
    private volatile List<String> refusals = List.of();

    /**
     * @param refusal tries a login; empty unless it is refused
     * @param restoreGrants restores the privileges of the agent's roles; runs before the logins, which could fail
     *     without them
     */
    public LoginProbe(
            MachineClock clock,
            Function<LoginRole, Optional<String>> refusal,
            BooleanSupplier usesRewind,
            Runnable restoreGrants) {
        super(clock, "login probe", () -> PROBE_INTERVAL);
        this.restoreGrants = restoreGrants;
        this.refusal = refusal;
        this.usesRewind = usesRewind;
    }

    /** Enables the probe while the agent has a session. Without one, the HA cycle itself reports the refused login. */
    void watch(PostgresState seen) {
        hasSession = seen instanceof PostgresState.Running;
    }

    /** Each refused login, with its cause and remedy. */
    List<String> refusals() {
        return hasSession ? refusals : List.of();
    }

    @Override
    Duration interval() {
        return refusals.isEmpty() ? super.interval() : PROBE_INTERVAL_WHILE_REFUSED;
    }

    @Override
    void check() {
        if (!hasSession) {
            refusals = List.of();
            return;
        }
        restoreGrants.run();
        List<String> found = Stream.of(LoginRole.values())
                .filter(role -> role != LoginRole.REWIND || usesRewind.getAsBoolean())
                .flatMap(role -> refusal.apply(role).stream())
                .toList();
        found.stream().filter(message -> !refusals.contains(message)).forEach(LOG::error);
        if (found.isEmpty() && !refusals.isEmpty()) {
            LOG.info("No login of this member was refused in the latest check");
        }
        refusals = found;
    }
}
