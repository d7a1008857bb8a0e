package io.regent.restapi;

import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Quorum;
import io.regent.postgres.wal.Timeline;
import java.time.Instant;
import java.util.Optional;

/**
 * What is known of the DCS.
 *
 * @param lastRead the newest reading, however old it is; empty when there was none
 * @param knownUntil until when the reading counts as a view of the cluster: {@code ttl} after it was made; afterwards the
 *     view is lost
 * @param lastContact the last successful contact, {@link Instant#EPOCH} when there was none
 * @param quorum the voters of the embedded DCS; empty with any other
 * @param stable whether the DCS has answered in every HA cycle within {@code crash_window}
 * @param oldestValidTimeline a standby on an older timeline has data from before a restore
 */
public record DcsStatus(
        Optional<Cluster> lastRead,
        Deadline knownUntil,
        Instant lastContact,
        Optional<Quorum> quorum,
        boolean stable,
        Timeline oldestValidTimeline) {

    /** The view of the cluster at the given reading of the clock; empty when it is lost. */
    public Optional<Cluster> viewAt(long nowNanos) {
        return knownUntil.passedAt(nowNanos) ? Optional.empty() : lastRead;
    }
}
