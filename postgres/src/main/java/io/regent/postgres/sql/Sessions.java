package io.regent.postgres.sql;

import io.regent.postgres.Credentials;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Upstream;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.SocketDirectories;
import io.regent.postgres.files.AcceptedPasswords;
import io.regent.postgres.files.Conninfo;
import io.regent.postgres.tls.LibpqSocketFactory;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.util.PSQLException;

/**
 * Opens the agent's sessions. Their commits do not wait for standbys, their {@code search_path} excludes user functions, and they override the defaults of
 * the server, role and database ({@link SessionDefaults}). During a password rotation, both passwords are tried.
 */
public final class Sessions {

    private static final String APPLICATION = "Regent";
    private static final String REPLICATION = "replication";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** For the handshake, not the login. The HA cycle waits for it, and on the local host the kernel completes it at once or drops it. */
    private static final Duration MONITORING_CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration SOCKET_TIMEOUT_MARGIN = Duration.ofSeconds(5);

    /**
     * The libpq connection parameters that the JDBC driver supports, with the driver's names; others are ignored. {@code sslnegotiation} is left out: every
     * server supports the default negotiation, and before version 17 no other.
     */
    private static final Map<String, String> DRIVER_NAMES = Map.of(
            "sslmode", "sslmode",
            "sslkey", "sslkey",
            "sslcert", "sslcert",
            "sslrootcert", "sslrootcert",
            "sslpassword", "sslpassword",
            "sslcrl", "sslcrl",
            "sslcrldir", "sslcrldir",
            "gssencmode", "gssEncMode",
            "channel_binding", "channelBinding");

    /** The SQLSTATE {@code cannot_connect_now}, from a server that is starting or stopping. */
    private static final Set<String> CANNOT_CONNECT_NOW = Set.of("57P03");

    /** The SQLSTATE for a wrong password with SCRAM, MD5 or plain password authentication. Other authentication methods use other codes. */
    private static final String WRONG_PASSWORD = "28P01";

    /** The SQLSTATE class of connection exceptions. The next constant is the prefix of the shutdown errors, such as 57P01. */
    private static final String CONNECTION_LOST = "08";

    private static final String ENDED_BY_OPERATOR = "57P";

    private Sessions() {}

    /**
     * A session at the local server as superuser.
     *
     * @param statementTimeout how long a statement may take; empty for no limit
     */
    public static SqlSession local(PostgresSettings settings, Optional<Duration> statementTimeout) throws SQLException {
        return local(settings, settings.database(), statementTimeout);
    }

