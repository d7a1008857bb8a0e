package io.regent.agent.decision.sync;

import io.regent.agent.view.ReplayStall;
import io.regent.agent.view.View;
import io.regent.postgres.Divergence;
import io.regent.postgres.ReplayProgress;
import java.time.Duration;

/** Recognizes a standby that cannot stream because its WAL volume is full. */
final class FullStandby {

    /**
     * Below this free space the volume counts as full. A WAL receiver fails before the volume is completely full,
     * because it allocates a whole WAL segment at once.
     */
    private static final long MIN_FREE_BYTES = 64L << 20;

    /**
     * How long replay must have stalled before WAL is removed. In that time the slots can release their WAL, and the
     * divergence check can finish.
     */
    private static final Duration MIN_REPLAY_STALL = Duration.ofSeconds(10);

    private FullStandby() {}

    /**
     * Whether the standby has stopped streaming for lack of space, so that WAL should be removed. Never true for a
     * standby that may have diverged, because {@code pg_rewind} needs its old WAL.
     */
    static boolean needsSpace(View view, ReplayProgress replay) {
        ReplayStall replayStall = view.memory().replication().replayStall();
        return view.health()
                        .freeWalBytes()
                        .filter(free -> free < MIN_FREE_BYTES)
                        .isPresent()
                && !replay.streaming()
                && replayStall.at().filter(replay.replayed()::equals).isPresent()
                && !view.isWithin(replayStall.since(), MIN_REPLAY_STALL)
                && !view.isBusy()
                && view.divergence().map(Divergence.Follows.class::isInstance).orElse(true);
    }
}
