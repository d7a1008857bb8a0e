package io.regent.postgres.sql;

import io.regent.postgres.PostgresSettings;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** The passwords that the local server has for its users, as its superuser reads and changes them. */
public record StoredPasswords(PostgresSettings settings) {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    /**
     * Whether a user gets in with a password, as far as the server asks for one.
     *
     * @throws SQLException when the server does not say
     */
    public boolean isAtServer(String user, String password) throws SQLException {
        try (var sqlSession = Sessions.local(settings, Optional.of(LIMIT))) {
            return stored(sqlSession, user)
                    .filter(stored -> stored.isOf(password, user))
                    .isPresent();
        }
    }

    /**
     * Gives a user another password; what logs could show of it is a verifier. It is of the kind that the server wants, but never a weaker one than the
     * user had: {@code pg_hba.conf} may ask for that.
     *
     * @return why the user cannot have one; empty when it is done
     * @throws SQLException when the server refuses, as a standby does
     */
    public Optional<String> change(String user, String password) throws SQLException {
        try (var sqlSession = Sessions.local(settings, Optional.of(LIMIT))) {
            Optional<StoredPassword> present = stored(sqlSession, user);
            if (present.isEmpty()) {
                return Optional.of(
                        "role %s has no password in PostgreSQL; it uses another authentication method, such as ldap, cert or trust"
                                .formatted(user));
            }
            StoredPassword next = wantsMd5(sqlSession, present.get())
                    ? StoredPassword.md5(password, user)
                    : StoredPassword.scram(password);
            UnloggedStatements.run(
                    sqlSession,
                    statement -> statement.execute("ALTER ROLE %s PASSWORD %s"
                            .formatted(FirstRoles.identifier(user), FirstRoles.literal(next.text()))));
            return Optional.empty();
        }
    }

    private static boolean wantsMd5(SqlSession sqlSession, StoredPassword present) throws SQLException {
        if (sqlSession.majorVersion() < StoredPassword.KNOWS_SCRAM) {
            return true;
        }
        try (var statement = sqlSession.createStatement();
                var row = statement.executeQuery("SHOW password_encryption")) {
            row.next();
            return present.isMd5() && !row.getString(1).equals("scram-sha-256");
        }
    }

    private static Optional<StoredPassword> stored(SqlSession sqlSession, String user) throws SQLException {
        try (var question = sqlSession.prepareStatement("SELECT rolpassword FROM pg_authid WHERE rolname = ?")) {
            question.setString(1, user);
            try (var row = question.executeQuery()) {
                return row.next() ? Optional.ofNullable(row.getString(1)).map(StoredPassword::new) : Optional.empty();
            }
        }
    }
}
