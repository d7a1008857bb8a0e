package io.regent.postgres.sql;

import io.regent.postgres.Credentials;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.LoginRole;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.RemoteState;
import io.regent.postgres.Upstream;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.os.TcpPort;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries another server, usually the leader: its timeline history, its WAL, and whether it can be an upstream or the source of a rewind. */
public record LeaderProbe(PostgresSettings settings) {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderProbe.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private static final String REWIND_READINESS_QUERY = """
        SELECT standby,
               current_user AS role_name,
               (SELECT system_identifier FROM pg_control_system())::text AS system,
               (SELECT timeline_id FROM pg_control_checkpoint()) AS checkpoint_timeline,
               CASE WHEN standby THEN 0
                    ELSE ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int
               END AS timeline
          FROM (SELECT pg_is_in_recovery() AS standby) role
        """;

    private static final String TABLESPACES = """
        SELECT oid::text AS identifier, pg_tablespace_location(oid) AS place
          FROM pg_tablespace
         WHERE pg_tablespace_location(oid) <> ''
        """;

    /**
     * The system identifier, timeline history and end of WAL of a server.
     *
     * @param end the LSN up to which the server can send WAL
     */
    public record WalState(SystemIdentifier system, TimelineHistory history, Lsn end) {

        /** The end of the server's WAL on that timeline; empty if the timeline is not in its history. */
        public Optional<Lsn> endOf(Timeline timeline) {
            return history.current().equals(timeline) ? Optional.of(end) : history.switchPointOf(timeline);
        }
    }

    /**
     * Reads the state of the server's WAL over the replication protocol, as a standby does.
     *
     * @throws SQLException if the server is unreachable or returns an error
     */
    public WalState inspectWal(Upstream leader) throws SQLException {
        try (RemoteWal wal = walOf(leader)) {
            return wal.inspect();
        }
    }

    /** A reader of the server's WAL. It connects at its first use. */
    public RemoteWal walOf(Upstream server) {
        return new RemoteWal(server, settings.authentication().replication(), QUERY_TIMEOUT);
    }

    /**
     * Tests a login with the role. As a side effect, this records which of two passwords the server accepts, so that the password file gets the right one.
     *
     * @return the server's error message if it accepts none of the role's passwords; empty on success or on any other failure
     */
    public Optional<String> wrongPassword(Upstream server, Credentials role) {
        try (var _ = role.equals(settings.authentication().replication())
                ? Sessions.replication(server, role, QUERY_TIMEOUT)
                : Sessions.remote(server, settings.database(), role, Optional.of(QUERY_TIMEOUT))) {
            return Optional.empty();
        } catch (SQLException e) {
            LOG.debug("Cannot connect to {}", server.name(), e);
            return Sessions.isWrongPassword(e)
                    ? Optional.of("%s: %s".formatted(server.name(), e.getMessage()))
                    : Optional.empty();
        }
    }

    /** Whether the server is unreachable, starting or stopping. One that refuses the replication role is up. */
    public boolean isDown(Upstream server) {
        try (var _ = Sessions.replication(server, settings.authentication().replication(), QUERY_TIMEOUT)) {
            return false;
        } catch (SQLException e) {
            return e.getSQLState() == null || Sessions.isConnectionLost(e) || e.getCause() instanceof IOException;
        }
    }

    /** Whether the server runs, and in which role. */
    public RemoteState stateOf(Upstream server) {
        try (var sqlSession =
                Sessions.replication(server, settings.authentication().replication(), QUERY_TIMEOUT)) {
            return new ReplicationProbe(sqlSession).acceptsWrites() ? RemoteState.UP : RemoteState.IN_RECOVERY;
        } catch (SQLException e) {
            LOG.debug("Cannot connect to {}", server.name(), e);
            if (Sessions.isDown(e)) {
                return RemoteState.DOWN;
            }
            return isUnreachable(e) ? RemoteState.UNREACHABLE : RemoteState.UP;
        }
    }

    /** See {@code Postgres.isListening}. */
    public static boolean isListening(Upstream server) {
        Upstream.Address address = server.addresses().getFirst();
        return TcpPort.isOpen(address.host(), address.port());
    }

    /** See {@code Postgres.sessionFailure}. The load uses up the connections of any primary, and {@code pg_hba_primary} applies to the next one too. */
    public Optional<String> sessionFailure(Upstream server) {
        Credentials role = settings.authentication().rewindRole();
        try (var _ = Sessions.likeAClient(server, settings.database(), role, RESPONSE_TIMEOUT)) {
            return Optional.empty();
        } catch (SQLException e) {
            boolean rulesDependOnRole = settings.forRoles().values().stream()
                    .anyMatch(overrides -> overrides.hbaLines().isPresent());
            return SessionFailure.hasNoFreeConnection(e) || (rulesDependOnRole && SessionFailure.isLoginRejected(e))
                    ? Optional.empty()
                    : Optional.of(SessionFailure.of(e, LoginRole.REWIND).message());
        }
    }

