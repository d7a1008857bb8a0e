package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.postgres.ControlData;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresState;
import io.regent.postgres.PostgresState.NoData;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.PostgresState.Starting;
import io.regent.postgres.PostgresState.Stopped;
import io.regent.postgres.PostgresState.Unfinished;
import io.regent.postgres.PostgresState.UnreadableData;
import io.regent.postgres.PostgresState.Unresponsive;
import io.regent.postgres.Role;
import io.regent.settings.LeaseTiming;
import java.time.Duration;
import java.util.Optional;

/**
 * Observes the local PostgreSQL without blocking the HA loop on it. If a check times out, a server that was last seen running counts as unresponsive in its
 * last role, so that a primary is still treated as a primary.
 */
final class ServerWatcher {

    /** The result of one check. The control data is kept for a later check that times out. */
    record CheckResult(PostgresState state, Optional<ControlData> control, boolean promotionPending) {

        CheckResult(PostgresState state, Optional<ControlData> control) {
            this(state, control, false);
        }
    }

    /** Stands for a check that has timed out. */
    private static final CheckResult TIMED_OUT = new CheckResult(new UnreadableData(""), Optional.empty());

    private static final String TIMEOUT_MESSAGE = "the status check timed out";

    private final MachineClock clock;
    private final Postgres postgres;
    private Optional<TimeLimitedCall<CheckResult>> lastCheck = Optional.empty();
    private CheckResult last =
            new CheckResult(new UnreadableData("PostgreSQL has not been checked yet"), Optional.empty());

    ServerWatcher(MachineClock clock, Postgres postgres) {
        this.clock = clock;
        this.postgres = postgres;
    }

    /**
     * The timeout of the next check. The first one gets the whole ttl: without it nothing can be decided, not even whether a primary runs here, and the
     * supervisor still fences a primary that an earlier agent has left.
     */
    Duration limit(LeaseTiming timing) {
        return lastCheck.isEmpty() ? timing.ttl() : timing.retryTimeout();
    }

    /** Starts a check, whose result {@link #awaitState} returns. No new check starts while an earlier one hangs. */
    TimeLimitedCall<CheckResult> check() {
        if (lastCheck.filter(earlier -> !earlier.hasEnded()).isPresent()) {
            return TimeLimitedCall.skipped(clock);
        }
        Optional<ControlData> lastControlData = last.control();
        TimeLimitedCall<CheckResult> check = TimeLimitedCall.start(clock, () -> {
            // Asked before the observation, so that a promotion that ends meanwhile is never taken for a plain standby.
            boolean promotionPending = postgres.isPromotionPending();
            PostgresState state = postgres.observe();
            // Only the first observation reveals a promotion that Patroni has requested.
            promotionPending |= lastControlData.isEmpty() && postgres.isPromotionPending();
            return new CheckResult(state, control(state, lastControlData), promotionPending);
        });
        lastCheck = Optional.of(check);
        return check;
    }

    /** Waits up to {@code limit} for the check. After a timeout it returns the state that must be assumed. */
    PostgresState awaitState(TimeLimitedCall<CheckResult> check, Duration limit) {
        CheckResult seen = check.resultWithin(limit, TIMED_OUT);
        last = seen.equals(TIMED_OUT) ? assumeAfterTimeout(check) : seen;
        return last.state();
    }

    /** Whether the last {@link #awaitState} came with a pending promotion. */
    boolean sawPendingPromotion() {
        return last.promotionPending();
    }

    private Optional<ControlData> control(PostgresState state, Optional<ControlData> lastControlData) {
        return switch (state) {
            case Stopped(ControlData control, boolean _) -> Optional.of(control);
            case Starting(ControlData control, var _) -> Optional.of(control);
            case Unresponsive unresponsive -> Optional.of(unresponsive.control());
            // pg_control is read only once, so a primary's timeline is taken from the query: a promotion changes it.
            case Running(var facts) ->
                lastControlData
                        .or(postgres::controlData)
                        .map(control ->
                                facts.role() == Role.PRIMARY ? control.withTimeline(facts.timeline()) : control);
            case NoData _, Unfinished _, UnreadableData _ -> Optional.empty();
        };
    }

    private CheckResult assumeAfterTimeout(TimeLimitedCall<CheckResult> check) {
        if (hasExitedDuringCheck(check)) {
            return new CheckResult(
                    new UnreadableData("PostgreSQL has exited, and reading its data directory timed out"),
                    last.control());
        }
        return switch (last.state()) {
            case Running(var facts)
            when last.control().isPresent() ->
                new CheckResult(
                        new Unresponsive(
                                facts.role(),
                                facts.postmasterStart(),
                                last.control().orElseThrow(),
                                TIMEOUT_MESSAGE,
                                false),
                        last.control());
            // The previous result is unreliable: a standby may have been promoted since.
            case Running _ -> new CheckResult(new UnreadableData(TIMEOUT_MESSAGE), Optional.empty());
            // The earlier login failure was a response, and now there is none.
            case Unresponsive before
            when before.loginFailure().isPresent() ->
                new CheckResult(
                        new Unresponsive(
                                before.lastKnown(), before.postmasterStart(), before.control(), TIMEOUT_MESSAGE, false),
                        last.control());
            // A clone that was running may have completed since.
            case NoData _, Unfinished _ ->
                new CheckResult(new UnreadableData("reading the data directory timed out"), Optional.empty());
            // The server was started since. If its data is from a primary, it may come up as a primary.
            case Stopped(ControlData control, boolean _)
            when processesLive() ->
                new CheckResult(
                        new Starting(control, control.isFromPrimary() ? Role.PRIMARY : Role.STANDBY), last.control());
            case Starting _, Stopped _, Unresponsive _, UnreadableData _ ->
                new CheckResult(last.state(), last.control());
        };
    }

    /** Whether PostgreSQL has exited while a check hangs. A hung disk hides how it has exited, but the process table shows that it has. */
    private boolean hasExitedDuringCheck(TimeLimitedCall<CheckResult> check) {
        boolean ran = switch (last.state()) {
            case Running _, Starting _, Unresponsive _ -> true;
            case NoData _, Unfinished _, Stopped _, UnreadableData _ -> false;
        };
        boolean hangs = lastCheck
                .filter(running -> running.equals(check) || !running.hasEnded())
                .isPresent();
        return ran && hangs && !processesLive();
    }

    private boolean processesLive() {
        return postgres.process().isAlive() || postgres.process().backendsAlive();
    }
}
