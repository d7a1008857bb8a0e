package io.regent.it.harness;

import java.sql.Connection;
import java.sql.SQLException;

/** Inserts a {@link Writer}'s rows into the table {@code written}, and creates the table where it is missing. */
final class JdbcSession implements Writer.Session {

    private final Connection connection;

    JdbcSession(Connection connection) throws SQLException {
        this.connection = connection;
        try {
            Sql.execute(
                    connection,
                    "CREATE TABLE IF NOT EXISTS written (n bigint PRIMARY KEY, at timestamptz DEFAULT now())");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public long firstRow() throws SQLException {
        return Long.parseLong(Sql.query(connection, "SELECT coalesce(max(n), 0) + 1 FROM written")
                .getFirst());
    }

    @Override
    public void commit(long row) throws SQLException {
        try (var insert = connection.prepareStatement("INSERT INTO written (n) VALUES (?)")) {
            insert.setLong(1, row);
            insert.executeUpdate();
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
