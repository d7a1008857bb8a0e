package io.regent.restapi.server;

import io.regent.restapi.DecisionTrail;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.metrics.AgentFacts;
import io.regent.restapi.metrics.Metrics;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code GET /metrics} in bytes. Most of it is written once for all who ask, and again as soon as anything that it is made from is
 * another; how long the lease and the loop still count is written for each request.
 */
final class PreparedMetrics {

    private volatile @Nullable Prepared last;

    /**
     * The text for each snapshot, and all else that it is made from.
     *
     * @param readings how many the history had got, which changes in place
     */
    private record Prepared(
            DecisionTrail decisions, AgentFacts agent, long readings, PreparedDocument<ByteBuffer> document) {

        /** A trail is published whole and never changed, and has hundreds of entries. */
        @SuppressWarnings("ReferenceEquality")
        boolean isOf(DecisionTrail otherDecisions, AgentFacts otherAgent, long otherReadings) {
            return decisions == otherDecisions && readings == otherReadings && agent.equals(otherAgent);
        }
    }

    /** Its parts at the given reading of the clock, for one request. */
    ByteBuffer[] of(StatusSnapshot snapshot, DecisionTrail decisions, AgentFacts agent, long nowNanos) {
        long readings = agent.history().readings();
        Prepared known = last;
        if (known == null || !known.isOf(decisions, agent, readings)) {
            known = new Prepared(
                    decisions,
                    agent,
                    readings,
                    new PreparedDocument<>((status, now) -> bytes(Metrics.of(status, decisions, agent, now))));
            last = known;
        }
        return new ByteBuffer[] {
            known.document().of(snapshot, nowNanos).duplicate(), bytes(Metrics.heartbeat(snapshot, nowNanos))
        };
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
