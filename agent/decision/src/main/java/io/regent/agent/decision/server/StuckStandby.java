package io.regent.agent.decision.server;

import io.regent.agent.decision.data.DataRefusals;
import io.regent.agent.decision.data.Rejoin;
import io.regent.agent.decision.members.FollowTarget;
import io.regent.agent.view.DataSource;
import io.regent.agent.view.FailedWork;
import io.regent.agent.view.Lease;
import io.regent.agent.view.ReplayStall;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.postgres.Divergence;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.Stuck;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Optional;

/**
 * Reports why a running standby makes no progress. That can happen even after a successful rejoin, if the WAL that it needs is no longer available
 * anywhere.
 */
public final class StuckStandby {

    /** The time without progress after which a standby counts as stuck. Restoring one WAL segment from an archive can take this long. */
    static final Duration LIMIT = Duration.ofSeconds(60);

    private StuckStandby() {}

    /** The time and LSN since which the standby has made no progress, to remember for the next HA cycle. */
    public static ReplayStall after(View view) {
        Optional<Lsn> at = lsnIfNotStreaming(view);
        return at.isPresent() && view.memory().replication().replayStall().at().equals(at)
                ? view.memory().replication().replayStall()
                : at.map(replayed -> new ReplayStall(at, view.now())).orElse(ReplayStall.NONE);
    }

    /**
     * Why this running standby makes no progress; empty if it makes progress, or has not been stalled for long enough
     * to count as stuck.
     */
    public static Optional<Stuck> of(View view) {
        if (!(view.postgres() instanceof PostgresState.Running) || view.isPrimary()) {
            return Optional.empty();
        }
        return diverged(view).map(reason -> new Stuck(reason, true)).or(() -> stalledReplay(view));
    }

    /** How the local WAL has diverged from the leader's, and why no rewind has fixed that; empty if this HA cycle found no divergence. */
    public static Optional<String> diverged(View view) {
        return view.divergence()
                .flatMap(divergence -> switch (divergence) {
                    case Divergence.Diverged diverged -> Optional.of(diverged.reason());
                    case Divergence.TimelineConflict irreconcilable -> Optional.of(irreconcilable.reason());
                    case Divergence.Follows _, Divergence.Inconclusive _ -> Optional.empty();
                })
                .map(reason -> "its WAL diverged: " + reason + whyNotRepaired(view));
    }

    /** The part of the message that says why the divergence is not fixed, or how to fix it; may be an empty string. */
    private static String whyNotRepaired(View view) {
        if (!DataRefusals.text(view).isEmpty()) {
            return DataRefusals.text(view);
        }
        if (Rejoin.divergedWithinTimeline(view) && !Rejoin.mayRemoveData(view)) {
            return "; reinitialize the member with regentctl reinit";
        }
        return view.rewindFailure()
                .filter(_ -> !Rejoin.shouldRewind(view))
                .map("; pg_rewind cannot fix this, reinitialize the member with regentctl reinit: %s"::formatted)
                .or(() -> FailedWork.current(view)
                        .filter(failedWork -> failedWork.task() == Task.REWIND)
                        .map(failedWork -> "; " + failedWork.describe(view)))
                .orElse("");
    }

    /** Present if the standby has neither streamed nor replayed WAL for a minute. */
    static Optional<Stuck> stalledReplay(View view) {
        ReplayStall replayStall = view.memory().replication().replayStall();
        boolean exceedsLimit = view.now() - replayStall.since() >= LIMIT.toNanos();
        return lsnIfNotStreaming(view)
                .filter(at ->
                        exceedsLimit && replayStall.at().filter(at::equals).isPresent())
                .map(at -> new Stuck(
                        "it does not stream from %s, and has replayed nothing beyond %s for a minute; %s"
                                .formatted(
                                        upstream(view),
                                        at,
                                        view.health()
                                                .receiverFault()
                                                .or(() -> blockedPort(view))
                                                .or(view.health()::refusal)
                                                .orElse("see its server log")),
                        false));
    }

    /**
     * The message for a standby that does not stream yet because of {@code recovery_min_apply_delay}. It must first replay its local WAL to the end
     * of the old timeline, and delays each transaction in it.
     */
    public static Optional<String> applyDelayProblem(View view) {
        return shouldStream(view)
                .filter(progress -> !progress.streaming())
                .flatMap(progress -> view.health().replayDelay())
                .map(delay ->
                        "waits for its recovery_min_apply_delay%s, and streams from %s after replaying its local WAL"
                                .formatted(delay.isEmpty() ? "" : " (" + delay + ")", upstream(view)));
    }

    /** The message for a standby that cannot connect to the leader's PostgreSQL port, although the leader's agent reports a running primary. */
    public static Optional<String> blockedPort(View view) {
        return view.health()
                .blockedLeader()
                .filter(leader -> view.cluster().isLedBy(leader)
                        && view.health().leaderFault().isEmpty())
                .map(leader ->
                        "the PostgreSQL port of the leader %s is unreachable; if that lasts, check the firewall there"
                                .formatted(leader));
    }

    private static String upstream(View view) {
        return FollowTarget.of(view).upstream().map(DataSource::displayName).orElse("nobody");
    }

    /** The replay LSN of a standby that should stream and does not; empty if paused replay or {@code recovery_min_apply_delay} explains that. */
    private static Optional<Lsn> lsnIfNotStreaming(View view) {
        return shouldStream(view)
                .filter(progress -> !progress.streaming() && !progress.paused())
                .filter(progress -> view.health().replayDelay().isEmpty())
                .map(ReplayProgress::replayed);
    }

    private static Optional<ReplayProgress> shouldStream(View view) {
        boolean follows = view.lease() instanceof Lease.HeldByOther || view.isStandbyLeader();
        boolean shouldStream = follows && FollowTarget.of(view) instanceof FollowTarget.Server;
        return view.replay().filter(_ -> shouldStream);
    }
}
