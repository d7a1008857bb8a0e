package io.regent.postgres.sql;

import io.regent.postgres.Credentials;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.WalPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads another server's WAL over the replication protocol, as a standby does. A login costs far more than a query, and commits may wait for this standby.
 * So one session serves all calls up to a read, which ends it. Each method throws {@link SQLException} if the server is unreachable or returns an error.
 */
public final class RemoteWal implements AutoCloseable {

    private final Upstream server;
    private final Credentials role;
    private final Duration timeout;
    private @Nullable SqlSession session;

    RemoteWal(Upstream server, Credentials role, Duration timeout) {
        this.server = server;
        this.role = role;
        this.timeout = timeout;
    }

    /** The system identifier, timeline history and end of WAL. */
    public LeaderProbe.WalState inspect() throws SQLException {
        ReplicationProbe probe = probe();
        ReplicationProbe.Identity identity = probe.identify();
        WalPosition position = identity.position();
        return new LeaderProbe.WalState(identity.system(), probe.history(position.timeline()), position.lsn());
    }

    /** The size of a WAL segment, in bytes. */
    public int segmentBytes() throws SQLException {
        return probe().segmentBytes();
    }

    /** This many bytes of WAL, starting at a position; empty if the server has already removed them. */
    public Optional<byte[]> read(WalPosition from, int bytes) throws SQLException {
        var wal = new ByteArrayOutputStream();
        try {
            return copy(from, bytes, wal) ? Optional.of(wal.toByteArray()) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #read}, into a stream; false if the server has already removed that WAL. */
    public boolean copy(WalPosition from, int bytes, OutputStream to) throws SQLException, IOException {
        try {
            return probe().copyWal(from, bytes, to);
        } finally {
            close();
        }
    }

    private ReplicationProbe probe() throws SQLException {
        if (session == null) {
            session = Sessions.replication(server, role, timeout);
        }
        return new ReplicationProbe(session);
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
