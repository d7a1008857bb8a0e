package io.regent.postgres.sql;

import io.regent.postgres.version.VersionNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session at a server. A server that ends between the last answer and the farewell makes a driver fail on closing; what was done in
 * the session is done all the same, so closing never fails.
 *
 * @param connection for what has no method here
 * @param giveBack for a borrowed session: what closing does in place of ending the session
 */
public record SqlSession(Connection connection, Optional<Runnable> giveBack) implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlSession.class);

    /** A session that ends when it is closed. */
    public SqlSession(Connection connection) {
        this(connection, Optional.empty());
    }

    /** The major version of the server; 9 stands for 9.6. */
    public int majorVersion() throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion();
    }

    /** The query in the words of the server's version. */
    public String inItsWords(String query) throws SQLException {
        return VersionNames.in(majorVersion(), query);
    }

    /** See {@link Connection#createStatement()}. */
    public Statement createStatement() throws SQLException {
        return connection.createStatement();
    }

    /** See {@link Connection#prepareStatement(String)}; the text is put into the words of the server's version. */
    public PreparedStatement prepareStatement(String text) throws SQLException {
        return connection.prepareStatement(inItsWords(text));
    }

    /** Whether it can still be used as far as this side knows. */
    public boolean isOpen() {
        try {
            return !connection.isClosed();
        } catch (SQLException e) {
            LOG.debug("Cannot check whether a connection is open", e);
            return false;
        }
    }

    @Override
    public void close() {
        giveBack.ifPresentOrElse(Runnable::run, this::end);
    }

    private void end() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.debug("A connection was lost before it was closed: {}", e.getMessage());
        }
    }
}
