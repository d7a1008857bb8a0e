package io.regent.agent.execution;

import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.restapi.Takeovers;
import io.regent.restapi.Takeovers.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.util.Optional;

/** Counts how often this member takes over from another leader, why, and how long nobody could write. Belongs to the loop's thread. */
final class TakeoverCount {

    /** A race that this member has won as a standby, until its server accepts writes. */
    private record Won(Reason reason, Optional<OffsetDateTime> lastCommit) {}

    private final InstantSource time;
    private Optional<Won> won = Optional.empty();
    private Takeovers known = Takeovers.NONE;

    TakeoverCount(InstantSource time) {
        this.time = time;
    }

    /** The lease was asked for by a member that saw this. A leader that is not promoted does not count. */
    void raced(View view, Lease answer) {
        won = answer instanceof Lease.Mine
                        && view.wantsPrimary()
                        && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                ? facts.replay().map(progress -> new Won(reason(view), progress.replayedAt()))
                : Optional.empty();
    }

    /** All that is known after a turn that saw this. */
    Takeovers after(View view) {
        if (view.isPrimary()) {
            won.ifPresent(
                    race -> known = known.and(race.reason(), race.lastCommit().map(this::since)));
            won = Optional.empty();
        }
        return known;
    }

    private Duration since(OffsetDateTime lastCommit) {
        Duration passed = Duration.between(lastCommit.toInstant(), time.instant());
        return passed.isNegative() ? Duration.ZERO : passed;
    }

    /** A request for later has nothing to do with what happens before. */
    private Reason reason(View view) {
        Instant now = time.instant();
        return view.failover()
                .filter(request -> request.scheduledAt()
                        .filter(later -> later.toInstant().isAfter(now))
                        .isEmpty())
                .map(request -> request.isSwitchover() ? Reason.SWITCHOVER : Reason.FORCED)
                .orElse(Reason.FAILOVER);
    }
}
