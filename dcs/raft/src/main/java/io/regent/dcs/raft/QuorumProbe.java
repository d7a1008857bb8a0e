package io.regent.dcs.raft;

import io.regent.dcs.Deadline;
import io.regent.dcs.Quorum;
import io.regent.dcs.raft.member.PartnerViews;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the voters for their state in the background, for as long as somebody wants to know, and keeps the latest result. */
final class QuorumProbe {

    /** Longer than a probe may take, so that two never overlap. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Supplier<PartnerViews> voters;
    private volatile Optional<Quorum> latest = Optional.empty();
    private Optional<Deadline> next = Optional.empty();

    QuorumProbe(Supplier<PartnerViews> voters) {
        this.voters = voters;
    }

    /** The result of the last probe; starts the next one when that is due. */
    synchronized Optional<Quorum> latest() {
        long now = System.nanoTime();
        if (next.map(due -> due.passedAt(now)).orElse(true)) {
            next = Optional.of(Deadline.after(now, INTERVAL));
            Thread.ofVirtual().name("raft-quorum").start(this::probe);
        }
        return latest;
    }

    private void probe() {
        latest = new PresentMembers(voters.get()).status().quorum();
    }
}
