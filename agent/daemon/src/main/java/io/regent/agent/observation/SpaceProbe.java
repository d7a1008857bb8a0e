package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.DiskSpace;
import io.regent.postgres.VolumeSpace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Measures the free space of the local volumes once per HA cycle, on a thread of its own that may hang with a disk, and estimates when each is full. */
public final class SpaceProbe extends RepeatedProbe {

    /** Several checkpoints long, so that the rise and fall of WAL between them evens out. */
    private static final Duration TREND_WINDOW = Duration.ofMinutes(15);

    private static final Duration MIN_TREND_WINDOW = Duration.ofMinutes(1);

    private record Sample(long at, List<VolumeSpace> volumes) {}

    /** The times are readings of the monotonic clock. */
    private record Reading(Sample latest, Optional<Long> fullSince, Optional<Long> lastFullAt) {}

    private final DataDisk disk;
    private final Runnable wakeLoop;
    private final Consumer<List<String>> missingVolumes;
    private final Deque<Sample> history = new ArrayDeque<>();
    private volatile Optional<Reading> reading = Optional.empty();

    /**
     * @param wakeLoop called when a volume becomes full, and when none is any more
     * @param missingVolumes is told at each measurement which volumes are missing
     */
    public SpaceProbe(
            DataDisk disk,
            MachineClock clock,
            Supplier<Duration> loopWait,
            Runnable wakeLoop,
            Consumer<List<String>> missingVolumes) {
        super(clock, "space probe", loopWait);
        this.missingVolumes = missingVolumes;
        this.disk = disk;
        this.wakeLoop = wakeLoop;
    }

    /**
     * The latest measurement; empty before the first one. The time for which a volume has been full ends at that
     * measurement, so it does not grow while the probe hangs.
     */
    Optional<DiskSpace> space() {
        return reading.map(current -> new DiskSpace(
                current.latest().volumes(),
                current.fullSince()
                        .map(since -> Duration.ofNanos(current.latest().at() - since)),
                current.lastFullAt().map(at -> Duration.ofNanos(current.latest().at() - at))));
    }

    /** The free bytes on the WAL volume; empty when that is not known. */
    Optional<Long> spaceForWal() {
        return reading.flatMap(current -> free(current.latest(), VolumeSpace.WAL));
    }

    @Override
    void check() {
        missingVolumes.accept(disk.missingVolumes());
        List<VolumeSpace> volumes = disk.volumes();
        long now = clock.nanos();
        remember(new Sample(now, volumes));
        boolean full = volumes.stream().anyMatch(VolumeSpace::isFull);
        Optional<Long> fullBefore = reading.flatMap(Reading::fullSince);
        reading = Optional.of(new Reading(
                new Sample(
                        now,
                        volumes.stream().map(space -> withTrend(space, now)).toList()),
                full ? Optional.of(fullBefore.orElse(now)) : Optional.empty(),
                full ? Optional.of(now) : reading.flatMap(Reading::lastFullAt)));
        if (full != fullBefore.isPresent()) {
            wakeLoop.run();
        }
    }

    private void remember(Sample sample) {
        history.removeIf(old -> sample.at() - old.at() > TREND_WINDOW.toNanos());
        if (history.isEmpty() || sample.at() - history.getLast().at() >= MIN_TREND_WINDOW.toNanos()) {
            history.addLast(sample);
        }
    }

    private VolumeSpace withTrend(VolumeSpace space, long now) {
        Sample oldest = history.getFirst();
        Duration elapsed = Duration.ofNanos(now - oldest.at());
        Optional<Duration> fullIn = free(oldest, space.volume())
                .map(before -> before - space.freeBytes())
                .filter(used -> used > 0 && elapsed.compareTo(MIN_TREND_WINDOW) >= 0)
                .map(used -> Duration.ofSeconds(Math.round((double) space.freeBytes() / used * elapsed.toSeconds())));
        return space.withFullIn(fullIn);
    }

    private static Optional<Long> free(Sample sample, String volume) {
        return sample.volumes().stream()
                .filter(space -> space.volume().equals(volume))
                .findFirst()
                .map(VolumeSpace::freeBytes);
    }
}
