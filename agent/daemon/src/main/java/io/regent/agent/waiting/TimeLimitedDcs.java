package io.regent.agent.waiting;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.MonotonicClock;
import io.regent.dcs.Precondition;
import io.regent.dcs.Quorum;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.WriteAnswer;
import io.regent.postgres.error.ErrorText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the DCS for the HA loop: limits each request to the time that the lease allows, and never throws.
 *
 * <p>Each request may take {@code retry_timeout}, and an HA cycle makes several. If each used its full timeout, a DCS outage right after a
 * renewal would be noticed only after the lease had expired. So while the lease is held, no request waits beyond {@code loop_wait +
 * retry_timeout} after the last confirmed renewal was sent, which is when the demotion must begin. The settings keep {@code loop_wait + 2
 * * retry_timeout <= ttl}, so that at least {@code retry_timeout} is left for stopping PostgreSQL. The fence timer fires later, a tenth of
 * the ttl before expiry.
 *
 * <p>A failsafe round that all members accept counts as a renewal.
 *
 * <p>An exception from a backend is a bug, but must not delay the demotion: it counts as an unreachable DCS.
 */
public final class TimeLimitedDcs implements Dcs {

    private static final Logger LOG = LoggerFactory.getLogger(TimeLimitedDcs.class);
    /** The minimum timeout, even when the demotion is due: enough for one response from a healthy DCS. */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(500);

    /** The same with a short {@code retry_timeout}, where the minimum would take half of the failsafe check's time. */
    private static final Duration SHORT_MIN_TIMEOUT = Duration.ofMillis(250);

    private static final Duration SHORT_RETRY_TIMEOUT = Duration.ofSeconds(2);

    private final Dcs delegate;
    private final MonotonicClock clock;
    private final Supplier<Duration> loopWait;
    private final RejectedWriteLog rejectedWriteLog = new RejectedWriteLog();
    private volatile Duration retryTimeout;
    private volatile Optional<Deadline> demotionDue = Optional.empty();
    private volatile Optional<Duration> extendedTimeout = Optional.empty();
    private volatile boolean wasUnreachable;
    private volatile boolean isShuttingDown;

    /**
     * @param loopWait the current {@code loop_wait}, less the head start of a failsafe check
     * @param retryTimeout the initial timeout, until {@link #setTimeout} changes it
     */
    public TimeLimitedDcs(Dcs delegate, MonotonicClock clock, Supplier<Duration> loopWait, Duration retryTimeout) {
        this.delegate = delegate;
        this.clock = clock;
        this.loopWait = loopWait;
        this.retryTimeout = retryTimeout;
    }

    @Override
    public void setTimeout(Duration deadline) {
        retryTimeout = deadline;
    }

    /**
     * Postpones the demotion after a failsafe round that all members accepted.
     *
     * @param roundStartedAt when the round began, in monotonic nanoseconds
     */
    public void extendByFailsafe(long roundStartedAt) {
        demotionDue = Optional.of(Deadline.after(roundStartedAt, loopWait.get().plus(retryTimeout)));
    }

    /** Makes one request that may last until {@code reserve} after the demotion is due. Empty if none of that time is left. */
    public <T> Optional<T> withExtendedDeadline(Duration reserve, Supplier<T> request) {
        extendedTimeout = leftOf(reserve);
        try {
            return extendedTimeout.map(_ -> request.get());
        } finally {
            extendedTimeout = Optional.empty();
        }
    }

    /** The time until {@code reserve} after the demotion is due; empty if none is left. */
    public Optional<Duration> leftOf(Duration reserve) {
        return demotionDue
                .filter(_ -> reserve.isPositive())
                .map(due -> due.leftAt(clock.nanos()).plus(reserve))
                .filter(Duration::isPositive);
    }

    /** The agent is shutting down: from now on an unreachable DCS gets only the minimum timeout. */
    public void beginShutdown() {
        isShuttingDown = true;
    }

