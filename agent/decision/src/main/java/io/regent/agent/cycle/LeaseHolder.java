package io.regent.agent.cycle;

import io.regent.agent.view.Lease;
import io.regent.dcs.Deadline;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.LeaseStore;
import io.regent.dcs.MemberName;
import io.regent.dcs.MonotonicClock;
import io.regent.dcs.WriteAnswer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks for the lease, and knows until when it is ours. The end is counted from before the request was sent, with the time
 * that the store granted, so that it is never later than the store's own.
 *
 * <p>Only the loop's thread asks; any thread may read {@link #until()}.
 */
public final class LeaseHolder {

    private static final Duration FRESH = Duration.ofSeconds(1);

    private final LeaseStore store;
    private final MonotonicClock clock;
    private final MemberName me;
    private volatile Optional<Deadline> until = Optional.empty();
    private volatile Optional<Deadline> consent = Optional.empty();

    public LeaseHolder(LeaseStore store, MonotonicClock clock, MemberName me) {
        this.store = store;
        this.clock = clock;
        this.me = me;
    }

    /**
     * Extends the lease that the store says is ours. A lease whose end has come is lost, and the store is not asked: it may
     * not count the time in which the machine was suspended, and would put a key back that another has had since.
     *
     * <p>In failsafe mode the key has usually outlived its ttl when the DCS returns, and may expire between the read and this renewal. That ends
     * the members' consent no more than reading an expired key does: the lease is unconfirmed, and the next read tells who holds it.
     */
    public Lease renew(Duration ttl) {
        long sent = clock.nanos();
        if (until().filter(end -> end.passedAt(sent)).isPresent()) {
            forget();
            return new Lease.Lost();
        }
        shorten(Deadline.after(sent, ttl));
        LeaseAnswer answer = store.renew(me, ttl);
        if (answer instanceof LeaseAnswer.Refused && hasConsent()) {
            vacant();
            return new Lease.Unanswered("the leader key expired while failsafe mode was active");
        }
        return learn(sent, answer);
    }

    private boolean hasConsent() {
        return consent.filter(end -> !end.passedAt(clock.nanos())).isPresent();
    }

    /** A shorter ttl holds for us from the moment at which the store may have got it, whether it answers or not. */
    private void shorten(Deadline end) {
        until = until.map(known -> known.compareTo(end) <= 0 ? known : end);
    }

    /**
     * Takes the lease if nobody holds it. An answer that took long tells what was so a while ago, and somebody may have deleted the key
     * since; it has to be confirmed before anybody is promoted on it.
     */
    public Lease acquire(Duration ttl) {
        long sent = clock.nanos();
        Lease answer = learn(sent, store.acquire(me, ttl));
        boolean stale = clock.nanos() - sent > FRESH.toNanos();
        return stale && answer instanceof Lease.Mine ? renew(ttl) : answer;
    }

    /** Gives the lease up. From now on it does not count as ours, whatever the store answers. */
    public WriteAnswer release() {
        forget();
        return store.release(me);
    }

    /** A reading of the store shows that the lease is another's; then nobody's consent counts either. */
    public void forget() {
        until = Optional.empty();
        consent = Optional.empty();
    }

    /** A reading of the store shows that nobody holds the lease; those who consented will not take it before their time. */
    public void vacant() {
        until = Optional.empty();
    }

    /** All members consented that this one leads until then, without the store. */
    public void consented(Deadline end) {
        consent = Optional.of(end);
    }

    /**
     * The end of the lease as last confirmed, or of the members' consent when that is later; empty when this member does not lead.
     * The point may have passed.
     */
    public Optional<Deadline> until() {
        return Stream.of(until, consent).flatMap(Optional::stream).max(Comparator.naturalOrder());
    }

    private Lease learn(long sent, LeaseAnswer answer) {
        return switch (answer) {
            case LeaseAnswer.Granted(Duration ttl) -> granted(Deadline.after(sent, ttl));
            case LeaseAnswer.Refused _ -> {
                forget();
                yield new Lease.Lost();
            }
            case LeaseAnswer.Unanswered(String cause) -> new Lease.Unanswered(cause);
        };
    }

    /** An answer that comes after the end it promises proves nothing any more. */
    private Lease granted(Deadline end) {
        if (end.passedAt(clock.nanos())) {
            return new Lease.Unanswered("the DCS answered after the leader lease had expired");
        }
        until = Optional.of(end);
        consent = Optional.empty();
        return new Lease.Mine(end);
    }
}
