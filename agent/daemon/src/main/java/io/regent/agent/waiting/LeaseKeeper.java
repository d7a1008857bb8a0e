package io.regent.agent.waiting;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import io.regent.settings.LeaseTiming;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * How the loop waits for its server and for other members. They may take longer than a short lease lasts, and are no reason to lose it: so
 * what the loop renewed last is renewed in between, when that is due. Ordinary leases outlast every wait, and are left alone.
 *
 * <p>Only the loop's thread calls, so that it is still the only one that renews.
 */
public final class LeaseKeeper {

    /** What ends in the store unless it is renewed; the more urgent first. */
    public enum Kept {
        LEADER_KEY,
        MEMBER_RECORD
    }

    private record Renewal(Kept what, Deadline due, Duration interval, BooleanSupplier confirmed) {}

    private final MachineClock clock;
    private final Map<Kept, Renewal> renewals = new EnumMap<>(Kept.class);

    public LeaseKeeper(MachineClock clock) {
        this.clock = clock;
    }

    /**
     * A turn has renewed something.
     *
     * @param sent when, in nanoseconds of the clock
     * @param again renews it once more, and says whether the store has confirmed that
     */
    public void keep(Kept what, long sent, LeaseTiming timing, BooleanSupplier again) {
        // a little later than the next turn, which does it itself unless it has to wait
        Duration interval = timing.loopWait().plus(timing.loopWait().dividedBy(10));
        if (timing.isShort()) {
            renewals.put(what, new Renewal(what, Deadline.after(sent, interval), interval, again));
        } else {
            letGo(what);
        }
    }

    /** It is not renewed any more until a turn has done so again. */
    public void letGo(Kept what) {
        renewals.remove(what);
    }

    /**
     * As {@link TimeLimitedCall#within}. The wait ends early when the leader key could not be renewed: what to do about that cannot wait.
     *
     * @param limit counted from now
     */
    public <T> T await(TimeLimitedCall<T> call, Duration limit, T otherwise) {
        return call.within(waitFor(call, limit), otherwise);
    }

    /** Waits for as long as renewals fall due meanwhile; says how much longer the call may be waited for. */
    public Duration waitFor(TimeLimitedCall<?> call, Duration limit) {
        Deadline end = Deadline.after(clock.nanos(), limit);
        for (Optional<Renewal> next = before(end); next.isPresent(); next = before(end)) {
            Renewal renewal = next.orElseThrow();
            if (call.endsWithin(renewal.due().leftAt(clock.nanos()))) {
                break;
            }
            if (!renewed(renewal) && renewal.what() == Kept.LEADER_KEY) {
                letGo(Kept.MEMBER_RECORD);
                return Duration.ZERO;
            }
        }
        return end.leftAt(clock.nanos());
    }

    private Optional<Renewal> before(Deadline end) {
        return renewals.values().stream()
                .filter(renewal -> renewal.due().compareTo(end) < 0)
                .min(Comparator.comparing(Renewal::due));
    }

    private boolean renewed(Renewal renewal) {
        Deadline next = Deadline.after(clock.nanos(), renewal.interval());
        letGo(renewal.what());
        boolean confirmed = renewal.confirmed().getAsBoolean();
        if (confirmed) {
            renewals.put(renewal.what(), new Renewal(renewal.what(), next, renewal.interval(), renewal.confirmed()));
        }
        return confirmed;
    }
}
