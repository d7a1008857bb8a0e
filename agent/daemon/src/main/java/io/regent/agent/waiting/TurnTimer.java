package io.regent.agent.waiting;

import io.regent.agent.clock.Alarm;
import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Says when the next turn of the loop is: when {@code loop_wait} has passed since the last one began, or earlier when somebody asks for it.
 *
 * <p>A few turns may follow each other at once, because the steps of a switchover do, and each would keep the writes waiting. In the long run
 * there are no more than ten in a second, whatever happens.
 */
public final class TurnTimer {

    private static final Duration SHARE = Duration.ofMillis(100);
    private static final int AT_ONCE = 10;

    private final MachineClock clock;
    private final AtomicReference<Optional<Deadline>> asked = new AtomicReference<>(Optional.empty());
    private final AtomicReference<Optional<Deadline>> noticed = new AtomicReference<>(Optional.empty());
    private final Alarm alarm;
    private final RenewalDelays delays = new RenewalDelays();
    /** Where the turns so far would end if each had taken its share. */
    private Deadline used;

    /** When the turn that is under way was to begin. */
    private Deadline wasDue;

    public TurnTimer(MachineClock clock) {
        this.clock = clock;
        this.alarm = clock.alarm();
        this.used = new Deadline(clock.nanos());
        this.wasDue = used;
    }

    /** How late the turns are. */
    public RenewalDelays delays() {
        return delays;
    }

    /** The DCS has answered the first request of this HA cycle, which was sent at that monotonic time. */
    public void answered(long sent) {
        delays.answered(wasDue, sent, clock.nanos());
    }

    /** Has the next turn begin at once. Any thread may call it; it does not block. */
    public void wake() {
        wakeAt(new Deadline(clock.nanos()));
    }

    /** Has the next turn begin at this point at the latest. Any thread may call it; a turn that comes earlier does for it. */
    public void wakeAt(Deadline point) {
        keepEarliest(asked, point);
        alarm.ring();
    }

    /** As {@link #wake}, for something that can wait while another member takes over, or work on the server is under way. */
    public void look() {
        lookAt(new Deadline(clock.nanos()));
    }

    /** As {@link #wakeAt}, for the same. */
    public void lookAt(Deadline point) {
        keepEarliest(noticed, point);
        alarm.ring();
    }

    private static void keepEarliest(AtomicReference<Optional<Deadline>> known, Deadline point) {
        known.updateAndGet(earlier ->
                Optional.of(earlier.filter(first -> first.compareTo(point) < 0).orElse(point)));
    }

    /**
     * Waits on the loop's thread.
     *
     * @param turnBegan when the last turn began, in nanoseconds of the clock
     * @param next when the next turn is due at the latest
     * @param patience how much longer what can wait does wait; asked again whenever something happens
     */
    public void await(long turnBegan, Deadline next, Supplier<Duration> patience) {
        var began = new Deadline(turnBegan);
        used = Deadline.after((used.compareTo(began) < 0 ? began : used).nanos(), SHARE);
        Deadline earliest = used.minus(SHARE.multipliedBy(AT_ONCE));
        var free = new Deadline(clock.nanos());
        Deadline due = due(earliest, next, patience);
        while (!due.passedAt(clock.nanos())) {
            alarm.sleepUntil(due);
            due = due(earliest, next, patience);
        }
        // what the last turn has waited for is no pause of the host
        wasDue = due.compareTo(free) < 0 ? free : due;
        asked.set(Optional.empty());
        noticed.set(Optional.empty());
    }

    private Deadline due(Deadline earliest, Deadline next, Supplier<Duration> patience) {
        Deadline due = Stream.of(asked.get(), noticed.get().map(point -> Deadline.after(point.nanos(), patience.get())))
                .flatMap(Optional::stream)
                .reduce(next, (first, second) -> second.compareTo(first) < 0 ? second : first);
        return due.compareTo(earliest) < 0 ? earliest : due;
    }
}
