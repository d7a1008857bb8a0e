package io.regent.postgres.repair;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.RepositoryReader;
import io.regent.postgres.Upstream;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.RemoteWal;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import io.regent.postgres.wal.WalSegment;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WAL of another server, as it reports it over the replication protocol. */
public record UpstreamWal(LeaderProbe probe, Upstream server, TimelineHistory history, Lsn end, int segmentBytes)
        implements RepositoryReader.SourceWal {

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamWal.class);

    /**
     * Queries the server.
     *
     * @throws SQLException if the server is unreachable or returns an error
     */
    public static UpstreamWal of(PostgresSettings settings, Upstream server) throws SQLException {
        var probe = new LeaderProbe(settings);
        try (RemoteWal wal = probe.walOf(server)) {
            LeaderProbe.WalState state = wal.inspect();
            return new UpstreamWal(probe, server, state.history(), state.end(), wal.segmentBytes());
        }
    }

    /** The segment with this number in the server's timeline history. */
    WalSegment segment(long number) {
        return history.segment(number, segmentBytes);
    }

    /** Whether the server has written the segment with this number, and has removed it since. */
    boolean hasRemoved(long number) throws SQLException {
        return hasRemoved(new WalSegment(history.at(new Lsn(number * segmentBytes + 1)), number));
    }

    /** The same for a standby that asks on this timeline. After two promotions within a segment, the server can send it only on the later ones. */
    boolean hasRemoved(WalSegment segment) throws SQLException {
        var firstByte = new WalPosition(segment.timeline(), new Lsn(segment.number() * segmentBytes));
        return end.isAfter(firstByte.lsn())
                && probe.walOf(server).read(firstByte, 1).isEmpty();
    }

    @Override
    public boolean has(long segment) {
        try {
            return !hasRemoved(segment);
        } catch (SQLException e) {
            LOG.debug("Cannot read WAL from {}", server.name(), e);
            return false;
        }
    }
}
