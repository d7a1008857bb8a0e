package io.regent.agent.view;

import io.regent.cluster.PromotionObstacle;
import io.regent.dcs.Tags;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.util.LinkedHashMap;
import java.util.Optional;

/** Another member's response to a status request ({@code GET /patroni}). */
public sealed interface PeerAnswer {

    /**
     * The member responded, and reported the LSN of its server.
     *
     * @param accepting whether it is a running primary, not in recovery
     * @param position the highest LSN that a standby has received or replayed, or that a primary has written
     * @param timeline empty if not reported
     * @param watchdogFailed whether it must not become the leader because its required watchdog is unusable
     * @param replayed a standby's replay LSN; empty if not reported
     * @param dcsStable whether it reports that its link to the DCS has not failed recently
     * @param detached whether a standby has no upstream and does not stream; empty if not reported
     * @param upstream the server that a standby is configured to stream from; empty if there is none, or if not reported
     */
    record Reached(
            boolean accepting,
            Lsn position,
            Optional<Timeline> timeline,
            Tags tags,
            boolean watchdogFailed,
            Optional<Lsn> replayed,
            boolean dcsStable,
            Optional<Boolean> detached,
            Optional<Upstream.Address> upstream)
            implements PeerAnswer {

        /** Its replay lag, when that is too large for a switchover. */
        public Optional<PromotionObstacle> replayLag() {
            return replayed.flatMap(lsn -> PromotionObstacle.replayLag(position, lsn));
        }

        /** Whether the member's tags and watchdog allow it to become the leader. */
        public boolean isElectable() {
            return promotionObstacle().isEmpty();
        }

        /** Why the member's tags or watchdog do not allow it to become the leader; empty if they do. */
        public Optional<PromotionObstacle> promotionObstacle() {
            return PromotionObstacle.inResponse(tags, watchdogFailed);
        }

        /** Returns a copy with the {@code nofailover} tag set. */
        Reached withoutFailover() {
            var newTags = new LinkedHashMap<>(tags.values());
            newTags.put("nofailover", true);
            return new Reached(
                    accepting,
                    position,
                    timeline,
                    new Tags(newTags),
                    watchdogFailed,
                    replayed,
                    dcsStable,
                    detached,
                    upstream);
        }

        /**
         * Compares the end of the member's WAL with a timeline and LSN: negative if the member is behind, positive if
         * it is ahead. If the member reported its timeline, timelines are compared first, so that diverged WAL at the
         * end of an old timeline does not put it ahead.
         */
        public int compareTo(WalPosition other) {
            return timeline.map(peerTimeline -> new WalPosition(peerTimeline, position).compareTo(other))
                    .orElseGet(() -> position.compareTo(other.lsn()));
        }

        /** Whether the member has all WAL up to {@code end}. An LSN on a different or unknown timeline does not show that. */
        public boolean hasAllWal(WalPosition end) {
            return timeline.equals(Optional.of(end.timeline())) && compareTo(end) >= 0;
        }

        /** Whether the member reported an older timeline than the given one. Its LSN then does not show how much of the given timeline it has. */
        public boolean isOnOlderTimeline(Optional<Timeline> newer) {
            return newer.flatMap(wanted -> timeline.filter(peerTimeline -> peerTimeline.isBefore(wanted)))
                    .isPresent();
        }
    }

    /** The member did not respond in time, or its response had no LSN. */
    record Unreached(String cause, boolean agentAnswered) implements PeerAnswer {

        /** The member's agent did not respond. */
        public Unreached(String cause) {
            this(cause, false);
        }
    }

    /** Whether the member's agent has answered, even if its PostgreSQL is not running. */
    default boolean isAlive() {
        return !(this instanceof Unreached unreached) || unreached.agentAnswered();
    }
}
