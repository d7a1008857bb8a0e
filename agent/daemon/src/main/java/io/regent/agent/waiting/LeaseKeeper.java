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
 * Renews a short lease while the HA loop waits for PostgreSQL or other members, since such a wait can exceed the ttl. An ordinary lease
 * outlasts every wait and is not renewed here.
 *
 * <p>Called only on the HA loop's thread, which thus remains the only thread that renews.
 */
public final class LeaseKeeper {

    /** The DCS keys that expire unless renewed, most urgent first. */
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
     * Schedules further renewals of a key that the HA cycle has just renewed.
     *
     * @param sent when that renewal was sent, in monotonic nanoseconds
     * @param again renews the key, and returns whether the DCS confirmed it
     */
    public void keep(Kept what, long sent, LeaseTiming timing, BooleanSupplier again) {
        // Slightly longer than loop_wait: the next HA cycle renews the key itself unless it is blocked.
        Duration interval = timing.loopWait().plus(timing.loopWait().dividedBy(10));
        if (timing.isShort()) {
            renewals.put(what, new Renewal(what, Deadline.after(sent, interval), interval, again));
        } else {
            stopRenewing(what);
        }
    }

    /** Whether the key is renewed while the HA loop waits. */
    public boolean isRenewing(Kept what) {
        return renewals.containsKey(what);
    }

    /** Stops renewing the key until an HA cycle calls {@link #keep} again. */
    public void stopRenewing(Kept what) {
        renewals.remove(what);
    }

    /**
     * Like {@link TimeLimitedCall#within}, but returns early if the leader key cannot be renewed, so that the HA cycle can react in time.
     *
     * @param limit counted from now
     */
    public <T> T await(TimeLimitedCall<T> call, Duration limit, T otherwise) {
        return call.within(waitFor(call, limit), otherwise);
    }

    /** Waits for the call while performing the renewals that fall due. Returns the remaining time to wait. */
    public Duration waitFor(TimeLimitedCall<?> call, Duration limit) {
        Deadline end = Deadline.after(clock.nanos(), limit);
        for (Optional<Renewal> next = nextDueBefore(end); next.isPresent(); next = nextDueBefore(end)) {
            Renewal renewal = next.orElseThrow();
            if (call.endsWithin(renewal.due().leftAt(clock.nanos()))) {
                break;
            }
            if (!tryRenew(renewal) && renewal.what() == Kept.LEADER_KEY) {
                stopRenewing(Kept.MEMBER_RECORD);
                return Duration.ZERO;
            }
        }
        return end.leftAt(clock.nanos());
    }

    private Optional<Renewal> nextDueBefore(Deadline end) {
        return renewals.values().stream()
                .filter(renewal -> renewal.due().compareTo(end) < 0)
                .min(Comparator.comparing(Renewal::due));
    }

    private boolean tryRenew(Renewal renewal) {
        Deadline next = Deadline.after(clock.nanos(), renewal.interval());
        stopRenewing(renewal.what());
        boolean confirmed = renewal.confirmed().getAsBoolean();
        if (confirmed) {
            renewals.put(renewal.what(), new Renewal(renewal.what(), next, renewal.interval(), renewal.confirmed()));
        }
        return confirmed;
    }
}