    /** A local superuser session in the given database. */
    public static SqlSession local(PostgresSettings settings, String database, Optional<Duration> statementTimeout)
            throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        return withEitherPassword(
                settings.authentication().superuser(),
                List.of(endpoint.address(settings.useUnixSocket())),
                superuser -> local(settings, endpoint, database, properties(superuser, statementTimeout)));
    }

    /**
     * A local superuser session for the short statements that a failover needs. If the server refuses the login, this is the HA cycle's
     * {@link MonitoringSession}; the caller must not change its settings.
     */
    static SqlSession localOrMonitoring(PostgresSettings settings, Duration limit) throws SQLException {
        try {
            return local(settings, Optional.of(limit));
        } catch (SQLException e) {
            if (SessionFailure.of(e).login().isEmpty()) {
                throw e;
            }
            return MonitoringSession.borrow(settings, limit).orElseThrow(() -> e);
        }
    }

    /** A query that changes nothing, and so may be repeated. */
    @FunctionalInterface
    interface Read<T> {
        T in(SqlSession session) throws SQLException;
    }

    /** Runs the query in the HA cycle's {@link MonitoringSession} if that still works, because a new TLS login would lengthen the write outage of a failover. */
    static <T> T readInMonitoringSession(PostgresSettings settings, Duration limit, Read<T> read) throws SQLException {
        Optional<SqlSession> kept = MonitoringSession.borrow(settings, limit);
        if (kept.isPresent()) {
            try (SqlSession session = kept.get()) {
                return read.in(session);
            } catch (SQLException e) {
                if (!isConnectionLost(e)) {
                    throw e;
                }
            }
        }
        try (SqlSession session = local(settings, Optional.of(limit))) {
            return read.in(session);
        }
    }

    /** A session of the rewind role at the local server, over TCP as {@code pg_rewind} on another member would connect. */
    public static SqlSession localRewind(PostgresSettings settings, Duration limit) throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        return withEitherPassword(
                settings.authentication().rewindRole(),
                List.of(endpoint.address(false)),
                role -> open(endpoint, false, settings.database(), properties(role, Optional.of(limit))));
    }

    /** A local session for the monitoring query, which has to see whether the server makes transactions read-only. */
    static SqlSession monitoring(PostgresSettings settings, Duration statementTimeout) throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        return withEitherPassword(
                settings.authentication().superuser(),
                List.of(endpoint.address(settings.useUnixSocket())),
                superuser -> {
                    Properties properties = properties(superuser, Optional.of(statementTimeout));
                    properties.setProperty("options", SessionDefaults.forReading(Optional.of(statementTimeout)));
                    properties.setProperty("connectTimeout", Long.toString(MONITORING_CONNECT_TIMEOUT.toSeconds()));
                    return local(settings, endpoint, settings.database(), properties);
                });
    }

    private static SqlSession local(
            PostgresSettings settings, LocalEndpoint endpoint, String database, Properties properties)
            throws SQLException {
        try {
            return withSessionDefaults(open(endpoint, settings.useUnixSocket(), database, properties));
        } catch (SQLException e) {
            if (!SessionDefaults.failedInLoginCode(e)) {
                throw e;
            }
            properties.setProperty(
                    "options",
                    SessionDefaults.withoutLoginCode(properties.getProperty("options"), version(settings, e)));
            return withSessionDefaults(open(endpoint, settings.useUnixSocket(), database, properties));
        }
    }

    /** Opens a session with credentials that have a single password. */
    @FunctionalInterface
    private interface Login {
        SqlSession as(Credentials role) throws SQLException;
    }

    /**
     * Logs in with the password that was accepted last, and retries with the other one if that is rejected. With several servers it retries after any error,
     * because the error may be from another server than the one that rejected the password.
     */
    private static SqlSession withEitherPassword(Credentials role, List<Upstream.Address> servers, Login login)
            throws SQLException {
        if (role.nextPassword().isEmpty()) {
            return login.as(role);
        }
        Credentials likelyCredentials = AcceptedPasswords.withLikelyPassword(role, servers.getFirst());
        try {
            return loginAndRecord(likelyCredentials, servers, login);
        } catch (SQLException e) {
            if (servers.size() == 1 && !isWrongPassword(e)) {
                throw e;
            }
            try {
                return loginAndRecord(AcceptedPasswords.other(role, likelyCredentials), servers, login);
            } catch (SQLException second) {
                second.addSuppressed(e);
                throw second;
            }
        }
    }

    private static SqlSession loginAndRecord(Credentials role, List<Upstream.Address> servers, Login login)
            throws SQLException {
        SqlSession sqlSession = login.as(role);
        servers.forEach(server -> AcceptedPasswords.recordAccepted(role, server));
        return sqlSession;
    }

    /** The superuser with one password. During a rotation, it is the one that the local server has accepted last. */
    public static Credentials localSuperuser(PostgresSettings settings) {
        Credentials superuser = settings.authentication().superuser();
        return superuser.nextPassword().isEmpty()
                ? superuser
                : AcceptedPasswords.withLikelyPassword(
                        superuser, LocalEndpoint.of(settings).address(settings.useUnixSocket()));
    }

    /** Like {@link #localSuperuser}, but during a rotation it first logs in to see which password is accepted now. */
    public static Credentials acceptedSuperuser(PostgresSettings settings) {
        if (settings.authentication().superuser().nextPassword().isPresent()) {
            try {
                local(settings, Optional.empty()).close();
            } catch (SQLException e) {
                // The password that was accepted last stays the best choice.
            }
        }
        return localSuperuser(settings);
    }

    /** Whether the server has rejected the password. */
    public static boolean isWrongPassword(SQLException refusal) {
        return WRONG_PASSWORD.equals(refusal.getSQLState());
    }

    private static int version(PostgresSettings settings, SQLException refusal) throws SQLException {
        try {
            return new DataDirectory(settings.dataDir()).majorVersion();
        } catch (UncheckedIOException e) {
            refusal.addSuppressed(e);
            throw refusal;
        }
    }

    /** Applies the version-specific session defaults, and closes the session if that fails. */
    private static SqlSession withSessionDefaults(SqlSession sqlSession) throws SQLException {
        try {
            SessionDefaults.afterLogin(sqlSession);
            return sqlSession;
        } catch (SQLException e) {
            sqlSession.close();
            throw e;
        }
    }

    /** The directory of the Unix socket that the agent's own sessions use; empty if they use TCP. */
    public static Optional<String> localSocket(PostgresSettings settings) {
        return settings.useUnixSocket()
                ? LocalEndpoint.of(settings)
                        .socket()
                        .flatMap(socket -> Optional.ofNullable(socket.getParent()))
                        .map(Path::toString)
                : Optional.empty();
    }

    /** A superuser session that runs the preloaded libraries and login triggers as a client's does. No response may take longer than the timeout. */
    static SqlSession likeAClient(PostgresSettings settings, Duration timeout) throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        return withEitherPassword(
                settings.authentication().superuser(),
                List.of(endpoint.address(settings.useUnixSocket())),
                superuser ->
                        open(endpoint, settings.useUnixSocket(), settings.database(), impatient(superuser, timeout)));
    }

    /** The same at another server. */
    static SqlSession likeAClient(Upstream server, String database, Credentials credentials, Duration timeout)
            throws SQLException {
        return withEitherPassword(
                credentials, server.addresses(), role -> open(server, database, impatient(role, timeout)));
    }

    private static Properties impatient(Credentials role, Duration timeout) {
        Properties properties = properties(role, Optional.empty());
        properties.setProperty("socketTimeout", Long.toString(timeout.toSeconds()));
        return properties;
    }

    /** Whether the local server accepts connections, even if it refuses the agent's login. */
    public static boolean isAccepting(PostgresSettings settings) {

        try (var sqlSession = local(settings, Optional.of(CONNECT_TIMEOUT))) {
            return sqlSession.isOpen();
        } catch (SQLException e) {
            boolean answered = (e instanceof PSQLException reply && reply.getServerErrorMessage() != null)
                    || SessionFailure.of(e).login().isPresent();
            return answered && !isNotAccepting(e);
        }
    }

    /** A session at another server. If there are several addresses, it is at the server that accepts writes. */
    public static SqlSession remote(
            Upstream server, String database, Credentials credentials, Optional<Duration> statementTimeout)
            throws SQLException {
        return withEitherPassword(
                credentials,
                server.addresses(),
                role -> withSessionDefaults(open(server, database, properties(role, statementTimeout))));
    }

    /** A session for a connection string. A host that begins with a slash is the directory of a Unix socket. */
    static SqlSession at(Conninfo conninfo, Duration statementTimeout) throws SQLException {
        String host = conninfo.parameter("host").orElse("localhost");
        int port = Integer.parseInt(conninfo.parameter("port").orElse("5432"));
        var properties = properties(
                new Credentials(conninfo.parameter("user"), conninfo.parameter("password"), conninfo.parameters()),
                Optional.of(statementTimeout));
        boolean socket = host.startsWith("/");
        if (socket) {
            connectThrough(properties, SocketDirectories.socket(Path.of(host), port));
        }
        String database = conninfo.parameter("dbname").orElse("postgres");
        return withSessionDefaults(open(socket ? "localhost" : host, port, database, properties));
    }

    /** A replication session. If there are several addresses, it is at the server that accepts writes. */
    public static SqlSession replication(Upstream server, Credentials credentials, Duration limit) throws SQLException {
        return server.isOneOfSeveral()
                ? openReplicationAtPrimary(server, credentials, limit)
                : replicating(server.addresses().getFirst(), credentials, limit);
    }

    private static SqlSession replicating(Upstream.Address server, Credentials credentials, Duration limit)
            throws SQLException {
        return withEitherPassword(
                credentials, List.of(server), role -> open(List.of(server), REPLICATION, replicating(role, limit)));
    }

    /** Tries each address, because the driver's {@code targetServerType} uses a query that the replication protocol does not support. */
    private static SqlSession openReplicationAtPrimary(Upstream server, Credentials credentials, Duration limit)
            throws SQLException {
        var failureMessages = new ArrayList<String>();
        Optional<SQLException> loginRejection = Optional.empty();
        for (Upstream.Address address : server.addresses()) {
            try {
                SqlSession sqlSession = replicating(address, credentials, limit);
                if (acceptsWrites(sqlSession)) {
                    return sqlSession;
                }
                failureMessages.add(hostAndPort(address) + " is in recovery");
            } catch (SQLException e) {
                failureMessages.add(hostAndPort(address) + ": " + e.getMessage());
                if (loginRejection.isEmpty() && SessionFailure.isLoginRejected(e)) {
                    loginRejection = Optional.of(e);
                }
            }
        }
        // Keep the SQLSTATE and cause of a refused login, by which the agent classifies the failure.
        throw new SQLException(
                "none of the hosts accepts writes: " + String.join("; ", failureMessages),
                loginRejection.map(SQLException::getSQLState).orElse(null),
                loginRejection.orElse(null));
    }

    /** Whether the server accepts writes. If it does not, the session is closed. */
    private static boolean acceptsWrites(SqlSession sqlSession) throws SQLException {
        boolean accepts = false;
        try {
            accepts = new ReplicationProbe(sqlSession).acceptsWrites();
            return accepts;
        } finally {
            if (!accepts) {
                sqlSession.close();
            }
        }
    }

    /** A replication session at the local server. */
    public static SqlSession localReplication(PostgresSettings settings, Duration limit) throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        boolean bySocket = settings.useUnixSocketForReplication();
        return withEitherPassword(
                settings.authentication().replication(),
                List.of(endpoint.address(bySocket)),
                role -> open(endpoint, bySocket, REPLICATION, replicating(role, limit)));
    }

    /** A local superuser session for logical replication, which also accepts SQL. It has no timeout. */
    public static SqlSession localLogicalReplication(PostgresSettings settings, String database) throws SQLException {
        LocalEndpoint endpoint = LocalEndpoint.of(settings);
        return withEitherPassword(
                settings.authentication().superuser(),
                List.of(endpoint.address(settings.useUnixSocket())),
                superuser -> {
                    Properties properties = properties(superuser, Optional.empty());
                    properties.setProperty("replication", "database");
                    properties.setProperty("preferQueryMode", "simple");
                    return local(settings, endpoint, database, properties);
                });
    }

    /** Whether the server rejected the connection because it is starting or stopping. */
    public static boolean isNotAccepting(SQLException refusal) {
        String state = refusal.getSQLState();
        return state != null && CANNOT_CONNECT_NOW.contains(state);
    }

    /** Whether the server is starting or stopping, or nothing listens at its port. */
    public static boolean isDown(SQLException failure) {
        return isNotAccepting(failure) || failure.getCause() instanceof ConnectException;
    }

    /** Whether the connection was lost, or the session was terminated by a shutdown or an administrator. False for a timeout. */
    static boolean isConnectionLost(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return (state.startsWith(CONNECTION_LOST) || state.startsWith(ENDED_BY_OPERATOR))
                && !(failure.getCause() instanceof SocketTimeoutException);
    }

    private static SqlSession open(Upstream server, String database, Properties properties) throws SQLException {
        if (server.isOneOfSeveral()) {
            properties.setProperty("targetServerType", "primary");
        }
        return open(server.addresses(), database, properties);
    }

    private static SqlSession open(LocalEndpoint server, boolean bySocket, String database, Properties properties)
            throws SQLException {
        if (bySocket) {
            server.socket().ifPresent(socket -> connectThrough(properties, socket));
        }
        // The agent connects to its own server at localhost, which the server's certificate seldom names. So the
        // certificate may name the host of postgresql.connect_address instead.
        LibpqSocketFactory.verifyName(properties, server.settings().connectHost());
        return open(server.host(), server.port(), database, properties);
    }

    private static SqlSession open(String host, int port, String database, Properties properties) throws SQLException {
        return open(List.of(new Upstream.Address(host, port)), database, properties);
    }

    private static SqlSession open(List<Upstream.Address> addresses, String database, Properties properties)
            throws SQLException {
        LibpqSocketFactory.verifyName(properties, Optional.empty());
        String hostList = addresses.stream().map(Sessions::hostAndPort).collect(Collectors.joining(","));
        return new SqlSession(DriverManager.getConnection(
                "jdbc:postgresql://%s/%s".formatted(hostList, encoded(database)), properties));
    }

    private static String hostAndPort(Upstream.Address address) {
        String host = address.host();
        return "%s:%d".formatted(host.contains(":") ? "[" + host + "]" : host, address.port());
    }

    private static Properties replicating(Credentials credentials, Duration limit) {
        var properties = properties(credentials, Optional.of(limit));
        properties.setProperty("replication", "true");
        properties.setProperty("preferQueryMode", "simple");
        return properties;
    }

    private static Properties properties(Credentials credentials, Optional<Duration> statementTimeout) {
        var properties = new Properties();
        credentials.username().ifPresent(user -> properties.setProperty("user", user));
        credentials.password().ifPresent(password -> properties.setProperty("password", password));
        credentials.options().forEach((word, value) -> {
            String name = DRIVER_NAMES.get(word);
            if (name != null) {
                properties.setProperty(name, value);
            }
        });
        properties.setProperty("sslfactory", LibpqSocketFactory.class.getName());
        properties.setProperty("ApplicationName", APPLICATION);
        properties.setProperty("assumeMinServerVersion", "12");
        properties.setProperty("connectTimeout", Long.toString(CONNECT_TIMEOUT.toSeconds()));
        properties.setProperty("cancelSignalTimeout", Long.toString(CONNECT_TIMEOUT.toSeconds()));
        properties.setProperty("tcpKeepAlive", "true");
        statementTimeout.ifPresent(limit -> properties.setProperty(
                "socketTimeout", Long.toString(limit.plus(SOCKET_TIMEOUT_MARGIN).toSeconds())));
        properties.setProperty("options", SessionDefaults.atLogin(statementTimeout));
        return properties;
    }

    private static String encoded(String database) {
        return URLEncoder.encode(database, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Makes the driver connect through the socket of the local server. */
    private static void connectThrough(Properties properties, Path socket) {
        properties.setProperty("socketFactory", UnixSocketFactory.class.getName());
        properties.setProperty("socketFactoryArg", socket.toString());
        properties.setProperty("sslmode", "disable");
        properties.setProperty("gssEncMode", "disable");
    }

    /** Whether a failed connection or query has caused this failure. */
    public static boolean isQueryFailure(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(SQLException.class::isInstance);
    }
}
