package io.regent.agent.simulation.world;

import io.regent.agent.simulation.server.Data;
import io.regent.agent.simulation.server.Wal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What lies beside the data directory of a host: the restored copy, and the old data that restores have kept. It outlives agents and power cuts. */
public final class RestoreDirectories {

    /** How far the copy is. */
    enum Progress {
        RECOVERING,
        PROMOTED,
        SEALED,
        SWAPPED
    }

    /** @param atTarget the WAL up to the recovery target */
    record Copy(String restore, Progress progress, Wal atTarget, Data data) {

        Copy at(Progress reached) {
            return new Copy(restore, reached, atTarget, data);
        }
    }

    /** A data directory that was set aside, with the dynamic configuration in it. */
    public record Kept(String restore, Data data, Optional<String> dynamicFile) {}

    private final List<Kept> kept = new ArrayList<>();
    private Optional<Copy> copy = Optional.empty();

    private Duration delay = Duration.ZERO;

    /** Every access takes that much longer, as when WAL has to move between volumes. */
    public void slowDown(Duration by) {
        delay = by;
    }

    Duration delay() {
        return delay;
    }

    /** Oldest first. */
    public List<Kept> kept() {
        return kept;
    }

    Optional<Kept> lastKept(String restore) {
        return kept.reversed().stream()
                .filter(old -> old.restore().equals(restore))
                .findFirst();
    }

    Optional<Copy> copy(String restore) {
        return copy.filter(present -> present.restore().equals(restore));
    }

    void save(Copy changed) {
        copy = Optional.of(changed);
    }

    void discardCopy() {
        copy = Optional.empty();
    }
}