    @Override
    public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
        return requestLease(() -> delegate.acquire(candidate, ttl));
    }

    @Override
    public LeaseAnswer renew(MemberName holder, Duration ttl) {
        return requestLease(() -> delegate.renew(holder, ttl));
    }

    @Override
    public WriteAnswer release(MemberName holder) {
        demotionDue = Optional.empty();
        return writeLoggingRejection(ClusterKey.LEADER, () -> delegate.release(holder));
    }

    @Override
    public ReadAnswer read() {
        return callWithTimeout(delegate::read, ReadAnswer.Unreachable::new);
    }

    @Override
    public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
        WriteAnswer answer =
                callWithTimeout(() -> delegate.write(key, value, precondition), WriteAnswer.Unreachable::new);
        rejectedWriteLog.logRejectionOrRecovery(key, answer);
        return answer;
    }

    @Override
    public WriteAnswer delete(ClusterKey key, Precondition precondition) {
        return writeLoggingRejection(key, () -> delegate.delete(key, precondition));
    }

    @Override
    public WriteAnswer writeMemberKey(MemberName member, String value, Duration ttl) {
        return writeLoggingRejection(ClusterKey.member(member), () -> delegate.writeMemberKey(member, value, ttl));
    }

    @Override
    public void onChange(Consumer<ClusterKey> listener) {
        delegate.onChange(listener);
    }

    @Override
    public void reloadCredentials(Map<String, Object> settings) {
        delegate.reloadCredentials(settings);
    }

    @Override
    public Optional<Quorum> quorum() {
        return delegate.quorum();
    }

    @Override
    public List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        return delegate.connectFromWitnesses(servers);
    }

    @Override
    public void close() {
        delegate.close();
    }

    private LeaseAnswer requestLease(Supplier<LeaseAnswer> call) {
        long sent = clock.nanos();
        LeaseAnswer answer = callWithTimeout(call, LeaseAnswer.Unanswered::new);
        switch (answer) {
            case LeaseAnswer.Granted _ ->
                demotionDue = Optional.of(Deadline.after(sent, loopWait.get().plus(retryTimeout)));
            case LeaseAnswer.Refused _ -> demotionDue = Optional.empty();
            case LeaseAnswer.Unanswered _ -> {}
        }
        return answer;
    }

    /** For requests whose success does not prove that the DCS accepts new values, so that only a rejection is logged. */
    private WriteAnswer writeLoggingRejection(ClusterKey key, Supplier<WriteAnswer> call) {
        WriteAnswer answer = callWithTimeout(call, WriteAnswer.Unreachable::new);
        rejectedWriteLog.logIfRejected(key, answer);
        return answer;
    }

    private <T> T callWithTimeout(Supplier<T> call, Function<String, T> unreachable) {
        delegate.setTimeout(extendedTimeout.orElseGet(this::timeout));
        T answer;
        try {
            answer = call.get();
        } catch (RuntimeException e) {
            LOG.error("Internal error in a DCS request; treating the DCS as unreachable for this request", e);
            answer = unreachable.apply(ErrorText.of(e));
        }
        wasUnreachable = isUnreachable(answer);
        return answer;
    }

    private static boolean isUnreachable(Object answer) {
        return answer instanceof LeaseAnswer.Unanswered
                || answer instanceof ReadAnswer.Unreachable
                || answer instanceof WriteAnswer.Unreachable;
    }

    /** The timeout for the next request. A demotion deadline that is more than {@code retry_timeout} in the past no longer shortens it. */
    private Duration timeout() {
        if (isShuttingDown && wasUnreachable) {
            return MIN_TIMEOUT;
        }
        Duration left = demotionDue
                .map(due -> due.leftAt(clock.nanos()))
                .filter(time -> time.plus(retryTimeout).isPositive())
                .orElse(retryTimeout);
        Duration fitting = left.compareTo(retryTimeout) < 0 ? left : retryTimeout;
        Duration minimum = retryTimeout.compareTo(SHORT_RETRY_TIMEOUT) < 0 ? SHORT_MIN_TIMEOUT : MIN_TIMEOUT;
        return fitting.compareTo(minimum) < 0 ? minimum : fitting;
    }
}
