package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Checks whether a standby that does not stream waits for WAL that its upstream has removed. Its thread starts with the first such standby. */
public final class RemovedWalProbe extends RepeatedProbe {

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    /** How long after the end of streaming the upstream is left alone. In a switchover it is being promoted then, and the check would slow it down. */
    private static final Duration DELAY_AFTER_STREAMING = Duration.ofSeconds(2);

    private final BooleanSupplier needsRemovedWal;
    private final BooleanSupplier selfRepair;
    private volatile boolean notStreaming;
    private volatile boolean removed;
    private Optional<Deadline> firstCheckAt = Optional.empty();
    private boolean wasUpToDate;

    /** @param selfRepair whether the setting is on; without it nobody acts on the result, so nothing is probed */
    public RemovedWalProbe(MachineClock clock, BooleanSupplier needsRemovedWal, BooleanSupplier selfRepair) {
        super(clock, "removed WAL probe", () -> PROBE_INTERVAL);
        this.needsRemovedWal = needsRemovedWal;
        this.selfRepair = selfRepair;
    }

    @Override
    void check() {
        removed = notStreaming && needsRemovedWal.getAsBoolean();
    }

    /** Sets the state that the HA cycle has observed, and returns the latest result. Only the HA loop's thread calls it. */
    boolean isRemoved(PostgresState seen) {
        if (wasUpToDate) {
            firstCheckAt = Optional.of(Deadline.after(clock.nanos(), DELAY_AFTER_STREAMING));
        }
        wasUpToDate = seen instanceof PostgresState.Running && !isStandbyWithoutStream(seen);
        notStreaming = selfRepair.getAsBoolean()
                && isStandbyWithoutStream(seen)
                && firstCheckAt.map(due -> due.passedAt(clock.nanos())).orElse(true);
        if (notStreaming) {
            start();
        }
        return notStreaming && removed;
    }

    /**
     * Whether the server is a standby that is not known to stream. That includes one that is starting, and one that
     * refuses the agent's login: a standby that was restored from a backup does so until it has replayed a later change
     * of the password.
     */
    private static boolean isStandbyWithoutStream(PostgresState seen) {
        return switch (seen) {
            case PostgresState.Running(ServerFacts facts) -> facts.replay().isPresent() && !facts.isStreaming();
            case PostgresState.Starting(var _, Role role) -> role == Role.STANDBY;
            case PostgresState.Unresponsive server ->
                server.lastKnown() == Role.STANDBY && server.loginFailure().isPresent();
            case PostgresState.Stopped _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _ -> false;
        };
    }
}