    /** See {@code Postgres.canStreamFrom}. */
    public boolean canStreamFrom(Upstream standby) {
        try (var sqlSession =
                Sessions.replication(standby, settings.authentication().replication(), QUERY_TIMEOUT)) {
            return new ReplicationProbe(sqlSession).sendsMuchAsStandby();
        } catch (SQLException e) {
            LOG.debug("Cannot connect to {}", standby.name(), e);
            return false;
        }
    }

    /** See {@code Postgres.obstacleToFollowing}. A refusal by {@code pg_hba.conf} is not reported, because the server may get other rules as a primary. */
    public Optional<String> obstacleToFollowing(Upstream standby) {
        try (var _ = Sessions.replication(standby, settings.authentication().replication(), QUERY_TIMEOUT)) {
            return Optional.empty();
        } catch (SQLException e) {
            LOG.debug("Cannot connect to {}", standby.name(), e);
            SessionFailure failure = SessionFailure.of(e, LoginRole.REPLICATION);
            boolean isPermanent = Sessions.isWrongPassword(e)
                    || (SessionFailure.isLoginRejected(e) && failure.login().equals(Optional.of(LoginFailure.TLS)));
            return isPermanent ? Optional.of(failure.message()) : closedPort(standby, e);
        }
    }

    /** See {@code Postgres.replicationLoginFailure}. */
    public Optional<String> loginFailure(Upstream server) {
        try (var _ = Sessions.replication(server, settings.authentication().replication(), QUERY_TIMEOUT)) {
            return Optional.empty();
        } catch (SQLException e) {
            return closedPort(server, e)
                    .or(() -> Optional.of(
                            SessionFailure.of(e, LoginRole.REPLICATION).message()));
        }
    }

    private static Optional<String> closedPort(Upstream server, SQLException failure) {
        if (!(failure.getCause() instanceof ConnectException) && !isUnreachable(failure)) {
            return Optional.empty();
        }
        return Optional.of(
                "its PostgreSQL port is unreachable (%s). Check the firewall, postgresql.listen and postgresql.connect_address"
                        .formatted(server.addresses().stream()
                                .map(address -> "host %s, port %d".formatted(address.host(), address.port()))
                                .collect(Collectors.joining("; "))));
    }

    private static boolean isUnreachable(SQLException failure) {
        return switch (failure.getCause()) {
            case SocketTimeoutException _, NoRouteToHostException _, UnknownHostException _ -> true;
            // "Network is unreachable" has no exception class of its own, so the message is checked. Other socket
            // errors do not count: a connection reset may mean that a running server has rejected the client
            // certificate.
            case SocketException other -> String.valueOf(other.getMessage()).contains("unreachable");
            case null, default -> false;
        };
    }

    /** Finds out which password the server accepts, for each role that has two because of a password rotation. */
    public void learnPasswords(Upstream server, List<Credentials> roles) {
        roles.stream().filter(role -> role.nextPassword().isPresent()).forEach(role -> wrongPassword(server, role));
    }

    /** Why the upstream would not stream WAL from this position, with its error message; empty if it would, or has no newer WAL yet. */
    public Optional<String> streamingRefusal(Upstream upstream, WalPosition from) {
        try (var sqlSession =
                Sessions.replication(upstream, settings.authentication().replication(), QUERY_TIMEOUT)) {
            var probe = new ReplicationProbe(sqlSession);
            WalPosition end = probe.identify().position();
            if (!end.equals(from) && !isEndOfTimeline(from, end, probe)) {
                probe.tryToStream(from, upstream.slot());
            }
            return Optional.empty();
        } catch (SQLException e) {
            String advice = ReplicationProbe.isMissingWal(e)
                    ? "; provide the missing WAL with restore_command, or reinitialize the replica with regentctl reinit"
                    : "";
            return Optional.of("%s: %s%s"
                    .formatted(upstream.name(), closedPort(upstream, e).orElse(e.getMessage()), advice));
        }
    }

    /** Whether the position is a switch point in the server's history, from which the standby continues on the next timeline. */
    private static boolean isEndOfTimeline(WalPosition from, WalPosition end, ReplicationProbe probe)
            throws SQLException {
        return !end.timeline().equals(from.timeline())
                && probe.history(end.timeline())
                        .switchPointOf(from.timeline())
                        .filter(from.lsn()::equals)
                        .isPresent();
    }

