package io.regent.restapi.health;

import io.regent.postgres.ReplayProgress;
import io.regent.postgres.wal.Lsn;
import io.regent.restapi.StatusSnapshot;
import java.util.Optional;

/**
 * What an orchestrator asks: whether the agent lives, and whether the node may take traffic.
 *
 * @param nowNanos the reading of the monotonic clock at which the request is answered
 */
public record OrchestratorProbes(StatusSnapshot status, Query query, long nowNanos) {

    /** Whether the loop is fresh. In pause nothing may restart the node, so the answer is positive. */
    public boolean isAlive() {
        return status.settings().paused() || status.heartbeat().isFreshAt(nowNanos);
    }

    /** Whether this node leads, or streams and is close enough to the leader. */
    public boolean isReady() {
        return new Health(status, Query.NONE, nowNanos).passes(HealthCheck.LEADER)
                || (status.server().isRunning()
                        && !status.hasMissedRestore()
                        && ReplayLag.progress(status).filter(this::isReady).isPresent());
    }

    private boolean isReady(ReplayProgress replay) {
        Lsn reached = query.value("mode").filter("write"::equals).isPresent() ? replay.received() : replay.replayed();
        return replay.streaming()
                && leaderPosition(replay)
                        .map(leader -> reached.bytesBehind(leader)
                                <= query.lag().orElse(status.settings().maximumLagOnFailover()))
                        .orElse(status.safeguards().failsafeActiveAt(nowNanos));
    }

    /** With the view of the cluster lost only the sender's own word counts, for the record may be old. */
    private Optional<Lsn> leaderPosition(ReplayProgress replay) {
        return status.dcs()
                .viewAt(nowNanos)
                .map(cluster -> cluster.status().optime().max(replay.senderEnd().orElse(Lsn.NONE)))
                .or(replay::senderEnd);
    }
}
