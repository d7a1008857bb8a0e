package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.WalPosition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Finds out why a standby receives no WAL: it requests WAL from the upstream as the standby does, and keeps the upstream's error. It runs periodically on a
 * thread of its own, and only while the standby is not streaming.
 */
public final class StreamProbe extends RepeatedProbe {

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(20);

    private final BiFunction<Upstream, WalPosition, Optional<String>> refusal;
    private final Supplier<Optional<String>> delay;
    private final Supplier<Optional<String>> receiverFault;
    private volatile Optional<ServerFacts> nonStreamingStandby = Optional.empty();
    private volatile Optional<String> upstreamError = Optional.empty();
    private volatile Optional<String> applyDelay = Optional.empty();
    private volatile Optional<String> loadError = Optional.empty();

    /**
     * @param refusal the upstream's error for a request to stream from an LSN; empty if it streams
     * @param delay the {@code recovery_min_apply_delay} for which the standby holds back the next transaction; empty if it does not
     * @param receiverFault why the standby cannot load the library of its WAL receiver; empty if it can
     */
    public StreamProbe(
            MachineClock clock,
            BiFunction<Upstream, WalPosition, Optional<String>> refusal,
            Supplier<Optional<String>> delay,
            Supplier<Optional<String>> receiverFault) {
        super(clock, "stream probe", () -> PROBE_INTERVAL);
        this.refusal = refusal;
        this.delay = delay;
        this.receiverFault = receiverFault;
    }

    /** Sets the state of PostgreSQL that the HA cycle has observed. */
    void watch(PostgresState seen) {
        nonStreamingStandby =
                seen instanceof Running(ServerFacts facts) && facts.replay().isPresent() && !facts.isStreaming()
                        ? Optional.of(facts)
                        : Optional.empty();
    }

    /** The upstream's latest error; empty while the standby streams, or if the upstream would send WAL. */
    Optional<String> refusal() {
        return nonStreamingStandby.isPresent() ? upstreamError : Optional.empty();
    }

    /** The apply delay that the standby waits for before it requests more WAL; empty while it streams, or if it is not delayed. */
    Optional<String> delay() {
        return nonStreamingStandby.isPresent() ? applyDelay : Optional.empty();
    }

    /** Why the standby cannot start a WAL receiver; empty while it streams, or can. */
    Optional<String> receiverFault() {
        return nonStreamingStandby.isPresent() ? loadError : Optional.empty();
    }

    @Override
    void check() {
        loadError = nonStreamingStandby.flatMap(facts -> receiverFault.get());
        applyDelay = nonStreamingStandby.flatMap(facts -> delay.get());
        upstreamError = nonStreamingStandby
                .filter(facts -> applyDelay.isEmpty())
                .flatMap(facts -> facts.upstream().flatMap(from -> refusal.apply(from, facts.position())));
    }
}