    /**
     * Checks, as the rewind role, whether the leader can be the source of {@code pg_rewind} now. It must have the same system identifier, have left recovery,
     * have a checkpoint on its current timeline, and let the role read its files.
     *
     * @param localSystem the system identifier of the local data directory
     */
    public RewindReadiness readyForRewind(Upstream leader, SystemIdentifier localSystem) {
        int version = new DataDirectory(settings.dataDir()).majorVersion();
        try (var sqlSession = Sessions.remote(
                        leader,
                        settings.database(),
                        settings.authentication().rewindRole(version),
                        Optional.of(QUERY_TIMEOUT));
                var statement = sqlSession.createStatement();
                var row = statement.executeQuery(sqlSession.forServerVersion(REWIND_READINESS_QUERY))) {
            row.next();
            var leaderSystem = new SystemIdentifier(row.getString("system"));
            if (!leaderSystem.equals(localSystem)) {
                return notYet(leader, "has a different system identifier, " + leaderSystem);
            }
            if (row.getBoolean("standby")) {
                return notYet(leader, "is still in recovery");
            }
            var timeline = new Timeline(row.getInt("timeline"));
            if (row.getInt("checkpoint_timeline") != timeline.number()) {
                return notYet(leader, "has not yet written a checkpoint on its timeline " + timeline);
            }
            List<String> grants = AgentGrants.missingForRewind(statement, row.getString("role_name"));
            return grants.isEmpty()
                    ? new RewindReadiness.Ready(timeline)
                    : notYet(
                            leader,
                            "has not granted the rewind role its privileges. If that lasts, run in its database %s: %s"
                                    .formatted(settings.database(), String.join("; ", grants)));
        } catch (SQLException e) {
            return new RewindReadiness.QueryFailed("leader %s: %s".formatted(leader.name(), e.getMessage()));
        }
    }

    /**
     * The locations of the server's tablespaces outside its data directory, by OID.
     *
     * @throws SQLException if the server is unreachable or returns an error
     */
    public Map<String, Path> tablespaces(Upstream server, int majorVersion) throws SQLException {
        try (var sqlSession = Sessions.remote(
                        server,
                        settings.database(),
                        settings.authentication().rewindRole(majorVersion),
                        Optional.of(QUERY_TIMEOUT));
                var statement = sqlSession.createStatement();
                var rows = statement.executeQuery(TABLESPACES)) {
            var locations = new HashMap<String, Path>();
            while (rows.next()) {
                locations.put(rows.getString("identifier"), Path.of(rows.getString("place")));
            }
            return locations;
        }
    }

    /**
     * The size in bytes of the server's databases. Those that the rewind role may not connect to are left out.
     *
     * @throws SQLException if the server is unreachable or returns an error
     */
    public long databaseBytes(Upstream server, int majorVersion) throws SQLException {
        try (var sqlSession = Sessions.remote(
                        server,
                        settings.database(),
                        settings.authentication().rewindRole(majorVersion),
                        Optional.of(QUERY_TIMEOUT));
                var statement = sqlSession.createStatement();
                var row = statement.executeQuery(
                        "SELECT sum(pg_database_size(oid)) FROM pg_database WHERE has_database_privilege(oid, 'CONNECT')")) {
            row.next();
            return row.getLong(1);
        }
    }

    /**
     * The content of a file in the server's data directory.
     *
     * @throws SQLException if the server is unreachable or returns an error
     */
    public byte[] readFile(Upstream server, String file, int majorVersion) throws SQLException {
        try (var sqlSession = Sessions.remote(
                        server,
                        settings.database(),
                        settings.authentication().rewindRole(majorVersion),
                        Optional.of(QUERY_TIMEOUT));
                var statement = sqlSession.prepareStatement("SELECT pg_read_binary_file(?)")) {
            statement.setString(1, file);
            try (var row = statement.executeQuery()) {
                row.next();
                return row.getBytes(1);
            }
        }
    }

    /** The same for a file in UTF-8; empty if it cannot be read. */
    public Optional<String> readText(Upstream server, String file, int majorVersion) {
        try {
            return Optional.of(new String(readFile(server, file, majorVersion), StandardCharsets.UTF_8));
        } catch (SQLException e) {
            LOG.debug("Cannot read {} of {}", file, server.name(), e);
            return Optional.empty();
        }
    }

    private static RewindReadiness notYet(Upstream leader, String why) {
        return new RewindReadiness.NotYet("leader %s %s".formatted(leader.name(), why));
    }
}
